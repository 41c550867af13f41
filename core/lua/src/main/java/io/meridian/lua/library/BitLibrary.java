// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import static io.meridian.lua.library.common.Library.add;

import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import java.util.function.IntBinaryOperator;

/** The {@code bit} library, LuaBitOp 1.0.2: 32-bit operations with signed results. */
final class BitLibrary {
    /** Adding this constant rounds a number and moves its low 32 integer bits into the low bits of the double. */
    private static final double ROUNDING_BIAS = 0x1p52 + 0x1p51;

    private static final int DIGITS = 8;
    private static final int DIGIT_BITS = 4;

    private BitLibrary() {}

    static void install(Lua lua) {
        LuaTable bit = new LuaTable(lua.budget());
        add(bit, "tobit", call -> (double) bits(call, 1));
        add(bit, "bnot", call -> (double) ~bits(call, 1));
        add(bit, "bswap", call -> (double) Integer.reverseBytes(bits(call, 1)));
        add(bit, "tohex", BitLibrary::hexadecimal);
        addFolding(bit, "band", (one, other) -> one & other);
        addFolding(bit, "bor", (one, other) -> one | other);
        addFolding(bit, "bxor", (one, other) -> one ^ other);
        // Java takes the shift distance modulo 32, as LuaBitOp does.
        addShift(bit, "lshift", (bits, by) -> bits << by);
        addShift(bit, "rshift", (bits, by) -> bits >>> by);
        addShift(bit, "arshift", (bits, by) -> bits >> by);
        addShift(bit, "rol", Integer::rotateLeft);
        addShift(bit, "ror", Integer::rotateRight);
        Library.publish(lua, "bit", bit);
    }

    private static int bits(Call call, int number) {
        return (int) Double.doubleToLongBits(call.number(number) + ROUNDING_BIAS);
    }

    private static void addShift(LuaTable bit, String name, IntBinaryOperator operator) {
        add(bit, name, call -> (double) operator.applyAsInt(bits(call, 1), bits(call, 2)));
    }

    private static void addFolding(LuaTable bit, String name, IntBinaryOperator operator) {
        add(bit, name, call -> {
            int result = bits(call, 1);
            // Start with the last argument: if several are bad, the error must name that one.
            for (int i = call.count(); i > 1; i--) {
                result = operator.applyAsInt(result, bits(call, i));
            }
            return (double) result;
        });
    }

    private static LuaString hexadecimal(Call call) {
        int bits = bits(call, 1);
        int wanted = call.count() < 2 ? DIGITS : bits(call, 2);
        String digits = wanted < 0 ? "0123456789ABCDEF" : "0123456789abcdef";
        byte[] text = new byte[(int) Math.min(Math.abs((long) wanted), DIGITS)];
        for (int i = text.length - 1; i >= 0; i--) {
            text[i] = (byte) digits.charAt(bits & 0xF);
            bits >>>= DIGIT_BITS;
        }
        return LuaString.wrap(text);
    }
}
