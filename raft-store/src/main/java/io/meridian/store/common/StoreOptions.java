// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import java.nio.file.Path;

/**
 * The cluster and node that a store belongs to, and the location of its files.
 *
 * @param cluster a directory of another cluster is refused
 * @param node a directory of another node is refused
 * @param directory created if missing; no other process may use it
 * @param isArchived whether leaders copy their logs to a backup archive, for which they must be retained
 */
public record StoreOptions(String cluster, String node, Path directory, StoreTuning tuning, boolean isArchived) {
    /** The options of a store without a backup archive. */
    public StoreOptions(String cluster, String node, Path directory, StoreTuning tuning) {
        this(cluster, node, directory, tuning, false);
    }
}
