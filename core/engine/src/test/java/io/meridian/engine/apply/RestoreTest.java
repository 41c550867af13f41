// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.Batches;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** RESTORE must be safe for any payload, because clients can forge one with a valid checksum. */
class RestoreTest {
    private static final long NOW = 1_000_000;
    private static final long AHEAD = 7;

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 1);
    private long sequence = 100;

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -AHEAD - 1, -1, 0, NOW, Long.MAX_VALUE - AHEAD, Long.MAX_VALUE})
    void aStreamWithExtremeTimesSurvivesASnapshot(long millis) throws IOException {
        Bytes payload = streamWithPendingOf(millis);
        assertThat(Entries.apply(state, entries.clockOffset(NOW, AHEAD, restoring(payload))))
                .containsExactly(Reply.OK);

        assertThat(SnapshotTest.load(SnapshotTest.save(state)).digest()).isEqualTo(state.digest());
        CommandBatch look = entries.batch("XPENDING k g - + 1");
        List<Reply> replies = Entries.apply(state, entries.entry(NOW, look), look);
        long idle = millis >= NOW ? 0 : NOW - AHEAD - Math.max(0, millis);
        List<Reply> pending = List.of(Reply.Bulk.of("1-1"), Reply.Bulk.of("c"), Reply.Int.of(idle), Reply.ONE);
        assertThat(replies).containsExactly(new Reply.Array(List.of(new Reply.Array(pending))));
    }

    /** An empty stream whose consumer group has entry 1-1 pending, with all times set to this Unix time. */
    private static Bytes streamWithPendingOf(long millis) {
        ByteWriter out = new ByteWriter(200);
        RdbWriter rdb = new RdbWriter(out);
        rdb.type(RdbType.STREAM_3);
        for (int i = 0; i < 9; i++) {
            rdb.number(0); // nodes, size, last id, first id, last removed, added
        }
        rdb.number(1);
        rdb.string(Bytes.of("g"));
        rdb.number(1);
        rdb.number(1);
        rdb.number(0);
        rdb.number(1);
        out.i64(1);
        out.i64(1);
        rdb.millis(millis);
        rdb.number(1);
        rdb.number(1);
        rdb.string(Bytes.of("c"));
        rdb.millis(millis);
        rdb.millis(millis);
        rdb.number(1);
        out.i64(1);
        out.i64(1);
        Payload.seal(out, 11);
        return out.toBytes();
    }

    @Test
    void anOversizedValueIsRejectedBeforeItIsBuilt() {
        int members = 1 << 20;
        ByteWriter set = new ByteWriter(4 * members + 8);
        set.i32(Integer.reverseBytes(4));
        set.i32(Integer.reverseBytes(members));
        for (int i = 0; i < members; i++) {
            set.i32(Integer.reverseBytes(1_000_000_000 + i));
        }
        ByteWriter out = new ByteWriter(set.length() + 100);
        RdbWriter rdb = new RdbWriter(out);
        rdb.type(RdbType.SET_INTSET);
        rdb.string(set.toBytes());
        Payload.seal(out, 11);
        Bytes entry = entries.withBudget(1 << 20, NOW, restoring(out.toBytes()));

        long allocated =
                Allocated.during(() -> assertThat(Entries.apply(state, entry)).containsExactly(Errors.OUT_OF_MEMORY));
        assertThat(allocated).isLessThan(10 << 20);
    }

    private CommandBatch restoring(Bytes payload) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        Batches.write(batch, 0, 0, Args.of(List.of(Bytes.of("RESTORE"), Bytes.of("k"), Bytes.of("0"), payload)));
        return batch;
    }
}
