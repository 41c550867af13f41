// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.workflow.RunFilter;
import io.meridian.engine.queue.workflow.RunQueries;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.engine.queue.workflow.model.StepRecord;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.inspect.Cursors;
import io.meridian.queue.inspect.Filters;
import io.meridian.queue.inspect.Parameters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the parameters that select runs, and collects the slices of the engine's queries. */
final class RunSearch {
    /** Upstash's MCP server sends this parameter with every list. It has no effect on runs. */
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

    /** A page ends early after this many slices without enough matches. Its cursor leads to the rest. */
    private static final int SLICES_MAX = 100;

    /** A page ends early after about this many bytes. */
    private static final long PAGE_BYTES_MAX = 8 << 20;

    private final QueueCall call;
    private final RunQueries.Scope scope;
    private final RunFilter filter;
    private final boolean isEarliestFirst;

    /** Handles a run of a page. */
    @FunctionalInterface
    interface Visitor {
        /** Returns about how many bytes the run adds to the response. */
        long visit(RunView run);
    }

    /** @param matchesUrlPrefix whether {@code workflowUrl} is a prefix */
    RunSearch(QueueCall call, RunQueries.Scope scope, Parameters parameters, boolean matchesUrlPrefix) {
        this.call = call;
        this.scope = scope;
        this.filter = filterOf(parameters, matchesUrlPrefix);
        this.isEarliestFirst = parameters.isEarliestFirst(false);
    }

    /** Reads a request's parameters: the filters that all searches take, and further ones. */
    static Parameters parametersOf(QueueCall call, String... more) {
        return Parameters.of(
                call.request(),
                Stream.concat(FILTERS.stream(), Arrays.stream(more)).collect(Collectors.toSet()));
    }

    private static RunFilter filterOf(Parameters parameters, boolean matchesUrlPrefix) {
        Filter common = Filters.parse(parameters);
        List<String> urls = parameters.unsplit("workflowUrl");
        if (!urls.isEmpty() && !matchesUrlPrefix) {
            common = common.and(Filter.Field.URL, urls);
        }
        if (parameters.has("responseStatus")) {
            common = common.and(Filter.Field.RESPONSE_STATUS, parameters.list("responseStatus"));
        }
        List<String> states = Stream.concat(
                        Stream.of(RunView.STARTED),
                        Arrays.stream(Ending.Outcome.values()).map(outcome -> "RUN_" + outcome))
                .toList();
        List<String> noticeStates =
                Arrays.stream(Failure.State.values()).map(RunJson::nameOf).toList();
        List<String> givenNoticeStates = allOf(parameters, "failureFunctionState", noticeStates);
        Optional<Long> createdMillis = parameters.number("workflowCreatedAt");
        if (createdMillis.equals(Optional.of(0L))) {
            throw QueueError.INVALID.because("the parameter 'workflowCreatedAt' must be positive");
        }
        return new RunFilter(
                common,
                parameters.list("workflowRunId"),
                matchesUrlPrefix ? urls : List.of(),
                createdMillis.orElse(0L),
                allOf(parameters, "state", states),
                Arrays.stream(Failure.State.values())
                        .filter(state -> givenNoticeStates.contains(RunJson.nameOf(state)))
                        .toList());
    }

    private static List<String> allOf(Parameters parameters, String name, List<String> allowed) {
        List<String> given = parameters.list(name);
        if (!allowed.containsAll(given)) {
            throw QueueError.INVALID.because(
                    "the parameter '" + name + "' must be one of " + String.join(", ", allowed));
        }
        return given;
    }

    RunQueries.SearchRuns sliceAfter(Optional<RunQueries.Cursor> after, int count) {
        return new RunQueries.SearchRuns(scope, filter, isEarliestFirst, after, count);
    }

    /** Visits the runs of one page, and returns the cursor of the next one. */
    Optional<RunQueries.Cursor> page(Optional<RunQueries.Cursor> start, int count, Visitor visitor) {
        Optional<RunQueries.Cursor> next = start;
        int left = count;
        long bytes = 0;
        for (int slices = 0; slices < SLICES_MAX && left > 0 && (slices == 0 || next.isPresent()); slices++) {
            RunQueries.Slice slice = call.run(sliceAfter(next, left));
            for (RunQueries.Match match : slice.matches()) {
                if (bytes >= PAGE_BYTES_MAX) {
                    return next;
                }
                bytes += visitor.visit(match.view());
                next = Optional.of(match.cursor());
                left--;
            }
            next = slice.next();
        }
        return next;
    }

    static ObjectNode withCursor(ObjectNode page, Optional<RunQueries.Cursor> next) {
        next.ifPresent(cursor -> page.put("cursor", Cursors.encode(cursor)));
        return page;
    }

    /** A run's first entries; none if it has left the log meanwhile. */
    static List<Entry> entriesOf(QueueCall call, Run run, int count) {
        List<Entry> entries = new ArrayList<>();
        while (entries.size() < count) {
            List<Entry> more = call.run(new RunQueries.ReadEntries(run.number(), entries.size(), count));
            if (more.isEmpty()) {
                return List.of();
            }
            entries.addAll(more);
        }
        return entries;
    }

    /** The records of a run's steps, by id. */
    static Map<Integer, StepRecord> stepsOf(QueueCall call, Run run) {
        Map<Integer, StepRecord> steps = new HashMap<>();
        for (int from = 0; ; ) {
            RunQueries.StepSlice slice = call.run(new RunQueries.ReadSteps(run.number(), from));
            slice.steps().forEach(step -> steps.put(step.id(), step));
            if (!slice.hasMore()) {
                return steps;
            }
            from = slice.steps().getLast().id() + 1;
        }
    }
}
