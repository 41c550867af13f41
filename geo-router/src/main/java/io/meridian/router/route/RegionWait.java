// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.NodeRequest;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
            waits.add(new EntryWait(route, entry, null, deadlineNanos));
        }
        for (RoutedLayout layout : layouts) {
            for (Layout.Fence recorded : layout.layout().fences()) {
                Layout.Fence fence = context.topology().surviving(recorded);
                routes.find(fence.group())
                        .filter(other -> other.view().hasIncarnation(fence.incarnation()) && mayHaveQuorum(other))
                        .filter(other -> Math.max(
                                        route.view().featureLevel(),
                                        other.view().featureLevel())
                                >= FeatureLevels.LEVEL_5)
                        // The fence has survived into the current epoch.
                        .map(other -> new EntryWait(
                                other,
                                new Layout.Fence(fence.group(), fence.incarnation(), fence.index(), other.epoch()),
                                layout,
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

    /** The topology runs ahead of the log, in which a quorum stays until it is closed. */
    private boolean mayHaveQuorum(GroupRoute route) {
        Replica own = route.localReplica();
        return route.readsByQuorumIn(context.region(), context.topology())
                || (own != null && own.visibility().hasQuorum(context.region()));
    }

    private final class EntryWait {
        private final GroupRoute route;
        private final Layout.Fence entry;
        // The layout that has the entry as a fence; null for a write.
        private final @Nullable RoutedLayout layout;
        // The nodes that were asked for their layout, and whether they have it. Other threads update it.
        private final Map<String, Boolean> hasLayout = new ConcurrentHashMap<>();
        private final long deadlineNanos;
        private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        // The nodes, perhaps including this one, whose answer is outstanding. Other threads remove them.
        private final Set<String> asked = ConcurrentHashMap.newKeySet();
        // Null before the first attempt.
        private @Nullable Future<?> retry;
        private boolean isEnded;

        EntryWait(GroupRoute route, Layout.Fence entry, @Nullable RoutedLayout layout, long deadlineNanos) {
            this.layout = layout;
            this.route = route;
            this.entry = entry;
            this.deadlineNanos = deadlineNanos;
        }

        /** Asks the nodes that have no request outstanding. The timer also covers one that never answers. */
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
            if (isOverdue && outcome.complete(false) && !route.trySetLacksQuorum(true)) {
                isEnded = true;
                return;
            }
            retry = loop.scheduleCancellable(this::attempt, RETRY_MILLIS);
            Replica own = route.localReplica();
            String upstream =
                    route.remote().map(remote -> remote.status().upstream()).orElse("");
            if (own != null && own.epoch() == entry.epoch()) {
                if (asked.add(context.self())) {
                    own.visibility()
                            .whenVisibleIn(
                                    context.region(), entry.index(), isVisible -> answered(context.self(), isVisible));
                }
            } else if (!upstream.isEmpty()) {
                ask(upstream);
            }
            if (!isFirst || (upstream.isEmpty() && !route.hasApplied(entry.index()))) {
                route.leader().filter(leader -> !leader.equals(context.self())).ifPresent(this::ask);
            }
            if (!isFirst && layout != null) {
                askForLayouts(layout);
            }
        }

        /**
         * The fence may have been lost with its group's home region. It is not needed once every node of this region
         * routes by the new layout.
         */
        private void askForLayouts(RoutedLayout wanted) {
            List<String> others = context.otherNodesOfRegion();
            if (others.stream().allMatch(node -> hasLayout.getOrDefault(node, false))) {
                end(true);
                return;
            }
            NodeRequest request =
                    NodeRequest.newBuilder().setLayoutOf(wanted.database()).build();
            for (String node : others) {
                if (hasLayout.putIfAbsent(node, false) == null) {
                    var _ = peers.call(node, request).whenComplete((reply, _) -> {
                        if (reply instanceof Reply.Int generation
                                && generation.value() >= wanted.layout().generation()) {
                            hasLayout.put(node, true);
                        } else {
                            hasLayout.remove(node);
                        }
                    });
                }
            }
        }

        private void ask(String node) {
            if (asked.add(node)) {
                var awaited = new Peers.AwaitedEntry(entry, false, OptionalInt.empty(), context.region());
                peers.whenApplied(node, awaited, () -> answered(node, true), () -> answered(node, false));
            }
        }

        /** Any thread. */
        private void answered(String node, boolean isVisible) {
            asked.remove(node);
            if (isVisible) {
                loop.run(() -> end(true));
            }
        }

        private void end(boolean isVisible) {
            if (!isEnded) {
                isEnded = true;
                if (retry != null) {
                    retry.cancel(false);
                }
                if (!outcome.complete(isVisible)) {
                    var _ = route.trySetLacksQuorum(false);
                }
            }
        }
    }
}
