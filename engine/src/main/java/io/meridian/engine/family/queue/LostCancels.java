// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.inspect.MessageOperations.CancelMessages;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.workflow.WorkflowAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Relates the cancels in a log that a failover has lost to the publishes in it. A replayed message gets a new id, so a
 * replayed cancel would miss it; the replay cancels it by its place in its batch instead.
 */
public final class LostCancels {
    private LostCancels() {}

    /**
     * Which message of a batch is meant.
     *
     * @param url as in {@link Receipt}. A URL group may have other endpoints by the time of the replay
     */
    public record Place(int position, String url) {}

    /** A message as the old group has stored it. */
    public record Published(String id, Place place) {}

    /** Publishes a batch and cancels some of its messages before they can be sent. They still deduplicate others. */
    public record PublishAndCancel(List<Publication> publications, List<WorkflowAction> actions, List<Place> canceled)
            implements QueueOperation.Write<List<List<Receipt>>> {
        @Override
        public List<List<Receipt>> run(QueueState queue) {
            List<List<Receipt>> receipts = new WorkflowBatches.PublishStarts(publications, actions).run(queue);
            // A duplicate stands for another message, such as one that its client has published since the failover.
            List<String> ids = canceled.stream()
                    .flatMap(place -> receipts.get(place.position()).stream()
                            .filter(receipt ->
                                    !receipt.isDuplicate() && receipt.url().equals(place.url())))
                    .map(Receipt::messageId)
                    .toList();
            var _ = new CancelMessages(ids).run(queue);
            return receipts;
        }
    }

    /** The ids that a command cancels; none for any other command. */
    public static List<String> idsCanceledBy(Args line) {
        return LostOperations.isOperation(line) && line.textAt(2).equals(CancelMessages.class.getSimpleName())
                ? Codec.of(CancelMessages.class).decode(line.bytesAt(3)).ids()
                : List.of();
    }

    /** The messages that an operation or QUEUE.PUBLISH has stored, given its reply; none for any other command. */
    public static List<Published> publishedBy(Args line, Reply reply) {
        if (line.isWord(0, "QUEUE.PUBLISH")) {
            List<Reply> ids = reply instanceof Reply.Array all ? all.items() : List.of(reply);
            return ids.stream()
                    .filter(Reply.Bulk.class::isInstance)
                    .map(id -> new Published(((Reply.Bulk) id).bytes().toString(), new Place(0, "")))
                    .toList();
        }
        PublishAndCancel batch = reply instanceof Reply.Bulk ? batchOf(line).orElse(null) : null;
        if (batch == null) {
            return List.of();
        }
        List<List<Receipt>> receipts = QueueCommands.resultOf(batch, reply);
        // If steps have been dropped from the batch, its other actions are no longer where their receipts are.
        int known = batch.publications.size() + batch.actions.size() == receipts.size()
                ? receipts.size()
                : batch.publications.size();
        List<Published> all = new ArrayList<>();
        for (int position = 0; position < known; position++) {
            for (Receipt receipt : receipts.get(position)) {
                all.add(new Published(receipt.messageId(), new Place(position, receipt.url())));
            }
        }
        return all;
    }

    /** An operation that publishes, changed so that it also cancels these of its messages. */
    public static Args canceling(Args line, List<Place> places) {
        PublishAndCancel batch = batchOf(line).orElseThrow();
        List<Place> all =
                Stream.concat(batch.canceled.stream(), places.stream()).toList();
        return QueueCommands.lineOf(
                new PublishAndCancel(batch.publications, batch.actions, all),
                Codec.of(QueueLimits.class).decode(line.bytesAt(4)));
    }

    private static Optional<PublishAndCancel> batchOf(Args line) {
        if (!LostOperations.isReplayed(line)) {
            return Optional.empty();
        }
        return switch (QueueOperations.decode(line.textAt(2), line.bytesAt(3))) {
            case Publish plain -> Optional.of(new PublishAndCancel(plain.publications(), List.of(), List.of()));
            case WorkflowBatches.PublishStarts starts ->
                Optional.of(new PublishAndCancel(starts.publications(), starts.actions(), List.of()));
            case PublishAndCancel replayed -> Optional.of(replayed);
            default -> Optional.empty();
        };
    }
}
