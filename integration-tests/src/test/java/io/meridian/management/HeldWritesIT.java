// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.control.operation.Operation.Request;
import io.meridian.control.operation.Outcome;
import io.meridian.control.records.RecordStore;
import io.meridian.control.replay.ReplayOperation;
import io.meridian.control.replay.SurvivingHistory;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.script.ScriptCommands;
import io.meridian.proto.RestoreRecord;
import io.meridian.router.Router;
import io.meridian.server.node.Serving;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.LostWrite;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Region us accepts writes that za misses, is failed over, and returns. Each test replays one database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("long")
final class HeldWritesIT {
    private static final String PASSWORD = "p".repeat(40);
    private static final List<String> USERS = List.of("deleted", "reset", "limited", "kept");
    private static final String PUSH_A = "return redis.call('rpush', 'l', 'a')";
    private static final String PUSH_B = "return redis.call('rpush', 'l', 'b')";

    private LocalCluster cluster;
    private Operator operator;
    private Path lost;
    private BackedUpDatabase repaired;
    private String repairedFrom;
    private BackedUpDatabase restoredLater;
    private String restoredLaterFrom;
    private BackedUpDatabase restoredEarlier;
    private BackedUpDatabase rotated;
    private BackedUpDatabase flushed;
    private BackedUpDatabase scripted;
    private BackedUpDatabase granted;
    private BackedUpDatabase revoked;
    private BackedUpDatabase twice;
    private BackedUpDatabase late;
    private BackedUpDatabase interrupted;
    private BackedUpDatabase imported;
    private BackedUpDatabase ordered;
    private BackedUpDatabase overtaken;
    private BackedUpDatabase unloaded;
    private BackedUpDatabase paired;
    private BackedUpDatabase replayed;

