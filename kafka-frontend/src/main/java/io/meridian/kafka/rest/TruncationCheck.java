// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import io.meridian.engine.topic.ReadBounds;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.http.HttpException;
import io.meridian.kafka.fetch.LeaderEpochs;
import io.meridian.kafka.instance.PartitionOffset;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** Does for a request's offsets what OffsetForLeaderEpoch does for a native consumer. */
record TruncationCheck(List<Position> positions) {
    static final String FIELD = "leaderEpoch";

    /** An offset, with the leader epoch in which the client has read the records before it. */
    record Position(PartitionOffset at, int leaderEpoch) {}

    /** Takes those of the items that have a leader epoch. */
    static TruncationCheck of(List<JsonInput> items) {
        return new TruncationCheck(items.stream()
                .flatMap(item -> item
                        .optionalNumber(FIELD, Integer.MAX_VALUE)
                        .map(epoch -> new Position(item.partitionOffset(), epoch.intValue()))
                        .stream())
                .toList());
    }

    /** Throws status 409 if an offset follows records that the partition no longer has. Blocks. */
    void run(RestCall call) {
        // The caller reports the other topics.
        List<Position> allowed = positions.stream()
                .filter(each ->
                        call.session().rights().mayConsume(each.at.topic().name()))
                .toList();
        if (allowed.isEmpty()) {
            return;
        }
        List<ReadBounds.Result> bounds = call.session()
                .readLinearizable(new ReadBounds(allowed.stream()
                        .map(each -> new ReadBounds.Wanted(each.at.topic().name(), each.at.partition()))
                        .toList()));
        for (int i = 0; i < allowed.size(); i++) {
            if (bounds.get(i).error() == TopicError.NONE) {
                check(allowed.get(i), bounds.get(i));
            }
        }
    }

    private static void check(Position position, ReadBounds.Result bounds) {
        String partition = "partition " + position.at.partition() + " of topic "
                + position.at.topic().name();
        if (position.leaderEpoch > bounds.epoch()) {
            throw Errors.UNKNOWN_LEADER_EPOCH.exception(partition + " has not reached this leader epoch yet");
        }
        long end = LeaderEpochs.endOf(position.leaderEpoch, bounds).offset();
        if (position.leaderEpoch < bounds.epoch() && end < position.at.offset()) {
            throw new HttpException(
                    HttpResponseStatus.CONFLICT,
                    partition + " was truncated by a failover or a restore: read again from offset " + end);
        }
    }
}
