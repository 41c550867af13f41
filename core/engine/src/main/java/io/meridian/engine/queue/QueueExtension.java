// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.DestinationResponse;

/** A feature that builds on messages, such as schedules and workflows. Its methods run within an operation. */
public interface QueueExtension {
    /** What becomes of a message whose turn has come. */
    enum Admission {
        SEND,
        /** It is offered again a little later. */
        POSTPONE,
        /** It is canceled. */
        DROP
    }

    /** Decides whether a ready message is still to be sent. */
    default Admission admit(QueueState queue, StoredMessage message) {
        return Admission.SEND;
    }

    /** Runs each time a message has been postponed because its database is overdrawn. */
    default void onPostponedForMemory(QueueState queue, StoredMessage message) {}

    /** About how much longer {@link #prepare} makes a message's body. */
    default long addedBodyBytes(QueueState queue, StoredMessage message) {
        return 0;
    }

    /** Runs at the end of each write, so it must be cheap. */
    default void afterWrite(QueueState queue) {}

    /** Runs after a write has resumed a paused queue. */
    default void onResumed(QueueState queue) {}

    /** Handles an alarm if its kind is this feature's. The alarm has been removed. */
    default void onAlarm(QueueState queue, Alarm alarm) {}

    /** Brings a future alarm of this feature forward if a wrong clock has set it; see {@link ClockJumps}. */
    default void onClockCorrected(QueueState queue, Alarm alarm, long alarmMillis) {}

    /** May correct the outcome that the dispatcher gave an attempt, and records what it needs of it. */
    default Attempt review(QueueState queue, StoredMessage message, Attempt attempt) {
        return attempt;
    }

    /** Reacts to a message's end, after it has been saved. */
    default void onFinished(QueueState queue, StoredMessage message, DestinationResponse last) {}

    /** May change what is sent for a message. Runs within a query. */
    default Delivery prepare(QueueState queue, Delivery delivery) {
        return delivery;
    }
}
