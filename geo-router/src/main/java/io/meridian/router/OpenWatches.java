// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.entry.Replica;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The watches of this node's clients in one group that another node may have answered. Safe for any thread.
 *
 * <p>While one is open, no read of its database but an eventual one is shown less than it was. A pool may watch on one
 * connection and read on another: an older value would pass for the watched one, and an update be lost.
 */
final class OpenWatches {
    // By database; without those that have none.
    private final Map<Integer, Open> open = new ConcurrentHashMap<>();

    private record Open(int clients, Replica.@Nullable Shown newest) {}

    /**
     * Notes that a client begins to watch.
     *
     * @return to be called once, when it watches no more
     */
    Runnable begin(int database) {
        open.merge(database, new Open(1, null), (all, _) -> new Open(all.clients + 1, all.newest));
        return () -> open.computeIfPresent(
                database, (_, all) -> all.clients == 1 ? null : new Open(all.clients - 1, all.newest));
    }

    /** Notes the state that such a client was told the versions of. */
    void answered(int database, Replica.Shown shown) {
        open.computeIfPresent(database, (_, all) -> {
            Replica.Shown before = all.newest;
            boolean isNewer =
                    before == null || before.incarnation() != shown.incarnation() || before.index() < shown.index();
            return isNewer ? new Open(all.clients, shown) : all;
        });
    }

    /** The newest of those states; null where no such watch is open. */
    Replica.@Nullable Shown newest(int database) {
        Open all = open.isEmpty() ? null : open.get(database);
        return all == null ? null : all.newest;
    }

    /** Forgets the states, because the group was failed over: other entries get those indexes. */
    void forgetStates() {
        open.replaceAll((_, all) -> new Open(all.clients, null));
    }
}
