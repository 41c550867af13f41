// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.table.Workspace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * What all trials of a run share.
 *
 * @param messages the size of most trials
 * @param delayed how many messages wait in the part {@code waiting}
 * @param time the span of the timers, and the duration of the trials that are timed
 * @param warmUp the longest warm-up of one system
 */
record Setup(Workspace workspace, int messages, int delayed, Duration time, int rounds, Duration warmUp) {
    /** The Redis from {@code build/fetch}, or else the one on the path. */
    String redis() {
        Path fetched = workspace.root().resolve("target/redis-8/redis-server");
        return Files.isExecutable(fetched) ? fetched.toString() : "redis-server";
    }

    Path folderOf(Column column) {
        return workspace.folder().resolve(column.toString());
    }
}
