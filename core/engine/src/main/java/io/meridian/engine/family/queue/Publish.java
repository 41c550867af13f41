// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.Publisher;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.UrlGroup;
import java.util.List;

/** Publishes a batch, completely or not at all. The result has the receipts of each publication. */
@Replay.As(Replay.REPLAYED)
public record Publish(List<Publication> publications) implements QueueOperation.Write<List<List<Receipt>>> {
    /**
     * Limit (messages): Batch: messages | {MESSAGES_MAX}, counting each endpoint of a URL group | 412
     * {@code maxBatchMessages}; nothing is stored
     */
    public static final int MESSAGES_MAX = 1_000;

    @Override
    public List<List<Receipt>> run(QueueState queue) {
        queue.requireMemory();
        checkFanOut(queue);
        return publications.stream().map(queue.publisher()::publish).toList();
    }

    /** URL groups multiply a batch, so a small log entry could otherwise keep the whole Raft group busy. */
    private void checkFanOut(QueueState queue) {
        long messages = 0;
        long copiedBytes = 0;
        for (Publication publication : publications) {
            MessageSpec spec = publication.spec();
            if (spec.target().namesGroup()) {
                UrlGroup group = queue.publisher().groupOf(spec.target().url());
                messages += group.endpoints().size();
                copiedBytes += Publisher.bytesOfCopies(spec, group);
            } else {
                messages++;
            }
            QueueError.requireQuota("maxBatchMessages", messages, MESSAGES_MAX);
            QueueError.requireQuota("maxFanOutSize", copiedBytes, Publisher.FAN_OUT_BYTES_MAX);
        }
    }
}
