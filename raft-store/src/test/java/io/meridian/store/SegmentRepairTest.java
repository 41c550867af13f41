// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static io.meridian.store.StoreCluster.GROUP;
import static io.meridian.store.TopicCluster.fetch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.proto.Epoch;
import io.meridian.proto.SegmentStatus;
import io.meridian.store.Verification.Verdict;
import io.meridian.store.log.Folders;
import io.meridian.store.membership.Replacement;
import io.meridian.store.segment.SegmentName;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real replicas that lack segments: reads, repairs, verification and membership changes. */
@Tag("long")
final class SegmentRepairTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");

    @TempDir
    Path directory;

    /** Leaves a node stopped, and in need of a snapshot that names three segments. */
    private static void produceWithout(TopicCluster cluster, String node) {
        cluster.nodes.stop(node);
        cluster.produce("v", 0, 5);
        cluster.nodes.compactLog();
    }

    private static void assertSameFiles(TopicCluster cluster, String node, String other) {
        for (Segment segment : cluster.segments()) {
            assertThat(cluster.file(node, segment)).hasSameBinaryContentAs(cluster.file(other, segment));
        }
    }

    private static void awaitReason(TopicCluster cluster, String part) {
        Await.until("the leader waits for: " + part, () -> awaits(cluster).contains(part));
    }

    private static String awaits(TopicCluster cluster) {
        return cluster.nodes.leader().members().report(false).getAwaits();
    }

    @Test
    void aReplicaThatInstallsASnapshotFetchesItsSegmentsWhileWritesGoOn() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, VOTERS, List.of())) {
            produceWithout(cluster, "c");
            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                for (int i = 5; !isDone.get(); i++) {
                    cluster.produce("v", i, i + 1);
                }
            });
            try {
                long index = cluster.nodes.leader().appliedIndex();
                cluster.nodes.start("c");
                Await.until(
                        "c is complete",
                        () -> cluster.store("a")
                                .repair()
                                .copies(GROUP, 0, OptionalInt.of(0), VOTERS)
                                .join()
                                .completeAt(index)
                                .contains("c"));
            } finally {
                isDone.set(true);
                writer.join();
            }

            cluster.awaitMissing("c");
            assertSameFiles(cluster, "c", "a");
        }
    }

    @Test
    void aRepairStartsWithTheNewestSegmentAndResumesAfterARestart() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("far"))) {
            produceWithout(cluster, "far");
            cluster.startThrottled("far");
            cluster.awaitMissing("far", 0L, 2L);
            assertThat(fetch(cluster.store("far"), cluster.segments().getFirst(), 1))
                    .contains("v1;");

            cluster.nodes.stop("far");
            cluster.startThrottled("far");
            cluster.awaitMissing("far", 0L);

            cluster.restart("far");
            cluster.awaitMissing("far");
            assertSameFiles(cluster, "far", "a");
        }
    }

    @Test
    void aNodeWithoutAReplicaReadsOnlyTheHistoryThatItHasSeen() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of());
                StoreCluster.Opened edge = cluster.nodes.open("edge")) {
            cluster.produce("v", 0, 1);
            Segment shorter = cluster.segments().getFirst();
            cluster.produce("v", 1, 2);
            Segment whole = cluster.segments().getFirst();

            assertThat(fetch(edge.store(), shorter, 0)).contains("v0;");
            assertThat(fetch(edge.store(), shorter, 1)).isEmpty();
            assertThat(edge.store().segments().findByTime(new Location(GROUP, 0, whole), 0, 1))
                    .hasValue(1);
            assertThat(edge.store().segments().findByTime(new Location("moved/0", 0, whole), 0, 0))
                    .as("from another group's file")
                    .hasValue(0);
            for (Segment seen : List.of(shorter, whole)) {
                Segment diverged = new Segment(
                        seen.id(), 0, seen.endOffset(), seen.length(), seen.hash() + 1, seen.maxTimestamp(), 0, false);
                assertThatThrownBy(() -> fetch(edge.store(), diverged, 0))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("no reachable node");
            }
        }
    }

    @Test
    void aRepairFromAReplicaFromBeforeAFailoverCopiesNoLostRecord() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("b", "c"))) {
            cluster.produce("v", 0, 1);
            cluster.awaitCaughtUp();
            cluster.nodes.stop("c");
            cluster.nodes.isolate("b");
            cluster.nodes.isolate("a");
            Await.until("b is cut off", () -> !cluster.store("a").isConnected("b"));
            cluster.produce("lost", 1, 2);
            cluster.nodes.stop("a");
            Epoch epoch = Epoch.newBuilder()
                    .setNumber(1)
                    .setSource("b")
                    .addAllTerms(
                            cluster.nodes.replica("b").members().report(true).getTermsList())
                    .build();
            // The old home returns, without having learned of the failover.
            Replica old = cluster.nodes.start("a").replica();
            cluster.nodes.isolate("a");
            cluster.nodes.wantExcept(old, List.of("b"), epoch);
            Replica leader = cluster.nodes.replica("b");
            Await.until("b leads", leader::isLeader);
            cluster.produceOn(() -> leader, "kept", 1, 2);
            assertThat(leader.state().read(group -> group.topics().totals(0)).epoch())
                    .as("the leader epoch of the first append after the failover")
                    .isPositive();
            Segment segment =
                    leader.state().read(group -> group.topics().segments(0)).getFirst();
            cluster.nodes.start("c");
            cluster.nodes.heal("b");
            Replica follower = cluster.nodes.replica("c");
            Await.until(
                    "c has caught up", () -> follower.isServing() && follower.appliedIndex() >= leader.appliedIndex());
            cluster.nodes.stop("b");
            cluster.nodes.heal("a");
            Files.delete(cluster.file("c", segment));
            cluster.folder("c").verify(new SegmentName(0, segment.id()), _ -> {});

            Await.until(
                    "c has the part that both histories share",
                    () -> Files.exists(cluster.file("c", segment))
                            && cluster.store("c").repair().status(GROUP).missingSegments() == 0);
            assertThat(cluster.file("c", segment)).hasSameBinaryContentAs(cluster.file("b", segment));
            assertThat(Files.size(cluster.file("a", segment))).isGreaterThan(segment.length());
            assertThat(fetch(cluster.store("c"), segment, 0)).contains("v0;").doesNotContain("lost1;");
        }
    }

    @Test
    void aReplicaReportsThatItsDiskIsTooSmallForWhatItLacks() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of())) {
            cluster.produce("v", 0, 1);
            Segment segment = cluster.segments().getFirst();
            // Enough for writes, but not for a repair, which leaves twice the minimum.
            long freeBytesMin = Files.getFileStore(directory).getUsableSpace() / 3 * 2;
            cluster.nodes.tuning(cluster.nodes.tuning().withFreeBytesMin(freeBytesMin));
            cluster.restart("a");
            cluster.awaitCaughtUp();
            assertThat(lacksSpace(cluster, "a")).isFalse();

            Files.delete(cluster.file("a", segment));
            cluster.folder("a").verify(new SegmentName(0, segment.id()), _ -> {});

            assertThat(lacksSpace(cluster, "a")).isTrue();
        }
    }

    private static boolean lacksSpace(TopicCluster cluster, String node) {
        return cluster
                .store(node)
                .repair()
                .copies(GROUP, 0, OptionalInt.of(0), List.of(node))
                .join()
                .byNode()
                .values()
                .stream()
                .anyMatch(SegmentStatus::getLacksSpace);
    }

    @Test
    void aVerificationRepairsDamagedAndDeletedFiles() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("b", "c"))) {
            cluster.produce("v", 0, 6);
            cluster.awaitCaughtUp();
            SleepingCluster.damage(cluster.file("a", cluster.segments().get(0)));
            Files.delete(cluster.file("b", cluster.segments().get(1)));

            Verification found = new Verifier(cluster.store("c")).verify(cluster.nodes.replica("c"));

            assertThat(found.verdict()).as(found.toString()).isEqualTo(Verdict.EQUAL);
            String repaired = "damaged ranges of segments repaired: 1";
            assertThat(found.replicas())
                    .extracting(finding -> finding.report().note())
                    .containsExactly(repaired, repaired, "");
            assertSameFiles(cluster, "a", "c");
            assertSameFiles(cluster, "b", "c");
        }
    }

    @Test
    void aVoterStaysUntilItsSuccessorHasAllSegments() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("b"))) {
            produceWithout(cluster, "b");
            cluster.startThrottled("b");
            cluster.awaitMissing("b", 0L, 2L);

            cluster.nodes.want(List.of("b"), Epoch.getDefaultInstance());

            awaitReason(cluster, "remaining voters has all segments of topics: node b lacks 2 segments");
            assertThat(cluster.nodes.replica("a").members().report(false).getVotes())
                    .isTrue();
            cluster.restart("b");
            Await.until(
                    "b is the only voter",
                    () -> cluster.nodes.replica("b").isLeader()
                            && awaits(cluster).isEmpty());
            assertSameFiles(cluster, "b", "a");
        }
    }

    @Test
    void aSegmentThatIsLostEverywhereHoldsADepartureUntilItsRecordsAreDeleted() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("b"))) {
            cluster.produce("v", 0, 5);
            cluster.awaitCaughtUp();
            Segment lost = cluster.segments().getFirst();
            Files.delete(cluster.file("a", lost));
            Files.delete(cluster.file("b", lost));
            for (String node : List.of("a", "b")) {
                cluster.folder(node).verify(new SegmentName(0, lost.id()), _ -> {});
            }

            cluster.nodes.depart("b");

            awaitReason(cluster, "of which no reachable node has 1: start the nodes that are down, or take");
            assertThatThrownBy(() -> fetch(cluster.store("b"), lost, 0)).hasMessageContaining("offsets 0 to 1");
            assertThat(new Verifier(cluster.store("a"))
                            .verify(cluster.nodes.replica("a"))
                            .verdict())
                    .isEqualTo(Verdict.NOT_COMPARED);
            cluster.nodes.stop("b");
            awaitReason(cluster, "one of the remaining voters");

            cluster.run(new DeleteRecords(TopicCluster.TOPIC, 0, lost.endOffset()));
            Await.until("the change is complete", () -> awaits(cluster).isEmpty());
        }
    }

    @Test
    void aReplacementIsNotDoneWhileTheNewVoterLacksSegments() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, VOTERS, List.of())) {
            produceWithout(cluster, "c");
            Folders.deleteAll(cluster.nodes.directoryOf("c"));
            cluster.startThrottled("c");

            Await.until("the replacement waits", () -> replace(cluster).text().contains("node c lacks 2 segments"));
            assertThat(replace(cluster).state()).isEqualTo(Replacement.State.UNDER_WAY);
            cluster.restart("c");
            Await.until("the replacement is done", () -> replace(cluster).state() == Replacement.State.DONE);
            assertSameFiles(cluster, "c", "a");
        }
    }

    private static Replacement replace(TopicCluster cluster) {
        return cluster.store("a").replace("c", false).getFirst();
    }
}
