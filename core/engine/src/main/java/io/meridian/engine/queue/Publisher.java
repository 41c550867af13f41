// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Origin;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.model.UrlGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Accepts new messages: checks the quotas, expands URL groups and drops duplicates. */
public final class Publisher {
    /**
     * Limit (messages): Copies for URL groups, per request | {FAN_OUT_BYTES_MAX} | 412 {@code maxFanOutSize}; nothing
     * is stored
     *
     * <p>The other databases of the Raft group wait meanwhile.
     */
    public static final long FAN_OUT_BYTES_MAX = 64 << 20;

    /** Unix milliseconds that are read as seconds give a longer delay than this. */
    private static final long WRONG_UNIT_DELAY_MILLIS = TimeUnit.DAYS.toMillis(1_000 * 365);

    private static final long EXPIRY_STEP_MILLIS = 10_000;

    /** An upper bound on what a message's rows take besides its specification. */
    private static final long OVERHEAD_BYTES = 512;

    private final QueueState queue;

    /** The first message with a deduplication id. */
    record DeduplicationEntry(String messageId, long sinceMillis, long untilMillis) {}

    Publisher(QueueState queue) {
        this.queue = queue;
    }

    /** Publishes to a URL, or to each endpoint of a group. The caller checks the memory. */
    public List<Receipt> publish(Publication publication) {
        List<Receipt> receipts = publishToAll(publication);
        queue.recordPublished(new Publication.Result(publication.spec().target().url(), receipts));
        return receipts;
    }

    private List<Receipt> publishToAll(Publication publication) {
        MessageSpec spec = publication.spec();
        if (!spec.target().namesGroup()) {
            return List.of(publishOnce(publication, ""));
        }
        String name = spec.target().url();
        UrlGroup group = groupOf(name);
        long copiedBytes = bytesOfCopies(spec, group);
        QueueError.requireQuota("maxFanOutSize", copiedBytes, FAN_OUT_BYTES_MAX);
        queue.reserve(copiedBytes);
        List<Receipt> receipts = new ArrayList<>();
        for (UrlGroup.Endpoint endpoint : group.endpoints()) {
            Origin origin = spec.origin().withEndpoint(name, endpoint.name());
            MessageSpec copy =
                    spec.withTarget(spec.target().withUrl(endpoint.url())).withOrigin(origin);
            receipts.add(publishOnce(publication.withSpec(copy), endpoint.url()));
        }
        return receipts;
    }

    /** A URL group; throws if there is none. */
    public UrlGroup groupOf(String name) {
        return queue.tables()
                .find(QueueTables.URL_GROUPS, Key.of(name))
                .orElseThrow(() -> QueueError.NOTFOUND.because("URL group " + name + " not found"));
    }

    /** An upper bound on the memory that the copies of a message take, one for each endpoint of a group. */
    public static long bytesOfCopies(MessageSpec spec, UrlGroup group) {
        Message withoutBody = new Message(0, 0, 0, 0, 0, spec.withBody(Bytes.EMPTY));
        long copyBytes = OVERHEAD_BYTES
                + QueueTables.MESSAGES.codec().encode(withoutBody).length()
                + spec.body().length();
        return group.endpoints().stream()
                .mapToLong(endpoint -> copyBytes + endpoint.url().length())
                .sum();
    }

    /** @param endpointUrl empty unless the publication is to a group, whose endpoints each have their own ids */
    private Receipt publishOnce(Publication publication, String endpointUrl) {
        String id = publication
                .deduplication()
                .map(given -> keyOf(given, endpointUrl))
                .orElse("");
        Optional<DeduplicationEntry> entry =
                id.isEmpty() ? Optional.empty() : queue.tables().find(QueueTables.DEDUPLICATION, Key.of(id));
        if (entry.isPresent() && queue.nowMillis() < entry.get().untilMillis) {
            return new Receipt(entry.get().messageId, endpointUrl, true);
        }
        long dueMillis = publication.dueMillis(queue.nowMillis());
        checkQuotas(publication.spec(), dueMillis);
        String messageId = queue.messages()
                .add(publication.spec(), dueMillis, publication.notBeforeMillis() == 0)
                .id();
        if (!id.isEmpty()) {
            beginWindow(
                    id,
                    entry,
                    messageId,
                    publication.deduplication().orElseThrow().windowMillis());
        }
        return new Receipt(messageId, endpointUrl, false);
    }

    /** A URL has no space, so the key is unambiguous. */
    @SuppressWarnings("EnumOrdinal") // A golden file pins the order of the constants.
    private static String keyOf(Publication.Deduplication given, String endpointUrl) {
        return given.kind().ordinal() + " " + endpointUrl + " " + given.id();
    }

    private void beginWindow(String id, Optional<DeduplicationEntry> old, String messageId, long windowMillis) {
        DeduplicationEntry first =
                new DeduplicationEntry(messageId, queue.nowMillis(), queue.nowMillis() + windowMillis);
        queue.tables().put(QueueTables.DEDUPLICATION, Key.of(id), first);
        queue.alarms()
                .move(
                        Alarm.of(Alarm.Kind.DEDUPLICATION, id),
                        old.map(Publisher::expiryOf).orElse(0L),
                        expiryOf(first));
    }

    /** Restarts a deduplication window that began while the clock was ahead. */
    void correctWindow(String id) {
        DeduplicationEntry entry = queue.tables().get(QueueTables.DEDUPLICATION, Key.of(id));
        if (entry.sinceMillis > queue.nowMillis()) {
            beginWindow(id, Optional.of(entry), entry.messageId, entry.untilMillis - entry.sinceMillis);
        }
    }

    private static long expiryOf(DeduplicationEntry entry) {
        return QueueAlarms.roundUp(entry.untilMillis, EXPIRY_STEP_MILLIS);
    }

    void expire(String deduplicationId) {
        queue.tables().remove(QueueTables.DEDUPLICATION, Key.of(deduplicationId));
    }

    /** Throws if one more message like this would exceed a quota. */
    public void checkQuotas(MessageSpec spec, long dueMillis) {
        QueueLimits limits = queue.limits();
        QueueError.requireQuota("maxMessageSize", spec.body().length(), limits.messageBytes());
        checkQuotas(spec.target(), dueMillis - queue.nowMillis());
        spec.callback().ifPresent(callback -> checkQuotas(callback.target(), callback.delayMillis()));
        spec.failureCallback().ifPresent(callback -> checkQuotas(callback.target(), callback.delayMillis()));
        checkDailyQuota(1);
    }

    /** Throws if today's messages have reached {@code factor} times the daily quota. */
    public void checkDailyQuota(int factor) {
        long messagesPerDay = queue.messagesPerDay();
        if (messagesPerDay > 0 && queue.totals().today().published() / factor >= messagesPerDay) {
            throw QueueError.THROTTLED.because("daily quota of " + messagesPerDay + " messages exceeded");
        }
    }

    /** Throws if a request has too many retries, or too long a delay. */
    public void checkQuotas(Target target, long delayMillis) {
        QueueLimits limits = queue.limits();
        QueueError.requireQuota("maxRetries", target.retries(), limits.retries());
        QueueError.requireQuota(
                "maxDelay",
                Math.ceilDiv(delayMillis, 1_000),
                Math.ceilDiv(limits.delayMillis(), 1_000),
                delayMillis > WRONG_UNIT_DELAY_MILLIS
                        ? " seconds (Upstash-Not-Before is in Unix seconds)"
                        : " seconds");
    }
}
