// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.index;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.util.List;
import java.util.function.LongConsumer;

/** The context of a request for a frozen collection of vectors. It needs no lock, and a graph only for speed. */
public interface FrozenSearch {
    /** Suggests the records that are near a vector. */
    interface Graph {
        /** For an index that is missing or behind. */
        Graph NONE = (_, _, _) -> List.of();

        /**
         * The ids of at most {@code count} records, which may have changed since the collection was frozen.
         *
         * @param beam the candidates to examine; 0 for the default
         */
        List<Bytes> near(float[] vector, int count, int beam);
    }

    /** Whether it is worth having a graph. */
    boolean usesGraph();

    /**
     * Throws CommandException to refuse the query.
     *
     * @param deadline throws if the query's time is up
     * @param memory is told the bytes of each large allocation beforehand, and throws if there is no room
     */
    Reply run(Graph graph, Runnable deadline, LongConsumer memory);
}
