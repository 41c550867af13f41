// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.SipHash;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonBuilder;
import io.meridian.engine.family.json.document.JsonParser;
import io.meridian.engine.family.json.document.PackedJson;

/**
 * The floating-point types of JSON.SET's FPHA option. An array of numbers that contains at least one non-integer is
 * rounded to the type.
 *
 * <p>A rounded number is stored as the double with the shortest decimal form that identifies it in that type, so the
 * type need not be stored.
 */
enum NarrowFloats {
    NONE("") {
        @Override
        float rounded(float number) {
            return number;
        }
    },
    FP64("F64") {
        @Override
        float rounded(float number) {
            return number;
        }

        @Override
        double narrowed(double number) {
            return number;
        }
    },
    FP32("F32") {
        @Override
        float rounded(float number) {
            return number;
        }

        @Override
        double shortest(float number) {
            return Double.parseDouble(Float.toString(number));
        }
    },
    FP16("F16") {
        @Override
        float rounded(float number) {
            return Float.float16ToFloat(Float.floatToFloat16(number));
        }
    },
    BF16("BF16") {
        @Override
        float rounded(float number) {
            // Keep the upper 16 bits of the float, rounding half to even.
            int bits = Float.floatToIntBits(number);
            return Float.intBitsToFloat((bits + 0x7FFF + ((bits >>> 16) & 1)) & 0xFFFF0000);
        }
    };

    /** More decimal digits than a 16-bit float can distinguish. */
    private static final int DIGITS_MAX = 5;

    private static final int EXPONENT_MAX = 50;
    private static final double[] POWERS = new double[2 * EXPONENT_MAX + 1];

    static {
        for (int i = 0; i < POWERS.length; i++) {
            POWERS[i] = Double.parseDouble("1e" + (i - EXPONENT_MAX));
        }
    }

    private final String displayName;

    NarrowFloats(String displayName) {
        this.displayName = displayName;
    }

    static NarrowFloats named(Bytes word) {
        for (NarrowFloats type : values()) {
            if (type != NONE && word.isWord(type.name())) {
                return type;
            }
        }
        throw new CommandException("ERR invalid FPHA type");
    }

    /** The nearest value of this type; infinite if it is out of range. */
    abstract float rounded(float number);

    /** Rounds the numeric arrays in a value. Rejects numbers that are out of range. */
    JsonParser.Parsed narrowed(JsonParser.Parsed value, SipHash hash) {
        if (this == NONE) {
            return value;
        }
        JsonBuilder builder = new JsonBuilder(hash);
        copy(value.value(), builder, false);
        return new JsonParser.Parsed(builder.finish(), value.depth(), value.count());
    }

    private void copy(Json value, JsonBuilder builder, boolean isNarrow) {
        if (value.kind().isContainer()) {
            boolean areNarrow = isFloatArray(value);
            JsonBuilder.Container container = builder.beginLike(value);
            value.forEachChild((name, child) -> {
                if (name != null) {
                    builder.name(name);
                }
                copy(child, builder, areNarrow);
                builder.endChild(container);
                return true;
            });
            builder.end(container);
        } else if (isNarrow) {
            PackedJson.write(builder.out(), narrowed(value.scalar().number()));
        } else {
            builder.add(value);
        }
    }

    private static boolean isFloatArray(Json value) {
        boolean[] isAny = {false};
        boolean[] areAll = {value.kind() == Json.Kind.ARRAY};
        value.forEach(0, (_, child) -> {
            isAny[0] |= child.kind() == Json.Kind.NUMBER;
            areAll[0] &= child.kind().isNumeric();
            return areAll[0];
        });
        return isAny[0] && areAll[0];
    }

    double narrowed(double number) {
        float rounded = rounded((float) number);
        if (Float.isInfinite(rounded)) {
            throw new CommandException("value out of range for " + displayName);
        }
        return rounded == 0 ? number * 0 : shortest(rounded);
    }

    double shortest(float number) {
        double size = Math.abs((double) number);
        int exponent = -EXPONENT_MAX;
        while (POWERS[exponent + 1 + EXPONENT_MAX] <= size) {
            exponent++;
        }
        for (int digits = 1; digits < DIGITS_MAX; digits++) {
            // The power of ten of the last digit.
            int last = exponent - digits + 1;
            long significand = Math.round(size / POWERS[last + EXPONENT_MAX]);
            if (rounded((float) (significand * POWERS[last + EXPONENT_MAX])) == Math.abs(number)) {
                return Math.copySign(Double.parseDouble(significand + "e" + last), number);
            }
        }
        return number;
    }
}
