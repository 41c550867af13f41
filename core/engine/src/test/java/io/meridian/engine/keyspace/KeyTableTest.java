// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.SipHash;
import io.meridian.engine.packed.PackedString;
import io.meridian.engine.packed.Slabs;
import io.meridian.engine.value.StringValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The table's guarantees: the same order everywhere, cursors that are valid for any table, and colliding tags. */
class KeyTableTest {
    private static final Bytes VALUE = Bytes.of("v");

    /** All slots share a few tags, unlike with a real hash: equal, adjacent, and at both ends of the range. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void collidingAndClusteredTagsAreHandled(long seed) {
        Random random = new Random(seed);
        int[] tags = {0, 1, 2, -1, -2, Integer.MIN_VALUE, Integer.MAX_VALUE, random.nextInt(), random.nextInt()};
        // Slabs would need the real tags.
        KeyTable table = new KeyTable(SipHash.seeded(1), Slabs.NONE);
        List<Bytes> keys = new ArrayList<>();
        List<Integer> keyTags = new ArrayList<>();
        for (int i = 0; i < 1_500; i++) {
            Bytes key = Bytes.of("k" + i);
            int tag = tags[random.nextInt(tags.length)] + (random.nextBoolean() ? random.nextInt(300) : 0);
            keys.add(key);
            keyTags.add(tag);
            table.add(tag, PackedString.pack(key, VALUE, KeyspaceView.NEVER, 1));
        }

        assertOrdered(table, 1_500);
        for (int i = 0; i < keys.size(); i++) {
            assertThat(table.find(keyTags.get(i), keys.get(i))).isNotNull();
            if (random.nextInt(10) > 0) {
                assertThat(table.remove(keyTags.get(i), keys.get(i))).isNotNull();
                assertThat(table.find(keyTags.get(i), keys.get(i))).isNull();
                keys.set(i, Bytes.EMPTY);
            }
        }
        int left = (int) keys.stream().filter(key -> !key.isEmpty()).count();
        assertOrdered(table, left);
        for (int i = 0; i < keys.size(); i++) {
            if (!keys.get(i).isEmpty()) {
                assertThat(table.remove(keyTags.get(i), keys.get(i))).isNotNull();
            }
        }
        assertOrdered(table, 0);
        assertThat(table.segments()).isEqualTo(1);
    }

    private static void assertOrdered(KeyTable table, int size) {
        KeyTable.Cursor walk = table.cursorFrom(0);
        long last = -1;
        Bytes lastKey = Bytes.EMPTY;
        int seen = 0;
        while (walk.advance()) {
            long tag = Integer.toUnsignedLong(walk.tag());
            Bytes key = Slot.key(walk.slot());
            assertThat(tag).isGreaterThanOrEqualTo(last);
            if (tag == last) {
                assertThat(key).isGreaterThan(lastKey);
            }
            last = tag;
            lastKey = key;
            seen++;
        }
        assertThat(seen).isEqualTo(size);
        assertThat(table.size()).isEqualTo(size);
    }

    @Test
    void iterationStartsAtTheGivenTag() {
        GroupKeys keys = filled(1_500, new Random(4));
        KeyTable table = keys.at(0, 0).table;
        List<Long> tags = new ArrayList<>();
        for (KeyTable.Cursor walk = table.cursorFrom(0); walk.advance(); ) {
            tags.add(Integer.toUnsignedLong(walk.tag()));
        }

        for (int i = 0; i < tags.size(); i++) {
            for (long from = tags.get(i) - 1; from <= tags.get(i) + 1; from++) {
                KeyTable.Cursor walk = table.cursorFrom(from);
                long wanted = from;
                long next =
                        tags.stream().filter(tag -> tag >= wanted).findFirst().orElse(-1L);
                assertThat(walk.advance() ? Integer.toUnsignedLong(walk.tag()) : -1)
                        .isEqualTo(next);
                if (i % 10 != 0) {
                    break;
                }
            }
        }
        assertThat(table.cursorFrom(KeyTable.TAG_END).advance()).isFalse();
    }

    /** A replica that loaded a snapshot has a differently shaped table, which was never larger. */
    @Test
    void cursorsAndRandomPicksDoNotDependOnTheTablesHistory() {
        GroupKeys grown = filled(20_000, new Random(5));
        for (int i = 500; i < 20_000; i++) {
            NumberedKeyspace.forMutation(grown, 0, 0, 0, 0).remove(Bytes.of("key" + i));
        }
        GroupKeys fresh = filled(500, new Random(6));

        long cursor = 0;
        do {
            List<Bytes> one = new ArrayList<>();
            List<Bytes> other = new ArrayList<>();
            long next = NumberedView.forQuery(grown, 0, 0, 0, 0, 0).scan(cursor, 7, (key, _) -> one.add(key));
            assertThat(NumberedView.forQuery(fresh, 0, 0, 0, 0, 0).scan(cursor, 7, (key, _) -> other.add(key)))
                    .isEqualTo(next);
            assertThat(other).isEqualTo(one).hasSizeGreaterThanOrEqualTo(next == 0 ? 0 : 7);
            cursor = next;
        } while (cursor != 0);
        for (int seed = 0; seed < 500; seed++) {
            assertThat(NumberedView.forQuery(fresh, 0, 0, 0, 0, seed).randomKey())
                    .isEqualTo(NumberedView.forQuery(grown, 0, 0, 0, 0, seed).randomKey());
        }
    }

    @Test
    void everyKeyIsPickedAboutEquallyOften() {
        GroupKeys keys = filled(100, new Random(7));
        int[] picked = new int[100];

        for (int i = 0; i < 100_000; i++) {
            Bytes key = NumberedView.forQuery(keys, 0, 0, 0, 0, EntryContext.mix(i))
                    .randomKey()
                    .orElseThrow();
            picked[Integer.parseInt(key.slice(3, key.length()).toString())]++;
        }

        for (int count : picked) {
            assertThat(count).isBetween(250, 2_500);
        }
    }

    @Test
    void anInvalidCursorEndsTheScan() {
        GroupKeys keys = filled(100, new Random(8));

        assertThat(NumberedView.forQuery(keys, 0, 0, 0, 0, 0).scan(-1, 10, (_, _) -> true))
                .isZero();
        assertThat(NumberedView.forQuery(keys, 0, 0, 0, 0, 0).scan(KeyTable.TAG_END, 10, (_, _) -> true))
                .isZero();
        assertThat(NumberedView.forQuery(keys, 0, 0, 0, 0, 0).scan(0, 0, (_, _) -> true))
                .isPositive();
    }

    /** Keys 0 to count, added in random order. */
    private static GroupKeys filled(int count, Random random) {
        GroupKeys keys = new GroupKeys(99);
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            order.add(random.nextInt(order.size() + 1), i);
        }
        for (int i : order) {
            NumberedKeyspace.forMutation(keys, 0, 0, 0, 0)
                    .put(Bytes.of("key" + i), new StringValue(VALUE), KeyspaceView.NEVER);
        }
        return keys;
    }
}
