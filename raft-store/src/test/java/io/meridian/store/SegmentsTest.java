// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.store.segment.SegmentName;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The segment files of real replicas. */
final class SegmentsTest {
    private static final String TOPIC = "clicks";

    private final TestClient client = new TestClient();

    @TempDir
    Path directory;

    private <R> R run(SleepingCluster cluster, TopicOperation<R> operation) {
        Args line = TopicCommands.lineOf(operation, TopicLimits.DEFAULT);
        Reply reply = TestClient.untilApplied(cluster.nodes::leader, client.batch(List.of(line)))
                .replies()
                .getFirst();
        return TopicCommands.resultOf(operation, reply);
    }

    private void produce(SleepingCluster cluster, String value) {
        Bytes batch = new BatchBuilder(1).add(null, Bytes.of(value), List.of()).build();
        Append append = new Append(List.of(new Append.Batch(TOPIC, 0, batch, true, 1)));
        assertThat(run(cluster, append).getFirst().refusal()).isEmpty();
    }

    private Segment segment(SleepingCluster cluster) {
        ReadPartitions read = new ReadPartitions(List.of(new ReadPartitions.Position(Topic.Ref.of(TOPIC), 0, 0)));
        return run(cluster, read).getFirst().segment().orElseThrow();
    }

    private Bytes fetch(SleepingCluster cluster, String node, long offset) throws IOException {
        Location location = new Location(StoreCluster.GROUP, 0, segment(cluster));
        cluster.awaitCaughtUp();
        return cluster.nodes
                .running(node)
                .store()
                .segments()
                .read(location, new Range(offset, Long.MAX_VALUE, 1, true));
    }

    @Test
    void recordsBeforeAndAfterASnapshotSurviveARestart() throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a")) {
            run(cluster, new EnsureTopic(TOPIC, 1));
            produce(cluster, "first");
            cluster.snapshot("a");
            produce(cluster, "second");

            cluster.nodes.stop("a");
            cluster.nodes.start("a");

            assertThat(fetch(cluster, "a", 0).toString()).contains("first");
            Bytes second = fetch(cluster, "a", 1);
            assertThat(second.toString()).contains("second");
            assertThat(BatchHeader.of(second).baseOffset()).isOne();
        }
    }

    @Test
    @Tag("long")
    void anIdleReplicaDeletesOnlyTheFileThatItsStateDoesNotName() throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a")) {
            run(cluster, new EnsureTopic(TOPIC, 1));
            produce(cluster, "first");
            cluster.nodes.stop("a");
            Path folder = cluster.nodes.groupDirectoryOf("a").resolve("topics");
            Path unused = Files.writeString(folder.resolve(new SegmentName(3, 1).fileName()), "of a deleted database");

            cluster.nodes.start("a");

            Await.until("the unused file is deleted", () -> !Files.exists(unused));
            assertThat(fetch(cluster, "a", 0).toString()).contains("first");
        }
    }
}
