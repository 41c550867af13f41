// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.workflow.RunFilter;
import io.meridian.engine.queue.workflow.RunQueries;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.FailureCallback;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.engine.queue.workflow.model.StepRecord;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.inspect.Filters;
import io.meridian.queue.inspect.Selection;
import io.meridian.queue.json.Json;
import io.meridian.queue.paging.BusyRetries;
import io.meridian.queue.paging.Cursors;
import io.meridian.queue.paging.Page;
import io.meridian.queue.paging.Parameters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The list of runs that a request selects, and the reading of their entries and steps. */
final class RunSearch {
    /** Upstash's MCP server sends this parameter with every list. Only the run log applies it. */
    static final String TRIM_BODY = "trimBody";

    private static final Set<String> FILTERS = Set.of(
            "workflowRunId",
            "workflowUrl",
            "workflowCreatedAt",
            "url",
            "host",
            "path",
            "label",
            "flowControlKey",
            "callerIp",
            "callerIP",
            "fromDate",
            "toDate",
            "count");

    private static final List<String> STATES = Stream.concat(
                    Stream.of(RunView.STARTED),
                    Arrays.stream(Ending.Outcome.values()).map(outcome -> "RUN_" + outcome))
            .toList();

    private static final List<String> STEP_STATES =
            List.of("STEP_PROGRESS", "STEP_SUCCESS", "STEP_RETRY", "STEP_FAILED", "STEP_CANCELED");

    private final Parameters parameters;
    private final Listing listing;

    RunSearch(Parameters parameters, Listing listing) {
        this.parameters = parameters;
        this.listing = listing;
    }

    /** Reads a request's parameters: the filters that all searches take, and further ones. */
    static Parameters parametersOf(QueueCall call, String... more) {
        return Parameters.of(
                call.request(),
                Stream.concat(FILTERS.stream(), Arrays.stream(more)).collect(Collectors.toSet()));
    }

    /** @param matchesUrlPrefix whether {@code workflowUrl} is a prefix */
    private RunFilter filterOf(boolean matchesUrlPrefix, List<String> states) {
        Filter common = Filters.parse(parameters);
        List<String> urls = parameters.unsplit("workflowUrl");
        if (!urls.isEmpty() && !matchesUrlPrefix) {
            common = common.and(Filter.Field.URL, urls);
        }
        List<String> callbackStates = Arrays.stream(FailureCallback.State.values())
                .map(RunJson::nameOf)
                .toList();
        List<String> givenCallbackStates = Stream.of("failureFunctionState", "failureCallbackState")
                .flatMap(name -> allOf(name, callbackStates).stream())
                .toList();
        Optional<Long> createdMillis = parameters.number("workflowCreatedAt");
        if (createdMillis.equals(Optional.of(0L))) {
            throw QueueError.INVALID.because("the parameter 'workflowCreatedAt' must be positive");
        }
        if (!namedRuns().isEmpty()) {
            // Named runs override the other conditions, as in QStash.
            List<String> ids = namedRuns().stream()
                    .map(name -> name.split("@(?=[0-9]+$)", 2)[0])
                    .distinct()
                    .toList();
            return new RunFilter(Filter.ALL, ids, List.of(), 0, List.of(), List.of());
        }
        return new RunFilter(
                common,
                parameters.unsplit("workflowRunId"),
                matchesUrlPrefix ? urls : List.of(),
                createdMillis.orElse(0L),
                states,
                Arrays.stream(FailureCallback.State.values())
                        .filter(state -> givenCallbackStates.contains(RunJson.nameOf(state)))
                        .toList());
    }

    private List<String> allOf(String name, List<String> allowed) {
        return parameters.list(name).stream()
                .map(given -> Filters.oneOf(name, given, allowed))
                .distinct()
                .toList();
    }

    /** @param countsSteps whether the steps of each run will be shown */
    Page.Source<RunView> matches(boolean countsSteps) {
        return sourceOf(filterOf(false, asksForStepStates() ? List.of() : states()), countsSteps);
    }

    private List<String> states() {
        return allOf(
                "state", Stream.concat(STATES.stream(), STEP_STATES.stream()).toList());
    }

    /** Whether the matches must still be checked with {@link #hasState}. */
    boolean asksForStepStates() {
        return states().stream().anyMatch(STEP_STATES::contains) && namedRuns().isEmpty();
    }

    /** Whether a run of the log, or one of its steps, is in one of the requested states. */
    boolean hasState(ObjectNode run) {
        Stream<JsonNode> ofSteps = RunJson.stepsOf(run).map(step -> step.path("state"));
        return Stream.concat(Stream.of(run.path("workflowState")), ofSteps)
                .map(JsonNode::asText)
                .anyMatch(states()::contains);
    }

    /** Each is an id, followed by "@" and the run's creation time if only that run is meant. */
    private List<String> namedRuns() {
        return parameters.list("workflowRuns");
    }

    private boolean isNamed(Run run) {
        List<String> names = namedRuns();
        return names.isEmpty() || names.contains(run.id()) || names.contains(run.id() + "@" + run.createdMillis());
    }

    /** The matches that have not ended. */
    Page.Source<RunView> liveMatches(boolean matchesUrlPrefix) {
        return sourceOf(filterOf(matchesUrlPrefix, List.of(RunView.STARTED)), false);
    }

    private static Page.Source<RunView> sourceOf(RunFilter filter, boolean countsSteps) {
        return (cursor, count, bytesMax) -> new RunQueries.SearchRuns(filter, cursor, count, bytesMax, countsSteps);
    }

    Cursor start() {
        return new Selection(parameters, listing).start(false);
    }

    /**
     * Reads one page, and returns it with its cursor.
     *
     * @param render gives nothing for a run that does not match, or has left the log meanwhile
     */
    ObjectNode page(
            BusyRetries reads,
            String field,
            int count,
            boolean countsSteps,
            Function<RunView, Optional<ObjectNode>> render) {
        ObjectNode json = Json.object();
        ArrayNode items = json.putArray(field);
        Page.Source<RunView> source = matches(countsSteps);
        Optional<Cursor> rest = Optional.of(start());
        while (items.isEmpty() && rest.isPresent()) {
            Page<RunView> page = Page.read(reads, source, rest.get(), count);
            page.matches().stream()
                    .filter(view -> isNamed(view.run()))
                    .forEach(view -> render.apply(view).ifPresent(items::add));
            rest = page.rest();
        }
        return Cursors.addTo(json, rest);
    }

    /** A run's first entries; none if it has left the log meanwhile. */
    static List<Entry> entriesOf(BusyRetries reads, Run run, int count) {
        List<Entry> entries = new ArrayList<>();
        while (entries.size() < count) {
            List<Entry> more = reads.run(new RunQueries.ReadEntries(run.number(), entries.size(), count));
            if (more.isEmpty()) {
                return List.of();
            }
            entries.addAll(more);
        }
        return entries;
    }

    /** The records of a run's steps, by id. */
    static Map<Integer, StepRecord> stepsOf(BusyRetries reads, Run run) {
        Map<Integer, StepRecord> steps = new HashMap<>();
        for (int from = 0; ; ) {
            RunQueries.StepSlice slice = reads.run(new RunQueries.ReadSteps(run.number(), from));
            slice.steps().forEach(step -> steps.put(step.id(), step));
            if (!slice.hasMore()) {
                return steps;
            }
            from = slice.steps().getLast().id() + 1;
        }
    }
}
