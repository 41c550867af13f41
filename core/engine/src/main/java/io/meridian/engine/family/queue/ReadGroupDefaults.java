// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.Header;
import java.util.List;

/** Reads the default options of a URL group, which must exist. */
public record ReadGroupDefaults(String name) implements QueueOperation.Read<List<Header>> {
    @Override
    public List<Header> run(QueueState queue) {
        return queue.publisher().groupOf(name).defaults();
    }
}
