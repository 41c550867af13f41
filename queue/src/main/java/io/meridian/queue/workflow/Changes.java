// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import io.meridian.engine.CommandException;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.workflow.WorkflowLimits;
import io.meridian.http.HttpException;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.inspect.Bulk;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Counts what the operations of one request have changed, so that the error of a later one can say so. */
final class Changes {
    private final QueueCall call;
    private final String outcome;
    private long count;

    /** @param outcome such as "runs were canceled" */
    Changes(QueueCall call, String outcome) {
        this.call = call;
        this.outcome = outcome;
    }

    long count() {
        return count;
    }

    void add(int changed) {
        count += changed;
    }

    /** Runs an operation for each bounded part of a list, and counts its result. */
    <T> void inParts(List<T> items, Function<List<T>, QueueOperation<Integer>> operation) {
        for (int from = 0; from < items.size(); from += WorkflowLimits.CHANGES_MAX) {
            add(run(operation.apply(items.subList(from, Math.min(items.size(), from + WorkflowLimits.CHANGES_MAX)))));
        }
    }

    <R> R run(QueueOperation<R> operation) {
        return attempt(() -> call.run(operation));
    }

    <R> R attempt(Supplier<R> work) {
        try {
            return work.get();
        } catch (CommandException | HttpException failed) {
            throw Bulk.failedAfter(count, outcome, failed);
        }
    }
}
