// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.StringValue;
import io.meridian.proto.DigestAnswer;
import io.meridian.store.Verification.Report;
import io.meridian.store.Verification.Verdict;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VerifierTest {
    @TempDir
    Path directory;

    /** Retries while too few replicas are compared, because on a busy machine a node may be asked too late. */
    private static Verification verify(StoreCluster cluster, String asked, int compared) {
        AtomicReference<Verification> found = new AtomicReference<>();
        Await.until(compared + " are compared", () -> {
            try {
                found.set(new Verifier(cluster.running(asked).store()).verify(cluster.replica(asked)));
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
            return found.get().replicas().size()
                            - found.get().nodes(Verdict.NOT_COMPARED).size()
                    == compared;
        });
        return found.get();
    }

    @Test
    void replicasAreComparedAtOneIndexWithAndWithoutWrites() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Void> writer = CompletableFuture.runAsync(
                    () -> {
                        TestClient client = new TestClient();
                        while (!isOver.get()) {
                            client.run(cluster, "INCR n");
                        }
                    },
                    Thread::startVirtualThread);
            Verification busy = verify(cluster, "far", 4);
            isOver.set(true);
            TestClient.get(writer);

            Verification idle = verify(cluster, "b", 4);

            assertThat(busy.verdict()).isEqualTo(Verdict.EQUAL);
            assertThat(idle.nodes(Verdict.EQUAL)).containsExactly("a", "b", "c", "far");
            assertThat(idle.replicas().getFirst().report().digest())
                    .isNotEqualTo(busy.replicas().getFirst().report().digest());
        }
    }

    @Test
    void aClosedReplicaAnswersInsteadOfWaitingForAnEntry() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            Replica replica = cluster.replica("far");
            CompletableFuture<DigestAnswer> before = Verifier.answer(replica, Long.MAX_VALUE);

            cluster.stop("far");

            assertThat(List.of(before, Verifier.answer(replica, Long.MAX_VALUE)))
                    .allSatisfy(answer -> assertThat(answer)
                            .isCompletedWithValueMatching(
                                    found -> !found.getProblem().isEmpty()));
        }
    }

    @Test
    void aReplicaThatDiffersIsNamedEvenIfItLeadsAndAnotherIsDown() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far", "gone"))) {
            cluster.nodes().forEach(node -> cluster.version(node, storing(node.equals("a") ? "wrong" : "right")));
            cluster.startAll();
            cluster.lead("a");
            new TestClient(storing("right")).run(cluster, "STORE");
            cluster.stop("gone");

            Verification found = verify(cluster, "a", 4);

            assertThat(found.verdict()).isEqualTo(Verdict.DIFFERS);
            assertThat(found.nodes(Verdict.DIFFERS)).containsExactly("a");
            assertThat(found.nodes(Verdict.NOT_COMPARED)).containsExactly("gone");
            assertThat(found.replicas().getLast().report().problem()).startsWith("it does not answer");
        }
    }

    /** A version with a command that stores this value. */
    private static CommandTable storing(String value) {
        List<Command> rows = new ArrayList<>(AllCommands.TABLE.commands());
        rows.add(Family.GENERIC.write("STORE", 1, KeySpec.NONE, "1.0.0", _ -> (Mutation) (keys, _) -> {
            keys.put(Bytes.of("k"), new StringValue(Bytes.of(value)), KeyspaceView.NEVER);
            return Reply.OK;
        }));
        return new CommandTable(rows, AllCommands.TABLE.levels(), AllCommands.TABLE.values(), AllCommands.PARTS);
    }

    @Test
    void aReplicaThatIsAskedTooLateReturnsNoDigest() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");

            assertThat(TestClient.get(Verifier.answer(cluster.leader(), 1)).getProblem())
                    .isEqualTo("it was asked too late");
        }
    }

    @Test
    void digestsOfDifferentIndexesAreNeverCompared() {
        Verification found = Verification.of(
                "g", List.of(new Report("a", 7, "x", ""), new Report("b", 8, "y", ""), new Report("c", 7, "x", "")));

        assertThat(found.verdict()).isEqualTo(Verdict.NOT_COMPARED);
        assertThat(found.nodes(Verdict.EQUAL)).containsExactly("a", "c");
    }

    @Test
    void aSingleDigestIsEqualOnlyIfThereIsNoOtherReplica() {
        Report alone = new Report("a", 7, "x", "");

        assertThat(Verification.of("g", List.of(alone)).verdict()).isEqualTo(Verdict.EQUAL);
        assertThat(Verification.of("g", List.of(alone, Report.failed("b", "down")))
                        .nodes(Verdict.EQUAL))
                .isEmpty();
    }

    @Test
    void withoutAMajorityNoReplicaCountsAsRight() {
        Verification found = Verification.of(
                "g", List.of(new Report("a", 7, "x", ""), new Report("b", 7, "y", ""), Report.failed("c", "down")));

        assertThat(found.nodes(Verdict.DIFFERS)).containsExactly("a", "b");
    }
}
