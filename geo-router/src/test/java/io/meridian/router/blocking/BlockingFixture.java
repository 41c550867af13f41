// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.blocking;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.proto.FeedRequest;
import io.meridian.proto.FeedUpdate;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.route.FeedStream;
import io.meridian.router.route.Peers;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A node with blocked clients, and a second node that may be the leader. */
abstract class BlockingFixture {
    final ManualTime time = new ManualTime();
    final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
    final Router router = Routers.of(
            new Router.Settings("here", 600, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
            Topologies.of("us here other"),
            replica,
            new Other(),
            time,
            new AtomicLong(1)::getAndIncrement);
    // The reply to any read on the other node.
    Reply remoteReply = Reply.NIL_ARRAY;
    final List<Peers.WakeupRequest> wakeupRequests = new ArrayList<>();
    int ended;
    int remoteReads;
    final Client writer = new Client();

    /** The node that leads when this one does not. */
    final class Other implements Peers {
        @Override
        public FeedStream<FeedRequest> openFeed(String node, FeedStream<FeedUpdate> feed) {
            throw new UnsupportedOperationException("each node here has all replicas");
        }

        @Override
        public void submit(
                String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
            completion.failed(CommandBatch.Outcome.NOT_APPLIED, "not expected");
        }

        @Override
        public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
            remoteReads++;
            if (replica.leader().equals(Optional.of("other"))) {
                completion.done(remoteReply, new Replica.ReadPosition(EngineReplica.INCARNATION, 9, true, 0));
            } else {
                completion.failed("does not lead");
            }
        }

        @Override
        public Runnable awaitWakeup(String node, WakeupRequest request, BlockedClients.Completion completion) {
            wakeupRequests.add(request);
            if (!replica.leader().equals(Optional.of("other"))) {
                completion.failed("does not lead");
            }
            return () -> ended++;
        }

        @Override
        public void whenApplied(String node, AwaitedEntry entry, Runnable arrived, Runnable unknown) {
            unknown.run();
        }
    }

    final class Client {
        final RouterSession session = router.loopContext(time.loop()).open(Frontend.RESP, new SilentConnection());
        final List<Reply> replies = new ArrayList<>();

        boolean send(String line) {
            boolean isAccepted = session.execute(Args.of(line.split(" ")), replies::add);
            time.settle();
            return isAccepted;
        }
    }

    static Reply pair(String key, String value) {
        return new Reply.Array(List.of(Reply.Bulk.of(key), Reply.Bulk.of(value)));
    }

    void pushAndLoseTheLeader() {
        Runnable[] forget = {() -> {}};
        forget[0] = replica.whenChanged(0, 0, Bytes.of("q"), () -> {
            forget[0].run();
            replica.lead(false);
        });
        writer.send("RPUSH q a");
    }
}
