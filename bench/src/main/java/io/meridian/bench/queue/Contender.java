// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.docs.Samples;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A running queue with its producer. */
sealed interface Contender extends AutoCloseable permits MeridianQueue, BullQueue {
    Column column();

    /** A script with the commands {@code publish}, {@code pause}, {@code resume} and {@code unfinished}. */
    Script producer();

    /** The processes that store and deliver messages. */
    List<Long> pids();

    /** The memory that one copy of the data takes, with whatever else the server holds. */
    long memoryBytes() throws IOException, InterruptedException;

    /** Makes the producer ready for a trial. */
    default void prepare() throws IOException, InterruptedException {}

    /** Publishes a load, and returns the accepted messages per second. Throws if one is refused. */
    default double publish(String url, Load load) throws IOException {
        long startedNanos = System.nanoTime();
        producer().call("publish", load.json(url));
        return load.count() * 1e3 / Samples.millisSince(startedNanos);
    }

    /** How many messages the queue has yet to deliver. */
    default long unfinished() throws IOException {
        return Long.parseLong(producer().call("unfinished"));
    }

    default void requireUnfinished(long expected) throws IOException {
        long unfinished = unfinished();
        if (unfinished != expected) {
            throw new IOException(column().title() + " holds " + unfinished + " messages instead of " + expected);
        }
    }

    /** Waits until the queue has recorded every delivery, after which no duplicate can follow. */
    default void awaitEmpty() throws InterruptedException {
        Await.retry(column().title() + " to be empty", Duration.ofMinutes(2), () -> unfinished() == 0);
    }

    @Override
    void close();
}
