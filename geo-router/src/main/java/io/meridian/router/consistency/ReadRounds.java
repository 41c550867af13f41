// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Visibility.ReadIndex;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Peers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Fetches read indexes for the sessions of one event loop. All that ask for a group within one iteration share a round,
 * and are resumed together once the local replica has applied its index. Confined to the event loop.
 */
public final class ReadRounds {
    /** Limit (waiting): A read's wait for its read index | {TIMEOUT_MILLIS} | The read is sent to the leader */
    private static final long TIMEOUT_MILLIS = 1_000;

    private final NodeContext context;
    private final Loop loop;
    private final Peers peers;
    // The rounds that start when this iteration ends; usually one.
    private final List<Round> open = new ArrayList<>();

    public ReadRounds(NodeContext context, Loop loop, Peers peers) {
        this.context = context;
        this.loop = loop;
        this.peers = peers;
    }

    /** Returns a round that starts after this call. Unless it is done already, it resumes the session when it is. */
    Round join(GroupRoute route, boolean isLinearizable, Backpressure session) {
        Round round = find(open, route, isLinearizable);
        if (round == null) {
            round = new Round(route, isLinearizable);
            Replica own = route.localReplica();
            if (own != null && !isLinearizable && own.visibility().hasAllRegionWrites()) {
                round.end(new ReadIndex(own.incarnation(), own.appliedIndex(), ""));
                return round;
            }
            if (own == null
                    ? upstreamFor(route, isLinearizable).isEmpty()
                    : !own.visibility().findsReadIndexes()) {
                round.end(null);
                return round;
            }
            open.add(round);
            loop.atIterationEnd(round::start);
        }
        assert round.timer == null && !round.isDone : "a read joins a round that has started";
        round.sessions.add(session);
        return round;
    }

    /** Without an upstream nearby, or for a linearizable read, the leader answers the read itself just as soon. */
    private Optional<String> upstreamFor(GroupRoute route, boolean isLinearizable) {
        return route.remote()
                .filter(remote -> !isLinearizable && remote.isLive() && remote.featureLevel() >= FeatureLevels.LEVEL_5)
                .map(remote -> remote.status().upstream())
                .filter(node -> !node.isEmpty()
                        && route.regionOf(node, context.topology()).equals(context.region()));
    }

    static @Nullable Round find(List<Round> rounds, GroupRoute route, boolean isLinearizable) {
        for (int i = 0; i < rounds.size(); i++) {
            Round round = rounds.get(i);
            if (round.route == route && round.isLinearizable == isLinearizable) {
                return round;
            }
        }
        return null;
    }

    /** One request for a read index. */
    final class Round {

        final GroupRoute route;
        private final boolean isLinearizable;
        private final List<Backpressure> sessions = new ArrayList<>();
        private final long epoch;
        private @Nullable Future<?> timer;
        private boolean isDone;
        private @Nullable ReadIndex index;

        private Round(GroupRoute route, boolean isLinearizable) {
            this.route = route;
            this.isLinearizable = isLinearizable;
            this.epoch = route.epoch();
        }

        boolean isDone() {
            return isDone;
        }

        /** Null until it is done, and if it has failed. */
        @Nullable
        ReadIndex index() {
            return index;
        }

        private void start() {
            open.remove(this);
            timer = loop.scheduleCancellable(() -> end(null), TIMEOUT_MILLIS);
            Replica own = route.localReplica();
            if (own != null && own.epoch() == epoch) {
                own.visibility().readIndex(isLinearizable, this::found);
            } else {
                upstreamFor(route, isLinearizable)
                        .ifPresentOrElse(
                                node -> peers.regionIndex(node, route.name(), epoch, this::found), () -> end(null));
            }
        }

        /** Any thread. One wait for the local replica spares each read its own. */
        private void found(@Nullable ReadIndex found) {
            Runnable resume = () -> loop.run(() -> end(found));
            if (found == null
                    || route.isVisibleLocally(
                            epoch, found.incarnation(), found.index(), context.localWaitMillis(), resume)) {
                resume.run();
            }
        }

        private void end(@Nullable ReadIndex found) {
            if (isDone) {
                return;
            }
            isDone = true;
            index = epoch == route.epoch() ? found : null;
            if (timer != null) {
                timer.cancel(false);
            }
            sessions.forEach(Backpressure::release);
            sessions.clear();
        }
    }
}
