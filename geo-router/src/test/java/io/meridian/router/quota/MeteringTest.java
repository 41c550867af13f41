// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.testing.CommandLine;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.stats.ActivityCounts;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A node's usage reports, on simulated time. */
final class MeteringTest {
    private final ManualTime time = new ManualTime();
    private final ScheduledExecutorService loop = time.loop();
    private final AtomicLong ids = new AtomicLong(1);
    private final EngineReplica replica = new EngineReplica("us/0", "here", loop);

    private final class Client {
        private final Router router = Routers.of(
                new Router.Settings("here", 600, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                Topologies.of("us here"),
                replica,
                SingleNode.noPeers(),
                time,
                ids::getAndIncrement);
        private final RouterSession session = router.loopContext(loop).open(Frontend.RESP, new SilentConnection());

        Reply run(String line) {
            List<Reply> replies = new ArrayList<>();
            assertThat(session.execute(Args.of(CommandLine.split(line)), replies::add))
                    .isTrue();
            time.settle();
            return replies.getFirst();
        }

        /** Advances time by whole seconds, ticking the router after each. */
        void runFor(int seconds) {
            for (int i = 0; i < seconds; i++) {
                time.pass(1_000);
                router.tick();
                time.settle();
            }
        }

        /** The reads and writes of the most recent day; empty if none were reported. */
        List<Reply> usage() {
            return run("MERIDIAN USAGE") instanceof Reply.Array(List<Reply> days) && !days.isEmpty()
                    ? List.of(
                            ((Reply.Pairs) days.getFirst()).items().get(3),
                            ((Reply.Pairs) days.getFirst()).items().get(5))
                    : List.of();
        }
    }

    @Test
    void usageIsReportedEachMinuteAndCountedOnceAcrossRestarts() {
        Client client = new Client();
        client.run("SET k v");
        client.run("GET k");
        client.run("GET k");
        client.runFor(59);
        assertThat(client.usage()).isEmpty();

        client.runFor(1);
        assertThat(client.usage()).containsExactly(Reply.Int.of(3), Reply.Int.of(1));
        client.runFor(60);
        // The usage queries since then were reported too.
        assertThat(client.usage()).containsExactly(Reply.Int.of(4), Reply.Int.of(1));

        Client restarted = new Client();
        restarted.run("SET k v");
        restarted.runFor(60);

        assertThat(restarted.usage()).containsExactly(Reply.Int.of(4), Reply.Int.of(2));
    }

    @Test
    void scriptsAreCountedAmongTheWrites() {
        Client client = new Client();
        client.run("EVAL 'return 1' 0");
        client.run("SCRIPT LOAD 'return 2'");

        client.runFor(60);

        Reply.Pairs today = (Reply.Pairs)
                ((Reply.Array) client.run("MERIDIAN USAGE")).items().getFirst();
        assertThat(today.items()).endsWith(Reply.Bulk.of("scripts"), Reply.Int.of(1));
        assertThat(client.usage()).containsExactly(Reply.Int.of(0), Reply.Int.of(2));
    }

    @Test
    void aThrottledDatabaseIsRefusedBeyondItsRateUntilTheThrottleIsLifted() {
        Client client = new Client();
        client.router.quotas().throttle(0, 2);

        List<Reply> replies = List.of(client.run("GET k"), client.run("GET k"), client.run("GET k"));

        assertThat(replies).containsExactly(Reply.NIL, Reply.NIL, RouterErrors.budgetExceeded(2));
        assertThat(client.run("PING")).isNotInstanceOf(Reply.Failure.class);
        time.pass(500);
        assertThat(client.run("GET k")).isEqualTo(Reply.NIL);
        assertThat(client.run("GET k")).isEqualTo(RouterErrors.budgetExceeded(2));
        client.router.quotas().throttle(0, 0);
        assertThat(client.run("GET k")).isEqualTo(Reply.NIL);
        assertThat(client.router.metering().total(0).reads()).isEqualTo(4);
    }

    @Test
    void callsAreCountedExactlyAndLatenciesAreSampled() {
        Client client = new Client();
        for (int i = 0; i < 5_000; i++) {
            client.run("GET k");
        }
        client.run("SET k v");

        ActivityCounts counts = client.router.nodeTraffic().drain(0);

        int get = client.router.commands().named("GET").orElseThrow().spec().id();
        assertThat(counts.at(ActivityCounts.READS)).isEqualTo(5_000);
        assertThat(counts.at(ActivityCounts.COMMANDS + get)).isEqualTo(5_000);
        assertThat(counts.at(ActivityCounts.READ_BUCKETS)).isBetween(5_000L - 63, 5_000L);
        assertThat(counts.at(ActivityCounts.WRITE_BUCKETS)).isEqualTo(1);
        client.run("GET k");
        assertThat(client.router.nodeTraffic().drain(0).at(ActivityCounts.READ_BUCKETS))
                .isEqualTo(1);
        assertThat(client.router.nodeTraffic().drain(0).isEmpty()).isTrue();
    }

    @Test
    void stoppingNodeReportsAllUsage() {
        Client client = new Client();
        client.run("SET k v");

        client.router.reportUsage();
        time.settle();

        assertThat(client.usage()).containsExactly(Reply.Int.of(0), Reply.Int.of(1));
    }

    @Test
    void nodeWithAStoppedReplicaKeepsReporting() {
        Client client = new Client();
        client.run("SET k v");
        replica.serve(false);
        client.run("SET k w");

        client.runFor(120);
        replica.serve(true);

        assertThat(client.usage()).containsExactly(Reply.Int.of(0), Reply.Int.of(2));
    }

    @Test
    void idleNodeWritesNoReport() {
        Client client = new Client();
        client.run("SET k v");
        client.runFor(60);
        long index = replica.appliedIndex();

        client.runFor(600);

        assertThat(replica.appliedIndex()).isEqualTo(index);
    }

    /** Otherwise a client could falsify its database's usage. */
    @Test
    void clientsCannotReportUsage() {
        Reply refusal = new Client().run("MERIDIAN USED here 1 0 0 0 0 0 0");

        assertThat(refusal).isEqualTo(new Reply.Failure("ERR unknown subcommand 'USED'. Try MERIDIAN HELP."));
    }
}
