// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** All tenants of a run, including the deleted ones. Thread-safe. */
final class Tenants {
    private final List<Tenant> all = new CopyOnWriteArrayList<>();
    private final AtomicInteger moves = new AtomicInteger();

    synchronized Tenant add() {
        Tenant tenant = new Tenant(all.size());
        all.add(tenant);
        return tenant;
    }

    List<Tenant> matching(Predicate<Tenant> filter) {
        return all.stream().filter(filter).toList();
    }

    Optional<Tenant> any(Random random, Predicate<Tenant> filter) {
        List<Tenant> matching = matching(filter);
        return matching.isEmpty() ? Optional.empty() : Optional.of(oneOf(matching, random));
    }

    static <T> T oneOf(List<T> some, Random random) {
        return some.get(random.nextInt(some.size()));
    }

    /** Records that a database has no pending change of placement. */
    void settled(Tenant tenant) {
        if (tenant.isMoving()) {
            tenant.moving(false);
            moves.incrementAndGet();
        }
    }

    /** How many changes of placement were seen to be pending, and later complete. */
    int moves() {
        return moves.get();
    }
}
