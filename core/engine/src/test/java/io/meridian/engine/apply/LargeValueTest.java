// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Digest;
import io.meridian.engine.EntryContext;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.family.json.JsonShape;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.family.set.SetValue;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Values that span several snapshot blocks are written, digested and loaded without a second full copy in memory. */
class LargeValueTest {
    private static final Bytes KEY = Bytes.of("large");
    private static final EntryContext AT = new EntryContext(1, 1, 1);

    /** A collection of each type, with members of about 100 bytes, and a way to change it. */
    enum Kind {
        HASH {
            @Override
            Value of(int members) {
                HashValue hash = new HashValue(3);
                for (int i = 0; i < members; i++) {
                    hash.set(member(i), member(-i));
                }
                return hash;
            }

            @Override
            void change(Keyspace keys, int i) {
                HashValue hash = keys.findToChange(KEY, HashValue.class).orElseThrow();
                hash.remove(member(i));
                hash.set(member(i + 1), Bytes.of("other"));
                hash.set(Bytes.of("new" + i), Bytes.EMPTY);
            }
        },
        LIST {
            @Override
            Value of(int members) {
                ListValue list = new ListValue();
                for (int i = 0; i < members; i++) {
                    list.pushLast(member(i));
                }
                return list;
            }

            @Override
            void change(Keyspace keys, int i) {
                ListValue list = keys.findToChange(KEY, ListValue.class).orElseThrow();
                list.popFirst();
                list.set(i, Bytes.of("other"));
                list.pushLast(Bytes.of("new"));
            }
        },
        SET {
            @Override
            Value of(int members) {
                SetValue set = new SetValue(3);
                for (int i = 0; i < members; i++) {
                    set.add(member(i));
                }
                return set;
            }

            @Override
            void change(Keyspace keys, int i) {
                SetValue set = keys.findToChange(KEY, SetValue.class).orElseThrow();
                set.remove(member(i));
                set.add(Bytes.of("new" + i));
            }
        },
        JSON {
            @Override
            Value of(int members) {
                return JsonShape.of(members, i -> member(i).toString());
            }

            @Override
            void change(Keyspace keys, int i) {
                JsonShape.change(keys, KEY, i);
            }
        },
        SORTED_SET {
            @Override
            Value of(int members) {
                SortedSetValue set = new SortedSetValue(3);
                for (int i = 0; i < members; i++) {
                    set.put(member(i), (i * 31) % 1000 - 500);
                }
                return set;
            }

            @Override
            void change(Keyspace keys, int i) {
                SortedSetValue set =
                        keys.findToChange(KEY, SortedSetValue.class).orElseThrow();
                set.remove(member(i));
                set.put(member(i + 1), 0.5);
                set.put(Bytes.of("new" + i), -0.0);
            }
        };

        abstract Value of(int members);

        abstract void change(Keyspace keys, int i);

