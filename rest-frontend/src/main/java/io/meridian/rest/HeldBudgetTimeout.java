// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.rest.transport.BodyBudget;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Aborts a blocked request once other connections have waited too long for its body's budget. */
final class HeldBudgetTimeout {
    private final BodyBudget budget;
    private final long timeoutNanos;
    // Null unless a blocked request holds budget that others are waiting for.
    private @Nullable Long sinceNanos;

    HeldBudgetTimeout(BodyBudget budget, long timeoutMillis) {
        this.budget = budget;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    void check(@Nullable Exchange running, long nowNanos) {
        if (running == null || !running.hasDeferredCommands() || !budget.isBlockingOthers()) {
            sinceNanos = null;
        } else if (sinceNanos == null) {
            sinceNanos = nowNanos;
        } else if (nowNanos - sinceNanos >= timeoutNanos) {
            running.abort();
        }
    }
}
