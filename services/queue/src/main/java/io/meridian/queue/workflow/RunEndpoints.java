// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.model.Durations;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.workflow.EntryList;
import io.meridian.engine.queue.workflow.RunOperations;
import io.meridian.engine.queue.workflow.RunQueries;
import io.meridian.engine.queue.workflow.WorkflowLimits;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.engine.queue.workflow.model.Start;
import io.meridian.engine.queue.workflow.model.StepRecord;
import io.meridian.engine.queue.workflow.model.WorkflowHeaders;
import io.meridian.http.HttpException;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.common.Sha256;
import io.meridian.queue.inspect.BulkActionEndpoints;
import io.meridian.queue.json.Json;
import io.meridian.queue.options.PublishRequest;
import io.meridian.queue.paging.Bulk;
import io.meridian.queue.paging.BusyRetries;
import io.meridian.queue.paging.Page;
import io.meridian.queue.paging.Parameters;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Triggers runs without an SDK, ends and cancels them, and reads their entries and their log. */
final class RunEndpoints {
    static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.post(
                    "/v2/trigger/{destination...}",
                    "Starts a run without an SDK. A repeat with the same `Idempotency-Key`, destination and "
                            + "body gets the same run id, and is deduplicated.",
                    RunEndpoints::trigger),
            QueueEndpoint.post(
                    "/v2/batch/trigger", "Starts a run for each item of a batch.", RunEndpoints::triggerBatch),
            // The entries have the secrets of webhooks, with which anyone could change the run.
            new QueueEndpoint(
                    Set.of(HttpMethod.GET),
                    "/v2/workflows/runs/{id}",
                    "Returns the step results of an unfinished run, unless they are redacted. The SDK fetches"
                            + " them if they are too large to deliver.",
                    QueueEndpoint.Right.WRITE,
                    RunEndpoints::fetch),
            QueueEndpoint.delete(
                    "/v2/workflows/runs/{id}",
                    "Cancels a run; with `cancel=false`, finishes it with the body as its result.",
                    RunEndpoints::end),
            QueueEndpoint.delete(
                    "/v2/workflows/runs",
                    "Cancels the runs that `workflowRunIds` or the filters select: `count` of them, or all. "
                            + "The filter `workflowRunId` is not split at commas, so repeat it.",
                    RunEndpoints::cancel),
            QueueEndpoint.get(
                    "/v2/workflows/events",
                    "Lists the run log like `/v2/workflows/logs`; without `groupBy`, also all `events` of the"
                            + " page's runs.",
                    call -> log(call, true)),
            QueueEndpoint.get(
                    "/v2/workflows/logs",
                    "Lists the run log, newest first. `state` is that of the run or of any step, and "
                            + "`workflowRuns=ID@CREATED` overrides the other filters. `trimBody=N` cuts payloads and "
                            + "results, and -1 omits them. `rawSteps=true` adds the ungrouped steps, and `steps=false` "
                            + "omits all.",
                    call -> log(call, false)),
            QueueEndpoint.get(
                    "/v2/meridian/workflows/runs/{id}",
                    "Returns a run's state and result; with `wait=30s`, as soon as it has ended or the wait "
                            + "is over.",
                    RunEndpoints::await));

    private static final int LOG_COUNT = 10;
    private static final int ID_DIGITS = 32;
    /** Limit (workflows): Request that waits for a run's result | {WAIT_MILLIS_MAX} | The run is returned as it is */
    private static final long WAIT_MILLIS_MAX = 30_000;

    private static final long POLL_MILLIS_MIN = 20;
    private static final long POLL_MILLIS_MAX = 500;

    private RunEndpoints() {}

    private static Response trigger(QueueCall call) {
        RunOperations.Started started =
                start(call, List.of(PublishRequest.of(call.request()))).getFirst();
        return Json.response(
                started.isDuplicate() ? HttpResponseStatus.ACCEPTED : HttpResponseStatus.OK, RunJson.of(started));
    }

    private static Response triggerBatch(QueueCall call) {
        ArrayNode results = Json.array();
        start(call, PublishRequest.batchOf(call.request())).forEach(started -> results.add(RunJson.of(started)));
        return Json.response(HttpResponseStatus.CREATED, results);
    }

    private static List<RunOperations.Started> start(QueueCall call, List<PublishRequest> requests) {
        Optional<String> key = PublishRequest.idempotencyKeyOf(call.request());
        List<Start> starts = new ArrayList<>();
        for (PublishRequest request : requests) {
            String id =
                    request.options().find(WorkflowHeaders.RUN_ID).orElseGet(() -> newId(key, starts.size(), request));
            starts.add(WorkflowActions.startOf(call, id, withDelayUnit(request), true));
        }
        return call.run(new RunOperations.TriggerRuns(starts));
    }

    /** Unlike a publish, a trigger takes a bare number of seconds as its delay. */
    private static PublishRequest withDelayUnit(PublishRequest request) {
        return request.options()
                .find("Upstash-Delay")
                .filter(Parameters::isNumber)
                .map(seconds -> new PublishRequest(
                        request.destination(),
                        request.queue(),
                        request.options().with("Upstash-Delay", seconds + "s"),
                        request.body()))
                .orElse(request);
    }

    /** A request that is repeated with its idempotency key gets the same id, and is therefore deduplicated. */
    private static String newId(Optional<String> idempotencyKey, int position, PublishRequest request) {
        String identity = idempotencyKey
                .map(key -> String.join(
                        "\n", key, Integer.toString(position), request.destination(), Sha256.hexOf(request.body())))
                .orElseGet(() -> UUID.randomUUID().toString());
        return "wfr_" + Sha256.hexOf(Bytes.of(identity)).substring(0, ID_DIGITS);
    }

    /** The SDK fetches a list that was too large to deliver. Status 404 tells it that the run is over. */
    private static Response fetch(QueueCall call) {
        String id = call.request().pathParameter("id");
        BusyRetries reads = new BusyRetries(call);
        RunView view = reads.run(new RunQueries.ReadRun(id))
                .filter(found -> found.ending().isEmpty())
                .orElseThrow(() -> RunOperations.notFound(id));
        if (!EntryList.mayBeFetched(view.run())) {
            throw new HttpException(HttpResponseStatus.FORBIDDEN, "the entries of this run are redacted");
        }
        List<Entry> entries = RunSearch.entriesOf(reads, view.run(), view.entries());
        if (entries.isEmpty()) {
            throw RunOperations.notFound(id);
        }
        return Response.of(
                HttpResponseStatus.OK, Response.JSON, EntryList.of(entries).toArray());
    }

    /** With {@code cancel=false} the function has returned, and the body is its result. */
    private static Response end(QueueCall call) {
        String id = call.request().pathParameter("id");
        Parameters parameters = Parameters.of(call.request().withBody(new byte[0]), Set.of("cancel"));
        if (parameters.has("cancel") && !parameters.flag("cancel")) {
            var _ = call.run(
                    new RunOperations.FinishRun(id, Bytes.of(call.request().body())));
            return Json.ok(Json.object());
        }
        if (call.run(new RunOperations.CancelRuns(List.of(id), List.of())) == 0) {
            throw RunOperations.notFound(id);
        }
        return Json.ok(Json.object().put("cancelled", 1));
    }

    private static Response cancel(QueueCall call) {
        Parameters parameters = RunSearch.parametersOf(call, "workflowRunIds", "workflowUrlExactMatch", "async");
        RunSearch search = new RunSearch(parameters, Listing.RUNS);
        Page.Source<RunView> matches = search.liveMatches(!parameters.flag("workflowUrlExactMatch"));
        long limit = parameters.limit();
        Optional<List<String>> ids = parameters.ids("workflowRunIds");
        boolean wantsAction = parameters.flag("async") && ids.isEmpty();
        long startMillis = call.nowMillis();
        Bulk canceled = new Bulk(call, "runs were canceled");
        if (ids.isPresent()) {
            canceled.inSteps(
                    ids.get(), WorkflowLimits.CHANGES_MAX, part -> new RunOperations.CancelRuns(part, List.of()));
        } else {
            var _ = canceled.forEachPage(
                    matches,
                    search.start(),
                    limit,
                    views -> canceled.inSteps(
                            views.stream().map(view -> view.run().number()).toList(),
                            WorkflowLimits.CHANGES_MAX,
                            part -> new RunOperations.CancelRuns(List.of(), part)));
        }
        ObjectNode json = Json.object().put("cancelled", canceled.done());
        if (wantsAction) {
            json.put("actionId", BulkActionEndpoints.idOf(startMillis, call.nowMillis(), canceled.done()));
        }
        return Json.ok(json);
    }

    /**
     * With {@code steps=false} it leaves out the steps and the results, which makes a list of many runs cheap.
     *
     * @param hasEvents whether a request without {@code groupBy} also gets the events of the page's runs
     */
    private static Response log(QueueCall call, boolean hasEvents) {
        Parameters parameters = RunSearch.parametersOf(
                call,
                "groupBy",
                "state",
                "messageId",
                "cursor",
                "order",
                "steps",
                "rawSteps",
                "workflowRuns",
                RunSearch.TRIM_BODY);
        if (!parameters.one("groupBy").orElse("workflowRunId").equals("workflowRunId")) {
            throw QueueError.INVALID.because("the parameter 'groupBy' must be workflowRunId");
        }
        boolean hasSteps = !parameters.has("steps") || parameters.flag("steps");
        BusyRetries reads = new BusyRetries(call);
        RunSearch search = new RunSearch(parameters, Listing.RUNS);
        boolean checksSteps = search.asksForStepStates();
        long trim = parameters.trimmedLength(RunSearch.TRIM_BODY).orElse(Long.MAX_VALUE);
        boolean hasRawSteps = parameters.flag("rawSteps");
        ObjectNode page = search.page(reads, "runs", parameters.count(LOG_COUNT), hasSteps || checksSteps, view -> {
            Optional<ObjectNode> run =
                    hasSteps || checksSteps ? withSteps(call, reads, view) : Optional.of(RunJson.of(view));
            if (checksSteps && run.filter(search::hasState).isEmpty()) {
                // A search may pass over the whole log.
                call.releaseResults();
                return Optional.empty();
            }
            if (hasSteps && hasRawSteps) {
                run.ifPresent(json ->
                        json.putArray("rawSteps").addAll(RunJson.stepsOf(json).toList()));
            }
            return run.map(json ->
                    hasSteps ? RunJson.trimmed(json, trim) : json.remove(List.of("steps", "workflowRunResponse")));
        });
        if (hasEvents && !parameters.has("groupBy")) {
            page.set("events", RunEvents.of(page.path("runs"), search.start().isEarliestFirst()));
        }
        return Json.ok(page);
    }

    /** Empty if the run has left the log meanwhile. */
    private static Optional<ObjectNode> withSteps(QueueCall call, BusyRetries reads, RunView view) {
        List<Entry> entries = RunSearch.entriesOf(reads, view.run(), view.entries());
        if (entries.isEmpty()) {
            return Optional.empty();
        }
        Map<Integer, StepRecord> records = RunSearch.stepsOf(reads, view.run());
        ObjectNode json =
                RunJson.of(view).set("steps", new StepsJson(view, entries, records, call.nowMillis()).groups());
        if (!call.mayWrite()) {
            new WebhookSecrets(records.values()).hideIn(json);
        }
        return Optional.of(json);
    }

    /** The state and result of the newest run with an id, as soon as it has ended or {@code wait} has passed. */
    private static Response await(QueueCall call) {
        String id = call.request().pathParameter("id");
        long waitMillis = Parameters.of(call.request(), Set.of("wait"))
                .one("wait")
                .map(wait -> Durations.millisOf("wait", wait))
                .orElse(0L);
        long deadline = call.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(Math.min(waitMillis, WAIT_MILLIS_MAX));
        for (long pauseMillis = POLL_MILLIS_MIN; ; pauseMillis = Math.min(2 * pauseMillis, POLL_MILLIS_MAX)) {
            RunView view = call.run(new RunQueries.ReadRun(id)).orElseThrow(() -> RunOperations.notFound(id));
            long leftMillis =
                    TimeUnit.NANOSECONDS.toMillis(deadline - call.clock().nanos());
            if (view.ending().isPresent()
                    || leftMillis <= 0
                    || !BusyRetries.pause(Duration.ofMillis(Math.min(pauseMillis, leftMillis)), call.clock())) {
                return Json.ok(RunJson.of(view));
            }
        }
    }
}
