// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.FailureCallback;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import java.util.List;

/**
 * Selects runs. All conditions must hold, and an empty list sets none.
 *
 * @param common its dates are those of a run's start or, in the dead-letter queue, of its failure
 * @param createdMillis 0 for any
 * @param states see {@link RunView#state}
 * @param callbackStates of the failure callback
 */
public record RunFilter(
        Filter common,
        List<String> ids,
        List<String> urlPrefixes,
        long createdMillis,
        List<String> states,
        List<FailureCallback.State> callbackStates) {
    public static final RunFilter ALL = new RunFilter(Filter.ALL, List.of(), List.of(), 0, List.of(), List.of());

    /** Checks all but the dates and the message ids. */
    boolean matches(RunView view) {
        Run run = view.run();
        String status = view.failure()
                .map(failure -> Integer.toString(failure.response().status()))
                .orElse("");
        return common.matches(run.options())
                && common.allows(Filter.Field.RESPONSE_STATUS, status)
                && (ids.isEmpty() || ids.contains(run.id()))
                && (urlPrefixes.isEmpty() || urlPrefixes.stream().anyMatch(run.url()::startsWith))
                && (createdMillis == 0 || createdMillis == run.createdMillis())
                && (states.isEmpty() || states.contains(view.state()))
                && (callbackStates.isEmpty()
                        || view.failure()
                                .flatMap(Failure::callback)
                                .filter(sent -> callbackStates.contains(sent.state()))
                                .isPresent());
    }
}
