// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static io.meridian.store.TopicCluster.fetch;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.segment.Segment;
import io.meridian.proto.Epoch;
import io.meridian.store.common.Membership;
import io.meridian.store.segment.SegmentName;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records that a replica cannot write, or that are left only outside the replicas. */
final class SegmentRecoveryTest {
    @TempDir
    Path directory;

    @Test
    void aLearnerThatCannotWriteRecordsGoesOnAndFetchesThemLater() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("far"))) {
            Path obstacle =
                    Files.createFile(cluster.nodes.groupDirectoryOf("far").resolve("topics"));

            cluster.produce("v", 0, 3);

            cluster.awaitMissing("far", 0L, 2L);
            assertThat(cluster.store("far").segments().stallReason()).isEmpty();
            Segment first = cluster.segments().getFirst();
            assertThat(fetch(cluster.store("far"), first, 1)).contains("v1;");
            Files.delete(obstacle);
            cluster.produce("v", 3, 4);
            cluster.awaitMissing("far");
            for (Segment segment : cluster.segments()) {
                assertThat(cluster.file("far", segment)).hasSameBinaryContentAs(cluster.file("a", segment));
            }
        }
    }

    @Test
    void filesOutsideTheReplicasAreServedAndRepairThem() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("b"))) {
            cluster.produce("v", 0, 8);
            cluster.awaitMissing("a");
            cluster.awaitMissing("b");
            List<Segment> segments = cluster.segments();
            List<String> places = List.of(
                    "lost/old-0-1/replica/topics", "kept/old-0-2/replica/topics", "groups/g-old/topics", "salvage");
            // An earlier candidate for the second segment is damaged.
            SleepingCluster.damage(copy(cluster, segments.get(1), places.getFirst()));
            for (int i = 0; i < places.size(); i++) {
                // The old replica has appended more than the survivors know of.
                Files.writeString(copy(cluster, segments.get(i), places.get(i)), "later", StandardOpenOption.APPEND);
            }

            for (Segment segment : segments) {
                lose(cluster, segment, "a", "b");
            }

            for (Segment segment : segments) {
                long offset = segment.baseOffset() + 1;
                assertThat(fetch(cluster.store("a"), segment, offset)).contains("v" + offset + ";");
            }
            cluster.awaitMissing("a");
            cluster.awaitMissing("b");
            assertThat(cluster.file("a", segments.getFirst()))
                    .hasSize(segments.getFirst().length());
        }
    }

    @Test
    void theIntactBatchesOfAPartlyLostSegmentAreRepaired() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("b"))) {
            cluster.produce("v", 0, 2);
            cluster.awaitMissing("a");
            cluster.awaitMissing("b");
            Segment segment = cluster.segments().getFirst();
            byte[] content = Files.readAllBytes(cluster.file("a", segment));
            content[1_000] ^= 1;
            Files.write(cluster.file("a", segment), content);

            lose(cluster, segment, "b");

            Await.until(
                    "b has the second batch", () -> cluster.folder("b").stats().missingBytes() == segment.length() / 2);
            cluster.nodes.stop("a");
            assertThat(fetch(cluster.store("b"), segment, 1)).contains("v1;");
        }
    }

    @Test
    @Tag("long")
    void aReplicaThatWasRemovedInItsAbsenceAfterAFailoverKeepsItsRecords() throws Exception {
        try (TopicCluster cluster = new TopicCluster(directory, List.of("a"), List.of("b", "c"))) {
            cluster.produce("v", 0, 1);
            cluster.awaitCaughtUp();
            cluster.nodes.stop("a");
            Epoch epoch = Epoch.newBuilder()
                    .setNumber(1)
                    .setSource("b")
                    .addAllTerms(
                            cluster.nodes.replica("b").members().report(true).getTermsList())
                    .build();
            cluster.nodes.want(List.of("b"), epoch);
            Await.until("b leads", () -> cluster.nodes.replica("b").isLeader());
            Await.until(
                    "c has entered the epoch", () -> cluster.nodes.replica("c").epoch() == 1);
            Membership with = cluster.nodes.replica("b").membership();
            Segment segment = cluster.segments().getFirst();
            cluster.nodes.stop("c");

            try (StoreCluster.Opened returned = cluster.nodes.open("c")) {
                returned.store()
                        .release(
                                new Membership(
                                        with.group(), with.voters(), List.of(), with.version() + 1, with.lineage()),
                                0);

                assertThat(returned.store().segments().setAsideCopiesOf(new SegmentName(0, segment.id())))
                        .hasSize(1);
                assertThat(cluster.file("c", segment)).doesNotExist();
            }
        }
    }

    private static Path copy(TopicCluster cluster, Segment segment, String place) throws IOException {
        Path file = cluster.file("a", segment);
        Path folder = Files.createDirectories(cluster.nodes.directoryOf("b").resolve(place));
        return Files.copy(file, folder.resolve(file.getFileName()));
    }

    private static void lose(TopicCluster cluster, Segment segment, String... nodes) throws IOException {
        for (String node : nodes) {
            Files.delete(cluster.file(node, segment));
        }
        for (String node : nodes) {
            cluster.folder(node).verify(new SegmentName(0, segment.id()), _ -> {});
        }
    }
}
