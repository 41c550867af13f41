// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.control.common.Attempts;
import io.meridian.control.common.RetryPolicy;
import io.meridian.engine.command.CommandTable;
import io.meridian.store.Store;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.SetAsideFolder;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the segment files of the replicas that were set aside, because their logs may have the last copy of records
 * that the group has kept. Not thread-safe; it shares the thread of replays.
 */
final class OldSegments {
    private static final Logger LOG = LoggerFactory.getLogger(OldSegments.class);

    private static final RetryPolicy RETRIES = RetryPolicy.exponential(Duration.ofSeconds(5), Duration.ofHours(1));

    private final Path directory;
    private final Store store;
    private final CommandTable commands;
    private final LongPredicate hasMemory;
    private final NodeClock clock;
    private final Map<LostFolder, Attempts> retries = new HashMap<>();

    OldSegments(Path directory, Store store, CommandTable commands, LongPredicate hasMemory, NodeClock clock) {
        this.directory = directory;
        this.store = store;
        this.commands = commands;
        this.hasMemory = hasMemory;
        this.clock = clock;
    }

    /** Call it about once a second. */
    void completeDue() {
        try {
            List<LostFolder> folders = SetAsideFolder.allIn(directory).stream()
                    .map(folder -> new LostFolder(folder.path()))
                    .filter(folder -> folder.mayLackRecords(store.segments().hasSearchedInVain()))
                    .toList();
            retries.keySet().retainAll(folders);
            folders.forEach(this::completeIfDue);
        } catch (IOException | RuntimeException unreadable) {
            LOG.debug("the folders that were set aside cannot be listed", unreadable);
        }
    }

    private void completeIfDue(LostFolder folder) {
        Attempts attempts = retries.computeIfAbsent(folder, _ -> new Attempts(RETRIES, clock));
        try {
            if (attempts.isDue()) {
                folder.completeSegments(commands, hasMemory, store::hasDiskSpaceFor);
            }
        } catch (IOException | RuntimeException failed) {
            if (attempts.failures() == 0) {
                LOG.warn("the records in the log of {} cannot be served yet: {}", folder.path(), failed.getMessage());
            }
            attempts.fail(failed.toString());
        }
    }
}
