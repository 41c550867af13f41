// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.control.common.ControlException;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.codec.RecordTypes;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.leader.LeaderService;
import io.meridian.kafka.leader.LeaderServices;
import io.meridian.kafka.leader.Leadership;
import io.meridian.router.budget.PerDatabaseLimit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends {@link InstanceCall}s to the leader, and serves them for the databases that this node leads. Thread-safe. */
public final class InstanceService implements LeaderService, AutoCloseable {
    public static final String SERVICE = "instances";

    private static final Logger LOG = LoggerFactory.getLogger(InstanceService.class);
    private static final RecordTypes CALLS =
            new RecordTypes("consumer call", Stream.of(RecordTypes.nestedIn(InstanceCalls.class, InstanceCall.class)));
    private static final Codec<Envelope> ENVELOPE = Codec.of(Envelope.class);
    /**
     * Limit (topics-rest): Calls to instances on a leader | {DATABASE_CALLS_MAX} per database; {NODE_CALLS_MAX} per
     * node | 429
     */
    private static final int DATABASE_CALLS_MAX = 2_048;

    private static final int NODE_CALLS_MAX = 16_384;

    /** Room for about 2,000 small instances; see {@link Instance#heapBytes}. */
    private static final long DATABASE_BYTES_MAX = 16 << 20;

    /**
     * Limit (topics-rest): Consumer instances on a leader | 1/{KafkaParts.REST_HEAP_DIVISOR} of the heap; per database
     * 1/{DATABASE_SHARES} of that, and {DATABASE_BYTES_MAX}. Each counts {Instance.INSTANCE_BYTES}, plus
     * {Instance.ITEM_BYTES} per topic and partition | 429
     *
     * <p>So that a database cannot take the whole budget of a small node.
     */
    private static final int DATABASE_SHARES = 4;

    private final LeaderServices leaders;
    private final PerDatabaseLimit calls = new PerDatabaseLimit(DATABASE_CALLS_MAX, NODE_CALLS_MAX);
    private final RunningInstances running;
    private final ThreadFactory threads =
            Thread.ofVirtual().name("kafka-instance-call").factory();

    private record Envelope(String type, Bytes call) {}

    /** @param heapBytesMax for all instances that this node runs */
    public InstanceService(LeaderServices leaders, NodeBudget node, long heapBytesMax) {
        this.leaders = leaders;
        this.running = new RunningInstances(
                new PerDatabaseLimit(Math.min(DATABASE_BYTES_MAX, heapBytesMax / DATABASE_SHARES), heapBytesMax), node);
    }

    /**
     * Runs a call on the database's leader. The caller has checked the user's rights. Blocks.
     *
     * @throws ApiException if the call is refused, or no leader responds
     */
    @SuppressWarnings("unchecked") // The codec is built from the call's declared result.
    public <R> R call(int database, InstanceCall<R> call) {
        Bytes body = ENVELOPE.encode(new Envelope(call.getClass().getSimpleName(), RecordTypes.encode(call)));
        return (R) RecordTypes.resultCodecOf(call)
                .decode(leaders.call(new LeaderServices.Request(SERVICE, database, body, true, 0)));
    }

    @Override
    public CompletableFuture<Bytes> serve(Leadership leadership, Bytes request) {
        if (!calls.tryAcquire(leadership.database(), 1)) {
            return CompletableFuture.failedFuture(Errors.THROTTLING_QUOTA_EXCEEDED.exception(
                    "the leader has too many concurrent calls of consumer instances"));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return run(leadership, ENVELOPE.decode(request));
                    } finally {
                        calls.release(leadership.database(), 1);
                    }
                },
                task -> threads.newThread(task).start());
    }

    private Bytes run(Leadership leadership, Envelope envelope) {
        try {
            InstanceCall<?> call = (InstanceCall<?>) CALLS.decode(envelope.type, envelope.call);
            return RecordTypes.resultCodecOf(call)
                    .encode(call.run(new DatabaseInstances(leaders, leadership, running)));
        } catch (CommandException refused) {
            throw KafkaErrors.of(refused, ApiKeys.OFFSET_COMMIT).exception();
        } catch (ApiException | ControlException expected) {
            throw expected;
        } catch (RuntimeException bug) {
            LOG.error("a call to a consumer instance of database {} has failed", leadership.database(), bug);
            throw bug;
        }
    }

    /** Stops the instances, but leaves them in their groups for the next leader. */
    @Override
    public void close() {
        running.close();
    }
}
