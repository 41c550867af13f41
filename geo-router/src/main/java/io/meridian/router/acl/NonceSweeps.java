// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Args;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.acl.SignatureCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalBatch;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RouteTable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Empties a database's {@link NonceTable} after its last signed request. While requests arrive, each of them drops the
 * expired signatures. Safe for any thread.
 */
public final class NonceSweeps {
    /** By then even a signature that was dated a whole window ahead has expired. */
    static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(2 * NonceTable.WINDOW_SECONDS + 5);

    private final NodeContext context;
    private final Catalog catalog;
    private final Layouts layouts;
    private final RouteTable routeTable;
    private final Peers peers;
    // Only the databases that had a signed request on this node within the delay.
    private final Map<Integer, Long> dueNanos = new ConcurrentHashMap<>();

    public NonceSweeps(NodeContext context, Catalog catalog, Layouts layouts, RouteTable routeTable, Peers peers) {
        this.context = context;
        this.catalog = catalog;
        this.layouts = layouts;
        this.routeTable = routeTable;
        this.peers = peers;
    }

    /** Schedules or postpones a database's sweep, after its group has accepted a signature. */
    public void schedule(int database) {
        dueNanos.put(database, context.nanos() + DELAY_NANOS);
    }

    /** Call about once a second. */
    public void tick() {
        long now = context.nanos();
        dueNanos.forEach((database, due) -> {
            if (now - due >= 0 && dueNanos.remove(database, due)) {
                catalog.find(database).ifPresent(known -> sweep(database, layouts.now(known)));
            }
        });
    }

    private void sweep(int database, Layout layout) {
        Args line = SignatureCommands.expireLine(context.host().epochMicros() / 1_000_000);
        for (String group : layout.groups()) {
            routeTable.find(group).ifPresent(route -> {
                if (group.equals(layout.main())) {
                    sweep(database, route, line);
                } else if (route.view().featureLevel() >= FeatureLevels.LEVEL_4) {
                    sweep(database, route, SignatureCommands.forPart(line));
                }
            });
        }
    }

    private void sweep(int database, GroupRoute route, Args line) {
        CommandBatch batch = new CommandBatch(context.nextOrigin(), 1);
        batch.write(database, 0, context.commands().require(line).spec(), line);
        new Sweep(route, database).send(peers, batch, 1);
    }

    private final class Sweep extends InternalBatch {
        private final int database;

        Sweep(GroupRoute route, int database) {
            super(route);
            this.database = database;
        }

        @Override
        public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
            if (RouterErrors.isUnavailable(replies[0])) {
                schedule(database);
            }
        }

        @Override
        public void onFailure(String reason) {
            schedule(database);
        }
    }
}
