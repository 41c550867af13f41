// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.index;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.query.DeferredRead;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A node's indexes, as its router sees them. Thread-safe; only {@link #finish} takes time. */
public interface IndexHost {
    /** Refuses every query. */
    IndexHost NONE =
            (_, _, ready) -> ready.accept(() -> new Answer(new Reply.Failure("ERR this node has no indexes"), 0));

    /**
     * The outcome of a query.
     *
     * @param reply {@link io.meridian.engine.Errors#KEYS_MOVING} if the query must start again
     * @param hiddenExpiry the latest expiry of what the query may have hidden as expired; 0 for none
     */
    record Answer(Reply reply, long hiddenExpiry) {}

    /**
     * Waits until the index has caught up, and then passes on the search.
     *
     * @param ready receives, once and on any thread, a search that may take long and needs no lock
     */
    void prepare(Replica replica, IndexRequest request, Consumer<Supplier<Answer>> ready);

    /** Runs the rest of a query that needs no index, within the node's memory for queries. It may take long. */
    default Reply finish(int database, DeferredRead.Frozen rest) {
        return rest.finish(_ -> {});
    }

    /** Whether a database's writes should wait, because one of its indexes has a large backlog. */
    default boolean isBehind(int database) {
        return false;
    }
}
