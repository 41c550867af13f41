// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.CommandException;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.workflow.DeadRunOperations;
import io.meridian.engine.queue.workflow.RunQueries;
import io.meridian.engine.queue.workflow.WorkflowLimits;
import io.meridian.engine.queue.workflow.model.OptionChanges;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.inspect.Bulk;
import io.meridian.queue.inspect.DeadLetterEndpoints;
import io.meridian.queue.inspect.Parameters;
import io.meridian.queue.json.Json;
import io.meridian.queue.options.MessageOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists, resumes, restarts and deletes the runs in the dead-letter queue. */
final class DeadRunEndpoints {
    private static final String DLQ = "/v2/workflows/dlq";

    static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.get("/v2/dlq", DeadRunEndpoints::listBySource),
            QueueEndpoint.get(DLQ, DeadRunEndpoints::list),
            QueueEndpoint.get(DLQ + "/{id}", DeadRunEndpoints::read),
            QueueEndpoint.delete(DLQ, DeadRunEndpoints::delete),
            QueueEndpoint.delete(DLQ + "/{id}", DeadRunEndpoints::deleteOne),
            // The spelling of Upstash's MCP server.
            QueueEndpoint.delete(DLQ + "/delete/{id}", DeadRunEndpoints::deleteOne),
            QueueEndpoint.post(DLQ + "/resume", call -> revive(call, true)),
            QueueEndpoint.post(DLQ + "/restart", call -> revive(call, false)),
            QueueEndpoint.post(DLQ + "/resume/{id}", call -> reviveOne(call, true)),
            QueueEndpoint.post(DLQ + "/restart/{id}", call -> reviveOne(call, false)),
            QueueEndpoint.post(DLQ + "/callback/{id}", DeadRunEndpoints::retryCallback),
            QueueEndpoint.delete(DLQ + "/callback/{id}", DeadRunEndpoints::cancelCallback));

    private static final int LIST_COUNT = 100;
    private static final int REVIVED_MAX = 50;

    private DeadRunEndpoints() {}

    /** The SDK lists runs through the route of messages. */
    private static Response listBySource(QueueCall call) {
        boolean isOfRuns =
                List.of("workflow").equals(call.request().queryParameters().get("source"));
        return isOfRuns ? list(call) : DeadLetterEndpoints.list(call);
    }

    private static Parameters parametersOf(QueueCall call, String more) {
        return RunSearch.parametersOf(
                call, "responseStatus", "failureFunctionState", "cursor", "order", RunSearch.TRIM_BODY, more);
    }

    private static Optional<RunQueries.Cursor> search(
            QueueCall call, Parameters parameters, int count, RunSearch.Visitor visitor) {
        return new RunSearch(call, RunQueries.Scope.DEAD, parameters, false)
                .page(parameters.cursor(RunQueries.Cursor.class), count, visitor);
    }

    private static Response list(QueueCall call) {
        Parameters parameters = parametersOf(call, "source");
        ObjectNode page = Json.object();
        ArrayNode letters = page.putArray("messages");
        Optional<RunQueries.Cursor> next = search(call, parameters, parameters.count(LIST_COUNT), view -> {
            Optional<ObjectNode> letter = letterOf(call, view);
            letter.ifPresent(letters::add);
            return letter.map(json -> Json.bytesOf(json).length).orElse(0);
        });
        return Json.ok(RunSearch.withCursor(page, next));
    }

    private static Response read(QueueCall call) {
        RunView view = call.run(new DeadRunOperations.ReadDeadRun(idOf(call)));
        return Json.ok(letterOf(call, view).orElseThrow(() -> notFound(call)));
    }

    private static Optional<ObjectNode> letterOf(QueueCall call, RunView view) {
        return RunSearch.entriesOf(call, view.run(), 1).stream()
                .findFirst()
                .map(payload -> RunJson.deadLetterOf(view, payload.body()));
    }

    /** The dead letters that a request names, or else a page of those that match its filters. */
    private record Selection(List<String> ids, boolean isNamed, Optional<RunQueries.Cursor> next) {}

    private static Selection select(QueueCall call, Parameters parameters, int count) {
        Optional<List<String>> named = parameters.ids("dlqIds");
        if (named.isPresent()) {
            return new Selection(named.get(), true, Optional.empty());
        }
        List<String> ids = new ArrayList<>();
        Optional<RunQueries.Cursor> next = search(call, parameters, count, view -> {
            ids.add(view.failure().orElseThrow().deadLetterId());
            call.releaseResults();
            return 0;
        });
        return new Selection(ids, false, next);
    }

    private static Response delete(QueueCall call) {
        Parameters parameters = parametersOf(call, "dlqIds");
        Selection selection = select(call, parameters, parameters.count(Parameters.COUNT_MAX));
        Bulk deleted = new Bulk(call, "dead letters were deleted");
        deleted.inSteps(selection.ids, WorkflowLimits.CHANGES_MAX, DeadRunOperations.DeleteDeadRuns::new);
        return Json.ok(RunSearch.withCursor(Json.object().put("deleted", deleted.done()), selection.next));
    }

    private static Response deleteOne(QueueCall call) {
        if (call.run(new DeadRunOperations.DeleteDeadRuns(List.of(idOf(call)))) == 0) {
            throw notFound(call);
        }
        return Json.ok(Json.object().put("deleted", 1));
    }

    private static Response revive(QueueCall call, boolean keepsResults) {
        Parameters parameters = parametersOf(call, "dlqIds");
        Selection selection = select(call, parameters, Math.min(parameters.count(REVIVED_MAX), REVIVED_MAX));
        if (selection.ids.size() > REVIVED_MAX) {
            throw QueueError.INVALID.because("a request can resume or restart at most " + REVIVED_MAX + " runs");
        }
        ObjectNode json = Json.object();
        json.set("workflowRuns", replace(call, selection, keepsResults));
        return Json.ok(RunSearch.withCursor(json, selection.next));
    }

    private static Response reviveOne(QueueCall call, boolean keepsResults) {
        return Json.ok(replace(call, new Selection(List.of(idOf(call)), true, Optional.empty()), keepsResults)
                .get(0));
    }

    private static ArrayNode replace(QueueCall call, Selection selection, boolean keepsResults) {
        MessageOptions options = MessageOptions.of(call.request());
        OptionChanges changes = WorkflowActions.changesOf(call, options);
        long nowMillis = call.nowMillis();
        long delayMillis = options.applyTo(call, WorkflowActions.blank()).dueMillis(nowMillis) - nowMillis;
        Bulk started = new Bulk(call, "runs were started");
        ArrayNode runs = Json.array();
        for (List<String> rest = selection.ids; !rest.isEmpty(); ) {
            DeadRunOperations.Revived revived = started.run(
                    new DeadRunOperations.ReviveRuns(rest, keepsResults, selection.isNamed, changes, delayMillis));
            started.count(revived.runs().size());
            revived.runs().forEach(run -> runs.add(RunJson.of(run)));
            rest = rest.subList(revived.handled(), rest.size());
        }
        return runs;
    }

    private static Response retryCallback(QueueCall call) {
        return Json.ok(RunJson.of(call.run(new DeadRunOperations.RetryFailureCallback(idOf(call)))));
    }

    private static Response cancelCallback(QueueCall call) {
        var _ = call.run(new DeadRunOperations.CancelFailureCallback(idOf(call)));
        return Json.ok(Json.object());
    }

    private static String idOf(QueueCall call) {
        return Names.requireId("dead letter id", call.request().pathParameter("id"));
    }

    private static CommandException notFound(QueueCall call) {
        return QueueError.NOTFOUND.because("dead letter " + idOf(call) + " not found");
    }
}
