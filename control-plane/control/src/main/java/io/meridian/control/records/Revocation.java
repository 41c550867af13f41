// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.placement.Layout;
import io.meridian.router.route.FailoverSafety;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A committed log entry that revokes access, and that a failover must not undo. For one thread; its methods block. */
public final class Revocation {
    private static final Duration ALL_REPLICAS_WAIT = Duration.ofSeconds(1);

    private final GroupCalls groups;
    private final FailoverSafety safety;

    public Revocation(GroupCalls groups, Layout.Fence entry) {
        this.groups = groups;
        this.safety = groups.safetyOf(entry);
    }

    /** Waits briefly for all reachable replicas, so that their nodes stop accepting the old secret. */
    void awaitReachable() {
        join(safety.askAll(ALL_REPLICAS_WAIT), ALL_REPLICAS_WAIT);
    }

    /** Waits until the entry survives the loss of any one region, and otherwise reports an unknown outcome. */
    public void confirm() {
        long waitNanos = Math.min(groups.deadlineNanos() - groups.clock().nanos(), FailoverSafety.WAIT_MAX.toNanos());
        try {
            safety.await(waitNanos);
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNKNOWN);
        }
        safety.risk().ifPresent(risk -> {
            throw Kind.UNKNOWN.error(risk);
        });
    }

    private static void join(CompletableFuture<?> round, Duration timeout) {
        CountDownLatch ended = new CountDownLatch(1);
        var _ = round.thenRun(ended::countDown);
        try {
            var _ = ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNKNOWN);
        }
    }

    static ControlException overtaken() {
        return Kind.UNKNOWN.error(FailoverSafety.OVERTAKEN);
    }
}
