// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.common.Attempts;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.Timeline;
import io.meridian.engine.command.CommandTable;
import io.meridian.store.lost.SetAsideFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases deleted databases from the folders that failovers have set aside on this node. Not thread-safe; it shares the
 * thread of replays, which read the same files.
 */
final class DeletedDataEraser {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedDataEraser.class);

    private static final RetryPolicy RETRIES = RetryPolicy.exponential(Duration.ofSeconds(1), Duration.ofMinutes(10));

    private final Path store;
    private final CommandTable commands;
    private final RecordStore recordStore;
    private final DatabaseRecords records;
    private final AtomicBoolean hasNewDeletions = new AtomicBoolean();
    private final Map<SetAsideFolder, Scan> scans = new HashMap<>();
    private final Map<SetAsideFolder, Attempts> retries = new HashMap<>();

    /** @param awaited the databases whose deletion would let more of the folder be erased */
    private record Scan(FileTime modified, Set<Integer> awaited) {}

    DeletedDataEraser(Path store, CommandTable commands, RecordStore recordStore, DatabaseRecords records) {
        this.store = store;
        this.commands = commands;
        this.recordStore = recordStore;
        this.records = records;
        records.onChange(ids -> {
            if (ids.stream().anyMatch(records::isGone)) {
                hasNewDeletions.set(true);
            }
        });
    }

    /** Reads the folders that have changed, or that have a newly deleted database. Call about once a second. */
    void eraseDue() {
        try {
            if (records.isAnyGone()) {
                SetAsideFolder.finishDeletionIn(store);
                List<SetAsideFolder> folders = SetAsideFolder.allIn(store);
                scans.keySet().retainAll(folders);
                retries.keySet().retainAll(folders);
                if (hasNewDeletions.getAndSet(false)) {
                    scans.values().removeIf(scan -> scan.awaited().stream().anyMatch(records::isGone));
                }
                folders.forEach(this::eraseIfDue);
            }
        } catch (IOException | RuntimeException unreadable) {
            LOG.debug("the folders that were set aside cannot be listed", unreadable);
        }
    }

    private void eraseIfDue(SetAsideFolder folder) {
        Attempts attempts = retries.computeIfAbsent(folder, _ -> new Attempts(RETRIES, recordStore.clock()));
        if (!attempts.isDue()) {
            return;
        }
        try {
            Scan last = scans.get(folder);
            FileTime modified = Files.getLastModifiedTime(folder.path());
            if ((last == null || !last.modified().equals(modified)) && folder.isComplete()) {
                scans.put(folder, new Scan(modified, erase(folder)));
            }
            retries.remove(folder);
        } catch (IOException | RuntimeException failed) {
            if (attempts.failures() == 0) {
                LOG.warn(
                        "deleted databases cannot be erased from {} yet: {}",
                        folder.path(),
                        failed instanceof ControlException ? "their deletion cannot be confirmed" : failed.toString());
            }
            attempts.fail(failed.toString());
        }
    }

    /** Returns the existing databases that it has found in the folder. */
    private Set<Integer> erase(SetAsideFolder folder) throws IOException {
        // A failover may undo, or have undone, a deletion that this node knows. So each is confirmed before it counts.
        Timeline seen = recordStore.timeline();
        Set<Integer> deleted = new TreeSet<>();
        Set<Integer> existing = new TreeSet<>();
        IntPredicate isDeleted = id -> {
            boolean isGone = records.isGone(id);
            (isGone ? deleted : existing).add(id);
            return isGone;
        };
        for (int id : folder.databases()) {
            var _ = isDeleted.test(id);
        }
        if (!deleted.isEmpty()) {
            recordStore.confirm(seen);
            if (folder.erase(deleted)) {
                LOG.info("erased the lost writes of {} deleted databases from {}", deleted.size(), folder.path());
            }
        }
        if (existing.isEmpty() && folder.replicaHoldsOnly(isDeleted, commands) && !deleted.isEmpty()) {
            recordStore.confirm(seen);
            folder.deleteFrom(store);
            LOG.info("removed {}, because all its databases have been deleted", folder.path());
        }
        return existing;
    }
}
