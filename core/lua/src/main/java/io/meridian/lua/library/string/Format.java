// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.string;

import io.meridian.lua.library.common.ByteOutput;
import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.text.Ascii;
import io.meridian.lua.text.Conversion;
import java.nio.charset.StandardCharsets;

/** {@code string.format}. */
final class Format {
    private static final String FLAGS = "-+ #0";
    private static final int DIGITS_MAX = 2;
    /** Without a precision, a string of at least this length is copied verbatim, including zero bytes. */
    private static final int SHORT_STRING = 100;

    private final Call call;
    private final byte[] format;
    private final ByteOutput output;
    private int at;

    private Format(Call call) {
        this.call = call;
        this.format = call.string(1).bytes();
        this.output = new ByteOutput(call, format.length + (long) Double.BYTES * call.count());
    }

    static LuaString format(Call call) {
        return new Format(call).run();
    }

    private LuaString run() {
        int argument = 1;
        while (at < format.length) {
            int each = format[at++];
            if (each != '%') {
                output.add(each);
            } else if (code() == '%') {
                output.add('%');
                at++;
            } else {
                argument++;
                if (argument > call.count()) {
                    throw call.badArgument(argument, "no value");
                }
                convert(conversion(), argument);
            }
        }
        return output.toLua();
    }

    /** The next byte; 0 at the end. */
    private int code() {
        return at < format.length ? format[at] & 0xFF : 0;
    }

    private Conversion conversion() {
        int start = at;
        while (code() != 0 && FLAGS.indexOf(code()) >= 0) {
            at++;
        }
        if (at - start > FLAGS.length()) {
            throw call.error("invalid format (repeated flags)");
        }
        String flags = new String(format, start, at - start, StandardCharsets.US_ASCII);
        int width = digits(0);
        int precision = Conversion.UNSET;
        if (code() == '.') {
            at++;
            precision = digits(0);
        }
        if (Ascii.isDigit(code())) {
            throw call.error("invalid format (width or precision too long)");
        }
        char letter = (char) code();
        at++;
        return new Conversion(flags, width, precision, letter);
    }

    private int digits(int none) {
        int value = none;
        for (int i = 0; i < DIGITS_MAX && Ascii.isDigit(code()); i++) {
            value = value * 10 + code() - '0';
            at++;
        }
        return value;
    }

    private void convert(Conversion conversion, int argument) {
        switch (conversion.letter()) {
            case 'c' -> addCharacter(conversion, character(call.number(argument)));
            case 'd', 'i' -> output.add(conversion.signed(call.integer(argument)));
            case 'o', 'u', 'x', 'X' -> output.add(conversion.unsigned(Library.toUnsigned(call.number(argument))));
            case 'e', 'E', 'f', 'g', 'G' -> output.add(conversion.real(floatArgument(argument)));
            case 'q' -> addQuoted(call.string(argument));
            case 's' -> addString(conversion, call.string(argument));
            case 0 -> throw call.error("invalid option '%' to 'format'");
            default -> throw call.error("invalid option '%" + conversion.letter() + "' to 'format'");
        }
    }

    /** Reads a floating-point argument, and charges for formatting it. */
    private double floatArgument(int argument) {
        double number = call.number(argument);
        call.lua().budget().spendFormatting(number);
        return number;
    }

    /** Casts a double to 32 bits as C does on x86-64: an out-of-range value becomes the minimum. */
    private static int character(double value) {
        return value > Integer.MIN_VALUE && value < -(double) Integer.MIN_VALUE ? (int) value : Integer.MIN_VALUE;
    }

    /**
     * Appends a number as one byte. In C a zero byte ends the formatted string, which also drops the padding after it.
     */
    private void addCharacter(Conversion conversion, int value) {
        int padding = conversion.padding(1);
        if (!conversion.isLeftJustified()) {
            output.fill(' ', padding);
        }
        if ((value & 0xFF) != 0) {
            output.add(value);
            if (conversion.isLeftJustified()) {
                output.fill(' ', padding);
            }
        }
    }

    private void addString(Conversion conversion, LuaString string) {
        if (conversion.precision() == Conversion.UNSET && string.length() >= SHORT_STRING) {
            output.add(string);
            return;
        }
        int length = 0;
        int maxLength = conversion.truncatedLength(string.length());
        while (length < maxLength && string.byteAt(length) != 0) {
            length++;
        }
        int padding = conversion.padding(length);
        if (!conversion.isLeftJustified()) {
            output.fill(' ', padding);
        }
        output.add(string.bytes(), 0, length);
        if (conversion.isLeftJustified()) {
            output.fill(' ', padding);
        }
    }

    /** Appends a string as a quoted Lua literal. */
    private void addQuoted(LuaString string) {
        output.add('"');
        for (int i = 0; i < string.length(); i++) {
            int each = string.byteAt(i);
            switch (each) {
                case '"', '\\', '\n' -> output.add('\\').add(each);
                case '\r' -> output.add("\\r");
                case 0 -> output.add("\\000");
                default -> output.add(each);
            }
        }
        output.add('"');
    }
}
