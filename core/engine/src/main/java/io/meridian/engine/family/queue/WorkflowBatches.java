// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.workflow.WorkflowAction;
import java.util.ArrayList;
import java.util.List;

/**
 * Publishes a batch that has messages of workflows, completely or not at all. The result has the receipts of each
 * ordinary publication, and then that of each action.
 */
public final class WorkflowBatches {
    private WorkflowBatches() {}

    /** The operation for a batch, which need not have any actions. */
    public static QueueOperation<List<List<Receipt>>> of(List<Publication> publications, List<WorkflowAction> actions) {
        if (actions.isEmpty()) {
            return new Publish(publications);
        }
        return actions.stream().anyMatch(action -> action.step().isPresent())
                ? new PublishSteps(publications, actions)
                : new PublishStarts(publications, actions);
    }

    /** A batch that brings only new work. */
    @Replay.As(Replay.REPLAYED)
    public record PublishStarts(List<Publication> publications, List<WorkflowAction> actions)
            implements QueueOperation.Write<List<List<Receipt>>> {
        @Override
        public List<List<Receipt>> run(QueueState queue) {
            return publish(queue, publications, actions);
        }
    }

    /** A batch that continues runs. A replay keeps its other actions, in a batch of their own. */
    @Replay.As(Replay.IGNORED)
    public record PublishSteps(List<Publication> publications, List<WorkflowAction> actions)
            implements QueueOperation.Write<List<List<Receipt>>> {
        @Override
        public List<List<Receipt>> run(QueueState queue) {
            return publish(queue, publications, actions);
        }
    }

    private static List<List<Receipt>> publish(
            QueueState queue, List<Publication> publications, List<WorkflowAction> actions) {
        List<List<Receipt>> receipts = new ArrayList<>();
        if (!publications.isEmpty()) {
            receipts.addAll(new Publish(publications).run(queue));
        }
        actions.forEach(action -> receipts.add(List.of(action.apply(queue))));
        return receipts;
    }
}
