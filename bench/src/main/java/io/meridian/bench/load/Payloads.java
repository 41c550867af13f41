// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** Builds keys and values, identical for every system and in redis-benchmark's format. */
public final class Payloads {
    /** The number of digits in a key, which makes it 16 bytes long. */
    static final int DIGITS = 12;

    static final String PREFIX = "key:";

    private Payloads() {}

    /** The key with this number. */
    public static String key(long number) {
        return PREFIX + String.format("%0" + DIGITS + "d", number);
    }

    /** Writes a key's number into an encoded command or reply, without moving the buffer's position. */
    static void putDigits(ByteBuffer buffer, int index, long number) {
        long rest = number;
        for (int at = index + DIGITS - 1; at >= index; at--) {
            buffer.put(at, (byte) ('0' + rest % 10));
            rest /= 10;
        }
    }

    /** A value of the given size. */
    public static String value(int bytes) {
        return "x".repeat(bytes);
    }

    /**
     * Builds a command that adds a range of elements to a key.
     *
     * @param verb the command's name
     * @param first the number of the first element
     * @param end the number after the last element
     * @param element the arguments that add the element with a given number
     */
    public static List<String> addCommand(
            String verb, String key, long first, long end, LongFunction<List<String>> element) {
        List<String> args = new ArrayList<>(List.of(verb, key));
        for (long i = first; i < end; i++) {
            args.addAll(element.apply(i));
        }
        return args;
    }
}
