// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.admin.AdminOperations.CreateTopic;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.store.files.StoreException;
import io.meridian.store.segment.MissingSegment;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.SegmentName;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A {@link StoreCluster} with one partition, whose segments have two records each. */
final class TopicCluster implements AutoCloseable {
    static final String TOPIC = "clicks";

    private static final int VALUE_BYTES = 10_000;

    final StoreCluster nodes;

    private final Set<String> throttled = ConcurrentHashMap.newKeySet();

    TopicCluster(Path directory, List<String> voters, List<String> learners) throws IOException, StoreException {
        nodes = new StoreCluster(directory, voters, learners);
        nodes.tuning(nodes.tuning().withElectionTimeoutMillis(1_000));
        nodes.setUp(store -> {
            if (throttled.contains(store.context().node())) {
                store.repair().limitRate(1);
            }
        });
        nodes.startAll();
        TopicConfig base = TopicConfig.DEFAULT;
        TopicConfig config = new TopicConfig(
                true,
                Optional.empty(),
                TopicConfig.UNLIMITED,
                TopicConfig.UNLIMITED,
                VALUE_BYTES * 5 / 2,
                base.segmentMillis(),
                base.batchBytesMax(),
                base.timestamps());
        run(new CreateTopic(TOPIC, 1, config, ConfigOverrides.NONE, false));
        awaitCaughtUp();
    }

    <R> R run(TopicOperation<R> operation) {
        return run(nodes::leader, operation);
    }

    private static <R> R run(Supplier<Replica> leader, TopicOperation<R> operation) {
        Args line = TopicCommands.lineOf(operation, TopicLimits.DEFAULT);
        Reply reply = TestClient.untilApplied(leader, new TestClient().batch(List.of(line)))
                .replies()
                .getFirst();
        return TopicCommands.resultOf(operation, reply);
    }

    /** Appends records whose values start with a word and their number, which is also their timestamp. */
    void produce(String word, int from, int to) {
        produceOn(nodes::leader, word, from, to);
    }

    void produceOn(Supplier<Replica> leader, String word, int from, int to) {
        for (int i = from; i < to; i++) {
            String value = word + i + ";";
            Bytes batch = new BatchBuilder(i)
                    .add(null, Bytes.of(value + ".".repeat(VALUE_BYTES - value.length())), List.of())
                    .build();
            assertThat(run(leader, new Append(List.of(new Append.Batch(TOPIC, 0, batch, true, i))))
                            .getFirst()
                            .refusal())
                    .isEmpty();
        }
    }

    void awaitCaughtUp() {
        Await.until("all replicas serve and have caught up", () -> {
            long index = nodes.leader().appliedIndex();
            return nodes.replicas().stream()
                    .allMatch(replica -> replica.isServing() && replica.appliedIndex() >= index);
        });
    }

    /** Starts a node that fetches one segment, and then waits for hours before the next. */
    void startThrottled(String node) throws IOException, StoreException {
        throttled.add(node);
        nodes.start(node);
        throttled.remove(node);
    }

    void restart(String node) throws IOException, StoreException {
        nodes.stop(node);
        nodes.start(node);
    }

    List<Segment> segments() {
        return List.copyOf(nodes.leader().state().read(group -> group.topics().segments(0)));
    }

    Store store(String node) {
        return nodes.running(node).store();
    }

    SegmentFolder folder(String node) {
        return store(node).segments().folder(StoreCluster.GROUP).orElseThrow();
    }

    Path file(String node, Segment segment) {
        return nodes.groupDirectoryOf(node).resolve("topics").resolve(new SegmentName(0, segment.id()).fileName());
    }

    /** Waits until a node lacks exactly the segments with these base offsets. */
    void awaitMissing(String node, Long... baseOffsets) {
        awaitCaughtUp();
        Await.until(node + " lacks the segments at " + List.of(baseOffsets), () -> {
            try {
                return folder(node)
                        .missing()
                        .map(all -> all.stream()
                                .map(MissingSegment::segment)
                                .map(Segment::baseOffset)
                                .toList())
                        .equals(Optional.of(List.of(baseOffsets)));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
    }

    /** The batch at an offset, as text. */
    static String fetch(Store store, Segment segment, long offset) throws IOException {
        return store.segments()
                .read(new Location(StoreCluster.GROUP, 0, segment), new Range(offset, Long.MAX_VALUE, 1, true))
                .toString();
    }

    @Override
    public void close() {
        nodes.close();
    }
}
