// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * An injected fault that has not been healed yet.
 *
 * @param victims the affected nodes, for the log
 * @param unavailable the voters that are unavailable meanwhile
 * @param owned the nodes that this fault owns, which no other fault may stop or start
 * @param duration the minimum duration
 * @param isReady whether healing would not block; the fault lasts until then, or until the run ends
 * @param heal heals the fault; called once
 */
public record ActiveFault(
        String victims,
        Set<String> unavailable,
        Set<String> owned,
        Duration duration,
        BooleanSupplier isReady,
        Runnable heal) {
    public ActiveFault {
        unavailable = Set.copyOf(unavailable);
        owned = Set.copyOf(owned);
    }

    /** A fault that can be healed at any time. */
    public ActiveFault(String victims, Set<String> unavailable, Set<String> owned, Duration duration, Runnable heal) {
        this(victims, unavailable, owned, duration, () -> true, heal);
    }

    /** A fault that is healed when a running recovery task finishes. */
    ActiveFault(String victims, Set<String> unavailable, Set<String> owned, Duration duration, BackgroundTask task) {
        this(victims, unavailable, owned, duration, task::isDone, task::await);
    }
}
