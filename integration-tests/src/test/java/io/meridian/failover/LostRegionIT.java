// SPDX-License-Identifier: Apache-2.0
package io.meridian.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.meridian.cluster.Appender;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.Bytes;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.Layout;
import io.meridian.router.route.InternalProposer;
import io.meridian.router.route.Layouts;
import io.meridian.store.Replica;
import io.meridian.store.membership.Members;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests the loss of a whole region, and its return. */
final class LostRegionIT {
    @TempDir
    private Path folder;

    /** The lost region's group is the first by name, so it is also the metadata group. */
    @Test
    void anotherRegionTakesOverAndLostWritesCanBeReplayed() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 3, 0, "").with("raft: {election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster);
                Client survivor = cluster.client("eu-1")) {
            assertThat(survivor.run("SET kept v")).isEqualTo("OK");
            awaitCopies(cluster);
            String operation = "fail-over?from=ap&to=eu&run=1";
            assertThat(operator.refusal("eu-1", operation + "&dry-run")).containsAnyOf("switchover", "can elect");
            String leader = cluster.awaitLeader("ap");
            cluster.roundTripMillis(600_000);
            try (Client doomed = cluster.client(leader)) {
                assertThat(doomed.run("SET lost v")).isEqualTo("OK");
            }
            cluster.kill("ap-1", "ap-2", "ap-3");
            cluster.roundTripMillis(0);

            assertThat(operator.refusal("eu-2", operation)).contains("accept-loss");
            assertThat(operator.runUntilDone("eu-2", operation + "&dry-run")).containsPattern("ap/0 +eu-[123] ");
            Logger members = (Logger) LoggerFactory.getLogger(Members.class);
            ListAppender<ILoggingEvent> logged = new ListAppender<>();
            logged.list = new CopyOnWriteArrayList<>();
            logged.start();
            Level level = members.getLevel();
            members.setLevel(Level.INFO);
            members.addAppender(logged);
            try {
                operator.runUntilDone("eu-2", operation + "&accept-loss");
                Await.until(
                        "a node logs that it kept its replica",
                        () -> logged.list.stream()
                                .anyMatch(line ->
                                        line.getFormattedMessage().contains("ap/0 was failed over and kept all")));
            } finally {
                members.detachAppender(logged);
                members.setLevel(level);
            }
            assertThat(operator.runUntilDone("eu-2", "topology")).contains("the metadata group is ap/0");

            // The session is closed: had its write been lost, WAIT would count a different entry at that index.
            assertThatThrownBy(() -> survivor.run("WAIT 0 1"));
            try (Client again = cluster.client("eu-1")) {
                assertThat(again.run("MGET kept lost")).containsOnlyOnce("v");
                assertThat(again.run("SET after v")).isEqualTo("OK");
            }
            for (String node : plan.nodesOf("ap")) {
                cluster.start(node);
            }
            Await.until(
                    "the old voters learn the new history",
                    () -> operator.runUntilDone("eu-1", "topology")
                                    .lines()
                                    .filter(line -> line.contains(" up "))
                                    .count()
                            == 6);
            assertThat(cluster.awaitLeader("ap")).startsWith("eu-");
            try (Stream<Path> files = Files.walk(folder.resolve(leader).resolve("store/lost"))) {
                assertThat(files.filter(file -> file.endsWith("database-0.resp")))
                        .singleElement(InstanceOfAssertFactories.PATH)
                        .content()
                        .isEqualTo("*3\r\n$3\r\nSET\r\n$4\r\nlost\r\n$1\r\nv\r\n");
            }

            // The new voters were learners, and have never taken part in an election.
            cluster.kill(cluster.awaitLeader("ap"));
            try (Client back = cluster.client(leader)) {
                assertThat(back.run("INCR n")).isEqualTo("1");
                assertThat(back.run("EXISTS kept after lost")).isEqualTo("2");
            }
        }
    }

    /** The keys have moved to eu, but the entry in which ap released them is among the lost ones. */
    @ParameterizedTest
    @ValueSource(strings = {"", "moved:"})
    @Tag("long")
    void nothingWaitsForALostFence(String prefix) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 3, 0, "").with("raft: {election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster);
                Client before = cluster.client("eu-1")) {
            assertThat(before.run("SET kept v")).isEqualTo("OK");
            awaitCopies(cluster);
            Replica source = cluster.replica("eu-1", "ap");
            Layout.Fence lost = new Layout.Fence("ap/0", source.incarnation(), source.appliedIndex() + 1_000_000, 0);
            cluster.kill("ap-1", "ap-2", "ap-3");
            Layout first = Layout.first("ap/0");
            InternalProposer proposer = cluster.node("eu-1").router().newProposer();
            proposer.run("eu/0", 0, MoveCommands.line(Step.ADOPT, "eu/0", 0, first));
            Layout.Fence expected = proposer.run("eu/0", 0, MoveCommands.line(Step.EXPECT, "eu/0", 1, first))
                    .entry();
            Layout opened = first.moved(Bytes.of(prefix), "eu/0").with(lost).with(expected);
            proposer.run("eu/0", 0, MoveCommands.line(Step.OPEN, "eu/0", 2, opened));
            Await.until(
                    "eu accepts writes to the keys",
                    () -> cluster.node("eu-1").router().layouts().now(0).equals(opened));
            assertThat(before.run("SET moved:k v")).isEqualTo("OK");

            operator.runUntilDone("eu-2", "fail-over?from=ap&to=eu&run=1&accept-loss");

            // This session's token refers to the lost entry.
            assertThatThrownBy(() -> before.run("MERIDIAN TOKEN"));
            try (Client client = cluster.client("eu-1");
                    Client subscriber = cluster.client("eu-1")) {
                assertThat(client.run("APPEND moved:k w")).isEqualTo("2");
                assertThat(client.run("MERIDIAN SYNC " + client.run("MERIDIAN TOKEN")))
                        .contains("OK");
                subscriber.run("SUBSCRIBE news");
                client.run("EVAL redis.call('PUBLISH','news','heard') 1 moved:k");
                assertThat(Client.text(subscriber.connection().receive())).contains("heard");
            }
            assertThat(proposer.awaitApplied(List.of("eu-2"), lost)).containsExactly("eu-2");

            // A mover in the lost region, which was only partitioned, announces a different switch.
            Layouts layouts = cluster.node("eu-1").router().layouts();
            layouts.switchTo(0, opened.moved(Bytes.of("moved:"), "ap/0").with(lost), 0);
            assertThat(layouts.now(0).generation()).isEqualTo(opened.generation());
        }
    }

    /** Region eu has seen nothing that ap did while eu was down, and eu's version of the topology wins. */
    @Test
    @Tag("long")
    void writesAfterASupersededFailoverAreKeptAndNothingElseIsReportedLost() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 0, "").with("raft: {election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            try (Client before = clientOfEu(cluster, "ap-1")) {
                assertThat(before.run("INCR kept")).isEqualTo("1");
            }
            cluster.kill("eu-1");
            operator.runUntilDone("ap-1", "fail-over?from=eu&to=ap&run=1&accept-loss");
            // The single-voter group does not bootstrap while eu-1 is down, but its files are created.
            Await.until("a group is added", () -> {
                var _ = operator.post("ap-1", "add-group?region=ap&run=2");
                return cluster.node("ap-1").store().replica("ap/1").isPresent();
            });
            try (Client meanwhile = clientOfEu(cluster, "ap-1")) {
                assertThat(meanwhile.run("INCR lost")).isEqualTo("1");
            }
            cluster.roundTripMillis(600_000);
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=3&accept-loss");

            cluster.roundTripMillis(0);
            // Restart to get new connections: data on the old ones stays delayed for minutes.
            cluster.stop("eu-1");
            cluster.start("eu-1");

            Path store = folder.resolve("ap-1/store");
            Await.until(
                    "ap adopts the topology of eu",
                    () -> operator.runUntilDone("eu-1", "topology")
                                    .lines()
                                    .filter(line -> line.contains(" up "))
                                    .count()
                            == 2);
            try (Stream<Path> files = Files.walk(store.resolve("lost"))) {
                assertThat(files.filter(file -> file.endsWith("database-1.resp")))
                        .singleElement(InstanceOfAssertFactories.PATH)
                        .content()
                        .isEqualTo("*2\r\n$4\r\nINCR\r\n$4\r\nlost\r\n");
            }
            Await.until(
                    "the group that ap added is adopted",
                    () -> cluster.node("eu-1").store().replica("ap/1").isPresent());
            assertThat(operator.post("eu-1", "doctor").body()).contains("store/lost");
        }
    }

    private static Client clientOfEu(LocalCluster cluster, String node) {
        return Client.open(node, cluster.resp(node), 3, "default", LocalCluster.token("eu"));
    }

    /** Otherwise a single node's clock could let a superseded failover outrank a later one. */
    @Test
    @Tag("long")
    void metadataFailoverIsTimestampedByTheMajorityOfClocks() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 3, 0, "").with("raft: {election: 700ms}");
        Duration ahead = Duration.ofDays(1);
        try (LocalCluster cluster = LocalCluster.start(plan, folder, List.of());
                Operator operator = new Operator(cluster)) {
            for (String node : plan.nodes()) {
                cluster.setClockAhead(node, node.equals("eu-2") ? Duration.ZERO : ahead);
                cluster.start(node);
            }
            cluster.awaitServing();
            cluster.kill("ap-1", "ap-2", "ap-3");

            operator.runUntilDone("eu-2", "fail-over?from=ap&to=eu&run=1&accept-loss");

            assertThat(Instant.EPOCH.plus(cluster.node("eu-2").topology().version(), ChronoUnit.MICROS))
                    .isCloseTo(Instant.now().plus(ahead), within(1, ChronoUnit.HOURS));
        }
    }

    /** The region's machines restart automatically with empty disks, before any operator intervenes. */
    @ParameterizedTest
    @ValueSource(strings = {"ap", "eu"})
    @Tag("long")
    void regionThatLostAllItsDisksRecoversFromAnotherRegionsCopy(String home) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 3, 0, "").with("raft: {election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            try (Client before = cluster.client("eu-1")) {
                assertThat(before.run("SET kept v")).isEqualTo("OK");
            }
            awaitCopies(cluster);
            cluster.kill("ap-1", "ap-2", "ap-3");
            for (String node : plan.nodesOf("ap")) {
                cluster.loseDisk(node);
                cluster.start(node);
            }
            Await.until(
                    "the readiness check suggests a failover",
                    () -> operator.read("ap-1", "readyz").contains("failover --group ap/0 --to REGION"));
            try (Client meanwhile = cluster.client("eu-2")) {
                Await.until(
                        "the surviving copy is readable",
                        () -> meanwhile.run("GET kept").equals("v"));
            }

            operator.runUntilDone("eu-2", "fail-over?group=ap/0&to=" + home + "&run=1&accept-loss");

            cluster.awaitServing();
            assertThat(cluster.awaitLeader("ap")).startsWith(home);
            try (Client back = cluster.client("ap-2")) {
                assertThat(back.run("APPEND kept w")).isEqualTo("2");
            }
        }
    }

    /** Waits until all nodes of eu have the key "kept". Its write was acknowledged without waiting for any learner. */
    private static void awaitCopies(LocalCluster cluster) {
        for (String node : cluster.plan().nodesOf("eu")) {
            try (Client client = cluster.client(node)) {
                assertThat(client.run("MERIDIAN CONSISTENCY eventual")).isEqualTo("OK");
                Await.until(node + " has the key", () -> client.run("GET kept").equals("v"));
            }
        }
    }

    @Test
    @Tag("long")
    void votersInThreeRegionsSurviveTheLossOfOneRegion() throws Exception {
        ClusterPlan plan = ClusterPlan.threeRegions(1).withRoundTripMillis(20).with("timeouts: {request: 40s}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster);
                Appender appender = new Appender(cluster, "eu-1", "list")) {
            operator.runUntilDone("eu-1", "set-voters?group=us/0&voter=us-1&voter=eu-1&voter=ap-1");
            appender.awaitMore();

            cluster.kill("us-1");

            // Each reply verifies the list's length.
            appender.awaitMore();
            var _ = appender.finish();
        }
    }
}
