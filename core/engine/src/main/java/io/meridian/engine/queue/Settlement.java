// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Progress.Stage;
import java.util.Optional;

/** Applies the result of an attempt: the retry, the dead letter and the callbacks, all in one step. */
final class Settlement {
    private final QueueState queue;
    private final Messages messages;

    Settlement(QueueState queue) {
        this.queue = queue;
        this.messages = queue.messages();
    }

    /** Does nothing if the claim has ended, so a result may be reported any number of times. */
    void settle(Attempt reported) {
        StoredMessage stored = messages.claimed(reported.claim()).orElse(null);
        if (stored == null) {
            return;
        }
        Progress progress = stored.progress();
        queue.tables()
                .remove(
                        QueueTables.CLAIMS,
                        Key.of(progress.holder()).then(stored.message().number()));
        queue.lanes().end(stored.spec());
        if (progress.isCancelRequested() && reported.outcome() != Attempt.Outcome.DELIVERED) {
            messages.finish(stored, Stage.CANCELED, reported.response());
        } else if (reported.outcome() == Attempt.Outcome.RETURNED) {
            putBack(stored, reported.retryDelayMillis());
        } else {
            Attempt attempt = reported;
            for (QueueExtension extension : queue.extensions()) {
                attempt = extension.review(queue, stored, attempt);
            }
            conclude(stored, attempt);
        }
        queue.fifoQueues().afterAttempt(stored.message());
    }

    /** Lets a message be sent again without using a retry. Unless it must wait, it keeps its place in its lane. */
    private void putBack(StoredMessage stored, long delayMillis) {
        Progress progress = stored.progress();
        if (delayMillis > 0) {
            messages.schedule(stored.with(progress.withDue(queue.nowMillis() + delayMillis)));
        } else {
            messages.save(stored.with(progress.ready(queue.lanes().prepend(stored.message()))));
        }
    }

    private void conclude(StoredMessage attempted, Attempt attempt) {
        DestinationResponse response = attempt.response();
        StoredMessage stored = publishCallback(attempted, attempted.spec().callback(), response, "");
        if (attempt.outcome() == Attempt.Outcome.DELIVERED) {
            messages.finish(stored, Stage.DELIVERED, response);
            return;
        }
        stored = messages.logged(stored, Event.State.ERROR, Optional.of(response.excerpt()));
        Progress progress = stored.progress();
        if (attempt.outcome() == Attempt.Outcome.RETRYABLE
                && progress.retried() < stored.spec().target().retries()) {
            Progress next =
                    progress.withAttempts(queue.nowMillis() + attempt.retryDelayMillis(), progress.retried() + 1, 0);
            messages.schedule(messages.logged(stored.with(next), Event.State.RETRY));
            return;
        }
        if (stored.spec().workflow().isEmpty()) {
            DeadLetter letter = queue.deadLetters().add(stored.message(), response);
            stored = publishCallback(
                    stored.with(progress.withDeadMillis(letter.millis())),
                    stored.spec().failureCallback(),
                    response,
                    letter.id());
        }
        messages.finish(stored, Stage.FAILED, response);
    }

    /** Publishes the message for a callback, if there is one. The caller saves the result. */
    private StoredMessage publishCallback(
            StoredMessage source, Optional<Callback> callback, DestinationResponse response, String deadLetterId) {
        if (callback.isEmpty() || source.spec().workflow().isPresent()) {
            return source;
        }
        // The result of an attempt cannot be refused, and the callbacks of all requests in flight could take gigabytes.
        boolean isCut = queue.isOverdrawn();
        Bytes body = source.spec().body();
        Bytes quoted = isCut ? body.slice(0, Math.min(body.length(), DestinationResponse.EXCERPT_BYTES)) : body;
        Bytes callbackBody = CallbackMessages.beginBody(source, isCut ? response.excerpt() : response, quoted)
                .field("dlqId", deadLetterId)
                .close('}')
                .toBytes();
        boolean holdsPlace = !source.spec().queue().isEmpty();
        messages.add(
                CallbackMessages.of(callback.get(), source.spec(), callbackBody),
                queue.nowMillis() + callback.get().delayMillis(),
                true,
                holdsPlace ? source.message().number() : 0);
        return holdsPlace ? source.with(source.progress().plusCallbacks(1)) : source;
    }
}
