// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.Args;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.NodeContext;
import io.meridian.router.local.LocalRead;
import io.meridian.router.local.LongReads;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RoutedLayout;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reads other nodes' subscribers from a group's subscriber table, for PUBSUB. It uses the local replica, or else the
 * leader. If neither answers, the result is empty.
 */
public final class SubscriberQuery {
    private static final long TIMEOUT_MILLIS = 5_000;

    private final NodeContext context;
    private final Layouts layouts;
    private final Peers peers;
    private final LongReads longReads;

    public SubscriberQuery(NodeContext context, Layouts layouts, Peers peers, LongReads longReads) {
        this.context = context;
        this.layouts = layouts;
        this.peers = peers;
        this.longReads = longReads;
    }

    /** Completes on any thread with the items of the query's array reply, or with none if the table cannot be read. */
    CompletableFuture<List<Reply>> run(int database, Args line) {
        GroupRoute route = layouts.find(database).map(RoutedLayout::main).orElse(null);
        if (route == null || context.otherNodes().isEmpty() || route.view().featureLevel() < FeatureLevels.LEVEL_2) {
            return CompletableFuture.completedFuture(List.of());
        }
        Answer query = new Answer();
        Replica own = route.localReplica();
        String leader = route.leader().orElse(context.self());
        if (own != null && route.servesLocally() && (own.isLive() || leader.equals(context.self()))) {
            Command.Query read =
                    ((Command.Read) context.commands().require(line)).parser().parse(line);
            new LocalRead(longReads, own, database, 0, read).current(Consistency.EVENTUAL, Runnable::run, query);
        } else if (leader.equals(context.self())) {
            query.failed("the group has no leader");
        } else {
            Peers.ForwardedRead read =
                    new Peers.ForwardedRead(route.name(), route.epoch(), database, 0, false, 0, 0, line);
            peers.read(leader, read, query);
        }
        return context.environment().orTimeout(query.items, TIMEOUT_MILLIS).exceptionally(_ -> List.of());
    }

    /** Runs work that visits all subscriptions of a database; for a created one, off the event loop. */
    <T> CompletableFuture<T> visitAll(int database, Supplier<T> work) {
        return DatabaseIds.isCreated(database)
                ? longReads.supply(database, work)
                : CompletableFuture.completedFuture(work.get());
    }

    private static final class Answer implements LocalRead.Completion, Replica.ReadCompletion {
        private final CompletableFuture<List<Reply>> items = new CompletableFuture<>();

        @Override
        public void done(Reply reply, Replica.ReadPosition shown) {
            items.complete(reply instanceof Reply.Array array ? array.items() : List.of());
        }

        @Override
        public void done(Reply reply, Replica.ReadPosition shown, long nanos) {
            done(reply, shown);
        }

        @Override
        public void failed(String reason) {
            items.complete(List.of());
        }

        @Override
        public boolean shouldContinue() {
            return true;
        }

        @Override
        public boolean isWanted() {
            return !items.isDone();
        }

        @Override
        public void unsettled() {
            failed("the local replica cannot answer");
        }
    }
}
