// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.Topology;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.SessionWaits;
import io.meridian.router.route.AppliedWait;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Peers;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Counts the regions other than the leader's in which a node has applied a session's writes (WAIT, WAITAOF). */
final class ReplicationWait implements SessionWaits.Wait {
    /** The delay before asking again a node that did not answer, or had not synced its log. */
    static final long RETRY_MILLIS = 100;

    private final NodeContext context;
    private final Loop loop;
    private final Peers peers;
    private final GroupRoute route;
    private final int database;
    private final long incarnation;
    private final long epoch;
    private final long minIndex;
    private final boolean hasWritesAtHome;
    private final Durability durability;
    private final Set<String> regions = new HashSet<>();
    private final CompletableFuture<Reply> result = new CompletableFuture<>();
    private @Nullable AppliedWait localWait;
    private @Nullable Future<?> timer;
    private boolean isDone;

    /** How durably a node must hold the writes. */
    enum Durability {
        MEMORY,
        /** Applied, and also synced to its disk, with all records of the database's topics. */
        DISK
    }

    /** @param minIndexes the session's minimum indexes */
    ReplicationWait(
            NodeContext context,
            Loop loop,
            Peers peers,
            GroupRoute route,
            int database,
            MinIndexes minIndexes,
            Durability durability) {
        this.context = context;
        this.loop = loop;
        this.peers = peers;
        this.route = route;
        this.database = database;
        this.incarnation = minIndexes.incarnation(route);
        this.epoch = route.epoch();
        this.hasWritesAtHome = hasWritesAtHome(context.topology(), route);
        this.minIndex = minIndexes.index(route);
        this.durability = durability;
    }

    /**
     * Whether the home region certainly has all acknowledged writes. A switchover names the new home region while the
     * old voters still accept writes, and voters in several regions can commit without it. Unless it leads, all regions
     * are then asked, and the count is reduced by one.
     */
    private static boolean hasWritesAtHome(Topology topology, GroupRoute route) {
        boolean mayCommitElsewhere = topology.isChanging()
                || topology.findGroup(route.id()).filter(topology::spansRegions).isPresent();
        return !mayCommitElsewhere || route.leaderRegion(topology).equals(Optional.of(route.homeRegion()));
    }

    /** The region count that is known without asking other nodes: 1 if this node's region qualifies, otherwise 0. */
    Reply known() {
        boolean isOutsideHome = hasWritesAtHome && !route.homeRegion().equals(context.region());
        return reply(isOutsideHome && isAppliedLocally() ? 1 : 0);
    }

    private boolean isAppliedLocally() {
        Replica own = route.localReplica();
        return own != null
                && hasSameLog(own)
                && (durability == Durability.DISK
                        ? own.isOnDisk(minIndex) && own.hasRecords(database)
                        : minIndex <= own.appliedIndex());
    }

    /** Whether the minimum index refers to the same entry in this node's replica. */
    private boolean hasSameLog(Replica own) {
        return own.hasIncarnation(incarnation) && own.epoch() == epoch;
    }

    /** The lower of the replies for two groups of a database, which is valid for both. */
    static Reply lower(Reply one, Reply other) {
        return countOf(one) <= countOf(other) ? one : other;
    }

    private static long countOf(Reply reply) {
        return ((Reply.Int) (reply instanceof Reply.Array pair ? pair.items().getLast() : reply)).value();
    }

    /** WAITAOF's first number is about the voters, where every acknowledged write is on disk. */
    private Reply reply(int count) {
        return durability == Durability.DISK
                ? new Reply.Array(List.of(Reply.ONE, Reply.Int.of(count)))
                : Reply.Int.of(count);
    }

    /** Completes with the region count once enough regions confirm, or at the timeout. 0 means the request timeout. */
    CompletionStage<Reply> await(long wanted, long timeoutMillis) {
        long timeout = timeoutMillis > 0 ? timeoutMillis : context.requestTimeoutMillis();
        for (NodeAddress learner : context.topology().nodes()) {
            if (!route.isOn(learner.id())
                    || (hasWritesAtHome && learner.region().name().equals(route.homeRegion()))) {
                continue;
            }
            if (learner.id().name().equals(context.self()) && route.isRemote()) {
                continue;
            }
            if (learner.id().name().equals(context.self())) {
                localWait = new AppliedWait(loop, route, minIndex, timeout, () -> checkLocalReplica(learner, wanted));
            } else {
                ask(learner, wanted);
            }
        }
        timer = loop.scheduleCancellable(this::finish, timeout);
        return result;
    }

    private void checkLocalReplica(NodeAddress self, long wanted) {
        if (isDone || route.isRemote() || !route.view().hasIncarnation(incarnation)) {
            return;
        }
        if (isAppliedLocally()) {
            confirmed(self, wanted);
        } else {
            loop.schedule(() -> checkLocalReplica(self, wanted), RETRY_MILLIS);
        }
    }

    private void ask(NodeAddress learner, long wanted) {
        if (isDone) {
            return;
        }
        Runnable arrived = () -> loop.run(() -> confirmed(learner, wanted));
        Runnable unknown = () -> loop.schedule(() -> ask(learner, wanted), RETRY_MILLIS);
        boolean isOnDisk = durability == Durability.DISK;
        Peers.AwaitedEntry entry = new Peers.AwaitedEntry(
                new Layout.Fence(route.name(), incarnation, minIndex, epoch),
                isOnDisk,
                isOnDisk ? OptionalInt.of(database) : OptionalInt.empty());
        peers.whenApplied(learner.id().name(), entry, arrived, unknown);
    }

    private void confirmed(NodeAddress learner, long wanted) {
        regions.add(learner.region().name());
        if (count() >= wanted) {
            finish();
        }
    }

    private int count() {
        return hasWritesAtHome ? regions.size() : Math.max(0, regions.size() - 1);
    }

    private void finish() {
        cancel();
        result.complete(reply(count()));
    }

    @Override
    public void cancel() {
        isDone = true;
        if (timer != null) {
            timer.cancel(false);
        }
        if (localWait != null) {
            localWait.cancel();
        }
    }

    /** Answers with the current count, which is all that WAIT promises. */
    @Override
    public void abort() {
        finish();
    }
}
