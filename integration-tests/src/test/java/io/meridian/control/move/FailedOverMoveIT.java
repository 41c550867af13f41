// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.DatabaseProbe;
import io.meridian.cluster.DatabaseProbe.Ports;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.control.controller.AutomaticChanges;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.failpoint.Failpoint;
import io.meridian.metadata.Database;
import io.meridian.queue.QueueClient;
import io.meridian.queue.Receiver;
import io.meridian.router.route.InternalProposer;
import io.meridian.server.node.Serving;
import io.meridian.store.Replica;
import io.meridian.store.files.FeatureLevelFile;
import io.meridian.store.files.StoreException;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests failover to a region that missed all or part of a move. The database starts in ap/0. */
@Tag("long")
final class FailedOverMoveIT {
    private static final ClusterPlan PLAN =
            new ClusterPlan(List.of("ap", "eu"), 1, 0, "").withGroups(2).with("raft: {election: 700ms}");
    private static final ClusterPlan THREE_REGIONS =
            new ClusterPlan(List.of("ap", "eu", "us"), 1, 0, "").with("raft: {election: 700ms}");
    private static final Layout FIRST = Layout.first("ap/0");
    private static final String MOVE = "move-database?pause-ms=20000&name=default&to=";
    private static final String LOST_WRITES = ".*/lost/.*/database-0\\.resp";
    private static final String FAIL_OVER = "fail-over?from=ap&to=eu&run=last";

    @TempDir
    private Path folder;

