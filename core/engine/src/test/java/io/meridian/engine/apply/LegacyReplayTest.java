// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.LegacyEntries;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.NumberedKeyspace;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Replays a log recorded by release 8ceb6ca, and compares the result with that release's snapshots.
 *
 * <p>{@code RecordLog.java.txt}, next to the recording, creates other logs for {@code -Dlegacy.log=FILE}.
 */
final class LegacyReplayTest {
    private static final List<Recorded> LOG = new ArrayList<>();

    private record Recorded(boolean isSnapshot, Bytes bytes) {}

    @BeforeAll
    static void read() throws IOException {
        Path file = Path.of(System.getProperty("legacy.log", "src/test/resources/8ceb6ca/log.gz"));
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(new GZIPInputStream(Files.newInputStream(file))))) {
            for (int kind = in.read(); kind >= 0; kind = in.read()) {
                LOG.add(new Recorded(kind == 1, Bytes.of(in.readNBytes(in.readInt()))));
            }
        }
    }

    /** The digest covers values, TTLs, encodings, the versions that WATCH compares, and the deduplication table. */
    @Test
    void replayingFromEachSnapshotGivesTheNextOne() throws IOException {
        GroupState state = new GroupState(AllCommands.TABLE);
        int compared = 0;
        for (Recorded recorded : LOG) {
            if (recorded.isSnapshot()) {
                GroupState expected = load(recorded.bytes().toArray());
                assertThat(state.digest())
                        .as("at index %d", state.appliedIndex())
                        .isEqualTo(expected.digest());
                assertThat(state.memoryBytes()).isEqualTo(expected.memoryBytes());
                state = savedAndLoaded(expected);
                compared++;
            } else {
                apply(state, LegacyEntries.convert(recorded.bytes()));
            }
        }
        assertThat(compared).isGreaterThan(10);
    }

    @Test
    void replicasThatRecordedFlushesDifferentlyAreEqualAfterTheFirstNewEntry() throws IOException {
        GroupState one = load(LOG.getLast().bytes().toArray());
        GroupState other = load(LOG.getLast().bytes().toArray());
        NumberedKeyspace.forMutation(one.keys(), 0, 15, 0, 0).swapWith(14);
        var _ = NumberedKeyspace.forMutation(other.keys(), 0, 15, 0, 0);
        assertThat(one.digest()).isNotEqualTo(other.digest());
        GroupState restarted = savedAndLoaded(one);
        EntryWriter entry = new EntryWriter();
        entry.begin(0, 0);
        entry.add(new Section.Expire(0));

        apply(restarted, entry.finish());
        apply(other, entry.finish());

        assertThat(restarted.digest()).isEqualTo(other.digest());
    }

    @Test
    void corruptSnapshotsAndEntriesAreRejected() {
        byte[] snapshot = LOG.getLast().bytes().toArray();
        for (int at = 0; at < snapshot.length; at += 7) {
            byte[] cut = Arrays.copyOf(snapshot, at);
            byte[] flipped = flipped(snapshot, at);
            assertThatExceptionOfType(CorruptBytesException.class).isThrownBy(() -> load(cut));
            assertThatExceptionOfType(CorruptBytesException.class).isThrownBy(() -> load(flipped));
        }
        byte[] entry = LOG.getFirst().bytes().toArray();
        for (int at = 0; at < entry.length; at++) {
            Bytes flipped = Bytes.of(flipped(entry, at));
            assertThatExceptionOfType(CorruptBytesException.class).isThrownBy(() -> LegacyEntries.convert(flipped));
        }
    }

    private static byte[] flipped(byte[] bytes, int at) {
        byte[] copy = bytes.clone();
        copy[at] ^= 1;
        return copy;
    }

    private static GroupState load(byte[] snapshot) throws IOException {
        return LegacySnapshot.read(new ByteArrayInputStream(snapshot), AllCommands.TABLE);
    }

    private static GroupState savedAndLoaded(GroupState state) throws IOException {
        SnapshotCursor cursor = state.beginSnapshot();
        ByteWriter file = new ByteWriter(256);
        boolean more = true;
        while (more) {
            more = cursor.take(SnapshotCursor.BLOCK_BYTES);
            cursor.write(block -> file.raw(block.array(), block.offset(), block.length()));
        }
        cursor.close();
        return SnapshotReader.read(new ByteArrayInputStream(file.toArray()), AllCommands.TABLE, Runnable::run);
    }

    private static void apply(GroupState state, Bytes entry) {
        EntryCursor sections = state.open(state.appliedIndex() + 1, entry);
        while (sections.hasNext()) {
            var _ = sections.applyNext(null);
        }
    }
}
