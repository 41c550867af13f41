// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.Step;
import io.meridian.engine.queue.workflow.model.Task;
import java.util.Optional;

/** Gives the outcome of an invoked run to the step that waits for it. */
final class Invocations {
    private final QueueState queue;
    private final Runs runs;
    private final Entries entries;

    Invocations(QueueState queue) {
        this.queue = queue;
        this.runs = new Runs(queue);
        this.entries = new Entries(queue);
    }

    /**
     * Does nothing if the parent has ended for good, or no longer waits for this child.
     *
     * @return false if the parent's copy of the result must wait for memory; see {@link MemoryWaits}
     */
    boolean tryReport(Run child, Run.Invoker invoker, Ending ending) {
        Optional<Run> parent = runs.findOpenOf(invoker.history());
        Optional<Task> waiting = parent.flatMap(
                        open -> entries.step(open, invoker.step()).pendingTaskOf(open))
                .filter(task -> task.child()
                        .filter(its -> its.number() == child.number())
                        .isPresent());
        return waiting.isEmpty()
                || tryComplete(parent.orElseThrow(), waiting.get().step(), ending);
    }

    private boolean tryComplete(Run parent, Step step, Ending ending) {
        long bytes = escapedBytesOf(ending.result());
        if (bytes > WorkflowLimits.LIST_BYTES_MAX) {
            entries.overflow(parent, step);
        } else if (WorkflowLimits.hasRoomFor(queue, bytes)) {
            complete(parent, step, ending);
        } else {
            return runs.isLive(parent)
                    && !new MemoryWaits(queue).waitOrFail(parent, step.id())
                    && !runs.isResumable(parent);
        }
        return true;
    }

    private void complete(Run parent, Step step, Ending ending) {
        Bytes out = new JsonWriter()
                .open('{')
                .field("body", ending.result().toString())
                .field("isFailed", ending.outcome() == Ending.Outcome.FAILED)
                .field("isCanceled", ending.outcome() == Ending.Outcome.CANCELED)
                .close('}')
                .toBytes();
        var _ = entries.complete(parent, step, Entries.beginResult(step).field("out", out.toString()));
    }

    /** The result becomes a JSON string within a JSON string, which can be seven times as long. */
    private static long escapedBytesOf(Bytes result) {
        long bytes = 0;
        for (int i = 0; i < result.length(); i++) {
            byte each = result.at(i);
            bytes += each == '"' || each == '\\' ? 4 : each >= 0 && each < ' ' ? 7 : 1;
        }
        return bytes;
    }
}
