// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.router.common.Access;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A client's access to the topics of its database. Its operations run in the client's router session, so quotas, moves,
 * sleep and draining apply. The caller checks the {@link #rights}.
 *
 * <p>A request counts as one command: each write counts, and a read only if nothing of its request has counted yet. A
 * {@link TopicOperation.Poll} never does.
 *
 * <p>For one thread at a time, which may block. Operations fail with a CommandException; see {@link KafkaErrors}.
 */
public interface TopicSession {
    /** The caller's current access. */
    Access access();

    TopicRights rights();

    TopicPolicy policy();

    /** The group that has the database's topics, as far as this node knows. */
    String group();

    /** Starts a write. A session's writes are applied in order. The future may complete on an event loop. */
    <R> CompletableFuture<R> submit(TopicOperation<R> write);

    /** Runs a write, and waits for its result. */
    <R> R write(TopicOperation<R> write);

    /**
     * Reads from the nearest replica, which has this session's own writes but may lack others. Confirm with
     * {@link #readLatest} before telling a client that a topic or an offset does not exist.
     */
    <R> R read(TopicOperation.Read<R> query);

    /** Reads linearizably. Later reads of the session see at least this state. */
    <R> R readLatest(TopicOperation.Read<R> query);

    /** Counts the request as a command, unless it has been counted. Throws if a quota refuses it. */
    void countRequest();

    /** Lets no further read count the request, because a write or {@link #countRequest} follows if it does anything. */
    void exemptReads();

    /** Meters records that are about to be sent to the client. */
    void countConsumed(long records, long bytes);

    /** Reads the records of the segments that a query has found. */
    SegmentReader segments();

    default SegmentReader.Location locate(Segment segment) {
        return new SegmentReader.Location(group(), access().databaseId(), segment);
    }

    /** Starts to watch topics, by number. Query again afterwards, or a change in between would be missed. */
    Watch watch(List<Long> topics);

    /** Waits for records. */
    interface Watch extends AutoCloseable {
        /**
         * Waits until a watched topic may have changed since the last call.
         *
         * @return false after the timeout, and at once if the client is gone or the node is stopping
         */
        boolean await(long timeoutMillis);

        @Override
        void close();
    }
}
