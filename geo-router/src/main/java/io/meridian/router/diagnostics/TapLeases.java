// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.diagnostics;

import io.meridian.proto.InspectRequest.Lease;
import io.meridian.router.common.Environment;
import io.meridian.router.stats.Monitors;
import io.meridian.router.stats.Tap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * This node's open taps. Each is closed when its lease ends, so none outlives the node that asked for it. Safe for any
 * thread.
 */
final class TapLeases {
    static final int TAPS_MAX = 128;
    /**
     * Limit (diagnostics): Console: monitors and hot key samples on a node, whichever node serves them |
     * {TAPS_PER_OWNER_MAX} per owner, {TAPS_MAX} in total | 429 from the node that is asked; another node is listed in
     * {@code missing_nodes}
     */
    static final int TAPS_PER_OWNER_MAX = 16;

    private final Monitors monitors;
    private final Environment environment;
    // Guarded by the monitor.
    private final Map<Key, Leased> open = new HashMap<>();

    private record Key(int database, long tap) {}

    private record Leased(Tap tap, String owner, long endNanos) {}

    TapLeases(Monitors monitors, Environment environment) {
        this.monitors = monitors;
        this.environment = environment;
    }

    /** Extends a tap's lease, or opens the tap. Empty if too many are open. */
    synchronized Optional<Tap> renew(int database, Lease lease, Supplier<Tap> opener) {
        Key key = new Key(database, lease.getTap());
        Leased known = open.get(key);
        if (known == null && isFull(lease.getOwner())) {
            return Optional.empty();
        }
        Tap tap = known == null ? opener.get() : known.tap();
        long endNanos = environment.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(lease.getMillis());
        open.put(key, new Leased(tap, lease.getOwner(), endNanos));
        if (known == null) {
            monitors.attach(database, tap);
        }
        return Optional.of(tap);
    }

    private boolean isFull(String owner) {
        long owned = open.values().stream()
                .filter(leased -> leased.owner().equals(owner))
                .count();
        return open.size() >= TAPS_MAX || owned >= TAPS_PER_OWNER_MAX;
    }

    /** Closes a tap, and returns it; empty if it was not open. */
    synchronized Optional<Tap> close(int database, long id) {
        Optional<Tap> tap =
                Optional.ofNullable(open.remove(new Key(database, id))).map(Leased::tap);
        tap.ifPresent(closed -> monitors.detach(database, closed));
        return tap;
    }

    synchronized void closeExpired() {
        long now = environment.clock().nanos();
        List<Key> expired = open.entrySet().stream()
                .filter(entry -> now - entry.getValue().endNanos() >= 0)
                .map(Map.Entry::getKey)
                .toList();
        for (Key key : expired) {
            var _ = close(key.database(), key.tap());
        }
    }

    synchronized int count() {
        return open.size();
    }
}
