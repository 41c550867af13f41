// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.stream.Stream;

/**
 * How a vector set stores a vector: {@code norm:f32 range:f32 components}. The components are those of the vector of
 * unit length, laid out as {@code VEMB RAW} returns them. The codes are stored, and are those of Redis' files.
 */
enum Quantization {
    NOQUANT(0, "f32"),
    /** One signed byte each, where 127 stands for the range. */
    Q8(1, "int8"),
    /** One bit each, set for a positive component, in whole words. */
    BIN(2, "bin");

    static final int HEAD_BYTES = 2 * Float.BYTES;

    private static final int HEAD_FLOATS = 2;
    private static final float STEPS = 127;
    private static final VarHandle WORD = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final int code;
    private final String text;

    Quantization(int code, String text) {
        this.code = code;
        this.text = text;
    }

    static Quantization withCode(long code) {
        return Stream.of(values())
                .filter(known -> known.code == code)
                .findFirst()
                .orElseThrow(() -> new CorruptBytesException("unknown quantization " + code));
    }

    int code() {
        return code;
    }

    /** The name in VINFO. */
    String text() {
        return text;
    }

    int bytes(int dimension) {
        return HEAD_BYTES
                + switch (this) {
                    case NOQUANT -> dimension * Float.BYTES;
                    case Q8 -> dimension;
                    case BIN -> Math.ceilDiv(dimension, Long.SIZE) * Long.BYTES;
                };
    }

    static float norm(Bytes encoded) {
        return Floats.at(encoded, 0);
    }

    static float range(Bytes encoded) {
        return Floats.at(encoded, 1);
    }

    /** Throws CommandException if the vector's length is beyond a float's range. */
    Bytes encode(float[] vector) {
        float length = (float) Floats.norm(vector);
        if (!Float.isFinite(length)) {
            throw new CommandException("ERR the vector's length exceeds the range of a 32-bit float");
        }
        float norm = length == 0 ? 1 : length;
        float range = 0;
        for (float component : vector) {
            range = Math.max(range, Math.abs(component / norm));
        }
        byte[] encoded = new byte[bytes(vector.length)];
        Floats.set(encoded, 0, norm);
        Floats.set(encoded, 1, this == Q8 ? range : 0);
        for (int i = 0; i < vector.length; i++) {
            float unit = vector[i] / norm;
            switch (this) {
                case NOQUANT -> Floats.set(encoded, HEAD_FLOATS + i, unit);
                // Halves round away from zero. The NaN of a zero vector rounds to 0.
                case Q8 ->
                    encoded[HEAD_BYTES + i] =
                            (byte) (Math.round(Math.abs(unit) * (STEPS / range)) * (unit < 0 ? -1 : 1));
                case BIN -> encoded[HEAD_BYTES + i / Byte.SIZE] |= (byte) (unit > 0 ? 1 << (i % Byte.SIZE) : 0);
            }
        }
        return Bytes.of(encoded);
    }

    /** The vector as far as it is known. Of a binary one, that is only the signs. */
    float[] decode(Bytes encoded, int dimension) {
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = switch (this) {
                case NOQUANT -> Floats.at(encoded, HEAD_FLOATS + i) * norm(encoded);
                case Q8 -> encoded.at(HEAD_BYTES + i) * range(encoded) / STEPS * norm(encoded);
                case BIN -> ((encoded.at(HEAD_BYTES + i / Byte.SIZE) >> (i % Byte.SIZE)) & 1) == 1 ? 1 : -1;
            };
        }
        return vector;
    }

    /** The cosine of two encoded vectors, apart from the error of the quantization. */
    double cosine(Bytes one, Bytes other, int dimension) {
        return switch (this) {
            case NOQUANT -> floatProduct(one, other, dimension);
            case Q8 -> (double) byteProduct(one, other, dimension) * range(one) * range(other) / (STEPS * STEPS);
            case BIN -> 1 - 2.0 * differentBits(one, other, bytes(dimension)) / dimension;
        };
    }

    private static double floatProduct(Bytes one, Bytes other, int dimension) {
        double sum = 0;
        for (int i = HEAD_FLOATS; i < HEAD_FLOATS + dimension; i++) {
            sum += (double) Floats.at(one, i) * Floats.at(other, i);
        }
        return sum;
    }

    /** The highest dimension keeps the sum within an int. */
    private static int byteProduct(Bytes one, Bytes other, int dimension) {
        byte[] first = one.array();
        byte[] second = other.array();
        int firstAt = one.offset() + HEAD_BYTES;
        int secondAt = other.offset() + HEAD_BYTES;
        int sum = 0;
        for (int i = 0; i < dimension; i++) {
            sum += first[firstAt + i] * second[secondAt + i];
        }
        return sum;
    }

    private static int differentBits(Bytes one, Bytes other, int end) {
        int count = 0;
        for (int at = HEAD_BYTES; at < end; at += Long.BYTES) {
            count += Long.bitCount((long) WORD.get(one.array(), one.offset() + at)
                    ^ (long) WORD.get(other.array(), other.offset() + at));
        }
        return count;
    }
}
