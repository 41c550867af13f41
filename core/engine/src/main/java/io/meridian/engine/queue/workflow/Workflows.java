// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.queue.Alarm;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.QueueExtension;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.StoredMessage;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.MessageSpec;
import java.util.Optional;

/** Connects workflows to the queue's messages and alarms. */
public final class Workflows implements QueueExtension {
    @Override
    public void onAlarm(QueueState queue, Alarm alarm) {
        if (alarm.kind() == Alarm.Kind.WORKFLOW_WAIT) {
            new Waits(queue).onDeadline(alarm);
        } else if (alarm.kind() == Alarm.Kind.WORKFLOW_EXPIRY) {
            new Cleanup(queue).onAlarm();
        }
    }

    @Override
    public void onClockCorrected(QueueState queue, Alarm alarm, long alarmMillis) {
        if (alarm.kind() == Alarm.Kind.WORKFLOW_WAIT) {
            new Waits(queue).correctDeadline(alarm, alarmMillis);
        }
    }

    @Override
    public Admission admit(QueueState queue, StoredMessage stored) {
        return runMessagesOf(queue, stored.spec())
                .map(run -> run.admit(stored.message()))
                .orElse(Admission.SEND);
    }

    @Override
    public void onPostponedForMemory(QueueState queue, StoredMessage stored) {
        runMessagesOf(queue, stored.spec()).ifPresent(run -> run.onPostponedForMemory(stored.message()));
    }

    @Override
    public long addedBodyBytes(QueueState queue, StoredMessage stored) {
        return runMessagesOf(queue, stored.spec())
                .map(RunMessages::addedBodyBytes)
                .orElse(0L);
    }

    @Override
    public Delivery prepare(QueueState queue, Delivery delivery) {
        return runMessagesOf(queue, delivery.message().spec())
                .map(run -> run.prepare(delivery))
                .orElse(delivery);
    }

    @Override
    public Attempt review(QueueState queue, StoredMessage stored, Attempt attempt) {
        return runMessagesOf(queue, stored.spec())
                .map(run -> run.review(stored.message(), attempt))
                .orElse(attempt);
    }

    @Override
    public void onFinished(QueueState queue, StoredMessage stored, DestinationResponse last) {
        runMessagesOf(queue, stored.spec()).ifPresent(run -> run.onFinished(stored, last));
    }

    @Override
    public void onResumed(QueueState queue) {
        new Waits(queue).releaseOverdue();
    }

    @Override
    public void afterWrite(QueueState queue) {
        Cleanup.setAlarm(queue);
    }

    private static Optional<RunMessages> runMessagesOf(QueueState queue, MessageSpec spec) {
        return spec.workflow().map(link -> new RunMessages(queue, link));
    }
}
