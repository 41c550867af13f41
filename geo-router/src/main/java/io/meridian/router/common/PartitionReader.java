// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import java.util.concurrent.CompletableFuture;

/** Answers stream commands from the partitions of topics, without blocking the caller. Safe for any thread. */
public interface PartitionReader {
    /** The reader of a node that serves no topics. */
    PartitionReader NONE =
            (_, _, _) -> CompletableFuture.completedFuture(new Reply.Failure("ERR this node does not serve topics"));

    /** Runs internal queries in the client's session. */
    interface Queries {
        /**
         * Sees at least the state that the session has read. May be called from any thread.
         *
         * @return is always completed, even if the client disconnects, and possibly on an event loop
         */
        CompletableFuture<Reply> read(Args line, boolean isLinearizable);
    }

    /**
     * Runs a command that the keyspace has answered with {@link Errors#READS_PARTITION}.
     *
     * @return the reply or the error; it does not fail
     */
    CompletableFuture<Reply> read(Args line, Access access, Queries queries);
}
