// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.option;

import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.keyspace.KeyspaceView;
import org.jspecify.annotations.Nullable;

/**
 * The expiry of a key or field, as given by EX, PX, EXAT or PXAT, or implied by the command.
 *
 * @param inSeconds false for milliseconds
 * @param isAbsolute true for a Unix time, false for a TTL relative to the entry's time
 * @param amount not validated yet, because the point at which Redis validates it depends on the command
 */
public record ExpiryOption(boolean inSeconds, boolean isAbsolute, Bytes amount) {
    private static final long MILLIS = 1000;
    /**
     * Long.MAX_VALUE means "no expiry" here but is a valid time in Redis. So times beyond this one, 41 million years
     * away, are stored minus one and without the group's clock offset. This exact time then reads back as one more,
     * which is why it is not a round number.
     */
    private static final long FAR = Long.MAX_VALUE / 7;

    /** Consumes the option if it comes next; otherwise returns null. */
    public static @Nullable ExpiryOption take(ArgReader words) {
        boolean isUnixTime = false;
        boolean inSeconds = words.take("EX", 1);
        if (!inSeconds && !words.take("PX", 1)) {
            isUnixTime = true;
            inSeconds = words.take("EXAT", 1);
            if (!inSeconds && !words.take("PXAT", 1)) {
                return null;
            }
        }
        return new ExpiryOption(inSeconds, isUnixTime, words.next());
    }

    /** The amount in milliseconds; rejects non-integers, values below 1 and overflow. */
    public long amountMillis(String command) {
        long number = number();
        if (number <= 0) {
            throw Errors.invalidExpire(command);
        }
        return amountMillis(number, command);
    }

    /** The raw amount, for commands that accept zero and negative values; rejects non-integers. */
    public long number() {
        return Numbers.parseLong(amount);
    }

    /** Converts a number in this option's unit to milliseconds; rejects overflow in either direction. */
    public long amountMillis(long number, String command) {
        if (inSeconds && (number > Long.MAX_VALUE / MILLIS || number < Long.MIN_VALUE / MILLIS)) {
            throw Errors.invalidExpire(command);
        }
        return inSeconds ? number * MILLIS : number;
    }

    /** Converts an amount to an expiry in group time; rejects 64-bit overflow. */
    public long expiryMillis(long amountMillis, KeyspaceView keys, String command) {
        long fromMillis = isAbsolute ? 0 : keys.nowMillis() - keys.aheadMillis();
        if (amountMillis > Long.MAX_VALUE - fromMillis) {
            throw Errors.invalidExpire(command);
        }
        long unixMillis = fromMillis + amountMillis;
        return unixMillis > FAR ? unixMillis - 1 : Math.min(unixMillis + keys.aheadMillis(), FAR);
    }

    /** Converts an expiry in group time to the Unix time that clients see. */
    public static long unixMillis(long expiryMillis, KeyspaceView keys) {
        return expiryMillis >= FAR ? expiryMillis + 1 : expiryMillis - keys.aheadMillis();
    }
}
