// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.proto.NodeRequest;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.NoPeers;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.Topologies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The routers of a leader and another node, over a link that the test can break. */
class SubscriberReportsTest {
    private final ManualTime time = new ManualTime();
    private final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
    private final AtomicLong origins = new AtomicLong(1);
    private final Link link = new Link();
    private final Router leader = router("here");
    private Router other = router("there");
    private final RouterSession publisher = connect(leader);

    private final class Link extends NoPeers {
        private final List<CompletableFuture<Reply>> calls = new ArrayList<>();
        private boolean isCut;

        @Override
        public void submit(
                String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
            if (isCut) {
                completion.failed(CommandBatch.Outcome.UNKNOWN, "the link is cut");
            } else {
                replica.submit(batch, completion);
            }
        }

        @Override
        public CompletableFuture<Reply> call(String node, NodeRequest request) {
            CompletableFuture<Reply> reply = isCut
                    ? CompletableFuture.failedFuture(new IOException("the link is cut"))
                    : other.nodeRequests().answer(request);
            calls.add(reply);
            return reply;
        }

        void cut() {
            isCut = true;
            calls.forEach(call -> call.completeExceptionally(new IOException("the link is cut")));
        }
    }

    private Router router(String node) {
        return Routers.of(
                new Router.Settings(node, 600, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                Topologies.of("us here there"),
                replica,
                link,
                time,
                origins::getAndIncrement);
    }

    private RouterSession connect(Router at) {
        return at.loopContext(time.loop()).open(Frontend.RESP, new SilentConnection());
    }

    private Reply run(RouterSession session, String line) {
        List<Reply> replies = new ArrayList<>();
        assertThat(session.execute(Args.of(line.split(" ")), replies::add)).isTrue();
        time.settle();
        return replies.getFirst();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            time.pass(1_000);
            Routers.subscriberReports(other).repair();
            Routers.tickOtherNodes(leader);
            time.settle();
        }
    }

    private long receivers() {
        return ((Reply.Int) run(publisher, "PUBLISH news m")).value();
    }

    @Test
    void changesAreBatchedIntoOneEntry() {
        long before = replica.appliedIndex();
        for (int i = 0; i < 50; i++) {
            run(connect(other), "SUBSCRIBE news");
        }
        time.pass(SubscriberReports.DELAY_MILLIS);

        assertThat(replica.appliedIndex()).isEqualTo(before + 1);
        assertThat(receivers()).isEqualTo(50);
    }

    @Test
    void anIdleClusterWritesAndSendsNothing() {
        run(connect(other), "SUBSCRIBE news");
        run(connect(leader), "PSUBSCRIBE n*");
        pass(2);
        long index = replica.appliedIndex();
        int calls = link.calls.size();

        pass(600);

        assertThat(replica.appliedIndex()).isEqualTo(index);
        assertThat(link.calls).hasSize(calls);
        assertThat(receivers()).isEqualTo(2);
    }

    @Test
    void partitionedNodesSubscribersCountAgainAfterItReturns() {
        run(connect(other), "SUBSCRIBE news");
        pass(2);

        link.cut();
        pass(1);
        assertThat(receivers()).isZero();

        link.isCut = false;
        pass(1);
        assertThat(receivers()).isOne();
    }

    @Test
    void lostReportsAreRepaired() {
        RouterSession leaving = connect(other);
        run(leaving, "SUBSCRIBE news");
        pass(2);

        link.cut();
        leaving.close();
        run(connect(other), "PSUBSCRIBE n* *s");
        pass(2);
        link.isCut = false;
        pass(2);

        assertThat(receivers()).isEqualTo(2);
    }

    @Test
    void theCountsOfAnEarlierProcessAreRemoved() {
        run(connect(other), "SUBSCRIBE news");
        pass(2);

        link.cut();
        other = router("there");
        link.isCut = false;
        pass(1);

        assertThat(receivers()).isZero();
    }

    @Test
    void theCountsOfANodeThatHasLeftTheClusterAreRemoved() {
        run(connect(other), "SUBSCRIBE news");
        pass(2);
        link.cut();
        leader.topology(Topologies.of("us here"));
        pass(62);
        int calls = link.calls.size();

        pass(10);

        assertThat(link.calls).hasSize(calls);
        assertThat(replica.read(
                        0,
                        0,
                        keys -> Reply.Int.of(keys.subscribers().reporters().size())))
                .isEqualTo(Reply.ZERO);
    }
}
