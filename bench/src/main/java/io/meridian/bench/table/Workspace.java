// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.table;

import java.nio.file.Path;

/**
 * Where and how a run starts its servers.
 *
 * @param root the source tree
 * @param folder for the servers' files
 * @param javaOpts the extra JVM options for Meridian's nodes; empty if there are none
 */
public record Workspace(Path root, Path folder, String javaOpts) {
    /** The distribution's {@code bin/meridian}. */
    public Path launcher() {
        return root.resolve("server/target/meridian/bin/meridian");
    }

    /**
     * Whether the nodes may run a profiler. It writes its recording to the folder, and only at a graceful stop, so the
     * nodes must not be killed and the folder must be kept.
     */
    public boolean isProfiled() {
        return !javaOpts.isEmpty();
    }
}
