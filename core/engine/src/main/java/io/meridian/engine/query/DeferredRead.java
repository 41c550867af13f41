// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.query;

import io.meridian.engine.Reply;
import java.util.function.LongConsumer;

/** The rest of a query, which runs after the group's lock is released; see {@code KeyspaceView.defer}. */
public interface DeferredRead {
    /** A rest that reads only frozen values. Any other rest is a request to an index. */
    @FunctionalInterface
    interface Frozen extends DeferredRead {
        /**
         * Throws CommandException to refuse the query.
         *
         * @param memory is told the bytes of what the query is about to keep, and throws if there is no room
         */
        Reply finish(LongConsumer memory);
    }
}
