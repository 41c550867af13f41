// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.packed.SlotBatch;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a running snapshot retains when keys change. */
class SnapshotPartTest {
    private final GroupKeys keys = new GroupKeys(5);

    @Test
    void savesAKeyOnceAndOnlyBeforeTheScanPassesIt() {
        for (int i = 0; i < 1000; i++) {
            put("key" + i, "old");
        }
        KeysSnapshot snapshot = keys.beginSnapshot();
        SnapshotPart part = Objects.requireNonNull(keys.at(0, 0).part);
        for (int i = 0; i < 1000; i++) {
            put("key" + i, "new");
            put("key" + i, "newer");
        }
        assertThat(part.savedCount()).isEqualTo(1000);

        int taken = 0;
        while (snapshot.take(2000)) {
            taken += snapshot.takenCount();
            assertThat(part.savedCount()).isEqualTo(1000 - taken);
            for (int i = 0; i < 1000; i++) {
                put("key" + i, "newest");
            }
            assertThat(part.savedCount()).isEqualTo(1000 - taken);
        }
        assertThat(taken).isEqualTo(1000);
        assertThat(keys.at(0, 0).part).isNull();
    }

    @Test
    void savesNothingForKeysThatWereCreatedMeanwhile() {
        put("there", "v");
        KeysSnapshot snapshot = keys.beginSnapshot();
        SnapshotPart part = Objects.requireNonNull(keys.at(0, 0).part);

        for (int i = 0; i < 1000; i++) {
            put("new" + i, "v");
            put("kept" + i, "v");
            put("kept" + i, "w");
            remove("new" + i);
            remove("never" + i);
        }
        assertThat(part.savedCount()).isZero();
        remove("there");
        put("there", "other");
        remove("there");
        assertThat(part.savedCount()).isEqualTo(1);

        SlotBatch slots = new SlotBatch();
        assertThat(part.take(1_000_000, slots)).isFalse();
        assertThat(slots.size()).isOne();
        assertThat(Slot.value(slots.get(0))).isEqualTo(new StringValue(Bytes.of("v")));
        snapshot.close();
    }

    /** Garbage in proportion to the dataset would cause a young collection for every 150,000 keys. */
    @Test
    void writesShortStringsWithoutAnObjectForEach() {
        int count = 50_000;
        for (int i = 0; i < count; i++) {
            put("key" + i, "v".repeat(100));
        }
        KeysSnapshot snapshot = keys.beginSnapshot();
        put("key7", "changed");
        ByteWriter out = new ByteWriter(1 << 20);
        int[] written = {0};

        long allocated = Allocated.during(() -> {
            while (snapshot.take(32_000)) {
                out.clear();
                snapshot.writeTaken(out);
                written[0] += snapshot.takenCount();
            }
        });

        assertThat(written[0]).isEqualTo(count);
        assertThat(allocated).isLessThan(10L * count);
    }

    @Test
    void capturedStringsKeepTheirValuesWhenTheSlabsChange() {
        put("short", "old");
        put("long", "o".repeat(1000));
        KeysSnapshot snapshot = keys.beginSnapshot();
        assertThat(snapshot.take(32_000)).isTrue();

        put("short", "new");
        put("long", "n".repeat(1000));
        Map<Bytes, Value> visited = new HashMap<>();
        snapshot.visitTaken(0, (_, key, value, _) -> visited.put(key, value));
        snapshot.close();

        assertThat(visited)
                .containsOnly(
                        Map.entry(Bytes.of("short"), new StringValue(Bytes.of("old"))),
                        Map.entry(Bytes.of("long"), new StringValue(Bytes.of("o".repeat(1000)))));
    }

    @Test
    void reportsTheMemoryThatItRetains() {
        for (int i = 0; i < 1000; i++) {
            put("key" + i, "old");
        }
        long all = keys.memoryBytes();
        KeysSnapshot snapshot = keys.beginSnapshot();
        assertThat(snapshot.retainedBytes()).isZero();

        put("short-lived", "v");
        remove("short-lived");
        for (int i = 0; i < 1000; i += 2) {
            put("key" + i, "new");
            remove("key" + (i + 1));
        }
        assertThat(snapshot.retainedBytes()).isEqualTo(all);
        assertThat(snapshot.take(Integer.MAX_VALUE)).isTrue();
        assertThat(snapshot.retainedBytes()).as("while they are written").isEqualTo(all);
        assertThat(snapshot.take(Integer.MAX_VALUE)).isFalse();
        assertThat(snapshot.retainedBytes()).isZero();

        new Flushes(keys).clear(0, 0);
        assertThat(snapshot.retainedBytes()).as("it no longer holds the table").isZero();
    }

    @ParameterizedTest(name = "flushed: {0}")
    @ValueSource(booleans = {true, false})
    void freesRemovedKeysBlockByBlock(boolean isFlushed) {
        for (int i = 0; i < 1000; i++) {
            put("key" + i, "old");
        }
        long all = keys.memoryBytes();
        KeysSnapshot snapshot = keys.beginSnapshot();
        if (isFlushed) {
            new Flushes(keys).clear(0, 0);
        } else {
            IntStream.range(0, 1000).forEach(i -> remove("key" + i));
        }
        assertThat(snapshot.retainedBytes()).isEqualTo(all);

        int taken = 0;
        while (snapshot.take(2000)) {
            assertThat(snapshot.takenCount()).isLessThan(100);
            assertThat(snapshot.retainedBytes()).isEqualTo(all / 1000 * (1000 - taken));
            taken += snapshot.takenCount();
        }

        assertThat(taken).isEqualTo(1000);
        assertThat(snapshot.retainedBytes()).isZero();
    }

    @Test
    void aLargeValueCountsWhenItChangesWhileItIsWritten() {
        put("large", "x".repeat(100_000));
        long all = keys.memoryBytes();
        KeysSnapshot snapshot = keys.beginSnapshot();
        assertThat(snapshot.take(2000)).isTrue();
        assertThat(snapshot.retainedBytes()).isZero();

        remove("large");

        assertThat(snapshot.retainedBytes()).isEqualTo(all);
        assertThat(snapshot.take(2000)).isFalse();
        assertThat(snapshot.retainedBytes()).isZero();
    }

    @Test
    void aCancelledSnapshotRetainsNothingAndNeverLooksComplete() {
        put("a", "old");
        put("b", "old");
        KeysSnapshot snapshot = keys.beginSnapshot();
        put("a", "new");

        snapshot.cancel("no room");
        put("b", "new");

        assertThat(snapshot.retainedBytes()).isZero();
        assertThatThrownBy(() -> snapshot.take(2000)).hasMessage("no room");
    }

    private void put(String key, String value) {
        NumberedKeyspace.forMutation(keys, 0, 0, 0, 0)
                .put(Bytes.of(key), new StringValue(Bytes.of(value)), KeyspaceView.NEVER);
    }

    private void remove(String key) {
        NumberedKeyspace.forMutation(keys, 0, 0, 0, 0).remove(Bytes.of(key));
    }
}
