// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.paging;

import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.queue.api.QueueCall;
import io.meridian.time.NodeClock;
import java.time.Duration;

/**
 * Runs the operations of a request that may need thousands. Such a request can use up its database's rate limit or time
 * budget by itself, and would do so again if the client repeated it, so all steps but the first wait while it is busy.
 */
public final class BusyRetries {
    private static final Duration PAUSE = Duration.ofMillis(250);
    /**
     * Limit (queue-steps): Bulk operation: a later step's wait for a busy database | {PAUSES_PER_STEP_MAX} pauses of
     * {PAUSE} | 429, with the number of items done
     */
    private static final int PAUSES_PER_STEP_MAX = 40;

    private final QueueCall call;
    private boolean hasBegun;

    public BusyRetries(QueueCall call) {
        this.call = call;
    }

    public <R> R run(QueueOperation<R> operation) {
        for (int pauses = 0; ; pauses++) {
            try {
                R result = call.run(operation);
                hasBegun = true;
                return result;
            } catch (CommandException refused) {
                boolean mayWait = hasBegun && refused.reply().kind() == FailureKind.BUSY;
                if (!mayWait || pauses == PAUSES_PER_STEP_MAX || !pause(PAUSE, call.clock())) {
                    throw refused;
                }
            }
        }
    }

    /** Returns false if the thread was interrupted. */
    public static boolean pause(Duration duration, NodeClock clock) {
        try {
            clock.sleep(duration);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
