// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.FailureCallback;
import io.meridian.engine.queue.workflow.model.OptionChanges;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The operations on the runs in the dead-letter queue. */
public final class DeadRunOperations {
    private DeadRunOperations() {}

    /** Reads a dead run; throws if there is none with this id. */
    public record ReadDeadRun(String id) implements QueueOperation.Read<RunView> {
        @Override
        public RunView run(QueueState queue) {
            Runs runs = new Runs(queue);
            return runs.viewOf(runs.get(new Failures(queue).requireDead(id).run()));
        }
    }

    /** The new runs, and how many of the ids have been handled. */
    public record Retried(List<RunOperations.Started> runs, int handled) {}

    /**
     * Replaces a bounded number of dead runs, at least the first, by new ones.
     *
     * @param keepsResults true to resume, false to restart
     * @param needsAll whether an unknown id refuses the operation, rather than being skipped
     */
    @Replay.As(Replay.MANUAL)
    public record RetryRuns(
            List<String> ids, boolean keepsResults, boolean needsAll, OptionChanges changes, long delayMillis)
            implements QueueOperation.Write<Retried> {
        @Override
        public Retried run(QueueState queue) {
            queue.requireMemory();
            Failures failures = new Failures(queue);
            if (needsAll) {
                ids.forEach(failures::requireDead);
            }
            Runs runs = new Runs(queue);
            List<RunOperations.Started> started = new ArrayList<>();
            int handled = 0;
            long messages = 0;
            long bytes = 0;
            while (handled < ids.size()
                    && messages < WorkflowLimits.CHANGES_MAX
                    && bytes < WorkflowLimits.SLICE_BYTES) {
                Optional<Failure> failure = failures.findDead(ids.get(handled++));
                if (failure.isPresent()) {
                    Run failed = runs.get(failure.get().run());
                    Entry copied = keepsResults ? runs.lastEntry(failed) : runs.entry(failed, 0);
                    messages += 1 + copied.position().openSteps();
                    bytes += copied.body().length();
                    Starts starts = new Starts(queue);
                    Run run = keepsResults
                            ? starts.resume(failed, changes, delayMillis)
                            : starts.restart(failed, changes, delayMillis);
                    new Cleanup(queue).removeDead(failure.get());
                    started.add(new RunOperations.Started(run.id(), run.createdMillis(), false));
                }
            }
            return new Retried(started, handled);
        }
    }

    /** Takes at most {@link WorkflowLimits#CHANGES_MAX} runs out of the queue; returns how many were in it. */
    @Replay.As(Replay.MANUAL)
    public record DeleteDeadRuns(List<String> ids) implements QueueOperation.Removal<Integer> {
        @Override
        public Integer run(QueueState queue) {
            int deleted = 0;
            for (String id : ids) {
                Optional<Failure> failure = new Failures(queue).findDead(id);
                if (failure.isPresent()) {
                    new Cleanup(queue).removeDead(failure.get());
                    deleted++;
                }
            }
            return deleted;
        }
    }

    /** Sends a dead run's failure callback again, if that has failed or was canceled. */
    @Replay.As(Replay.MANUAL)
    public record RetryFailureCallback(String id) implements QueueOperation.Write<RunOperations.Started> {
        @Override
        public RunOperations.Started run(QueueState queue) {
            Failures failures = new Failures(queue);
            Failure failure = failures.requireDead(id);
            if (failure.callback()
                    .filter(sent -> sent.state() == FailureCallback.State.FAIL
                            || sent.state() == FailureCallback.State.CANCELED)
                    .isEmpty()) {
                throw QueueError.INVALID.because("the failure callback of dead letter " + id + " has not failed");
            }
            queue.requireMemory();
            Run run = new Runs(queue).get(failure.run());
            failures.sendCallback(run, failure);
            return new RunOperations.Started(run.id(), run.createdMillis(), false);
        }
    }

    /** Stops the delivery of a dead run's failure callback. */
    @Replay.As(Replay.MANUAL)
    public record CancelFailureCallback(String id) implements QueueOperation.Removal<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            Failure failure = new Failures(queue).requireDead(id);
            if (!failure.isCallbackInProgress()) {
                throw QueueError.INVALID.because("the failure callback of dead letter " + id + " is not in progress");
            }
            String messageId = failure.callback().orElseThrow().messageId();
            return queue.messages().cancel(queue.messages().find(messageId).orElseThrow());
        }
    }
}
