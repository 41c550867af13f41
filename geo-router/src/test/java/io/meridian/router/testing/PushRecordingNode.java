// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;

/** A node whose test clients record replies and push messages in the order in which a real client would see them. */
public final class PushRecordingNode {
    public final ManualTime time = new ManualTime();
    public final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
    public final Router router = Routers.of(
            new Router.Settings("here", 600, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
            Topologies.of("us here"),
            replica,
            new RemoteLeaderFixture() {}.new RemoteLeader(),
            time,
            new AtomicLong(1)::getAndIncrement);

    public final class Client extends SilentConnection {
        private final ScheduledExecutorService loop;
        public final RouterSession session;
        // Replies and push messages, in order.
        public final List<Reply> seen = new ArrayList<>();
        public boolean isKilled;
        // Whether the router has asked for a pending command to be offered again.
        public boolean isResumed;
        private final List<Reply> pendingPushes = new ArrayList<>();
        private boolean isExecuting;

        Client(ScheduledExecutorService loop) {
            this.loop = loop;
            this.session = router.loopContext(loop).open(Frontend.RESP, this);
        }

        /** Creates another client on the same event loop. */
        public Client onSameLoop() {
            return new Client(loop);
        }

        /** Sends a command, runs all resulting tasks, and returns the last reply or message. */
        public Reply send(String line) {
            begin(line);
            time.settle();
            return seen.getLast();
        }

        /** Sends a command without ending the loop iteration, so that more can join its batch. */
        public void begin(String line) {
            isExecuting = true;
            assertThat(session.execute(Args.of(line.split(" ")), seen::add)).isTrue();
            isExecuting = false;
            seen.addAll(pendingPushes);
            pendingPushes.clear();
        }

        /** Enables tracking with these arguments to CLIENT TRACKING. */
        public Client tracking(String options) {
            session.client().protocol(3);
            assertThat(send("CLIENT TRACKING " + options)).isEqualTo(Reply.OK);
            seen.clear();
            return this;
        }

        /** Returns and clears everything received since the last call. */
        public List<Reply> take() {
            List<Reply> taken = List.copyOf(seen);
            seen.clear();
            return taken;
        }

        @Override
        public void kill() {
            isKilled = true;
        }

        @Override
        public void resume() {
            isResumed = true;
        }

        @Override
        public void push(Reply message) {
            (isExecuting ? pendingPushes : seen).add(message);
        }
    }

    public Client client() {
        return new Client(time.loop());
    }

    /** See {@link Client#tracking}. */
    public Client tracking(String options) {
        return client().tracking(options);
    }

    public static Reply push(Object... items) {
        List<Reply> all = new ArrayList<>();
        for (Object item : items) {
            all.add(item instanceof Integer number ? Reply.Int.of(number) : Reply.Bulk.of(String.valueOf(item)));
        }
        return new Reply.Push(all);
    }
}
