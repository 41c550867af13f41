// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.history.Outcome;

/** An operation that changes the database. Times are those of {@link System#nanoTime}. */
sealed interface Write permits Send, Commit {
    Client client();

    Outcome outcome();

    long callNanos();

    long returnNanos();

    default boolean isAcknowledged() {
        return outcome() == Outcome.OK;
    }
}
