// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Receipt;
import java.util.List;

/** Publishes a batch, completely or not at all. The result has the receipts of each publication. */
public record Publish(List<Publication> publications) implements QueueOperation.Write<List<List<Receipt>>> {
    @Override
    public List<List<Receipt>> run(QueueState queue) {
        queue.requireMemory();
        return publications.stream().map(queue.publisher()::publish).toList();
    }
}
