// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.kafka;

import io.meridian.management.api.ApiErrors;
import java.math.BigInteger;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Reads offsets, times and partitions. Offsets are strings in the API, because JavaScript rounds 64-bit numbers. */
final class Offsets {
    private Offsets() {}

    static long parse(String field, String text) {
        if (!text.matches("[0-9]{1,19}") || new BigInteger(text).bitLength() >= Long.SIZE) {
            throw ApiErrors.invalid("'" + field + "' must be a whole number from 0 to " + Long.MAX_VALUE);
        }
        return Long.parseLong(text);
    }

    static OptionalInt optional(@Nullable Integer number) {
        return number == null ? OptionalInt.empty() : OptionalInt.of(number);
    }
}
