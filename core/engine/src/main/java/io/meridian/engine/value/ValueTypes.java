// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.CorruptBytesException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The value types that this version knows; encodes and decodes values of any of them. Immutable. */
public final class ValueTypes {
    private final @Nullable ValueType[] byTag = new @Nullable ValueType[256];

    public ValueTypes(List<ValueType> types) {
        for (ValueType type : types) {
            if (byTag[type.tag()] != null) {
                throw new IllegalArgumentException("duplicate value type tag " + type.tag());
            }
            byTag[type.tag()] = type;
        }
    }

    /** All types, in the order of their tags. */
    public List<ValueType> all() {
        return Arrays.stream(byTag).filter(Objects::nonNull).toList();
    }

    /** Appends the type's tag and the content. */
    public static void write(ByteWriter out, Value value) {
        out.u8(value.type().tag());
        value.writeTo(out);
    }

    /**
     * Reads a value that shares nothing with the reader's array; throws CorruptBytesException unless {@link #write}
     * wrote it.
     */
    public Value read(ByteReader in) {
        return withTag(in.u8()).reader().apply(in);
    }

    /** Throws CorruptBytesException for an unknown tag. */
    public ValueType withTag(int tag) {
        ValueType type = byTag[tag];
        if (type == null) {
            throw new CorruptBytesException("unknown value type tag " + tag);
        }
        return type;
    }
}
