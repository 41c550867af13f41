// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Origin;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.UrlGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Accepts new messages: checks the quotas, expands URL groups and drops duplicates. */
public final class Publisher {
    private static final long EXPIRY_STEP_MILLIS = 10_000;

    /** An upper bound on what a message's rows take besides its specification. */
    private static final long OVERHEAD_BYTES = 512;

    private final QueueState queue;

    /** The first message with a deduplication id. */
    record Seen(String messageId, long untilMillis) {}

    Publisher(QueueState queue) {
        this.queue = queue;
    }

    /** Publishes to a URL, or to each endpoint of a group. The caller checks the memory. */
    public List<Receipt> publish(Publication publication) {
        MessageSpec spec = publication.spec();
        if (!spec.target().namesGroup()) {
            return List.of(publishOnce(publication, ""));
        }
        String name = spec.target().url();
        UrlGroup group = queue.tables()
                .find(QueueTables.URL_GROUPS, Key.of(name))
                .orElseThrow(() -> QueueError.NOTFOUND.because("URL group " + name + " not found"));
        long copyBytes = QueueTables.MESSAGES
                        .codec()
                        .encode(new Message(0, 0, 0, 0, 0, spec))
                        .length()
                + OVERHEAD_BYTES;
        queue.reserve(group.endpoints().stream()
                .mapToLong(endpoint -> copyBytes + endpoint.url().length())
                .sum());
        List<Receipt> receipts = new ArrayList<>();
        for (UrlGroup.Endpoint endpoint : group.endpoints()) {
            Origin origin = new Origin(
                    spec.origin().callerIp(),
                    name,
                    endpoint.name(),
                    spec.origin().schedule());
            MessageSpec copy =
                    spec.withTarget(spec.target().withUrl(endpoint.url())).withOrigin(origin);
            receipts.add(publishOnce(publication.withSpec(copy), endpoint.url()));
        }
        return receipts;
    }

    /** @param scope separates the deduplication ids of a group's endpoints */
    private Receipt publishOnce(Publication publication, String scope) {
        String url = publication.spec().target().url();
        // A URL has no space, so the scope is unambiguous.
        String id = publication
                .deduplication()
                .map(given -> scope + " " + given.id())
                .orElse("");
        Optional<Seen> seen = id.isEmpty() ? Optional.empty() : queue.tables().find(QueueTables.SEEN, Key.of(id));
        if (seen.isPresent() && queue.nowMillis() < seen.get().untilMillis) {
            return new Receipt(seen.get().messageId, url, true);
        }
        long dueMillis = publication.dueMillis(queue.nowMillis());
        checkQuotas(publication.spec(), dueMillis);
        String messageId = queue.messages().add(publication.spec(), dueMillis).id();
        if (!id.isEmpty()) {
            Seen first = new Seen(
                    messageId,
                    queue.nowMillis()
                            + publication.deduplication().orElseThrow().windowMillis());
            queue.tables().put(QueueTables.SEEN, Key.of(id), first);
            queue.timers()
                    .move(
                            Timers.Alarm.of(Timers.Kind.DEDUPLICATION, id),
                            seen.map(Publisher::expiryOf).orElse(0L),
                            expiryOf(first));
        }
        return new Receipt(messageId, url, false);
    }

    private static long expiryOf(Seen seen) {
        return Timers.coarse(seen.untilMillis, EXPIRY_STEP_MILLIS);
    }

    void expire(String deduplicationId) {
        queue.tables().remove(QueueTables.SEEN, Key.of(deduplicationId));
    }

    /** Throws if one more message like this would exceed a quota. */
    public void checkQuotas(MessageSpec spec, long dueMillis) {
        QueueLimits limits = queue.limits();
        requireAtMost("maxMessageSize", spec.body().length(), limits.messageBytes());
        requireAtMost("maxRetries", spec.target().retries(), limits.retries());
        requireAtMost(
                "maxDelay",
                Math.ceilDiv(dueMillis - queue.nowMillis(), 1_000),
                Math.ceilDiv(limits.delayMillis(), 1_000));
        if (limits.messagesPerDay() > 0 && queue.totals().today().published() >= limits.messagesPerDay()) {
            throw QueueError.THROTTLED.because("daily quota of " + limits.messagesPerDay() + " messages exceeded");
        }
    }

    /** Throws QStash's error for a quota. */
    public static void requireAtMost(String quota, long value, long limit) {
        if (value > limit) {
            throw QueueError.PRECONDITION.because(
                    "quota " + quota + " exceeded, current limit: " + limit + ", got: " + value);
        }
    }
}
