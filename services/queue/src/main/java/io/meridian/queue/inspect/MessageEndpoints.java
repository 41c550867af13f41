// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.CommandException;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.inspect.Match;
import io.meridian.engine.queue.inspect.MessageOperations.CancelMessages;
import io.meridian.engine.queue.inspect.MessageOperations.ExpediteMessage;
import io.meridian.engine.queue.inspect.MessageOperations.ReadMessage;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.paging.Cursors;
import io.meridian.queue.paging.Page;
import io.meridian.queue.paging.Parameters;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads, cancels and expedites messages, and lists the log. */
public final class MessageEndpoints {
    public static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.get(
                    "/v2/messages/{id}",
                    "Returns a message, until it is canceled, or until a minute after it was delivered or has"
                            + " failed.",
                    MessageEndpoints::get),
            QueueEndpoint.delete(
                    "/v2/messages/{id}",
                    "Cancels a message. A request in flight is aborted within 5 s, and may still arrive.",
                    MessageEndpoints::cancel),
            QueueEndpoint.delete(
                    "/v2/messages",
                    "Cancels all messages that `messageIds` or the filters select, whatever `count` says. "
                            + "Filters skip the messages of workflow runs. With `async=true` it also finishes before it"
                            + " returns.",
                    MessageEndpoints::cancelMany),
            QueueEndpoint.post(
                    "/v2/messages/{id}/retry",
                    "Ends a message's wait for a delay or a retry. It gets 404 if it does not wait, and 400 "
                            + "in a FIFO queue.",
                    MessageEndpoints::expedite),
            QueueEndpoint.get("/v2/events", "Lists the event log.", MessageEndpoints::listEvents),
            QueueEndpoint.get(
                    "/v2/logs",
                    "Lists the event log; with `groupBy=messageId`, by message.",
                    MessageEndpoints::listLogs),
            QueueEndpoint.get(
                    "/v2/meridian/messages",
                    "Lists the unfinished messages, with `retried`, `nextDeliveryTime` and `stage`, which is "
                            + "also a filter: `QUEUED`, `DELAYED`, `READY` or `ACTIVE`.",
                    MessageEndpoints::listUnfinished),
            QueueEndpoint.get(
                    "/v2/meridian/messages/{id}",
                    "Returns any message that the event log still has, with its progress.",
                    MessageEndpoints::getWithProgress));

    private static final String GROUP_BY = "groupBy";
    private static final String MESSAGE_ID = "messageId";

    private static final Set<String> CANCEL_PARAMETERS = Filters.with(Selection.MESSAGE_IDS, "count", "async");
    private static final Set<String> EVENT_PARAMETERS = Filters.with(
            Selection.MESSAGE_IDS,
            "state",
            "responseStatus",
            "count",
            "cursor",
            "order",
            Selection.BODY_BYTES,
            Selection.TRIM_BODY);
    private static final Set<String> LOG_PARAMETERS =
            Stream.concat(EVENT_PARAMETERS.stream(), Stream.of(GROUP_BY)).collect(Collectors.toUnmodifiableSet());
    private static final Set<String> LIST_PARAMETERS =
            Filters.with(Selection.MESSAGE_IDS, "stage", "count", "cursor", "order", Selection.BODY_BYTES);

    private MessageEndpoints() {}

    private static Response get(QueueCall call) {
        return Json.ok(call.run(new ReadMessage(idOf(call), Integer.MAX_VALUE))
                .filter(match -> match.isCurrentAt(call.nowMillis()))
                .map(MatchJson::message)
                .orElseThrow(MessageEndpoints::notFound));
    }

    private static Response getWithProgress(QueueCall call) {
        int bodyBytesMax = Selection.bodyBytesMax(Parameters.of(call.request(), Set.of(Selection.BODY_BYTES)));
        return Json.ok(call.run(new ReadMessage(idOf(call), bodyBytesMax))
                .map(MatchJson::progress)
                .orElseThrow(MessageEndpoints::notFound));
    }

    private static Response cancel(QueueCall call) {
        if (call.run(new CancelMessages(List.of(idOf(call)))) == 0) {
            throw QueueError.NOTFOUND.because("message not found, or it has already ended or been canceled");
        }
        return Json.ok(canceled(1));
    }

    private static Response cancelMany(QueueCall call) {
        Parameters parameters = Parameters.of(call.request(), CANCEL_PARAMETERS);
        // The JavaScript SDK always sends a count, and expects all matches to be canceled regardless.
        var _ = parameters.count(1);
        // Canceling one message of a workflow run ends the run, so a filter leaves runs to their own endpoint.
        Filter filter = Filters.parse(parameters).and(Filter.Field.WORKFLOW, List.of("false"));
        boolean wantsAction = parameters.flag("async") && !parameters.has(Selection.MESSAGE_IDS);
        long startMillis = call.nowMillis();
        long count = parameters
                .ids(Selection.MESSAGE_IDS)
                .map(ids -> Cancellation.named(call, ids))
                .orElseGet(() -> Cancellation.matching(call, filter));
        ObjectNode json = canceled(count);
        if (wantsAction) {
            json.put("actionId", BulkActionEndpoints.idOf(startMillis, call.nowMillis(), count));
        }
        return Json.ok(json);
    }

    private static ObjectNode canceled(long count) {
        return Json.object().put("cancelled", count);
    }

    private static Response expedite(QueueCall call) {
        return Json.ok(Json.object().put("messageId", call.run(new ExpediteMessage(idOf(call)))));
    }

    private static Response listEvents(QueueCall call) {
        Page<Match> page =
                new Selection(Parameters.of(call.request(), EVENT_PARAMETERS), Listing.EVENTS).readPage(call);
        return Json.ok(MatchJson.page("events", page, MatchJson::event));
    }

    /** Upstash's MCP server reads the events by message, and does not ask for that when it names a message. */
    private static Response listLogs(QueueCall call) {
        Parameters parameters = Parameters.of(call.request(), LOG_PARAMETERS);
        if (!parameters.one(GROUP_BY).orElse(MESSAGE_ID).equals(MESSAGE_ID)) {
            throw QueueError.INVALID.because(GROUP_BY + " must be " + MESSAGE_ID);
        }
        Page<Match> page = new Selection(parameters, Listing.EVENTS).readPage(call);
        ObjectNode json = parameters.has(GROUP_BY)
                ? Cursors.addTo(Json.object(), page.rest())
                : MatchJson.page("logs", page, MatchJson::event);
        if (parameters.has(GROUP_BY) || parameters.has(MESSAGE_ID)) {
            json.set("messages", MatchJson.eventsByMessage(page));
        }
        return Json.ok(json);
    }

    private static Response listUnfinished(QueueCall call) {
        Page<Match> page =
                new Selection(Parameters.of(call.request(), LIST_PARAMETERS), Listing.MESSAGES).readPage(call);
        return Json.ok(MatchJson.page("messages", page, MatchJson::progress));
    }

    private static String idOf(QueueCall call) {
        return call.request().pathParameter("id");
    }

    private static CommandException notFound() {
        return QueueError.NOTFOUND.because("message not found");
    }
}
