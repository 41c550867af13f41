// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.Start;
import io.meridian.engine.queue.workflow.model.Submission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The operations that start, continue and end runs, besides the {@link WorkflowAction}s of a publication. */
public final class RunOperations {
    private RunOperations() {}

    /** Names a run that a request has started, or the earlier one that it duplicates. */
    public record Started(String id, long createdMillis, boolean isDuplicate) {}

    /** Starts runs, all or none. */
    @Replay.As(Replay.REPLAYED)
    public record TriggerRuns(List<Start> starts) implements QueueOperation.Write<List<Started>> {
        @Override
        public List<Started> run(QueueState queue) {
            Runs runs = new Runs(queue);
            List<Started> started = new ArrayList<>();
            for (Start start : starts) {
                Receipt receipt = new Starts(queue).trigger(start);
                started.add(queue.messages()
                        .find(receipt.messageId())
                        .flatMap(first -> first.spec().workflow())
                        .flatMap(link -> runs.find(link.run()))
                        .or(() -> runs.latest(start.runId()))
                        .map(run -> new Started(run.id(), run.createdMillis(), receipt.isDuplicate()))
                        .orElseGet(() -> new Started(start.runId(), 0, true)));
            }
            return started;
        }
    }

    /** Submits a step that does not come as a message. */
    @Replay.As(Replay.IGNORED)
    public record SubmitStep(Submission submission) implements QueueOperation.Write<Receipt> {
        @Override
        public Receipt run(QueueState queue) {
            return new Submissions(queue).submit(submission, Optional.empty());
        }
    }

    /** Ends a run with its function's result; returns false if the run had ended before. */
    @Replay.As(Replay.IGNORED)
    public record FinishRun(String id, Bytes result) implements QueueOperation.Write<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            Runs runs = new Runs(queue);
            Run run = runs.latest(id).orElseThrow(() -> notFound(id));
            if (!runs.isLive(run) || !runs.hasBeenSent(run)) {
                return false;
            }
            QueueError.requireQuota(
                    "maxMessageSize", result.length(), queue.limits().messageBytes());
            if (!WorkflowLimits.hasRoomFor(queue, result.length())) {
                throw WorkflowLimits.noHeadroom();
            }
            runs.end(run, Ending.Outcome.SUCCESS, result);
            return true;
        }
    }

    /**
     * Cancels the live ones among at most {@link WorkflowLimits#CHANGES_MAX} runs; returns how many.
     *
     * @param numbers from a search; unlike an id, a number never stands for a later run
     */
    @Replay.As(Replay.REPLAYED)
    public record CancelRuns(List<String> ids, List<Long> numbers) implements QueueOperation.Removal<Integer> {
        @Override
        public Integer run(QueueState queue) {
            Runs runs = new Runs(queue);
            int canceled = 0;
            for (Run run : Stream.concat(
                            ids.stream().map(runs::latest), numbers.stream().map(runs::find))
                    .flatMap(Optional::stream)
                    .toList()) {
                if (runs.isLive(run)) {
                    runs.end(run, Ending.Outcome.CANCELED, Bytes.EMPTY);
                    canceled++;
                }
            }
            return canceled;
        }
    }

    public static CommandException notFound(String id) {
        return QueueError.NOTFOUND.because("workflow run " + id + " not found");
    }
}
