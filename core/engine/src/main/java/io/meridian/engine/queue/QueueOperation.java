// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.codec.Codec;
import io.meridian.engine.queue.model.QueueError;

/**
 * One request to a database's queue. Implementations are records, which are logged as they are declared, and are listed
 * in {@code QueueOperations}.
 *
 * @param <R> the result, of a type that {@link Codec} supports
 */
public interface QueueOperation<R> {
    /**
     * Runs deterministically, and does a bounded amount of work. If it throws, all its changes are undone; see
     * {@link QueueError}.
     */
    R run(QueueState queue);

    /** A query. It cannot change anything. */
    interface Read<R> extends QueueOperation<R> {}

    /** A write. One that adds data calls {@link QueueState#requireMemory}. */
    interface Write<R> extends QueueOperation<R> {}

    /** A write that takes a right away; see {@code Command.Revocation}. */
    interface Revocation<R> extends Write<R> {}

    /** A write that only cancels or deletes, and therefore also runs on a full disk. */
    interface Removal<R> extends QueueOperation<R> {}
}
