// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import io.meridian.engine.topic.instance.ConsumerInstance;
import io.meridian.http.Response;
import io.meridian.kafka.instance.InstanceCall;
import io.meridian.kafka.instance.InstanceCalls;
import io.meridian.kafka.instance.InstanceService;
import io.meridian.kafka.instance.PartitionOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call to consume, on the node that has received it; {@link InstanceCalls} describes the steps. Blocks.
 *
 * @param repeatsUncommitted whether the client wants the same records until it commits them
 */
record ConsumeCall(
        InstanceService instances,
        RestCall call,
        ConsumerInstance.Name name,
        ConsumerInstance.Settings settings,
        List<String> topics,
        boolean repeatsUncommitted) {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumeCall.class);

    /** A wait for records is interrupted this often, to learn of changes of the assignment. */
    private static final long POLL_MILLIS = 1_000;

    /** Before polling again, if there was nothing to wait on. */
    private static final long PAUSE_MILLIS = 200;

    /** The leader corrects a position after these errors. */
    private static final Set<Errors> BAD_POSITION =
            Set.of(Errors.OFFSET_OUT_OF_RANGE, Errors.UNKNOWN_TOPIC_ID, Errors.UNKNOWN_TOPIC_OR_PARTITION);

    Response run(long waitMillis) {
        RecordEncoding encoding = call.encoding();
        long deadlineNanos = call.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        boolean hasBadPosition = false;
        while (true) {
            List<PartitionOffset> positions = new ArrayList<>(
                    ask(new InstanceCalls.Poll(name, settings, topics, hasBadPosition, repeatsUncommitted)));
            // The first partitions may fill a response, and must not starve the others.
            Collections.shuffle(positions);
            RecordPage page = positions.isEmpty()
                    ? RecordPage.EMPTY
                    : RecordPage.read(call, positions, Math.min(millisUntil(deadlineNanos), POLL_MILLIS));
            if (page.hasRecords()) {
                Response response = page.toResponse(encoding);
                call.holdMemory(2L * response.body().length);
                if (repeatsUncommitted || claim(page.advances())) {
                    page.countConsumed(call.session());
                    return response;
                }
            } else {
                page.throwIf(call, error -> !BAD_POSITION.contains(error));
                if (!page.advances().isEmpty()) {
                    var _ = ask(new InstanceCalls.Settle(name, newClaimId(), page.advances()));
                }
            }
            call.holdMemory(0);
            boolean wasCorrected = hasBadPosition;
            hasBadPosition = page.results().stream().anyMatch(result -> BAD_POSITION.contains(result.error()));
            if (hasBadPosition && !wasCorrected) {
                continue;
            }
            if (positions.isEmpty() || hasBadPosition) {
                call.pause(Math.min(millisUntil(deadlineNanos), PAUSE_MILLIS));
            }
            if (millisUntil(deadlineNanos) == 0 || !call.mayWait()) {
                return RecordPage.EMPTY.toResponse(encoding);
            }
        }
    }

    private long millisUntil(long deadlineNanos) {
        return Math.max(
                0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - call.clock().nanos()));
    }

    private static long newClaimId() {
        return ThreadLocalRandom.current().nextLong();
    }

    /** Returns whether the records may be returned. If so, the claim is settled once the response is sent or lost. */
    private boolean claim(List<InstanceCalls.Advance> advances) {
        long id = newClaimId();
        if (!ask(new InstanceCalls.Claim(name, id, advances))) {
            return false;
        }
        CompletionStage<Boolean> reset = call.watchForReset();
        var _ = call.delivery()
                .thenAcceptAsync(
                        isSent -> {
                            report(new InstanceCalls.Settle(name, id, isSent ? advances : List.of()));
                            if (isSent && reset.toCompletableFuture().join()) {
                                report(new InstanceCalls.Rewind(name, advances));
                            }
                        },
                        task -> Thread.ofVirtual().name("kafka-rest").start(task));
        return true;
    }

    /** Tells the leader what has become of a response. There is no client left to tell of a failure. */
    private void report(InstanceCall<Boolean> outcome) {
        try {
            var _ = ask(outcome);
        } catch (ApiException failed) {
            LOG.debug(
                    "could not report the outcome of a response to a consumer instance of database {}: {}",
                    call.database(),
                    Errors.forException(failed));
        }
    }

    private <R> R ask(InstanceCall<R> request) {
        return instances.call(call.database(), request);
    }
}
