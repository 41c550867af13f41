// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import java.util.Arrays;
import java.util.Optional;

/** The ways in which the queue refuses an operation. Each is the code of an error reply; nothing was changed. */
public enum QueueError {
    INVALID,
    NOTFOUND,
    /** A quota or another precondition does not allow it. */
    PRECONDITION,
    /** The day's quota of messages is used up. */
    THROTTLED;

    public CommandException because(String reason) {
        return new CommandException(name() + " " + reason.replace('\r', ' ').replace('\n', ' '));
    }

    /** Throws QStash's error if a value exceeds a quota. */
    public static void requireQuota(String quota, long value, long limit) {
        requireQuota(quota, value, limit, "");
    }

    /** Like {@link #requireQuota(String, long, long)}, with a text after the value, such as its unit. */
    public static void requireQuota(String quota, long value, long limit, String suffix) {
        if (value > limit) {
            throw PRECONDITION.because(
                    "quota " + quota + " exceeded, current limit: " + limit + ", got: " + value + suffix);
        }
    }

    public static Optional<QueueError> of(Reply.Failure failure) {
        return Arrays.stream(values())
                .filter(error -> error.name().equals(failure.code()))
                .findFirst();
    }

    /** The text of an error without the code of this type; other errors keep theirs. */
    public static String reasonOf(Reply.Failure failure) {
        return of(failure)
                .map(error -> failure.line().substring(error.name().length() + 1))
                .orElseGet(failure::line);
    }
}
