// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.Layout;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits until entries are visible to every read at the level {@code region} in this node's region, see
 * {@link Visibility#whenVisibleIn}. Any replica can find that out, so the nearest is asked first, and then the leader.
 * Confined to the event loop.
 *
 * <p>If an entry is not visible by the deadline, its route {@linkplain GroupRoute#lacksQuorum() lacks its quorum},
 * which takes the node out of its balancer. No further write may arrive then, so that wait goes on until it succeeds.
 */
public final class RegionWait {
    private static final long RETRY_MILLIS = 250;

    private final NodeContext context;
    private final Loop loop;
    private final Peers peers;
    private final RouteTable routes;

    public RegionWait(NodeContext context, Loop loop, Peers peers, RouteTable routes) {
        this.context = context;
        this.loop = loop;
        this.peers = peers;
        this.routes = routes;
    }

    /**
     * Waits for a write's entry, and for the fences of the layouts by which it was routed.
     *
     * @param entry null if the region has no quorum in the write's group
     * @param completion receives, later and on the loop, whether all were visible by the deadline
     */
    public void await(
            GroupRoute route,
            Layout.@Nullable Fence entry,
            List<RoutedLayout> layouts,
            long deadlineNanos,
            Consumer<Boolean> completion) {
        List<EntryWait> waits = new ArrayList<>();
        if (entry != null) {
            waits.add(new EntryWait(route, entry, deadlineNanos));
        }
        for (RoutedLayout layout : layouts) {
            for (Layout.Fence recorded : layout.layout().fences()) {
                Layout.Fence fence = context.topology().surviving(recorded);
                routes.find(fence.group())
                        .filter(other -> other.view().hasIncarnation(fence.incarnation())
                                && other.readsByQuorumIn(context.region(), context.topology()))
                        // The fence has survived into the current epoch.
                        .map(other -> new EntryWait(
                                other,
                                new Layout.Fence(fence.group(), fence.incarnation(), fence.index(), other.epoch()),
                                deadlineNanos))
                        .ifPresent(waits::add);
            }
        }
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (EntryWait wait : waits) {
            all = all.thenCombine(wait.outcome, Boolean::logicalAnd);
            wait.attempt();
        }
        var _ = all.thenAccept(areVisible -> loop.run(() -> {
            if (areVisible) {
                layouts.forEach(RoutedLayout::fencesBecameVisible);
            }
            completion.accept(areVisible);
        }));
    }

    private final class EntryWait {
        private final GroupRoute route;
        private final Layout.Fence entry;
        private final long deadlineNanos;
        private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        // Null before the first attempt.
        private @Nullable Future<?> retry;
        private boolean isEnded;

        EntryWait(GroupRoute route, Layout.Fence entry, long deadlineNanos) {
            this.route = route;
            this.entry = entry;
            this.deadlineNanos = deadlineNanos;
        }

        /** Failures are ignored: the timer also covers a node that does not answer at all. */
        void attempt() {
            boolean isFirst = retry == null;
            boolean isAbandoned = route.epoch() != entry.epoch()
                    || !route.view().hasIncarnation(entry.incarnation())
                    || !routes.find(route.name()).equals(Optional.of(route));
            if (isAbandoned) {
                end(false);
                return;
            }
            boolean isOverdue = !isFirst && context.nanos() - deadlineNanos >= 0;
            if (isOverdue && outcome.complete(false) && !route.lacksQuorum(true)) {
                isEnded = true;
                return;
            }
            retry = loop.scheduleCancellable(this::attempt, RETRY_MILLIS);
            Replica own = route.localReplica();
            String upstream =
                    route.remote().map(remote -> remote.status().upstream()).orElse("");
            if (own != null && own.epoch() == entry.epoch()) {
                own.visibility().whenVisibleIn(context.region(), entry.index(), isVisible -> {
                    if (isVisible) {
                        visible();
                    }
                });
            } else if (!upstream.isEmpty()) {
                ask(upstream);
            }
            if (!isFirst || (upstream.isEmpty() && !route.hasApplied(entry.index()))) {
                route.leader().filter(leader -> !leader.equals(context.self())).ifPresent(this::ask);
            }
        }

        private void ask(String node) {
            var awaited = new Peers.AwaitedEntry(entry, false, OptionalInt.empty(), context.region());
            peers.whenApplied(node, awaited, this::visible, () -> {});
        }

        /** Any thread. */
        private void visible() {
            loop.run(() -> end(true));
        }

        private void end(boolean isVisible) {
            if (!isEnded) {
                isEnded = true;
                if (retry != null) {
                    retry.cancel(false);
                }
                if (!outcome.complete(isVisible)) {
                    var _ = route.lacksQuorum(false);
                }
            }
        }
    }
}
