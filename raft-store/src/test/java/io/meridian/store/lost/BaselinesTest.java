// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.raft.OfflineSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks folders as version 0.3 wrote them: with no internal command, and all others in the pipe file. */
final class BaselinesTest {
    private static final CommandTable TABLE = AllCommands.TABLE;
    private static final long INCARNATION = 5;
    private static final long RESTORE = 7;

    @TempDir
    private Path folder;

    @Test
    void aRestoreIsFoundInTheOldLog() throws IOException {
        Baseline found =
                check(true, Args.of("DEL", "a"), lock(), RestoreCommands.flushLine(RESTORE), Args.of("DEL", "b"));
        assertThat(found).isEqualTo(new Baseline(INCARNATION, 0, 0, 1, 0, 1_002));
    }

    @Test
    void aRestoreBeforeTheFirstWriteIsToldByItsId() throws IOException {
        Baseline found = check(true, lock(), RestoreCommands.flushLine(RESTORE), Args.of("DEL", "b"));
        assertThat(found).isEqualTo(new Baseline(INCARNATION, RESTORE, 0, -1, 0, 1_004));
    }

    @Test
    void withoutTheOldStateEveryRestoreInTheLogCountsAsLost() throws IOException {
        Baseline found = check(false, lock(), RestoreCommands.flushLine(RESTORE), Args.of("DEL", "b"));
        assertThat(found).isEqualTo(new Baseline(0, 0, 0, 0, 0, 1_004));
    }

    @Test
    void grantsAndFlushesLeaveThePipeFile() throws IOException {
        check(
                true,
                Args.of("ACL", "SETUSER", "eve", "on"),
                Args.of("EVAL", "redis.call('flushall')", "0"),
                Args.of("DEL", "kept"));
        assertThat(folder.resolve("database-0.resp")).content().contains("kept").doesNotContain("SETUSER", "flushall");
        assertThat(folder.resolve("database-0.held")).content().contains("SETUSER", "flushall");
    }

    private static Args lock() {
        return RestoreCommands.lockLine(RESTORE, 0, "us/0", Layout.first("us/0"), Bytes.of("job"));
    }

    private Baseline check(boolean hasMemory, Args... lines) throws IOException {
        OfflineSnapshot.at(folder.resolve("replica/snapshot"), 1)
                .write(
                        SnapshotMeta.newBuilder()
                                .setLastIncludedIndex(1)
                                .setLastIncludedTerm(1)
                                .build(),
                        GroupState.initialized(TABLE, 1, INCARNATION, FeatureLevels.LEVEL_3));
        try (LostWriter writer = new LostWriter(
                        folder, TABLE, write -> write.internalBarrier().isEmpty());
                SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("replica/log")), _ -> {})) {
            log.reset(2);
            for (int i = 0; i < lines.length; i++) {
                CommandBatch batch = new CommandBatch(1, i + 1);
                batch.write(0, 0, TABLE.require(lines[i]).spec(), lines[i]);
                EntryWriter entry = new EntryWriter();
                entry.begin(1_002 + i, 0);
                entry.add(batch);
                log.append(List.of(new LogRecord(
                        i + 2, 1, false, ByteBuffer.wrap(entry.finish().array()))));
                writer.take(log.read(i + 2).orElseThrow(), true);
            }
            var _ = writer.finish();
        }
        new Refusals(new BitSet(), new BitSet(), List.of(), Commits.none(), 0, "").write(folder);
        Files.writeString(folder.resolve("database-0.resp"), "SETUSER flushall");
        Files.deleteIfExists(folder.resolve("database-0.held"));

        LostFolder lost = new LostFolder(folder);
        assertThat(lost.areOutcomesChecked()).isFalse();
        var _ = lost.checkOutcomes(TABLE, _ -> hasMemory);
        return lost.baselines().getOrDefault(0, Baseline.UNKNOWN);
    }
}
