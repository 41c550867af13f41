// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.DeadLetterOperations;
import io.meridian.engine.queue.inspect.DeadLetterOperations.DeleteDeadLetters;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.inspect.Match;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.paging.Bulk;
import io.meridian.queue.paging.BusyRetries;
import io.meridian.queue.paging.Cursors;
import io.meridian.queue.paging.Page;
import io.meridian.queue.paging.Parameters;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists, deletes and retries the dead letters of messages. Workflow runs have their own. */
public final class DeadLetterEndpoints {
    public static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.get("/v2/dlq/{id}", "Returns a dead letter.", DeadLetterEndpoints::get),
            QueueEndpoint.delete("/v2/dlq/{id}", "Deletes a dead letter.", DeadLetterEndpoints::delete),
            QueueEndpoint.delete(
                    "/v2/dlq",
                    "Deletes all dead letters that `dlqIds` or the filters select; with `count`, that many, "
                            + "and returns a cursor.",
                    DeadLetterEndpoints::deleteMany),
            QueueEndpoint.post(
                    "/v2/dlq/retry/{id}",
                    "Publishes a dead letter as a new message and deletes the letter, atomically. The headers"
                            + " of a message override its options, except deduplication.",
                    DeadLetterEndpoints::retry),
            QueueEndpoint.post(
                    "/v2/dlq/retry",
                    "Retries `count` dead letters, oldest first. If one of `dlqIds` is missing, it gets 404 "
                            + "and nothing changes.",
                    DeadLetterEndpoints::retryMany));

    private static final Set<String> BULK_PARAMETERS = Filters.with(
            Selection.DEAD_LETTER_IDS, Selection.MESSAGE_IDS, "responseStatus", "count", "cursor", "order");
    private static final Set<String> LIST_PARAMETERS = Stream.concat(
                    BULK_PARAMETERS.stream(), Stream.of(Selection.BODY_BYTES, Selection.TRIM_BODY, "source"))
            .collect(Collectors.toUnmodifiableSet());

    private DeadLetterEndpoints() {}

    /** Answers {@code GET /v2/dlq}. The route is among those of workflows, because it can list runs too. */
    public static Response list(QueueCall call) {
        Selection selection = selectionOf(call, LIST_PARAMETERS);
        if (!selection.parameters().one("source").orElse("qstash").equals("qstash")) {
            throw Parameters.invalid("source", "must be qstash or workflow");
        }
        return Json.ok(MatchJson.page("messages", selection.readPage(call), MatchJson::deadLetter));
    }

    private static Response get(QueueCall call) {
        String id = idOf(call);
        Filter filter = Filter.ALL.and(Filter.Field.DEAD_LETTER_ID, List.of(id));
        Page<Match> page = Page.read(
                new BusyRetries(call),
                Page.ofMessages(filter, Integer.MAX_VALUE),
                Cursor.start(Listing.DEAD_LETTERS, true),
                1);
        return Json.ok(page.matches().stream()
                .findFirst()
                .map(MatchJson::deadLetter)
                .orElseThrow(() -> DeadLetterOperations.notFound(id)));
    }

    private static Response delete(QueueCall call) {
        String id = idOf(call);
        if (call.run(new DeleteDeadLetters(List.of(id))) == 0) {
            throw DeadLetterOperations.notFound(id);
        }
        return Json.ok(Json.object().put("deleted", 1));
    }

    /** Without a count, deletes all matches. */
    private static Response deleteMany(QueueCall call) {
        Selection selection = selectionOf(call, BULK_PARAMETERS);
        long limit = selection.parameters().limit();
        Bulk bulk = new Bulk(call, "dead letters were deleted");
        Optional<Cursor> rest = bulk.forEachPage(
                Page.ofMessages(selection.filter(), 0),
                selection.start(false),
                limit,
                matches -> bulk.inSteps(
                        matches.stream()
                                .map(match -> match.letter().orElseThrow().id())
                                .toList(),
                        DeadLetterOperations.IDS_MAX,
                        DeleteDeadLetters::new));
        return Json.ok(Cursors.addTo(Json.object().put("deleted", bulk.done()), rest));
    }

    private static Response retry(QueueCall call) {
        String messageId = new Redelivery(call).ofNamed(List.of(idOf(call))).getFirst();
        return Json.response(HttpResponseStatus.CREATED, Json.object().put("messageId", messageId));
    }

    /** Starts with the oldest letter by default, so that the messages of a FIFO queue keep their order. */
    private static Response retryMany(QueueCall call) {
        Selection selection = selectionOf(call, BULK_PARAMETERS);
        Filter filter = selection.filter();
        Cursor start = selection.start(true);
        int count = selection.count();
        Redelivery redelivery = new Redelivery(call);
        Redelivery.Result result = selection
                .parameters()
                .ids(Selection.DEAD_LETTER_IDS)
                .map(ids -> new Redelivery.Result(redelivery.ofNamed(ids), Optional.empty()))
                .orElseGet(() -> redelivery.ofMatching(filter, start, count));
        ObjectNode json = Json.object();
        ArrayNode responses = json.putArray("responses");
        result.messageIds().forEach(id -> responses.addObject().put("messageId", id));
        return Json.response(HttpResponseStatus.CREATED, Cursors.addTo(json, result.rest()));
    }

    private static Selection selectionOf(QueueCall call, Set<String> known) {
        return new Selection(Parameters.of(call.request(), known), Listing.DEAD_LETTERS);
    }

    private static String idOf(QueueCall call) {
        return call.request().pathParameter("id");
    }
}