    @Test
    void oldKeysAreKeptUntilEveryRegionHasTheNewCopyOrAnOperatorDiscardsThem() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster)) {
            fill(cluster);
            // A move starts only while every group has a leader.
            operator.runUntilDone("ap-1", "switch-over?group=eu/0&to=ap&run=0");
            cluster.stop("eu-1");
            operator.runUntilDone("ap-1", MOVE + "ap/1&run=1");

            Await.until(
                    "the doctor explains why the old keys are kept",
                    () -> operator.post("ap-1", "doctor").body().matches("(?s).*old-keys-kept.*\\[eu].*"));
            // Moving back would start by deleting the old keys.
            Await.until(
                    "the next move waits",
                    () -> operator.post("ap-1", MOVE + "ap/0&run=2").body().contains("discard-old-keys"));
            assertThat(keysIn(cluster, "ap-1", "ap/0")).isEqualTo(3);

            cluster.start("eu-1");
            operator.runUntilDone("ap-1", MOVE + "ap/0&run=2");
            Await.until("the old keys are deleted", () -> keysIn(cluster, "ap-1", "ap/1") == 0);

            cluster.stop("eu-1");
            operator.runUntilDone("ap-1", MOVE + "ap/1&run=3");
            assertThat(operator.refusal("ap-1", "discard-old-keys?name=default"))
                    .contains("accept-loss");
            assertThat(operator.runUntilDone("ap-1", "discard-old-keys?name=default&dry-run"))
                    .contains("would delete", "ap/0");
            assertThat(keysIn(cluster, "ap-1", "ap/0")).isEqualTo(3);
            operator.runUntilDone("ap-1", "discard-old-keys?name=default&accept-loss");
            Await.until("the old keys are discarded", () -> keysIn(cluster, "ap-1", "ap/0") == 0);
            assertThat(run(cluster, "ap-1", "MGET p:a p:b q")).isEqualTo("[1, 2, 3]");
        }
    }

    /** The surviving region has the new layout in its metadata, but none of the target's copy, or only its start. */
    @ParameterizedTest
    @CsvSource({"'', true, true", "p:, true, false", "'', false, false", "p:, false, false"})
    void keysFallBackToTheSourceIfTheTargetIsIncomplete(String prefix, boolean hasLeft, boolean hasStarted)
            throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster)) {
            fill(cluster);
            run(cluster, "ap-1", "ACL SETUSER ada on >secret allkeys +@all");
            loseHomeAfter(cluster, prefix, hasLeft, hasStarted, false);

            assertThat(operator.runUntilDone("eu-1", FAIL_OVER + "&dry-run"))
                    .contains("database default: the surviving replica of group ap/1 lacks")
                    .contains("fall back to the old copy in group ap/0");
            operator.runUntilDone("eu-1", FAIL_OVER + "&accept-loss");

            Await.until("the keys are served", () -> {
                // The target must not acknowledge any write in the meantime.
                String reply = run(cluster, "eu-1", "INCR p:a");
                assertThat(reply).matches("2|-(TRYAGAIN|CLUSTERDOWN|LOADING) .*");
                return reply.equals("2");
            });
            awaitReply(cluster, "eu-1", "MGET p:a p:b q", "[2, 2, 3]");
            awaitReply(cluster, "eu-1", "DBSIZE", "3");
            assertThat(run(cluster, "eu-1", "ACL USERS")).contains("ada");
            operator.runUntilDone("eu-1", MOVE + "eu/0&run=again");
            awaitReply(cluster, "eu-1", "MGET p:a p:b q", "[2, 2, 3]");
        }
    }

    /** This state arises after 'discard-old-keys', or after a move by version 0.1. */
    @Test
    void databaseWithoutAnyCopyIsReportedByTheDryRunAndBecomesWritable() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster)) {
            fill(cluster);
            loseHomeAfter(cluster, "", true, true, true);

            assertThat(operator.runUntilDone("eu-1", FAIL_OVER + "&dry-run"))
                    .containsPattern("database default: .*THEY ARE LOST");
            operator.runUntilDone("eu-1", FAIL_OVER + "&accept-loss");

            awaitReply(cluster, "eu-1", "INCR p:a", "1");
        }
    }

    /** Simulates a restore that omitted a group. No failover took place, so nobody has accepted the loss yet. */
    @Test
    void keysWithoutAnyCopyAreAbandonedOnlyByAnOperator() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder);
                Operator operator = new Operator(cluster)) {
            run(cluster, "us-1", "MSET p:a 1 q 3");
            new GroupSteps(cluster.node("us-1").router().newProposer(), "us/0", 0)
                    .propose(Step.ADOPT, Layout.first("us/0").moved(Bytes.of("p:"), "us/1"));
            Await.until(
                    "the doctor suggests recover-keys",
                    () -> operator.post("us-1", "doctor").body().matches("(?s).*move-stuck[^\n]*recover-keys.*"));
            assertThat(run(cluster, "us-1", "INCR p:a")).startsWith("-TRYAGAIN");

            assertThat(operator.runUntilDone("us-1", "recover-keys?name=default&dry-run"))
                    .contains("the keys 'p:'", "without them");
            operator.runUntilDone("us-1", "recover-keys?name=default&accept-loss");

            awaitReply(cluster, "us-1", "INCR p:a", "1");
            assertThat(run(cluster, "us-1", "GET q")).isEqualTo("3");
        }
    }

    @Test
    void writesAfterAFailoverOutrankAMoveThatTheSurvivorsMissed() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(THREE_REGIONS, folder);
                Operator operator = new Operator(cluster)) {
            missMoves(cluster, operator, "eu/0");
            awaitReply(cluster, "us-1", "SET survivor 1", "OK");

            cluster.start("eu-1");

            Await.until("the target is fenced, and has saved its writes", () -> hasSavedItsWrites(cluster, "eu-1"));
            awaitReply(cluster, "eu-1", "MGET before at-eu/0 survivor", "[1, (nil), 1]");
            assertThat(operator.runUntilDone("eu-1", "replay-lost?run=3")).contains("replayed 1 writes");
            awaitReply(cluster, "us-1", "MGET before at-eu/0 survivor", "[1, 1, 1]");
            assertThat(hasFolderOfAMove("us-1")).isFalse();
        }
    }

    @Test
    void aMissedMoveStandsIfTheSurvivorsHaveOnlyRead() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(THREE_REGIONS, folder);
                Operator operator = new Operator(cluster)) {
            missMoves(cluster, operator, "eu/0");
            awaitReply(cluster, "us-1", "MGET before at-eu/0", "[1, (nil)]");

            cluster.start("eu-1");

            awaitReply(cluster, "us-1", "MGET before at-eu/0", "[1, 1]");
            awaitReply(cluster, "us-1", "SET later 1", "OK");
            assertThat(List.of("us-1", "eu-1")).noneMatch(this::hasFolderOfAMove);
        }
    }

    /** Region us has the move's record, but neither half of its switch. A write there would undo the switch. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSourceThatIsFailedOverDuringItsMoveWaitsForTheTarget(boolean hasSwitched) throws Exception {
        ClusterPlan plan = THREE_REGIONS
                .with("queue: {destinations: {allow: \"127.0.0.0/8, no-public\"}}")
                .with("operators: {root: {token: none, role: admin}}");
        try (Receiver receiver = Receiver.start();
                LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            prepareSurvivor(cluster, operator);
            // Keeps the message due, at whichever group delivers it.
            receiver.respond(_ -> 500);
            QueueClient rest = new QueueClient(cluster.restUrl("ap-1"), LocalCluster.token("ap"), "");
            assertThat(rest.post(
                                    "/v2/publish/" + receiver.url("/job"),
                                    "job",
                                    "Upstash-Retries",
                                    "20",
                                    "Upstash-Retry-Delay",
                                    "3000")
                            .status())
                    .isLessThan(300);
            assertThat(run(cluster, "ap-1", "TOPIC.ADD orders first")).doesNotStartWith("-");
            CompletableFuture<Boolean> holds = new CompletableFuture<>();
            CompletableFuture<Boolean> proceeds = new CompletableFuture<>();
            cluster.node("eu-1").store().failpoints().arm(Failpoint.MOVE_HOLDS_COMMANDS, () -> {
                holds.complete(true);
                proceeds.join();
            });
            // The move is refused until its target has the source's feature level, and a leader.
            AtomicReference<String> outcome = new AtomicReference<>("");
            Await.until(() -> "the switch is next: " + outcome.get(), () -> {
                if (cluster.node("ap-1").topology().move().isEmpty()) {
                    outcome.set(operator.post("ap-1", MOVE + "eu/0&run=1").body());
                }
                return holds.isDone();
            });
            cluster.stop("us-1");
            if (!hasSwitched) {
                cluster.kill("ap-1");
            }
            proceeds.complete(true);
            if (hasSwitched) {
                awaitReply(cluster, "eu-1", "SET before 2", "OK");
                cluster.kill("ap-1");
            }
            cluster.kill("eu-1");
            cluster.start("us-1");
            int deliveries = receiver.requests().size();
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");

            try (Client client = cluster.client("us-1")) {
                assertThat(client.pipeline(Collections.nCopies(3, "INCR before")))
                        .allMatch(reply -> reply.startsWith("-TRYAGAIN"));
            }
            String offset = "{\"topic\":\"orders\",\"partition\":0,\"offset\":1}";
            assertThat(rest.at(cluster.restUrl("us-1"))
                            .post("/commit/billing/one", offset)
                            .status())
                    .isNotEqualTo(200);
            assertThat(receiver.requests()).hasSize(deliveries);
            assertThat(operator.refusal("us-1", "export?database=default&dry-run"))
                    .contains("waits for its move");
            assertThat(operator.post("us-1", "doctor").body()).containsPattern("critical +move-stuck");

            cluster.start("eu-1");
            Await.until(
                    "the move has ended",
                    () -> cluster.node("us-1").topology().move().isEmpty());
            awaitReply(cluster, "us-1", "GET before", hasSwitched ? "2" : "1");
            assertThat(cluster.node("us-1").topology().recordedLayout(0).map(Layout::main))
                    .contains("eu/0");
            assertThat(hasFolderOfAMove("eu-1")).isFalse();
            Await.until("deliveries resume", () -> receiver.requests().size() > deliveries);
        }
    }

    @Test
    void aBackupWaitsForTheTargetToo() throws Exception {
        ClusterPlan plan = THREE_REGIONS
                .withKafka()
                .with(DatabaseProbe.SETTINGS)
                .with("backup: {folder: " + Files.createDirectory(folder.resolve("backups")) + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            prepareSurvivor(cluster, operator);
            JsonNode created = Ports.of(cluster, "ap-1")
                    .owner()
                    .post("/v2/redis/database", "{'name':'shop','primary_region':'ap','read_regions':['eu','us']}")
                    .ok();
            DatabaseProbe shop = new DatabaseProbe(
                    Ports.of(cluster, "eu-1"),
                    Map.of(
                            "id",
                            created.get("database_id").asText(),
                            "token",
                            created.get("password").asText()));
            shop.awaitServed();
            cluster.node("eu-1").store().failpoints().arm(Failpoint.MOVE_HOLDS_COMMANDS, () -> cluster.stop("us-1"));
            operator.runUntilDone(
                    "ap-1",
                    "move-database?pause-ms=20000&to=eu/0&run=1&name="
                            + created.get("name").asText());
            shop.write("SET moved 1");
            cluster.kill("ap-1", "eu-1");
            cluster.start("us-1");
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");
            DatabaseProbe held = shop.at(Ports.of(cluster, "us-1"));
            String state = "GET /v2/redis/list-backup/{id} -> /0/state";

            var _ = held.send("POST /v2/redis/create-backup/{id}?wait=5 | {'name':'held'}");
            assertThat(held.write(state).asText()).isEqualTo("pending");

            cluster.start("eu-1");
            Await.until(
                    "the backup is complete", () -> held.send(state).asText().equals("completed"));
            Await.until(
                    "the move has ended",
                    () -> cluster.node("us-1").topology().move().isEmpty());
            String backup =
                    held.write("GET /v2/redis/list-backup/{id} -> /0/backup_id").asText();
            held.write("POST /v2/redis/restore-backup/{id}?wait=50 | {'backup_id':'" + backup + "'}");
            held.write("AWAIT POST /exists/moved | Meridian-Consistency: linearizable -> /result >= 1");
        }
    }

    /** Otherwise the cluster ends a relocation whose target has no replica left. */
    @Test
    void aRelocationWaitsForATargetWhoseOnlyRegionIsDown() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(THREE_REGIONS.withKafka().with(DatabaseProbe.SETTINGS), folder);
                Operator operator = new Operator(cluster)) {
            prepareSurvivor(cluster, operator);
            JsonNode created = Ports.of(cluster, "ap-1")
                    .owner()
                    .post("/v2/redis/database", "{'name':'shop','primary_region':'ap','read_regions':['eu','us']}")
                    .ok();
            DatabaseProbe shop = new DatabaseProbe(
                    Ports.of(cluster, "eu-1"),
                    Map.of(
                            "id",
                            created.get("database_id").asText(),
                            "token",
                            created.get("password").asText()));
            shop.awaitServed();
            cluster.node("eu-1").store().failpoints().arm(Failpoint.MOVE_HOLDS_COMMANDS, () -> cluster.stop("us-1"));
            shop.write("PATCH /v2/redis/database/{id} | {'primary_region':'eu','read_regions':[]}");
            Await.until(
                    "the keys have moved",
                    () -> cluster.node("eu-1").topology().record().getLayoutsCount() > 0
                            && cluster.node("eu-1").topology().move().isEmpty());
            shop.write("SET moved 1");
            cluster.kill("ap-1", "eu-1");
            cluster.start("us-1");
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");

            new AutomaticChanges(
                            cluster.node("us-1").metadata(),
                            cluster.node("us-1").router())
                    .endStuckMove();

            assertThat(cluster.node("us-1").topology().move()).isPresent();
            cluster.start("eu-1");
            shop.at(Ports.of(cluster, "us-1"))
                    .write("AWAIT POST /exists/moved | Meridian-Consistency: linearizable -> /result >= 1");
        }
    }

    @Test
    void aReplayWaitsForTheTargetToo() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(THREE_REGIONS, folder);
                Operator operator = new Operator(cluster)) {
            prepareSurvivor(cluster, operator);
            CompletableFuture<Boolean> holds = new CompletableFuture<>();
            CompletableFuture<Boolean> proceeds = new CompletableFuture<>();
            cluster.node("eu-1").store().failpoints().arm(Failpoint.MOVE_HOLDS_COMMANDS, () -> {
                holds.complete(true);
                proceeds.join();
            });
            operator.post("ap-1", "move-database?pause-ms=2000&name=default&to=eu/0&run=1");
            Await.until("the switch is next", holds::isDone);
            cluster.stop("us-1");
            // The nodes stop holding commands after the pause.
            awaitReply(cluster, "ap-1", "SET lost 1", "OK");
            cluster.kill("ap-1");
            proceeds.complete(true);
            cluster.kill("eu-1");
            cluster.start("us-1");
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");
            cluster.start("ap-1");
            Await.until("the lost write is listed", () -> hasFile("ap-1", LOST_WRITES));

            Await.until(
                    "the replay stops",
                    () -> operator.post("ap-1", "replay-lost?run=3").statusCode() != 202);
            assertThat(operator.post("ap-1", "replay-lost?run=3").body()).contains("a move has copied", "eu/0");

            cluster.start("eu-1");
            Await.until(
                    "the move has ended",
                    () -> cluster.node("ap-1").topology().move().isEmpty());
            awaitReply(cluster, "us-1", "GET lost", "(nil)");
            assertThat(operator.runUntilDone("ap-1", "replay-lost?run=4")).contains("replayed 1 writes");
            awaitReply(cluster, "us-1", "GET lost", "1");
        }
    }

    private boolean hasFile(String node, String pattern) {
        try (Stream<Path> files = Files.walk(folder.resolve(node))) {
            return files.anyMatch(file -> file.toString().matches(pattern));
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }

    /** The last target's log lacks the writes that the first one acknowledged. */
    @Test
    void theKeysOfSeveralMissedMovesAreExported() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(THREE_REGIONS, folder);
                Operator operator = new Operator(cluster)) {
            missMoves(cluster, operator, "eu/0", "us/0");
            awaitReply(cluster, "us-1", "SET survivor 1", "OK");

            cluster.start("eu-1");

            awaitReply(cluster, "eu-1", "MGET before at-eu/0 at-us/0 survivor", "[1, (nil), (nil), 1]");
            Await.until("the target is fenced, and has saved its keys", () -> hasSavedItsWrites(cluster, "eu-1"));
            assertThat(lostFile("eu-1", "database-0-old-keys.rdb")).contains("at-eu/0", "at-us/0");
        }
    }

    /** Region us is down while the database moves, and takes over ap's group while region eu is down too. */
    private void missMoves(LocalCluster cluster, Operator operator, String... targets) throws Exception {
        prepareSurvivor(cluster, operator);
        cluster.stop("us-1");
        for (String target : targets) {
            operator.runUntilDone("ap-1", MOVE + target + "&run=" + target.replace('/', '-'));
            awaitReply(cluster, "eu-1", "SET at-" + target + " 1", "OK");
        }
        cluster.kill("ap-1", "eu-1");
        cluster.start("us-1");
        operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");
    }

    /** Lets the cluster do without region us, and that region take over at level 4. */
    private void prepareSurvivor(LocalCluster cluster, Operator operator) throws Exception {
        operator.runUntilDone("ap-1", "switch-over?group=us/0&to=eu&run=0");
        run(cluster, "ap-1", "SET before 1");
        awaitReply(cluster, "us-1", "GET before", "1");
        Await.until("level 4 applies", () -> cluster.replica("us-1", "ap").featureLevel() >= FeatureLevels.LEVEL_4);
        Await.until("level 4 is on disk", () -> recordedLevel(folder.resolve("us-1")) >= FeatureLevels.LEVEL_4);
    }

    static int recordedLevel(Path node) {
        try {
            return FeatureLevelFile.open(node.resolve("store"), FeatureLevels.KNOWN)
                    .recorded();
        } catch (StoreException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    private boolean hasFolderOfAMove(String node) {
        try (Stream<Path> folders = Files.list(folder.resolve(node).resolve("store/lost"))) {
            return folders.anyMatch(one -> one.getFileName().toString().contains("-moved-"));
        } catch (IOException _) {
            return false;
        }
    }

    private boolean hasSavedItsWrites(LocalCluster cluster, String node) {
        return hasFolderOfAMove(node)
                && cluster.node(node).store().replicas().stream()
                        .flatMap(replica -> replica.ownerships().values().stream())
                        .allMatch(ownership -> LateFence.of(ownership).isEmpty());
    }

    /**
     * Region us is down while keys move from ap to eu. It takes over ap's group and reconnects to eu only later. Below
     * level 4 the move always wins.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesAtASourceThatMissedTheSwitchAreKeptAsLostWrites(boolean isLogCompacted) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu", "us"), 1, 0, "")
                .with("raft: {level-max: 3, election: 700ms, retained-log-bytes: " + (isLogCompacted ? "0" : "1GiB")
                        + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("ap-1", "switch-over?group=us/0&to=eu&run=0");
            run(cluster, "ap-1", "SET p:copied 1");
            awaitReply(cluster, "us-1", "GET p:copied", "1");
            cluster.stop("us-1");
            operator.runUntilDone("ap-1", "place-prefix?pause-ms=20000&name=default&prefix=p:&to=eu/0&run=1");
            cluster.kill("ap-1", "eu-1");
            // What one node allows does not raise the cluster's level.
            cluster.editConfiguration("us-1", yaml -> yaml.replace("level-max: 3, ", ""));
            cluster.start("us-1");

            String failOver = "fail-over?from=ap&to=us&run=2";
            assertThat(operator.runUntilDone("us-1", failOver + "&dry-run"))
                    .contains("[eu/0, us/0] do not respond either");
            operator.runUntilDone("us-1", failOver + "&accept-loss");
            awaitReply(cluster, "us-1", "SET p:early 1", "OK");
            try (Client client = cluster.client("us-1")) {
                assertThat(client.run("LPUSH p:early refused")).startsWith("-WRONGTYPE");
            }
            for (int i = 0; i < 3; i++) {
                run(cluster, "us-1", "INCR q:snapshots");
                Await.until("a snapshot is saved", () -> snapshot(cluster.replica("us-1", "ap")));
            }
            run(cluster, "us-1", "SET p:late 2");
            run(cluster, "us-1", "SET q:stays 3");
            cluster.start("eu-1");

            Await.until(
                    "the doctor reports lost writes",
                    () -> operator.post("us-1", "doctor").body().contains("us-1/store/lost"));
            Await.until(
                    "the lost writes are saved",
                    () -> LateFence.of(cluster.replica("us-1", "ap")
                                    .ownerships()
                                    .getOrDefault(0, KeyOwnership.initial("ap/0", FIRST)))
                            .isEmpty());
            assertThat(lostFile("us-1", "database-0.resp")).contains("p:late").doesNotContain("p:copied", "q:");
            if (isLogCompacted) {
                assertThat(lostFile("us-1", "database-0-old-keys.rdb"))
                        .startsWith("REDIS")
                        .contains("p:early")
                        .doesNotContain("q:");
                assertThat(operator.post("us-1", "doctor").body()).contains("is incomplete");
            } else {
                awaitReply(cluster, "us-1", "MGET p:copied p:early p:late q:stays", "[1, (nil), (nil), 3]");
                assertThat(operator.runUntilDone("us-1", "replay-lost?run=3"))
                        .contains("1 writes are skipped: the old group had refused");
                awaitReply(cluster, "us-1", "MGET p:copied p:early p:late q:stays", "[1, 1, 2, 3]");
            }
        }
    }

    /** Region us misses some writes to ap/0, then a prefix move. The move's target keeps the writes to that prefix. */
    @Test
    void writesCopiedByAMoveAreNotReplayed() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(THREE_REGIONS, folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("ap-1", "switch-over?group=us/0&to=eu&run=0");
            cluster.stop("us-1");
            try (Client client = cluster.client("ap-1")) {
                List.of("INCR p:n", "INCR q:n", "MULTI", "INCR p:n", "INCR q:n", "EXEC", "MSET p:m 1 q:m 1")
                        .forEach(client::run);
            }
            operator.runUntilDone("ap-1", "place-prefix?pause-ms=20000&name=default&prefix=p:&to=eu/0&run=1");
            awaitReply(cluster, "eu-1", "SET p:m newer", "OK");
            run(cluster, "ap-1", "INCR q:n");
            cluster.kill("ap-1", "eu-1");
            cluster.start("us-1");
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");
            cluster.start("eu-1");
            cluster.start("ap-1");

            Await.until("the lost writes are listed", () -> hasFile("ap-1", LOST_WRITES));
            assertThat(lostFile("ap-1", "database-0.resp"))
                    .contains("q:n", "q:m")
                    .doesNotContain("p:");
            awaitReply(cluster, "ap-1", "MGET p:n p:m q:n q:m", "[2, newer, (nil), (nil)]");
            assertThat(operator.runUntilDone("ap-1", "replay-lost?run=3"))
                    .contains("replayed 4 writes", "1 writes are skipped");
            awaitReply(cluster, "ap-1", "MGET p:n p:m q:n q:m", "[2, newer, 3, 1]");
        }
    }

    private static boolean snapshot(Replica replica) {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        replica.snapshot(saved::complete);
        return saved.join();
    }

    private String lostFile(String node, String name) {
        try (Stream<Path> files = Files.walk(folder.resolve(node).resolve("store/lost"))) {
            return Files.readString(
                    files.filter(file -> file.endsWith(name)).findFirst().orElseThrow(), StandardCharsets.ISO_8859_1);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Runs the selected steps of a move to ap/1, waits until region eu has applied them, and kills region ap. */
    private static void loseHomeAfter(
            LocalCluster cluster, String prefix, boolean hasLeft, boolean hasStarted, boolean isSwept)
            throws Exception {
        Serving home = cluster.node("ap-1");
        home.mover().close();
        InternalProposer proposer = home.router().newProposer();
        GroupSteps source = new GroupSteps(proposer, "ap/0", 0);
        GroupSteps target = new GroupSteps(proposer, "ap/1", 0);
        var _ = source.query(FIRST);
        var _ = target.query(FIRST);
        if (hasStarted) {
            target.propose(Step.ADOPT, FIRST);
            target.propose(Step.EXPECT, FIRST);
        }
        Layout next = FIRST.moved(Bytes.of(prefix), "ap/1");
        if (hasLeft) {
            source.propose(Step.ADOPT, FIRST);
            source.propose(Step.LEAVE, next);
        }
        next = next.with(source.entry()).with(target.entry());
        if (isSwept) {
            source.propose(Step.ADOPT, next);
            source.sweep();
        }
        Database database =
                home.router().credentials().catalog().find("default").orElseThrow();
        assertThat(home.metadata().moves().replaceLayout(database, FIRST, next)).isTrue();
        for (String group : List.of("ap/0", "ap/1")) {
            Layout.Fence last = proposer.run(group, 201, Args.of("DEL", "none")).entry();
            assertThat(proposer.awaitApplied(List.of("eu-1"), last)).isNotEmpty();
        }
        Await.until(
                "eu knows the layout",
                () -> cluster.node("eu-1").topology().layoutOf(database).generation() == 1);
        cluster.kill("ap-1");
    }

    private static void fill(LocalCluster cluster) {
        assertThat(run(cluster, "ap-1", "MSET p:a 1 p:b 2 q 3")).isEqualTo("OK");
    }

    private static long keysIn(LocalCluster cluster, String node, String group) {
        return cluster.node(node)
                .store()
                .replica(group)
                .orElseThrow()
                .moveSource()
                .size(0);
    }

    private static String run(LocalCluster cluster, String node, String line) {
        try (Client client = cluster.client(node)) {
            return client.run(line);
        }
    }

    private static void awaitReply(LocalCluster cluster, String node, String line, String reply) {
        String[] last = {""};
        Await.until(() -> line + " returns " + reply + ", not " + last[0], () -> {
            last[0] = run(cluster, node, line);
            return last[0].equals(reply);
        });
    }
}
