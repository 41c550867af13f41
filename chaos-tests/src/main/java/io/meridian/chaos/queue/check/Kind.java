// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The kinds of messages. A message's label, such as {@code fifo-17}, tells the receiver how to answer. */
public enum Kind {
    PLAIN(0),
    /** Takes long enough that every fault finds requests in flight. */
    SLOW(2_000),
    DELAYED(0),
    /** Fails every attempt, and so must become a dead letter. */
    FAILING(0),
    /** Has an invalid option, and so must be refused. */
    INVALID(0),
    /** Is published again, with the same deduplication id, after each unknown outcome and once after a success. */
    DEDUPLICATED(0),
    /** Goes through a FIFO queue with a parallelism of 1. */
    FIFO(20),
    /** Has a flow-control key with {@link #RATE}. */
    THROTTLED(0),
    /** Has a flow-control key with {@link #PARALLELISM}. */
    PARALLEL(150),
    /** Is published in a transaction that also adds its label to a set. */
    TRANSACTION(0),
    /** Comes from a schedule, whose label it has. */
    TICK(0),
    /** Starts a workflow run, whose id is the label. It does not reach the receiver. */
    WORKFLOW(0);

    public static final int RATE = 5;
    public static final long RATE_PERIOD_MILLIS = 1_000;
    public static final int PARALLELISM = 3;
    public static final long TICK_MILLIS = 1_000;

    private final long holdMillis;

    Kind(long holdMillis) {
        this.holdMillis = holdMillis;
    }

    /** How long the receiver takes to answer. */
    public long holdMillis() {
        return holdMillis;
    }

    public String label(int number) {
        return name().toLowerCase(Locale.ROOT) + "-" + number;
    }

    public boolean has(String label) {
        return label.startsWith(name().toLowerCase(Locale.ROOT) + "-");
    }

    /** Empty for a label that the harness cannot have made. */
    public static Optional<Kind> of(String label) {
        return Stream.of(values()).filter(kind -> kind.has(label)).findFirst();
    }
}
