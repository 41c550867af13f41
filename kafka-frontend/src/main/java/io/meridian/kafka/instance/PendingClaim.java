// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.time.NodeClock;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/** The claim of a response that is being sent, if there is one. Guarded by the lock of its condition. */
final class PendingClaim {
    /** After this time the claiming node is assumed to have failed, and the records may be returned again. */
    static final long EXPIRY_MILLIS = 5_000;

    private final NodeClock clock;
    private final Condition ended;
    private @Nullable Long id;
    private long expiryNanos;

    PendingClaim(Condition ended, NodeClock clock) {
        this.clock = clock;
        this.ended = ended;
    }

    boolean isPending() {
        return id != null && expiryNanos - clock.nanos() > 0;
    }

    /** Returns false if another claim is pending. */
    boolean tryBegin(long claim) {
        if (isPending() && !Objects.equals(id, claim)) {
            return false;
        }
        id = claim;
        expiryNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(EXPIRY_MILLIS);
        return true;
    }

    void end(long claim) {
        if (Objects.equals(id, claim)) {
            id = null;
            ended.signalAll();
        }
    }

    /** Waits until the claim that is pending now has ended. Other calls run meanwhile, and may begin the next one. */
    void await(long timeoutMillis) {
        Long awaited = id;
        long leftNanos = Math.min(TimeUnit.MILLISECONDS.toNanos(timeoutMillis), expiryNanos - clock.nanos());
        try {
            while (awaited != null && awaited.equals(id) && leftNanos > 0) {
                leftNanos = ended.awaitNanos(leftNanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
