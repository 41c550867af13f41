// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.Bytes;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.api.TopicSession.Confirmed;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Fetches batches from the nearest replica, and waits for them if there are too few. For the session's thread.
 *
 * <p>That replica may lag. A consumer resets its position when it is told that its offset or its topic does not exist,
 * so only a linearizable read may say so.
 */
public record BatchFetcher(TopicSession session, FetchMemory memory) {
    /** Limit (topics): Fetch: wait | {WAIT_MILLIS_MAX}, without memory for records | It returns what there is */
    private static final long WAIT_MILLIS_MAX = 60_000;

    /** Errors that a lagging replica may report wrongly. */
    private static final Set<Errors> NEEDS_CONFIRMATION = EnumSet.of(
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.OFFSET_OUT_OF_RANGE,
            Errors.UNKNOWN_LEADER_EPOCH);

    /** Returns an item for each position. An error in one partition ends the wait for all. */
    public List<FetchedBatches> fetch(List<FetchPosition> positions, FetchOptions options) {
        session.policy().checkRequestSize(positions.size());
        if (positions.isEmpty()) {
            return List.of();
        }
        List<FetchedBatches> found = await(positions, options);
        BatchLoader loader = new BatchLoader(session, memory, options);
        if (!loader.hasAny(positions, found)) {
            return found;
        }
        // Looking for records is free.
        session.countRequest();
        return loader.load(positions, found).orElseGet(() -> {
            // Retention or compaction has removed a segment since it was found.
            List<FetchedBatches> again = find(positions);
            return loader.load(positions, again).orElse(again);
        });
    }

    private List<FetchedBatches> await(List<FetchPosition> positions, FetchOptions options) {
        if (options.waitMillis() <= 0) {
            return find(positions);
        }
        long deadlineNanos = session.clock().nanos()
                + TimeUnit.MILLISECONDS.toNanos(Math.min(options.waitMillis(), WAIT_MILLIS_MAX));
        // A watch must start before the query, which finds the topics' numbers. A consumer usually repeats its last
        // topics, so watching those saves a second query.
        List<Long> watched = session.lastWatched();
        TopicSession.Watch watch = session.watch(watched);
        try {
            while (true) {
                List<FetchedBatches> found = find(positions);
                long leftMillis =
                        Math.ceilDiv(deadlineNanos - session.clock().nanos(), TimeUnit.MILLISECONDS.toNanos(1));
                if (leftMillis <= 0 || isEnough(positions, found, options)) {
                    return found;
                }
                List<Long> topics = topicsOf(found);
                if (!topics.equals(watched)) {
                    watch.close();
                    watched = topics;
                    watch = session.watch(topics);
                } else if (!watch.await(leftMillis)) {
                    return found;
                }
            }
        } finally {
            watch.close();
        }
    }

    private static List<Long> topicsOf(List<FetchedBatches> found) {
        return found.stream()
                .map(each -> each.state().topicNumber())
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean isEnough(List<FetchPosition> positions, List<FetchedBatches> found, FetchOptions options) {
        long bytes = 0;
        for (int i = 0; i < found.size(); i++) {
            if (found.get(i).isFailed()) {
                return true;
            }
            bytes += BatchLoader.estimateBytes(positions.get(i), found.get(i).state(), options);
        }
        return bytes >= Math.min(options.bytesMin(), BatchLoader.BYTES_MAX);
    }

    /** Finds the state of each partition, or its error, without reading records. */
    private List<FetchedBatches> find(List<FetchPosition> positions) {
        ReadPartitions query = new ReadPartitions(positions.stream()
                .map(each -> new ReadPartitions.Position(each.topic(), each.partition(), each.offset()))
                .toList());
        Confirmed<List<ReadPartitions.Result>> states =
                session.readConfirmed(query, nearest -> needsConfirmation(positions, nearest), ApiKeys.FETCH);
        List<FetchedBatches> found = checkPartitions(positions, states.result());
        states.confirmationError()
                .map(error -> FetchedBatches.failed(error.error()))
                .ifPresent(
                        failed -> found.replaceAll(each -> NEEDS_CONFIRMATION.contains(each.error()) ? failed : each));
        return found;
    }

    private boolean needsConfirmation(List<FetchPosition> positions, List<ReadPartitions.Result> states) {
        // Most fetches have no error, and skip the check of the rights here.
        return IntStream.range(0, states.size())
                        .anyMatch(i -> NEEDS_CONFIRMATION.contains(errorOf(positions.get(i), states.get(i))))
                && checkPartitions(positions, states).stream()
                        .anyMatch(each -> NEEDS_CONFIRMATION.contains(each.error()));
    }

    private List<FetchedBatches> checkPartitions(List<FetchPosition> positions, List<ReadPartitions.Result> states) {
        // Asked for after each query, because the rights may have changed during a wait.
        TopicRights rights = session.rights();
        Map<String, Boolean> allowed = new HashMap<>();
        List<FetchedBatches> found = new ArrayList<>(positions.size());
        for (int i = 0; i < positions.size(); i++) {
            FetchPosition position = positions.get(i);
            ReadPartitions.Result state = states.get(i);
            String name =
                    position.topic().hasId() ? state.topic() : position.topic().name();
            found.add(
                    name.isEmpty() || allowed.computeIfAbsent(name, rights::mayConsume)
                            ? new FetchedBatches(errorOf(position, state), state, Bytes.EMPTY)
                            : FetchedBatches.failed(Errors.TOPIC_AUTHORIZATION_FAILED));
        }
        return found;
    }

    private static Errors errorOf(FetchPosition position, ReadPartitions.Result state) {
        if (state.error() != TopicError.NONE) {
            return KafkaErrors.of(state.error());
        }
        // First, because after a failover the consumer must look for a truncation instead of resetting.
        Errors epochError = LeaderEpochs.check(position.leaderEpoch(), state.epoch());
        if (epochError != Errors.NONE) {
            return epochError;
        }
        boolean isInRange = position.offset() >= state.startOffset() && position.offset() <= state.endOffset();
        return isInRange ? Errors.NONE : Errors.OFFSET_OUT_OF_RANGE;
    }
}
