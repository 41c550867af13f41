// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

/** Escapes the bytes that a JSON string may not contain literally (RFC 8259, §7). */
public final class JsonEscape {
    private JsonEscape() {}

    /** Whether a UTF-8 byte must be escaped: quotes, backslashes and control characters. */
    public static boolean isNeeded(byte b) {
        return (b >= 0 && b < ' ') || b == '"' || b == '\\';
    }

    /** Writes the escape of a byte that {@linkplain #isNeeded needs} one. */
    public static void write(ByteWriter out, byte b) {
        out.u8('\\');
        switch (b) {
            case '"', '\\' -> out.u8(b);
            case '\b' -> out.u8('b');
            case '\f' -> out.u8('f');
            case '\n' -> out.u8('n');
            case '\r' -> out.u8('r');
            case '\t' -> out.u8('t');
            default -> {
                out.u8('u');
                out.u8('0');
                out.u8('0');
                out.u8(Character.forDigit(b >> 4, 16));
                out.u8(Character.forDigit(b & 15, 16));
            }
        }
    }
}
