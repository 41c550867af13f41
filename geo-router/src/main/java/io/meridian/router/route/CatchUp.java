// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.CatchUpRequest;
import io.meridian.proto.NodeRequest;
import io.meridian.router.common.NodeContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets nodes catch up with a change before it is reported as done, where no read index covers it: logins fetch none,
 * and the end of a restore is reported in every region. A node that does not answer in time learns of it later.
 * Thread-safe; the futures complete on any thread, and never fail.
 */
public final class CatchUp {
    /**
     * Limit (waiting): An ACL command's wait for the nodes of its region | {USERS_MILLIS}; over REST, only in the first
     * half of {@code timeouts.request} | It is answered, and a silent node learns of the change later
     */
    private static final long USERS_MILLIS = 1_000;

    private final NodeContext context;
    private final RouteTable routes;
    private final Peers peers;

    CatchUp(NodeContext context, RouteTable routes, Peers peers) {
        this.context = context;
        this.routes = routes;
        this.peers = peers;
    }

    /**
     * Completes once the nodes of this region know the users that a database has after an entry.
     *
     * @param leftMillis what is left of the request's timeout. Half of that timeout is kept for the waits that later
     *     commands of the request cannot do without
     */
    public CompletableFuture<Void> inRegion(Layout.Fence entry, int database, long leftMillis) {
        long millis = Math.min(USERS_MILLIS, leftMillis - context.requestTimeoutMillis() / 2);
        return millis > 0
                ? hereAndOn(context.otherNodesOfRegion(), entry, database, millis)
                : CompletableFuture.completedFuture(null);
    }

    /**
     * Completes once all nodes have an entry.
     *
     * <p>Limit (backups): A restore's wait for all nodes to have its keys | {@code timeouts.request} | It is reported
     * as complete, and a silent node gets the keys later
     */
    public CompletableFuture<Void> everywhere(Layout.Fence entry, int database) {
        return hereAndOn(context.otherNodes(), entry, database, context.requestTimeoutMillis());
    }

    private CompletableFuture<Void> hereAndOn(List<String> nodes, Layout.Fence entry, int database, long millis) {
        return CompletableFuture.allOf(
                locally(routes, entry.group(), entry.index(), millis), on(nodes, entry, database, millis));
    }

    private CompletableFuture<Void> on(List<String> nodes, Layout.Fence entry, int database, long timeoutMillis) {
        if (routes.find(entry.group())
                .filter(route -> route.view().featureLevel() >= FeatureLevels.LEVEL_5)
                .isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        NodeRequest request = NodeRequest.newBuilder()
                .setCatchUp(CatchUpRequest.newBuilder()
                        .setGroup(entry.group())
                        .setIndex(entry.index())
                        .setDatabase(database)
                        .setTimeoutMillis((int) Math.min(timeoutMillis, Integer.MAX_VALUE)))
                .build();
        return CompletableFuture.allOf(nodes.stream()
                .map(node -> context.environment()
                        .orTimeout(peers.call(node, request), timeoutMillis)
                        .exceptionally(_ -> Reply.NIL))
                .toArray(CompletableFuture[]::new));
    }

    /** Completes once this node has a group's entry, or after the timeout. */
    public static CompletableFuture<Boolean> locally(RouteTable routes, String group, long index, long timeoutMillis) {
        CompletableFuture<Boolean> isApplied = new CompletableFuture<>();
        routes.find(group)
                .ifPresentOrElse(
                        route -> {
                            var _ = route.view().whenApplied(index, timeoutMillis, isApplied::complete);
                        },
                        () -> isApplied.complete(false));
        return isApplied;
    }
}
