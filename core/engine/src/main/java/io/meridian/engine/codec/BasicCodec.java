// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.codec;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.NewerVersionException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The codecs of all supported types other than records. */
final class BasicCodec extends Codec<Object> {
    private static final Codec<Object> LONG =
            new BasicCodec(0L, (out, value) -> writeSigned(out, (Long) value), BasicCodec::readSigned);
    private static final Codec<Object> INT =
            new BasicCodec(0, (out, value) -> writeSigned(out, (Integer) value), in -> (int) readSigned(in));
    private static final Codec<Object> BOOLEAN =
            new BasicCodec(false, (out, value) -> out.u8((Boolean) value ? 1 : 0), in -> in.u8() != 0);
    private static final Codec<Object> TEXT = new BasicCodec(
            "",
            (out, value) -> out.bytes(Bytes.of((String) value)),
            in -> in.bytes().toString());
    private static final Codec<Object> BYTES =
            new BasicCodec(Bytes.EMPTY, (out, value) -> out.bytes((Bytes) value), ByteReader::bytes);

    private static final Map<Type, Codec<Object>> SCALARS = Map.of(
            long.class,
            LONG,
            Long.class,
            LONG,
            int.class,
            INT,
            Integer.class,
            INT,
            boolean.class,
            BOOLEAN,
            Boolean.class,
            BOOLEAN,
            String.class,
            TEXT,
            Bytes.class,
            BYTES);

    private final Object absent;
    private final BiConsumer<ByteWriter, Object> writer;
    private final Function<ByteReader, Object> reader;

    private BasicCodec(Object absent, BiConsumer<ByteWriter, Object> writer, Function<ByteReader, Object> reader) {
        this.absent = absent;
        this.writer = writer;
        this.reader = reader;
    }

    static Codec<Object> forType(Type type) {
        Codec<Object> scalar = SCALARS.get(type);
        if (scalar != null) {
            return scalar;
        }
        if (type instanceof Class<?> plain && plain.isEnum()) {
            return forEnum(plain.getEnumConstants());
        }
        if (type instanceof ParameterizedType generic && generic.getRawType().equals(List.class)) {
            return forList(ofType(generic.getActualTypeArguments()[0]));
        }
        if (type instanceof ParameterizedType generic && generic.getRawType().equals(Optional.class)) {
            return forOptional(ofType(generic.getActualTypeArguments()[0]));
        }
        throw new IllegalArgumentException("cannot encode " + type.getTypeName());
    }

    @SuppressWarnings("EnumOrdinal") // A golden file pins the order of the constants.
    private static Codec<Object> forEnum(Object[] constants) {
        return new BasicCodec(constants[0], (out, value) -> out.varint(((Enum<?>) value).ordinal()), in -> {
            long ordinal = in.varint();
            if (ordinal < 0 || ordinal >= constants.length) {
                throw NewerVersionException.unknown(
                        "constant " + ordinal + " of " + constants[0].getClass().getSimpleName());
            }
            return constants[(int) ordinal];
        });
    }

    private static Codec<Object> forList(Codec<Object> element) {
        BiConsumer<ByteWriter, Object> writer = (out, value) -> {
            List<?> list = (List<?>) value;
            out.varint(list.size());
            for (Object each : list) {
                element.write(out, Objects.requireNonNull(each));
            }
        };
        return new BasicCodec(List.of(), writer, in -> {
            Object[] elements = new Object[in.count()];
            for (int i = 0; i < elements.length; i++) {
                elements[i] = element.read(in);
            }
            return List.of(elements);
        });
    }

    private static Codec<Object> forOptional(Codec<Object> content) {
        BiConsumer<ByteWriter, Object> writer = (out, value) -> {
            Optional<?> optional = (Optional<?>) value;
            out.u8(optional.isPresent() ? 1 : 0);
            optional.ifPresent(present -> content.write(out, present));
        };
        return new BasicCodec(
                Optional.empty(), writer, in -> in.u8() == 0 ? Optional.empty() : Optional.of(content.read(in)));
    }

    private static void writeSigned(ByteWriter out, long value) {
        out.varint((value << 1) ^ (value >> 63));
    }

    private static long readSigned(ByteReader in) {
        long zigzag = in.varint();
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    @Override
    void write(ByteWriter out, Object value) {
        writer.accept(out, value);
    }

    @Override
    Object read(ByteReader in) {
        return reader.apply(in);
    }

    @Override
    Object absent() {
        return absent;
    }

    @Override
    boolean isAbsent(Object value) {
        return absent.equals(value);
    }
}