    @BeforeAll
    void loseWrites(@TempDir Path folder) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "za"), 1, 0, "")
                .with(ManagementClient.SETTINGS.substring(ManagementClient.SETTINGS.indexOf("management:")))
                .with("raft: {election: 700ms}")
                .with("backup: {folder: " + Files.createDirectory(folder.resolve("backups")) + "}");
        cluster = LocalCluster.start(plan, folder);
        operator = new Operator(cluster);
        createDatabases();
        cluster.kill("za-1");

        repaired.run("us-1", "DEL a", "FLUSHALL");
        repaired.restore(repairedFrom);
        repaired.run("us-1", "SET after 1");
        for (BackedUpDatabase one :
                List.of(restoredLater, restoredEarlier, rotated, twice, late, interrupted, imported, overtaken)) {
            one.run("us-1", "INCR n");
        }
        replayAnIncrement();
        ordered.run("us-1", "RPUSH l a", "RPUSH l b", "RPUSH l c", "RPUSH l d");
        assertThat(unloaded.run("us-1", callOf(PUSH_A), callOf(PUSH_B), "RPUSH l c"))
                .containsExactly("1", "2", "3");
        paired.run("us-1", "MULTI", "INCR first", callOf(PUSH_A), "EXEC", "MULTI", "INCR second", "RPUSH m a", "EXEC");
        flushed.run("us-1", "SET before 1", "MULTI", "FLUSHDB", "SET inside 1", "EXEC", "SWAPDB 0 1", "SET after 1");
        flushed.run("us-1", "SCRIPT FLUSH");
        scripted.run("us-1", "EVAL \"redis.call('incr', 'n') redis.call('flushall')\" 0");
        scripted.run("us-1", "EVAL \"if redis.call('get', 'fresh') then redis.call('flushall') end\" 0");
        granted.run("us-1", "ACL SETUSER eve on >" + PASSWORD + " ~* +@all", "ACL DELUSER bob", "SET k v");
        granted.run("us-1", "MULTI", "ACL SETUSER default >" + PASSWORD, "EXEC");
        for (String user : USERS) {
            revoked.run("us-1", "AUTH " + revoked.name() + "/" + user + " " + PASSWORD, "INCR " + user);
        }
        try (Client byFile = cluster.client("us-1")) {
            assertThat(byFile.run("INCR by-file")).isEqualTo("1");
        }

        cluster.kill("us-1");
        for (String node : List.of("us-1", "za-1")) {
            cluster.editConfiguration(node, text -> text.replace("{token: token-us}", "{token: " + PASSWORD + "}"));
        }
        cluster.start("za-1");
        operator.runUntilDone("za-1", "fail-over?from=us&to=za&run=1&accept-loss");
        cluster.start("us-1");
        Path store = folder.resolve("us-1/store");
        Await.until("the old leader has set its replica aside", () -> Files.isDirectory(LostFolder.parentIn(store)));
        cluster.awaitServing();
        lost = LostFolder.allIn(store).getFirst().path();
    }

    private void createDatabases() {
        repaired = create("repaired");
        repaired.run("us-1", "MSET a 1 b 1");
        repairedFrom = repaired.backUp("good");
        restoredLater = create("later");
        restoredLaterFrom = restoredLater.backUp("empty");
        restoredEarlier = create("earlier");
        restoredEarlier.restore(restoredEarlier.backUp("empty"));
        assertThat(restoredEarlier.run("us-1", "MERIDIAN IMPORT-BEGIN 6 FLUSH", "MERIDIAN IMPORT-END 6"))
                .containsExactly("OK", "0");
        late = create("late");
        replayed = create("replayed");
        interrupted = create("interrupted");
        imported = create("imported");
        ordered = create("ordered");
        overtaken = create("overtaken");
        unloaded = create("unloaded");
        unloaded.run("us-1", loadOf(PUSH_A), loadOf(PUSH_B));
        paired = create("paired");
        paired.run("us-1", loadOf(PUSH_A));
        rotated = create("rotated");
        flushed = create("flushed");
        scripted = create("scripted");
        twice = create("twice");
        revoked = create("revoked");
        USERS.forEach(user -> revoked.run("us-1", "ACL SETUSER " + user + " on >" + PASSWORD + " ~* +incr"));
        granted = create("granted");
        assertThat(granted.run("us-1", "ACL SETUSER bob on", "SET last v", "WAITAOF 1 1 30000"))
                .endsWith("[1, 1]");
    }

    /** As the replay after an earlier failover would. */
    private void replayAnIncrement() throws Exception {
        Router router = cluster.node("us-1").router();
        Transaction increment = new Transaction(
                List.of(),
                List.of(new Transaction.Queued(0, Args.of("INCR", "n"))),
                new Transaction.IdempotencyKey(Bytes.of(new byte[] {LostWrite.REPLAY_KEY_START, 1}), 0, 1 << 20));
        router.newProposer()
                .run(
                        router.layouts().now(replayed.id()).main(),
                        batch -> batch.transaction(replayed.id(), increment, false));
        assertThat(replayed.run("us-1", "GET n")).containsExactly("1");
    }

    private BackedUpDatabase create(String label) {
        return BackedUpDatabase.create(
                cluster, ManagementClient.of(cluster, "us-1", "alice"), label, ",'read_regions':['za']");
    }

    @AfterAll
    void stop() {
        operator.close();
        cluster.close();
    }

    @Test
    void theWritesThatALostRestoreUndidAreNotReplayed() {
        assertThat(incomplete(repaired, "")).contains("RESTORE", "FLUSHALL", "before-barrier", "after-barrier");
        assertThat(repaired.run("za-1", "MGET a b after")).containsExactly("[1, 1, (nil)]");

        repaired.at("za-1").restore(repairedFrom);
        incomplete(repaired, "&include=after-barrier,other-restore");
        assertThat(repaired.run("za-1", "MGET a b after")).containsExactly("[1, 1, 1]");
    }

    @Test
    void aReplayDoesNotCrossARestoreAfterTheFailover() {
        restoredLater.at("za-1").restore(restoredLaterFrom);
        assertThat(incomplete(restoredLater, "")).contains("other-restore");
        assertThat(restoredLater.run("za-1", "GET n")).containsExactly("(nil)");

        done(restoredLater, "&include=other-restore");
        assertThat(restoredLater.run("za-1", "GET n")).containsExactly("1");
    }

    @Test
    void aRestoreOrImportThatBothSidesHaveHoldsNothingBack() {
        done(restoredEarlier, "");
        assertThat(restoredEarlier.run("za-1", "GET n")).containsExactly("1");
    }

    @Test
    void theWritesOfARotatedTokenWaitForAReview() {
        ManagementClient owner = rotated.at("za-1").owner();
        Await.until(
                "the token is rotated",
                () -> owner.post(BackedUpDatabase.BASE + "reset-password/" + rotated.uuid(), "{}")
                                .status()
                        == 200);
        assertThat(incomplete(rotated, "")).contains("rotated", "replayed 0 writes");
        assertThat(done(rotated, "&include=rotated")).contains("replayed 1 writes");
    }

    @Test
    void theWritesOfARevokedUserWaitForAReview() {
        for (String change : List.of(
                "DELUSER deleted",
                "SETUSER reset resetpass >new",
                "SETUSER limited -incr",
                "SETUSER kept +get >more")) {
            assertThat(revoked.run("za-1", "ACL " + change).getFirst())
                    .matches("1|OK|-UNKNOWN the change is in effect.*");
        }
        String get = "MGET " + String.join(" ", USERS);

        assertThat(incomplete(revoked, "")).contains("their user", "replayed 1 writes");
        assertThat(revoked.run("za-1", get)).containsExactly("[(nil), (nil), (nil), 1]");

        done(revoked, "&include=revoked");
        assertThat(revoked.run("za-1", get)).containsExactly("[1, 1, 1, 1]");
    }

    @Test
    void theWritesOfATokenThatWasReplacedInTheFileWaitForAReview() {
        assertThat(operator.runUntilIncomplete("us-1", "replay-lost?run=by-file&database=default"))
                .contains("their user", "replayed 0 writes");
    }

    @Test
    void noFlushRemovesWhatTheNewHomeHasWritten() throws IOException {
        flushed.run("za-1", "SET fresh 1");
        assertThat(incomplete(flushed, "")).contains("FLUSHDB", "SWAPDB").doesNotContain("SCRIPT");
        assertThat(flushed.run("za-1", "KEYS *")).containsExactly("[fresh]");

        incomplete(flushed, "&include=after-barrier");
        assertThat(flushed.run("za-1", "MGET fresh before inside after")).containsExactly("[1, (nil), (nil), 1]");
        incomplete(flushed, "&include=before-barrier");
        assertThat(flushed.run("za-1", "MGET fresh before inside after")).containsExactly("[1, 1, (nil), 1]");
        assertThat(fileOf(flushed, ".resp")).doesNotContain("FLUSH", "SWAPDB");
        assertThat(fileOf(flushed, ".held")).contains("FLUSHDB", "inside", "SWAPDB");
    }

    @Test
    void noScriptFlushesWhetherItDidSoBeforeOrNot() {
        scripted.run("za-1", "SET fresh 1");
        assertThat(incomplete(scripted, "&include=before-barrier,after-barrier"))
                .contains("flushall");
        assertThat(scripted.run("za-1", "KEYS *")).containsExactly("[fresh]");
    }

    @Test
    void aReplayRevokesRightsAndGrantsNone() throws IOException {
        assertThat(incomplete(granted, "")).contains("2 ACL SETUSER", "replayed 2 writes");
        assertThat(granted.run("za-1", "ACL USERS", "GET k").toString())
                .endsWith("v]")
                .doesNotContain("eve", "bob");
        assertThat(fileOf(granted, ".resp")).contains("DELUSER").doesNotContain("SETUSER");
        assertThat(incomplete(granted, "")).contains("2 ACL SETUSER", "replayed 0 writes");
    }

    @Test
    void aReplayLongAfterThatOfAnotherNodeIsHeldBack() {
        done(restoredEarlier, "");
        RecordStore records = cluster.node("us-1").catalog().records();
        records.sync();
        assertThat(records.list("replays/")).hasSize(1);
        String own = records.list("replays/").getFirst().key();
        String other = own + "-of-another-node";
        records.change(batch -> batch.put(other, ByteString.copyFromUtf8("0")));
        try {
            assertThat(incomplete(twice, "")).contains("replayed-elsewhere", "replayed 0 writes");

            // The first replay of a folder deletes old records, which still count.
            records.change(batch -> batch.delete(own));
            done(late, "&include=replayed-elsewhere");
            assertThat(records.get(other)).isEmpty();
            assertThat(incomplete(twice, "")).contains("replayed-elsewhere", "replayed 0 writes");
        } finally {
            records.change(batch -> List.of(other, "replays-deleted").forEach(batch::delete));
        }
        assertThat(done(twice, "")).contains("replayed 1 writes");
    }

    @Test
    void aReplayDoesNotCrossAnImportAfterTheFailover() {
        assertThat(imported.run("za-1", "MERIDIAN IMPORT-BEGIN 7 FLUSH", "MERIDIAN IMPORT-END 7"))
                .containsExactly("OK", "0");
        assertThat(incomplete(imported, "")).contains("other-restore", "replayed 0 writes");
        assertThat(done(imported, "&include=other-restore")).contains("replayed 1 writes");
    }

    @Test
    void anUnrecordedBatchIsResentOnlyWhileItsIdempotencyKeysLast() throws Exception {
        Path obstacle = Files.createDirectory(lost.resolve("replayed.tmp"));
        try {
            assertThat(incomplete(interrupted, "")).contains("the progress cannot be recorded");
        } finally {
            Files.delete(obstacle);
        }
        assertThat(done(interrupted, "&dry-run")).contains("would replay 1 writes");

        IdentityFile inFlight = new IdentityFile(lost, "in-flight");
        Map<String, String> batches = inFlight.read();
        batches.replaceAll((_, batch) -> batch.replaceFirst("[0-9]+", "0"));
        inFlight.write(batches);
        assertThat(incomplete(interrupted, "")).contains("--include interrupted", "replayed 0 writes");

        assertThat(done(interrupted, "&include=interrupted")).contains("replayed 1 writes");
        assertThat(interrupted.run("za-1", "GET n")).containsExactly("1");
        assertThat(inFlight.read()).isEmpty();
    }

    @Test
    void laterWritesWaitForTheDecisionAboutAnInterruptedBatch() throws Exception {
        new IdentityFile(lost, "in-flight").write(Map.of(Integer.toString(ordered.id()), "0 2"));
        assertThat(incomplete(ordered, "")).contains("replayed 1 writes", "2 writes need --include after-pending");
        assertThat(done(ordered, "&dry-run&include=after-pending")).contains("would replay 2 writes");

        done(ordered, "&include=interrupted");
        assertThat(ordered.run("za-1", "LRANGE l 0 -1")).containsExactly("[a, b, c, d]");
    }

    @Test
    void laterWritesWaitForOneWhoseScriptIsMissing() {
        unloaded.run("za-1", "SCRIPT FLUSH", loadOf(PUSH_B));
        for (int run = 0; run < 2; run++) {
            assertThat(incomplete(unloaded, ""))
                    .contains("NOSCRIPT", "replayed 0 writes", "2 writes need --include after-pending");
        }
        assertThat(unloaded.run("za-1", "EXISTS l")).containsExactly("0");

        unloaded.run("za-1", loadOf(PUSH_A));
        assertThat(done(unloaded, "")).contains("replayed 3 writes");
        assertThat(unloaded.run("za-1", "LRANGE l 0 -1")).containsExactly("[a, b, c]");
    }

    @Test
    void aTransactionWithACommandThatFailsNowIsNotHalfApplied() {
        paired.run("za-1", "SCRIPT FLUSH", "SET m text");
        assertThat(incomplete(paired, "")).contains("NOSCRIPT");
        assertThat(paired.run("za-1", "EXISTS first second")).containsExactly("0");

        paired.run("za-1", loadOf(PUSH_A));
        assertThat(incomplete(paired, "")).contains("WRONGTYPE");
        assertThat(paired.run("za-1", "GET first", "LRANGE l 0 -1", "EXISTS second"))
                .containsExactly("1", "[a]", "0");
    }

    private static String loadOf(String script) {
        return "SCRIPT LOAD \"" + script + "\"";
    }

    private static String callOf(String script) {
        return "EVALSHA " + ScriptCommands.digestOf(Bytes.of(script)) + " 0";
    }

    @Test
    void theGroupRefusesABatchThatAnImportHasOvertaken() {
        AtomicInteger checks = new AtomicInteger();
        // The second look at the restores is the node's last check before it sends the batch.
        IntFunction<Optional<RestoreRecord>> lastRestores = _ -> {
            if (checks.incrementAndGet() == 2) {
                overtaken.run("za-1", "MERIDIAN IMPORT-BEGIN 8 FLUSH", "MERIDIAN IMPORT-END 8");
            }
            return Optional.empty();
        };
        String outcome = replay(overtaken, lastRestores, InstantSource.system());

        assertThat(overtaken.run("za-1", "GET n")).containsExactly("(nil)");
        assertThat(outcome).contains("a write was refused", "an import has begun");
        assertThat(incomplete(overtaken, "")).contains("other-restore");
        assertThat(done(overtaken, "&include=other-restore")).contains("replayed 1 writes");
    }

    /** The first replay may have been repeated at the new home, which has forgotten its idempotency keys by then. */
    @Test
    void aLostReplayIsHeldBackOnceItCannotBeDeduplicated() {
        assertThat(replay(
                        replayed,
                        _ -> Optional.empty(),
                        InstantSource.offset(InstantSource.system(), Duration.ofHours(2))))
                .contains("replayed-elsewhere", "replayed 0 writes");
        assertThat(done(replayed, "")).contains("replayed 1 writes");
    }

    private String replay(
            BackedUpDatabase database, IntFunction<Optional<RestoreRecord>> lastRestores, InstantSource clock) {
        Serving node = cluster.node("us-1");
        Request request = new Request(Map.of("run", List.of("1"), "database", List.of(database.name())));
        AtomicReference<Outcome> outcome = new AtomicReference<>(Outcome.inProgress(""));
        try (ReplayOperation replay = new ReplayOperation(
                lost.resolve("../..").normalize(),
                node.store(),
                node.router().catalog(),
                node.router(),
                node.metadata().moves(),
                new SurvivingHistory(node.catalog().groups(), node.catalog().records(), lastRestores, clock))) {
            Await.until(
                    "the replay has ended",
                    () -> outcome.updateAndGet(_ -> replay.execute(request)).state() != Outcome.State.UNDER_WAY);
        }
        return outcome.get().message();
    }

    private String fileOf(BackedUpDatabase database, String suffix) throws IOException {
        return Files.readString(lost.resolve("database-" + database.id() + suffix));
    }

    private String done(BackedUpDatabase database, String options) {
        return operator.runUntilDone("us-1", replayOf(database) + options);
    }

    private String incomplete(BackedUpDatabase database, String options) {
        return operator.runUntilIncomplete("us-1", replayOf(database) + options);
    }

    private static String replayOf(BackedUpDatabase database) {
        return "replay-lost?run=" + UUID.randomUUID() + "&database=" + database.name();
    }
}
