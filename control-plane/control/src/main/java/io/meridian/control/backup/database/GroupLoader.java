// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.common.LeaderTasks;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Threshold;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.database.RestoreLock.Stage;
import io.meridian.engine.family.dump.ImportBatch;
import io.meridian.engine.family.dump.RestoreCommands;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends one group its share of a backup's commands. It skips those that the group has, so that any node can continue
 * another's work. Not thread-safe.
 */
final class GroupLoader {
    /** A batch is about the size of one log entry. */
    private static final Threshold BATCH_BYTES = new Threshold("restore batch bytes", 256 << 10, 4 << 10);

    private final LockCalls calls;
    private final long id;
    private final Stage stage;
    private final int commandsLevel;
    private final LeaderTasks.Tenure tenure;
    // The commands that the group has not confirmed, and the offset of each.
    private ByteWriter batch = new ByteWriter(256);
    private final List<Integer> starts = new ArrayList<>();
    private long added;
    private long applied;

    /** @param lock at the stage LOCKED to stage the backup, or at LOADING to load it in place */
    GroupLoader(LockCalls calls, RestoreLock lock, LeaderTasks.Tenure tenure) {
        this.calls = calls;
        this.id = lock.id();
        this.stage = lock.stage();
        this.commandsLevel =
                Math.max(FeatureLevels.LEVEL_4, LockCalls.jobOf(lock).getCommandsLevel());
        this.tenure = tenure;
        this.applied = lock.commands();
    }

    /** The feature level for which the backup must be converted into commands; the same in every attempt. */
    int commandsLevel() {
        return commandsLevel;
    }

    void add(int number, List<Bytes> args) {
        if (batch.length() + ImportBatch.bytesOf(args) > BATCH_BYTES.get()) {
            flush();
        }
        if (added++ >= applied) {
            starts.add(batch.length());
            ImportBatch.write(batch, number, args);
        }
    }

    /** Returns once all added commands are applied. */
    void flush() {
        if (starts.isEmpty()) {
            return;
        }
        long first = added - starts.size();
        while (applied < added) {
            if (!tenure.isHeld()) {
                throw JobException.retryable("the database's group has another leader");
            }
            Bytes rest = batch.toBytes().slice(starts.get((int) (applied - first)), batch.length());
            RestoreLock lock = calls.advance(
                    stage == Stage.LOADING
                            ? RestoreCommands.loadLine(id, applied, rest)
                            : RestoreCommands.stageLine(id, applied, rest),
                    id,
                    stage);
            if (lock.commands() <= applied) {
                throw calls.superseded();
            }
            applied = lock.commands();
        }
        // Not reused, because one large value would keep its array alive.
        batch = new ByteWriter(256);
        starts.clear();
    }

    /** Marks the staged backup as complete. Call it after the whole backup was added and flushed. */
    RestoreLock prepare() {
        return calls.advance(RestoreCommands.prepareLine(id, added), id, Stage.PREPARED);
    }

    /** Admits clients to a backup that was loaded in place. Call it after the whole backup was added and flushed. */
    RestoreLock unlock() {
        return calls.advance(RestoreCommands.unlockLine(id, added), id, Stage.RESTORED);
    }
}
