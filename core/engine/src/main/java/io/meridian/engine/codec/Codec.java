// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.codec;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;

/**
 * Encodes values of one type: {@code long}, {@code int}, {@code boolean}, {@link String}, {@link Bytes}, an enum, a
 * {@link List} or {@link Optional} of a supported type, or a record of them that does not contain itself.
 *
 * <pre>
 * record   = present:varint value*       bit n is set if component n follows; otherwise it is zero, false or empty
 * number   = zigzag varint               an enum is its ordinal
 * list     = count:varint value*         an optional is a list of at most one
 * </pre>
 *
 * <p>The order of components and enum constants is therefore a stored format. Append new ones, and use them only from a
 * new feature level. Thread-safe.
 */
public abstract class Codec<T> {
    /** A value that may be large, and can tell its size so that its buffer need not grow. */
    public interface Sized {
        /** About the length of its encoding, and preferably no less. */
        int encodedBytesHint();
    }

    /** Marks a record component that must be absent below a feature level; see {@link #featureLevelOf}. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface FromLevel {
        int value();
    }

    Codec() {}

    /** The highest {@link FromLevel} of the components that are present anywhere in a value; 0 if there is none. */
    public static int featureLevelOf(Object value) {
        return switch (value) {
            case Record record -> RecordCodec.forRecord(record.getClass()).levelOf(record);
            case Optional<?> optional -> optional.map(Codec::featureLevelOf).orElse(0);
            case List<?> list ->
                list.stream().mapToInt(Codec::featureLevelOf).max().orElse(0);
            default -> 0;
        };
    }

    @SuppressWarnings("unchecked") // The codec is built from this class.
    public static <T> Codec<T> of(Class<T> type) {
        return (Codec<T>) ofType(type);
    }

    /** The codec of a type that may have parameters; throws IllegalArgumentException if it is not supported. */
    public static Codec<Object> ofType(Type type) {
        return type instanceof Class<?> plain && plain.isRecord()
                ? RecordCodec.forRecord(plain)
                : BasicCodec.forType(type);
    }

    public final Bytes encode(T value) {
        ByteWriter out = new ByteWriter(value instanceof Sized sized ? sized.encodedBytesHint() : 64);
        write(out, value);
        return out.toBytes();
    }

    /** Decodes a value, whose {@link Bytes} are slices of the input. Throws CorruptBytesException for other input. */
    public final T decode(Bytes encoded) {
        ByteReader in = new ByteReader(encoded);
        T value = read(in);
        if (!in.isAtEnd()) {
            throw new CorruptBytesException(in.remaining() + " bytes follow an encoded value");
        }
        return value;
    }

    abstract void write(ByteWriter out, T value);

    abstract T read(ByteReader in);

    /** The value of a component that is not present. */
    abstract T absent();

    abstract boolean isAbsent(T value);
}
