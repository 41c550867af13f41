// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.CommandException;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.ReadBounds;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.api.TopicSession.Confirmed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Finds the start and the end of partitions, and the offsets of their records by time. For the session's thread. */
public record OffsetLookup(TopicSession session) {
    public static final long LATEST = -1;
    public static final long EARLIEST = -2;

    /** Asks for the first of the records that have the highest timestamp. */
    public static final long MAX_TIMESTAMP = -3;

    /**
     * A question about one partition.
     *
     * @param timestamp asks for the first record that is at least this late, unless it is one of the constants
     * @param leaderEpoch the one that the client takes to be current, or {@link FetchPosition#NO_EPOCH}
     */
    public record Query(String topic, int partition, long timestamp, int leaderEpoch) {
        public Query(String topic, int partition, long timestamp) {
            this(topic, partition, timestamp, FetchPosition.NO_EPOCH);
        }
    }

    /** An answer. The offset is -1 if there is no such record, and the timestamp is -1 for the start and the end. */
    public record Found(Errors error, long offset, long timestamp, int leaderEpoch) {
        static Found nothing(Errors error) {
            return new Found(error, -1, BatchHeader.NO_TIMESTAMP, FetchPosition.NO_EPOCH);
        }
    }

    /** Returns an item for each query. All but the start are as of the latest state. */
    public List<Found> find(List<Query> queries, boolean isCommittedOnly) {
        session.policy().checkRequestSize(queries.size());
        Confirmed<List<ReadBounds.Result>> read = boundsOf(queries);
        List<ReadBounds.Result> bounds = read.result();
        TopicRights rights = session.rights();
        List<Found> found = new ArrayList<>(queries.size());
        for (int i = 0; i < queries.size(); i++) {
            Query query = queries.get(i);
            Errors error = errorOf(query.leaderEpoch, bounds.get(i));
            if (!rights.mayDescribe(query.topic)) {
                error = Errors.TOPIC_AUTHORIZATION_FAILED;
            } else if (error != Errors.NONE) {
                error = read.confirmationError().map(ApiError::error).orElse(error);
            }
            found.add(error == Errors.NONE ? answer(query, bounds.get(i), isCommittedOnly) : Found.nothing(error));
        }
        return found;
    }

    private Confirmed<List<ReadBounds.Result>> boundsOf(List<Query> queries) {
        ReadBounds read = new ReadBounds(queries.stream()
                .map(query -> new ReadBounds.Wanted(query.topic, query.partition))
                .toList());
        // An outdated start is harmless, and lets a region that is cut off from home read what it has.
        if (queries.stream().allMatch(query -> query.timestamp == EARLIEST)) {
            return session.readConfirmed(
                    read,
                    nearest -> IntStream.range(0, queries.size())
                            .anyMatch(i -> errorOf(queries.get(i).leaderEpoch, nearest.get(i)) != Errors.NONE),
                    ApiKeys.LIST_OFFSETS);
        }
        return new Confirmed<>(session.readLinearizable(read), Optional.empty());
    }

    static Errors errorOf(int leaderEpoch, ReadBounds.Result bounds) {
        return bounds.error() == TopicError.NONE
                ? LeaderEpochs.check(leaderEpoch, bounds.epoch())
                : KafkaErrors.of(bounds.error());
    }

    private Found answer(Query query, ReadBounds.Result bounds, boolean isCommittedOnly) {
        long endOffset =
                isCommittedOnly ? bounds.stableOffset() : bounds.partition().endOffset();
        if (query.timestamp == LATEST || query.timestamp == EARLIEST) {
            long offset =
                    query.timestamp == LATEST ? endOffset : bounds.partition().startOffset();
            return new Found(Errors.NONE, offset, BatchHeader.NO_TIMESTAMP, LeaderEpochs.epochAt(offset, bounds));
        }
        if (query.timestamp < MAX_TIMESTAMP) {
            return Found.nothing(Errors.UNSUPPORTED_VERSION);
        }
        TimeSearch search = new TimeSearch(
                session, bounds.topic(), query.partition, bounds.partition().startOffset(), endOffset);
        try {
            return (query.timestamp == MAX_TIMESTAMP ? search.latest() : search.firstFrom(query.timestamp))
                    .map(hit -> new Found(
                            Errors.NONE, hit.offset(), hit.timestamp(), LeaderEpochs.epochAt(hit.offset(), bounds)))
                    .orElse(Found.nothing(Errors.NONE));
        } catch (IOException | CommandException failed) {
            Errors error = KafkaErrors.of(failed, ApiKeys.LIST_OFFSETS).error();
            return Found.nothing(error == Errors.UNKNOWN_TOPIC_ID ? Errors.UNKNOWN_TOPIC_OR_PARTITION : error);
        }
    }
}
