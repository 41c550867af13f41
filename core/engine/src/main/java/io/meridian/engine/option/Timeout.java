// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.option;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;

/** Parses the timeout argument of blocking commands. */
public final class Timeout {
    private static final Reply.Failure BAD = new Reply.Failure("ERR timeout is not an integer or out of range");
    private static final Reply.Failure BAD_SECONDS = new Reply.Failure("ERR timeout is not a float or out of range");
    private static final Reply.Failure NEGATIVE = new Reply.Failure("ERR timeout is negative");
    private static final Reply.Failure OUT_OF_RANGE = new Reply.Failure("ERR timeout is out of range");

    /** Redis rejects a timeout whose deadline overflows 64-bit milliseconds; all such timeouts are above this value. */
    private static final long MILLIS_MAX = Long.MAX_VALUE - (1L << 42);

    private Timeout() {}

    /** Parses a non-negative timeout in milliseconds. */
    public static long millisAt(Args args, int index) {
        return checked(args.longAt(index, BAD));
    }

    /** Consumes the next argument as a non-negative timeout in milliseconds. */
    public static long nextMillis(ArgReader words) {
        return checked(words.nextLong(BAD));
    }

    /** Parses a timeout in fractional seconds, and rounds it up to milliseconds. */
    public static long secondsAt(Args args, int index) {
        double millis = 1_000
                * Numbers.asSaturatedDouble(args.bytesAt(index)).orElseThrow(() -> new CommandException(BAD_SECONDS));
        if (millis >= Long.MAX_VALUE) {
            throw new CommandException(OUT_OF_RANGE);
        }
        return checked((long) Math.ceil(millis));
    }

    private static long checked(long millis) {
        if (millis < 0) {
            throw new CommandException(NEGATIVE);
        }
        if (millis > MILLIS_MAX) {
            throw new CommandException(OUT_OF_RANGE);
        }
        return millis;
    }
}
