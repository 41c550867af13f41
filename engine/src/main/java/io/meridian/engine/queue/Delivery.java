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
    /** Reads what to send; empty if the claim has ended or its message was canceled. */
    public static Optional<Delivery> of(QueueState queue, Claim claim) {
        return queue.messages()
                .claimed(claim)
                .filter(stored -> !stored.progress().isCancelRequested())
                .map(stored -> {
                    MessageSpec spec = stored.spec();
                    boolean hasCallback = spec.callback().isPresent()
                            || spec.failureCallback().isPresent();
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
                });
    }
}
