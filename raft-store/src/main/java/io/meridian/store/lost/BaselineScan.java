// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.WriteOutcomes.Outcome;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.store.log.SegmentLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the {@link Baselines} of a folder. Pass it all writes in order. Not thread-safe. */
final class BaselineScan {
    private static final Logger LOG = LoggerFactory.getLogger(BaselineScan.class);

    // By database. The folders of version 0.3 have no other trace of a restore.
    private final Map<Integer, Long> lastRestoreIndexes = new HashMap<>();
    private final Map<Integer, Found> found = new TreeMap<>();
    private final BitSet flushing = new BitSet();
    private final Path logFolder;
    private int next;

    private static final class Found {
        long incarnation;
        long restoreId;
        long importId;
        long tokenGeneration = Long.MAX_VALUE;
        long writesBeforeRestore;
        long firstIndex = Long.MAX_VALUE;
        long firstWriteMillis;
    }

    /** Reads the log of the old replica in this directory, if there is one. */
    BaselineScan(Path replica, CommandTable commands) {
        this.logFolder = replica.resolve("log");
        if (!Files.exists(logFolder.resolve(SegmentLog.MANIFEST))) {
            return;
        }
        try (SegmentLog log = SegmentLog.open(logFolder, _ -> {})) {
            LogScan scan = new LogScan();
            for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                for (LostWrite write : scan.next(log.read(index).orElseThrow())) {
                    if (write.hasInternalBarrier(commands)) {
                        lastRestoreIndexes.put(write.database(), index);
                    }
                }
            }
        } catch (IOException | RuntimeException unreadable) {
            LOG.warn("the log in {} cannot be searched for restores", replica, unreadable);
        }
    }

    /** @param state the old group's, after this write's entry or later; empty if it is unknown */
    void add(LostWrite write, long index, Optional<Outcome> outcome, Optional<GroupState> state) {
        int database = write.database();
        Found own = found.computeIfAbsent(
                database, _ -> state.map(known -> foundIn(known, database)).orElseGet(Found::new));
        long generation = CommandCodec.tokenGenerationOf(write.item());
        if (generation != Provenance.NONE && outcome.filter(Outcome::isRefused).isEmpty()) {
            own.tokenGeneration = Math.min(own.tokenGeneration, generation);
        }
        own.firstIndex = Math.min(own.firstIndex, index);
        own.writesBeforeRestore += index <= lastRestoreIndexes.getOrDefault(database, -1L) ? 1 : 0;
        flushing.set(next, outcome.filter(Outcome::hasBarrier).isPresent());
        next = Math.incrementExact(next);
    }

    private static Found foundIn(GroupState state, int database) {
        KeyspaceView keys = state.view(OpenDatabases.SYSTEM_ID, 0, state.epochMillis(), 0);
        DatabaseCopy copy = keys.databases().find(database);
        Found found = new Found();
        found.incarnation = state.incarnation();
        found.restoreId = keys.restoreLocks().of(database).id();
        found.importId = keys.lastImportId(database);
        found.tokenGeneration = copy == null ? 0 : copy.tokenGeneration();
        return found;
    }

    private void findTimes() {
        if (!Files.exists(logFolder.resolve(SegmentLog.MANIFEST))) {
            return;
        }
        try (SegmentLog log = SegmentLog.open(logFolder, _ -> {})) {
            for (Found own : found.values()) {
                own.firstWriteMillis = log.read(own.firstIndex)
                        .map(record -> EntryReader.open(LogScan.entryOf(record)).epochMillis())
                        .orElse(0L);
            }
        } catch (IOException | RuntimeException unreadable) {
            LOG.warn("the times of the lost writes cannot be read from {}", logFolder, unreadable);
        }
    }

    /** Call it when nothing else has the old replica's log open. */
    Baselines finish() {
        findTimes();
        Map<Integer, Baseline> all = new TreeMap<>();
        found.forEach((database, own) -> {
            // A restore before the first lost write may be lost or not; without the old state, it counts as lost.
            boolean isRestored =
                    own.writesBeforeRestore > 0 || (own.incarnation == 0 && lastRestoreIndexes.containsKey(database));
            long generation = own.tokenGeneration == Long.MAX_VALUE ? 0 : own.tokenGeneration;
            all.put(
                    database,
                    new Baseline(
                            own.incarnation,
                            own.restoreId,
                            generation,
                            isRestored ? own.writesBeforeRestore : -1,
                            own.importId,
                            own.firstWriteMillis));
        });
        return new Baselines(all, flushing);
    }
}
