// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.router.common.Environment;
import io.meridian.router.common.Loop;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes the replies of the local leader to one event loop, with backpressure.
 *
 * <p>Replies count towards the memory budget only once the loop has them. Dropping one before that would lose a popped
 * value, so the group waits instead. Thread-safe.
 */
final class ReplyHandover {
    /**
     * Limit (waiting): Replies of one group that wait for a busy event loop | {BYTES_MAX}, and one more batch | The
     * group's next entry waits, for up to {WAIT_MAX}
     */
    static final long BYTES_MAX = 8L << 20;

    /** Below the deadline of the entries that are in flight meanwhile. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final long POLL_NANOS = 200_000;
    private static final int ITEM_BYTES = 32;

    private final Loop loop;
    private final Environment environment;
    private final AtomicLong waitingBytes = new AtomicLong();
    // Set when a wait times out. Nothing waits again until the loop has made progress.
    private volatile boolean isStuck;

    ReplyHandover(Loop loop, Environment environment) {
        this.loop = loop;
        this.environment = environment;
    }

    /** Has the loop deliver the replies. Blocks while too many wait, so it must not be called on the loop. */
    void pass(Reply[] replies, Runnable delivery) {
        long bytes = sizeOf(replies);
        long waiting = waitingBytes.addAndGet(bytes);
        try {
            loop.runOrReject(() -> {
                try {
                    delivery.run();
                } finally {
                    waitingBytes.addAndGet(-bytes);
                    isStuck = false;
                }
            });
        } catch (RejectedExecutionException stopped) {
            // Its sessions have ended with it.
            waitingBytes.addAndGet(-bytes);
            return;
        }
        if (waiting > BYTES_MAX) {
            awaitRoom();
        }
    }

    private void awaitRoom() {
        long startNanos = environment.clock().nanos();
        while (waitingBytes.get() > BYTES_MAX
                && !isStuck
                && !Thread.currentThread().isInterrupted()) {
            environment.clock().park(POLL_NANOS);
            if (environment.clock().nanos() - startNanos > WAIT_MAX.toNanos()) {
                isStuck = true;
            }
        }
    }

    private static long sizeOf(Reply[] replies) {
        long bytes = 0;
        for (Reply reply : replies) {
            bytes += ReplySize.of(reply, ITEM_BYTES, BYTES_MAX);
        }
        return bytes;
    }
}