        static Bytes member(int i) {
            return Bytes.of("member " + i + "-".repeat(100 + i % 7));
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aValueChangedWhileBeingWrittenIsSavedUnchanged(Kind kind) throws IOException {
        GroupState state = stateWith(kind.of(20_000));
        Digest before = state.digest();
        byte[] contentBefore = content(state);
        List<Bytes> blocks = new ArrayList<>();

        save(state, block -> {
            blocks.add(Bytes.of(block.toArray()));
            Keyspace keys = state.keyspace(0, 0, AT);
            kind.change(keys, blocks.size() * 100);
            keys.changed(KEY);
        });
        GroupState loaded = load(blocks, Runnable::run);

        assertThat(blocks).hasSizeGreaterThan(8);
        assertThat(loaded.digest()).isEqualTo(before).isNotEqualTo(state.digest());
        assertThat(content(loaded)).isEqualTo(contentBefore);
        assertThat(loaded.memoryBytes()).isEqualTo(stateWith(kind.of(20_000)).memoryBytes());
        GroupState changed = load(blocks(state), Runnable::run);
        assertThat(changed.digest()).isEqualTo(state.digest());
        assertThat(content(changed)).isEqualTo(content(state));
    }

    /** Too long to buffer before decoding. */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void blocksAndDigestChunksDoNotGrowWithTheValue(Kind kind) throws IOException {
        GroupState state = stateWith(kind.of(kind == Kind.HASH ? 300_000 : 600_000));
        List<Bytes> blocks = blocks(state);

        assertThat(blocks.stream().mapToLong(Bytes::length).sum()).isGreaterThan(60_000_000);
        assertThat(blocks).allMatch(block -> block.length() <= 2 * SnapshotCursor.BLOCK_BYTES);
        Digest.Sum sum = new Digest.Sum();
        SnapshotCursor cursor = state.beginSnapshot();
        while (cursor.take(SnapshotCursor.BLOCK_BYTES)) {
            cursor.digest(sum);
            assertThat(sum.part().array()).hasSizeLessThanOrEqualTo(SnapshotCursor.BLOCK_BYTES);
        }
        cursor.digest(sum);
        cursor.close();
        try (ExecutorService decoders = Executors.newFixedThreadPool(2)) {
            assertThat(load(blocks, decoders).digest())
                    .isEqualTo(state.digest())
                    .isEqualTo(sum.digest());
        }
    }

    @Test
    void aLongStringIsSavedInSeveralBlocks() throws IOException {
        byte[] text = new byte[12 << 20];
        new Random(5).nextBytes(text);
        GroupState state = stateWith(new StringValue(Bytes.of(text)));

        List<Bytes> blocks = blocks(state);

        assertThat(blocks).allMatch(block -> block.length() <= 2 * SnapshotCursor.BLOCK_BYTES);
        GroupState loaded = load(blocks, Runnable::run);
        assertThat(loaded.digest()).isEqualTo(state.digest());
        assertThat(loaded.view(0, 0, 1, 1).find(KEY)).contains(new StringValue(Bytes.of(text)));
    }

    @Test
    void digestsDetectAChangeAnywhereInALargeValue() {
        ListValue list = (ListValue) Kind.LIST.of(20_000);
        GroupState state = stateWith(list);
        Digest all = state.digest();

        for (int i = 0; i < 20_000; i += 1999) {
            Bytes old = list.get(i);
            list.set(i, Bytes.of("x".repeat(old.length())));
            assertThat(state.digest()).as("element %d", i).isNotEqualTo(all);
            list.set(i, old);
        }
        assertThat(state.digest()).isEqualTo(all);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aCorruptOrTruncatedValueIsRejected(Kind kind) {
        // The second value is decoded while it is read.
        for (int members : new int[] {5_000, 90_000}) {
            List<Bytes> blocks = blocks(stateWith(kind.of(members)));
            Random random = new Random(7);
            for (int i = 0; i < 20_000 / members + 1; i++) {
                // Skip the magic and the header.
                int at = random.nextInt(2, blocks.size() - 1);
                byte[] damaged = blocks.get(at).toArray();
                damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
                assertRefused(with(blocks, at, List.of(Bytes.of(damaged))));
                assertRefused(with(blocks, at, List.of()));
                assertRefused(with(blocks, at, List.of(blocks.get(at), blocks.get(at))));
                assertRefused(blocks.subList(0, at));
                assertRefused(with(blocks, at, List.of(blocks.get(at + 1), blocks.get(at))));
            }
        }
    }

    private static void assertRefused(List<Bytes> blocks) {
        assertThatThrownBy(() -> load(blocks, Runnable::run)).isInstanceOf(CorruptSnapshotException.class);
    }

    private static List<Bytes> with(List<Bytes> blocks, int at, List<Bytes> instead) {
        List<Bytes> changed = new ArrayList<>(blocks.subList(0, at));
        changed.addAll(instead);
        changed.addAll(blocks.subList(at + 1, blocks.size()));
        return changed;
    }

    private static GroupState stateWith(Value value) {
        GroupState state = GroupState.initialized(AllCommands.TABLE, 5, 9);
        Keyspace keys = state.keyspace(0, 0, AT);
        for (int i = 0; i < 5000; i++) {
            keys.put(Bytes.of("key" + i), new StringValue(Bytes.of("value" + i)), Keyspace.NEVER);
        }
        keys.put(KEY, value, Keyspace.NEVER);
        return state;
    }

    private static byte[] content(GroupState state) {
        ByteWriter out = new ByteWriter(1 << 20);
        state.view(0, 0, 1, 1).find(KEY).orElseThrow().writeTo(out);
        return out.toArray();
    }

    private static List<Bytes> blocks(GroupState state) {
        List<Bytes> blocks = new ArrayList<>();
        save(state, block -> blocks.add(Bytes.of(block.toArray())));
        return blocks;
    }

    private static void save(GroupState state, Consumer<Bytes> to) {
        SnapshotCursor cursor = state.beginSnapshot();
        while (cursor.take(SnapshotCursor.BLOCK_BYTES)) {
            cursor.write(to);
        }
        cursor.write(to);
        cursor.close();
    }

    private static GroupState load(List<Bytes> blocks, Executor decoders) throws IOException {
        ByteWriter file = new ByteWriter(blocks.stream().mapToInt(Bytes::length).sum());
        blocks.forEach(SnapshotTest.into(file));
        return SnapshotReader.read(
                new ByteArrayInputStream(file.array(), 0, file.length()), AllCommands.TABLE, decoders);
    }
}
