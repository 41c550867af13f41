// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * What all trials of a run share.
 *
 * @param root the source tree
 * @param folder has a subfolder for each system
 * @param messages the size of most trials
 * @param delayed how many messages wait in the part {@code waiting}
 * @param time the span of the timers, and the duration of the trials that are timed
 * @param warmUp the longest warm-up of one system
 */
record Setup(
        Path root,
        Path folder,
        String javaOpts,
        int messages,
        int delayed,
        Duration time,
        int rounds,
        Duration warmUp) {
    Path launcher() {
        return root.resolve("server/target/meridian/bin/meridian");
    }

    /** The Redis from {@code build/fetch}, or else the one on the path. */
    String redis() {
        Path fetched = root.resolve("target/redis-8/redis-server");
        return Files.isExecutable(fetched) ? fetched.toString() : "redis-server";
    }

    Path folderOf(Column column) {
        return folder.resolve(column.toString());
    }
}
