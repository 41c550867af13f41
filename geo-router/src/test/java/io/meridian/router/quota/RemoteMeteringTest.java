// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.NoPeers;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A node whose clients only read, and whose replica does not know the leader, still finds where to report usage. */
final class RemoteMeteringTest {
    private final ManualTime time = new ManualTime();
    private final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
    private final List<CommandBatch> reports = new ArrayList<>();
    private final Router router = Routers.of(
            new Router.Settings("here", 600, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
            Topologies.of("us former leader", "eu here"),
            replica,
            new Voters(),
            time,
            new AtomicLong(1)::getAndIncrement);

    /** Two voters: the leader, and one that gives a hint to it. */
    private final class Voters extends NoPeers {
        @Override
        public void submit(
                String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
            if (node.equals("leader")) {
                reports.add(batch);
                completion.applied(new Reply[] {Reply.OK}, EngineReplica.INCARNATION, 1, false);
            } else {
                completion.leaderHint("leader");
                completion.failed(CommandBatch.Outcome.NOT_APPLIED, "not the leader");
            }
        }

        @Override
        public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
            if (!node.equals("leader")) {
                completion.leaderHint("leader");
                completion.failed("not the leader");
            }
        }

        @Override
        public void whenApplied(String node, AwaitedEntry entry, Runnable arrived, Runnable unknown) {
            unknown.run();
        }
    }

    @Test
    void usageReportFollowsALeaderHint() {
        replica.follow("former");

        readAndRunFor(2);

        assertThat(reports).hasSize(1);
    }

    @Test
    void votersAreTriedIfNoLeaderIsKnown() {
        replica.lead(false);

        readAndRunFor(3);

        assertThat(reports).hasSize(1);
    }

    /** Such a node fetches the users every second, and learns the leader that way. */
    @Test
    void farBehindNodeReachesTheLeaderWithItsFirstReport() {
        replica.follow("former");
        replica.staleness(60_000);

        readAndRunFor(1);

        assertThat(reports).hasSize(1);
    }

    private void readAndRunFor(int minutes) {
        RouterSession session = router.loopContext(time.loop()).open(Frontend.RESP, new SilentConnection());
        assertThat(session.execute(Args.of("GET", "k"), _ -> {})).isTrue();
        for (int second = 0; second < 60 * minutes; second++) {
            time.pass(1_000);
            router.tick();
            time.settle();
        }
    }
}
