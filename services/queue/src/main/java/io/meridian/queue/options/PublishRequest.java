// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.options;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.ReadGroupDefaults;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.Origin;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Publication.Deduplication.Kind;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.Target;
import io.meridian.http.Request;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.json.Json;
import java.util.List;
import java.util.Optional;

/**
 * One message as a client has sent it, in a request of its own or as an item of a batch. Nothing is checked yet.
 *
 * @param destination a URL, or the name of a URL group
 * @param queue the FIFO queue; empty for none
 */
public record PublishRequest(String destination, String queue, MessageOptions options, Bytes body) {
    private static final String IDEMPOTENCY_KEY = Option.IDEMPOTENCY_KEY.header();

    /** Reads a request whose route ends with the parameter {@code {destination...}}. */
    public static PublishRequest of(Request request) {
        String path = request.rawPathParameter("destination");
        boolean isEscaped = MessageOptions.hasPrefix(path, "http%3A") || MessageOptions.hasPrefix(path, "https%3A");
        String url = isEscaped ? QueryOptions.decode(path.replace("+", "%2B")) : path;
        String query = QueryOptions.of(request.rawQuery()).rest();
        String destination = query.isEmpty() ? url : url + (url.contains("?") ? "&" : "?") + query;
        return new PublishRequest(
                ForwardedHeaders.textOf(destination), "", MessageOptions.of(request), Bytes.of(request.body()));
    }

    /** Reads the items in the body of a batch. */
    public static List<PublishRequest> batchOf(Request request) {
        JsonNode items = Json.parse(request.body());
        if (!items.isArray()) {
            throw QueueError.INVALID.because("the body of a batch must be a JSON array");
        }
        if (items.size() > Publish.MESSAGES_MAX) {
            throw QueueError.INVALID.because("a batch can have at most " + Publish.MESSAGES_MAX + " messages");
        }
        return items.valueStream().map(PublishRequest::ofItem).toList();
    }

    private static PublishRequest ofItem(JsonNode item) {
        return new PublishRequest(
                Json.text(item, "destination")
                        .orElseThrow(() -> QueueError.INVALID.because("each item of a batch needs a destination")),
                Json.text(item, "queue").orElse(""),
                MessageOptions.of(Json.headers(item.path("headers"))),
                Bytes.of(Json.text(item, "body").orElse("")));
    }

    public PublishRequest withQueue(String name) {
        return new PublishRequest(destination, name, options, body);
    }

    public PublishRequest withDefaults(List<Header> defaults) {
        return new PublishRequest(destination, queue, options.withDefaults(defaults), body);
    }

    /** Stricter than {@link Target#namesGroup}, because this destination is unchecked and may be neither. */
    public boolean namesGroup() {
        return Names.isValid(destination);
    }

    /** Adds the default options of the URL group that the destination names, if it names one. Reads the database. */
    public PublishRequest withGroupDefaults(QueueCall call) {
        return namesGroup() ? withDefaults(call.run(new ReadGroupDefaults(destination))) : this;
    }

    /** Checks everything except the quotas, and throws {@link QueueError#INVALID} for the first mistake. */
    public Publication toPublication(QueueCall call) {
        Target target = Target.of(Destinations.requireUrlOrGroup(call, destination))
                .withHeaders(options.passedOn())
                .withRetries(Math.min(Target.DEFAULT_RETRIES, call.limits().retries()), "");
        return options.applyTo(
                call,
                MessageSpec.of(target, body)
                        .withOrigin(Origin.ofCaller(call.callerIp()))
                        .withQueue(queue.isEmpty() ? "" : Names.require("queue name", queue)));
    }

    /**
     * Like {@link #toPublication}, but a message without a deduplication option is deduplicated by an idempotency key.
     *
     * @param position the message's place in its request
     */
    public Publication toIdempotentPublication(QueueCall call, String key, int position) {
        Publication publication = toPublication(call);
        if (publication.deduplication().isPresent()) {
            return publication;
        }
        String id = DeduplicationIds.ofIdempotencyKey(key, position, publication.spec());
        return publication.withDefault(options.deduplicationBy(Kind.IDEMPOTENCY_KEY, id));
    }

    /** The request's Idempotency-Key, which covers all items of a batch. */
    public static Optional<String> idempotencyKeyOf(Request request) {
        return Optional.ofNullable(request.headers().get(IDEMPOTENCY_KEY))
                .map(key -> Names.requireId(IDEMPOTENCY_KEY, ForwardedHeaders.textOf(key)));
    }
}
