// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import io.meridian.engine.CommandException;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.session.Login;
import io.meridian.time.NodeClock;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Waits for the lookup of a database's user, which a node may have to fetch first. */
public final class Lookups {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private Lookups() {}

    /** Repeats a lookup while it is pending, as long as the REST port would. Throws status 503 if it cannot decide. */
    public static <T> T await(Supplier<T> lookup, NodeClock clock) {
        long deadline = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(Login.LOOKUP_MILLIS_MAX);
        while (true) {
            try {
                return lookup.get();
            } catch (CommandException undecided) {
                if (!undecided.reply().equals(RouterErrors.LOOKUP_PENDING) || clock.nanos() - deadline >= 0) {
                    throw ApiErrors.unavailable(undecided.reply().detail());
                }
            }
            clock.park(RETRY_NANOS);
        }
    }
}
