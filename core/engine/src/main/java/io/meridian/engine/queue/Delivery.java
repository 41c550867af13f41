// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a dispatcher sends for a claim. It stays valid after the group's lock is released.
 *
 * @param headers the forwarded ones
 * @param ownHeaders replace forwarded ones of the same name
 * @param bodyBytes about how long the body is
 * @param body may build the body, so call it once and outside the lock
 * @param needsResponseBody whether more than an excerpt of the response is needed
 */
public record Delivery(
        Claim claim,
        Message message,
        int retried,
        List<Header> headers,
        List<Header> ownHeaders,
        long bodyBytes,
        Supplier<Bytes> body,
        boolean needsResponseBody) {
    /** This much of each built body is not charged, because the limit on requests already bounds it. */
    private static final long FREE_BYTES = 16 << 10;

    /** Reads what to send; empty if the claim has ended or its message was canceled. */
    public static Optional<Delivery> of(QueueState queue, Claim claim) {
        return queue.messages()
                .claimed(claim)
                .filter(stored -> !stored.progress().isCancelRequested())
                .map(stored -> prepare(queue, stored, claim));
    }

    /** What the body counts against a dispatcher's limit on bytes. A stored one is free, because it is not copied. */
    public long chargedBytes() {
        return charged(bodyBytes - message.spec().body().length());
    }

    /** The same for a message that is not claimed yet. */
    static long chargedBytesOf(QueueState queue, StoredMessage stored) {
        long bytes = 0;
        for (QueueExtension extension : queue.extensions()) {
            bytes += extension.addedBodyBytes(queue, stored);
        }
        return charged(bytes);
    }

    private static long charged(long bytes) {
        return Math.max(0, bytes - FREE_BYTES);
    }

    private static Delivery prepare(QueueState queue, StoredMessage stored, Claim claim) {
        MessageSpec spec = stored.spec();
        boolean hasCallback =
                spec.callback().isPresent() || spec.failureCallback().isPresent();
        Delivery delivery = new Delivery(
                claim,
                stored.message(),
                stored.progress().retried(),
                spec.target().headers(),
                List.of(),
                spec.body().length(),
                spec::body,
                hasCallback);
        for (QueueExtension extension : queue.extensions()) {
            delivery = extension.prepare(queue, delivery);
        }
        return delivery;
    }
}
