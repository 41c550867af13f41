// SPDX-License-Identifier: Apache-2.0
package io.meridian.index;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.index.files.IndexCopies;
import io.meridian.index.search.IndexModel;
import io.meridian.index.search.QueryBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * What the indexes of a node share.
 *
 * @param root the folder that has a folder for each index
 * @param indexers runs the turns of the indexes
 * @param hasDiskSpace whether indexes may grow by some bytes
 * @param quotaBytesMin the disk space for the indexes of even an empty database
 * @param timeout how long a query waits for its index, and then how long it may run
 */
public record IndexNode(
        Path root,
        IndexModel.Factory models,
        FairQueue indexers,
        FairQueue smallMerges,
        FairQueue largeMerges,
        FairQueue copiers,
        IndexCopies.Peers peers,
        LongSupplier nanoTime,
        LongSupplier wallMillis,
        NodeBudget budget,
        LongPredicate hasDiskSpace,
        long quotaBytesMin,
        Duration timeout) {
    /** Starts a query's time. The caller must close the result. */
    QueryBudget startQuery(int database) {
        return new QueryBudget(budget, database, nanoTime, timeout);
    }
}
