// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.inspect.Match;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;
import io.meridian.queue.json.Json;
import io.meridian.queue.json.MessageJson;
import io.meridian.queue.json.Redaction;
import io.meridian.queue.paging.Cursors;
import io.meridian.queue.paging.Page;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The JSON of messages, dead letters and events. {@link MessageJson} and {@link Redaction} hide what is redacted. */
final class MatchJson {
    /** A UTF-8 sequence has at most this many bytes after its first. */
    private static final int CONTINUATION_BYTES_MAX = 3;

    private MatchJson() {}

    static ObjectNode page(String field, Page<Match> page, Function<Match, ObjectNode> render) {
        ObjectNode json = Json.object();
        ArrayNode items = json.putArray(field);
        page.matches().forEach(match -> items.add(render.apply(match)));
        return Cursors.addTo(json, page.rest());
    }

    static ObjectNode message(Match match) {
        ObjectNode json = withoutBody(match);
        Json.putBody(json, "body", bodyOf(match));
        return json;
    }

    /** A message with its progress, which QStash does not show. */
    static ObjectNode progress(Match match) {
        Progress progress = match.stored().progress();
        ObjectNode json = message(match)
                .put("stage", progress.stage().name())
                .put("retried", progress.retried())
                .put("cancelRequested", progress.isCancelRequested())
                .put("workflow", match.stored().spec().workflow().isPresent());
        if (progress.stage().isFinal()) {
            match.event().ifPresent(last -> json.put("finishedAt", last.millis()));
        } else if (progress.stage() != Progress.Stage.ACTIVE) {
            json.put("nextDeliveryTime", progress.dueMillis());
        }
        match.letter().ifPresent(letter -> putLetter(json, letter));
        return json;
    }

    static ObjectNode deadLetter(Match match) {
        ObjectNode json = message(match);
        putLetter(json, match.letter().orElseThrow());
        return json;
    }

    private static void putLetter(ObjectNode json, DeadLetter letter) {
        json.put("dlqId", letter.id()).put("failedAt", letter.millis());
        DestinationResponse response = letter.response();
        Bytes body = response.body().length() < DestinationResponse.EXCERPT_BYTES
                ? response.body()
                : withoutCutCharacter(response.body());
        MessageJson.putResponse(
                json, new DestinationResponse(response.status(), response.headers(), body, response.error()));
        Json.putText(json, "error", response.error());
    }

    /** Unlike in a message, the bodies in an event are always base64. */
    static ObjectNode event(Match match) {
        Event event = match.event().orElseThrow();
        ObjectNode json = withoutBody(match)
                .put("time", event.millis())
                .put("state", event.state().name());
        Json.putText(json, "body", Json.base64(bodyOf(match)));
        long timeoutMillis = match.stored().spec().target().timeoutMillis();
        if (timeoutMillis > 0) {
            json.put("timeout", timeoutMillis);
        }
        if (event.nextDeliveryMillis() > 0) {
            json.put("nextDeliveryTime", event.nextDeliveryMillis());
        }
        event.response().ifPresent(response -> putResponse(json, response, event.state()));
        // The documentation and the Python SDK spell these differently.
        alias(json, "retryDelayExpression", "retryDelayExpr");
        alias(json, "responseHeader", "responseHeaders");
        alias(json, "callbackHeader", "callbackHeaders");
        alias(json, "failureCallbackHeader", "failureCallbackHeaders");
        return json;
    }

    /** A page's events, grouped by their messages. Other pages may have further events of the same messages. */
    static ArrayNode eventsByMessage(Page<Match> page) {
        ArrayNode messages = Json.array();
        Map<String, ArrayNode> events = new HashMap<>();
        for (Match match : page.matches()) {
            events.computeIfAbsent(
                            match.message().id(),
                            id -> messages.addObject()
                                    .put("messageId", id)
                                    .put("url", match.stored().spec().target().url())
                                    .putArray("events"))
                    .add(event(match));
        }
        return messages;
    }

    private static void putResponse(ObjectNode json, DestinationResponse response, Event.State state) {
        json.put("responseStatus", response.status());
        Json.putHeaders(json, "responseHeader", response.headers());
        Json.putText(json, "responseBody", Json.base64(response.body()));
        if (state == Event.State.ERROR) {
            json.put(
                    "error",
                    response.error().isEmpty()
                            ? "the destination responded with status " + response.status()
                            : response.error());
        }
    }

    private static void alias(ObjectNode json, String field, String alias) {
        if (json.has(field)) {
            json.set(alias, json.get(field));
        }
    }

    private static ObjectNode withoutBody(Match match) {
        MessageSpec spec = match.stored().spec();
        ObjectNode json = MessageJson.of(match.message().withSpec(spec.withBody(Bytes.EMPTY)));
        if (match.isShortened()) {
            json.put("bodyTruncated", true);
            if (spec.redacted().body()) {
                json.put("bodyRedacted", true);
            } else {
                json.put("bodyBytes", match.bodyBytes());
            }
        }
        return json;
    }

    private static Bytes bodyOf(Match match) {
        MessageSpec spec = match.stored().spec();
        return Redaction.body(spec.redacted(), match.isShortened() ? withoutCutCharacter(spec.body()) : spec.body());
    }

    /** Drops the last bytes of an excerpt if that makes it UTF-8, so that text which was cut is still shown as text. */
    private static Bytes withoutCutCharacter(Bytes excerpt) {
        for (int dropped = 0; dropped <= Math.min(CONTINUATION_BYTES_MAX, excerpt.length()); dropped++) {
            Bytes shorter = excerpt.slice(0, excerpt.length() - dropped);
            if (ForwardedHeaders.utf8Of(shorter).isPresent()) {
                return shorter;
            }
        }
        return excerpt;
    }
}
