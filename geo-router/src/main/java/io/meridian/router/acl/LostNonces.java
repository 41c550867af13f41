// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.database.NonceTable;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.router.common.NodeContext;
import io.meridian.router.route.Layouts;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tells which signatures a database's {@link NonceTable} may have recorded in log entries that a failover or a restore
 * has lost. Safe for any thread.
 */
public final class LostNonces {
    private final NodeContext context;
    private final Layouts layouts;
    private final long startedNanos;

    public LostNonces(NodeContext context, Layouts layouts) {
        this.context = context;
        this.layouts = layouts;
        this.startedNanos = context.nanos();
    }

    /** Whether a signature that the table does not know may have been used all the same. */
    public boolean mayInclude(Database database, long createdSeconds) {
        // Only a restored group's first voters know of the restore, but every node has started after it.
        long startedMicros =
                context.host().epochMicros() - TimeUnit.NANOSECONDS.toMicros(context.nanos() - startedNanos);
        if (createdSeconds < TimeUnit.MICROSECONDS.toSeconds(startedMicros)) {
            return true;
        }
        Topology topology = context.topology();
        Layout layout = layouts.now(database);
        // The table may have moved here from a group that has failed over.
        return Stream.concat(Stream.of(layout.main()), layout.fences().stream().map(Layout.Fence::group))
                .flatMap(name -> topology.findGroup(GroupId.parse(name)).stream())
                .mapToLong(group -> group.lineage().getEpoch().getStartedMillis())
                .anyMatch(millis -> createdSeconds <= NonceTable.lastSecondBefore(millis));
    }
}
