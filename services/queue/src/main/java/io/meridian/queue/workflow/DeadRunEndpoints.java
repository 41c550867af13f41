// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.CommandException;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.workflow.DeadRunOperations;
import io.meridian.engine.queue.workflow.WorkflowLimits;
import io.meridian.engine.queue.workflow.model.OptionChanges;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.inspect.DeadLetterEndpoints;
import io.meridian.queue.json.Json;
import io.meridian.queue.options.MessageOptions;
import io.meridian.queue.paging.Bulk;
import io.meridian.queue.paging.BusyRetries;
import io.meridian.queue.paging.Cursors;
import io.meridian.queue.paging.Parameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Lists, resumes, restarts and deletes the runs in the dead-letter queue. */
final class DeadRunEndpoints {
    private static final String DLQ = "/v2/workflows/dlq";

    static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.get(
                    "/v2/dlq",
                    "Lists the dead letters of messages, with the first 2 KiB of the last response; with "
                            + "`source=workflow`, the failed runs.",
                    DeadRunEndpoints::listBySource),
            QueueEndpoint.get(DLQ, "Lists the failed runs.", DeadRunEndpoints::list),
            QueueEndpoint.get(DLQ + "/{id}", "Returns a failed run.", DeadRunEndpoints::read),
            QueueEndpoint.delete(
                    DLQ,
                    "Deletes the failed runs that `dlqIds` or the filters select: `count` of them, or all.",
                    DeadRunEndpoints::delete),
            QueueEndpoint.delete(DLQ + "/{id}", "Deletes a failed run.", DeadRunEndpoints::deleteOne),
            // The spelling of Upstash's MCP server.
            QueueEndpoint.delete(DLQ + "/delete/{id}", "Deletes a failed run.", DeadRunEndpoints::deleteOne),
            QueueEndpoint.post(
                    DLQ + "/resume",
                    "Resumes up to 50 failed runs, and returns a cursor for the rest.",
                    call -> retry(call, true)),
            QueueEndpoint.post(
                    DLQ + "/restart",
                    "Restarts up to 50 failed runs, and returns a cursor for the rest.",
                    call -> retry(call, false)),
            QueueEndpoint.post(
                    DLQ + "/resume/{id}",
                    "Resumes a failed run with the results of its finished steps.",
                    call -> retryOne(call, true)),
            QueueEndpoint.post(
                    DLQ + "/restart/{id}",
                    "Restarts a failed run without the results of its steps.",
                    call -> retryOne(call, false)),
            QueueEndpoint.post(
                    DLQ + "/callback/{id}",
                    "Retries a failed run's failure callback.",
                    DeadRunEndpoints::retryCallback),
            QueueEndpoint.delete(
                    DLQ + "/callback/{id}",
                    "Cancels a failed run's failure callback.",
                    DeadRunEndpoints::cancelCallback));

    private static final int LIST_COUNT = 100;
    private static final int RETRIED_MAX = 50;
    private static final String STARTED = "runs were started";

    private DeadRunEndpoints() {}

    /** The SDK lists runs through the route of messages. */
    private static Response listBySource(QueueCall call) {
        boolean isOfRuns =
                List.of("workflow").equals(call.request().queryParameters().get("source"));
        return isOfRuns ? list(call) : DeadLetterEndpoints.list(call);
    }

    private static Parameters parametersOf(QueueCall call, String more) {
        return RunSearch.parametersOf(
                call,
                "responseStatus",
                "failureFunctionState",
                "failureCallbackState",
                "cursor",
                "order",
                RunSearch.TRIM_BODY,
                more);
    }

    private static Response list(QueueCall call) {
        Parameters parameters = parametersOf(call, "source");
        BusyRetries reads = new BusyRetries(call);
        return Json.ok(new RunSearch(parameters, Listing.DEAD_RUNS)
                .page(reads, "messages", parameters.count(LIST_COUNT), false, view -> letterOf(reads, view)));
    }

    private static Response read(QueueCall call) {
        BusyRetries reads = new BusyRetries(call);
        RunView view = reads.run(new DeadRunOperations.ReadDeadRun(idOf(call)));
        return Json.ok(letterOf(reads, view).orElseThrow(() -> notFound(call)));
    }

    private static Optional<ObjectNode> letterOf(BusyRetries reads, RunView view) {
        return RunSearch.entriesOf(reads, view.run(), 1).stream()
                .findFirst()
                .map(payload -> RunJson.deadLetterOf(view, payload.body()));
    }

    /** Passes on the ids that a request names, or else those of its matches; returns the rest of the list. */
    private static Optional<Cursor> forEachPage(
            Bulk bulk, Parameters parameters, long limit, Consumer<List<String>> action) {
        Optional<List<String>> named = parameters.ids("dlqIds");
        if (named.isPresent()) {
            action.accept(named.get());
            return Optional.empty();
        }
        RunSearch search = new RunSearch(parameters, Listing.DEAD_RUNS);
        return bulk.forEachPage(
                search.matches(false),
                search.start(),
                limit,
                views -> action.accept(views.stream()
                        .map(view -> view.failure().orElseThrow().deadLetterId())
                        .toList()));
    }

    /** Without a count, deletes all matches. */
    private static Response delete(QueueCall call) {
        Parameters parameters = parametersOf(call, "dlqIds");
        Bulk deleted = new Bulk(call, "dead letters were deleted");
        Optional<Cursor> rest = forEachPage(
                deleted,
                parameters,
                parameters.limit(),
                ids -> deleted.inSteps(ids, WorkflowLimits.CHANGES_MAX, DeadRunOperations.DeleteDeadRuns::new));
        return Json.ok(Cursors.addTo(Json.object().put("deleted", deleted.done()), rest));
    }

    private static Response deleteOne(QueueCall call) {
        if (call.run(new DeadRunOperations.DeleteDeadRuns(List.of(idOf(call)))) == 0) {
            throw notFound(call);
        }
        return Json.ok(Json.object().put("deleted", 1));
    }

    private static Response retry(QueueCall call, boolean keepsResults) {
        Parameters parameters = parametersOf(call, "dlqIds");
        Bulk started = new Bulk(call, STARTED);
        List<String> ids = new ArrayList<>();
        Optional<Cursor> rest =
                forEachPage(started, parameters, Math.min(parameters.limit(), RETRIED_MAX), ids::addAll);
        if (ids.size() > RETRIED_MAX) {
            throw QueueError.INVALID.because("a request can resume or restart at most " + RETRIED_MAX + " runs");
        }
        ObjectNode json = Json.object();
        json.set("workflowRuns", replace(call, started, ids, parameters.has("dlqIds"), keepsResults));
        return Json.ok(Cursors.addTo(json, rest));
    }

    private static Response retryOne(QueueCall call, boolean keepsResults) {
        return Json.ok(replace(call, new Bulk(call, STARTED), List.of(idOf(call)), true, keepsResults)
                .get(0));
    }

    private static ArrayNode replace(
            QueueCall call, Bulk started, List<String> ids, boolean needsAll, boolean keepsResults) {
        MessageOptions options = MessageOptions.of(call.request());
        OptionChanges changes = WorkflowActions.changesOf(call, options);
        long nowMillis = call.nowMillis();
        long delayMillis = options.applyTo(call, WorkflowActions.blank()).dueMillis(nowMillis) - nowMillis;
        ArrayNode runs = Json.array();
        for (List<String> rest = ids; !rest.isEmpty(); ) {
            DeadRunOperations.Retried retried =
                    started.run(new DeadRunOperations.RetryRuns(rest, keepsResults, needsAll, changes, delayMillis));
            started.count(retried.runs().size());
            retried.runs().forEach(run -> runs.add(RunJson.of(run)));
            rest = rest.subList(retried.handled(), rest.size());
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
