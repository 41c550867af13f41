// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Digest;
import io.meridian.engine.EntryContext;
import io.meridian.engine.SipHash;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.testing.Golden;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import io.meridian.testkit.Suite;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Saves snapshots while the state changes, and loads them again. */
class SnapshotTest {
    private static final int INTERLEAVINGS = Suite.scaled(250, 1000);

    private final Entries entries = new Entries();
    private long millis = 1000;

    static LongStream seeds() {
        return Suite.seeds(1, 5);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("scaled")
    void aSnapshotHasTheStateAtItsStart(long seed) throws IOException {
        Random random = new Random(seed);
        for (int i = 0; i < INTERLEAVINGS; i++) {
            GroupState state = GroupState.initialized(AllCommands.TABLE, random.nextLong(), 9);
            // Occasionally use a table with several segments.
            int scale = i % 250 == 0 ? 40 : 1;
            int keys = random.nextInt(1, 60) * scale;
            for (int changes = random.nextInt(120) * scale; changes > 0; changes--) {
                change(state, random, keys);
            }
            Digest before = state.digest();
            SnapshotCursor cursor = state.beginSnapshot();
            ByteWriter file = new ByteWriter(256);
            int pace = random.nextInt(30);
            while (cursor.take(random.nextInt(600) * scale)) {
                boolean writeAtOnce = random.nextBoolean();
                if (writeAtOnce) {
                    cursor.write(into(file));
                }
                for (int changes = random.nextInt(pace + 1); changes > 0; changes--) {
                    change(state, random, keys);
                }
                if (!writeAtOnce) {
                    cursor.write(into(file));
                }
            }
            cursor.write(into(file));
            cursor.close();
            Digest after = state.digest();

            assertThat(load(file).digest()).isEqualTo(before);

            assertThat(load(save(state)).digest()).isEqualTo(after);
        }
    }

    @Test
    void parallelDecodingGivesTheSameState() throws IOException {
        GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 9);
        Keyspace space = state.keyspace(0, 0, new EntryContext(1, millis, 1));
        for (int i = 0; i < 2_000; i++) {
            space.put(Bytes.of("key" + i), new StringValue(Bytes.of("x".repeat(500))), Keyspace.NEVER);
        }
        byte[] file = save(state).toArray();
        // Hold each block until another thread is decoding one too.
        CountDownLatch begun = new CountDownLatch(2);
        AtomicBoolean wasAlone = new AtomicBoolean();
        Executor decoders = block -> Thread.ofPlatform().start(() -> {
            begun.countDown();
            try {
                wasAlone.compareAndSet(false, !begun.await(10, TimeUnit.SECONDS));
            } catch (InterruptedException _) {
                wasAlone.set(true);
            }
            block.run();
        });

        GroupState loaded = SnapshotReader.read(new ByteArrayInputStream(file), AllCommands.TABLE, decoders);

        assertThat(begun.getCount()).isZero();
        assertThat(wasAlone).isFalse();
        assertThat(loaded.digest()).isEqualTo(load(file).digest()).isEqualTo(state.digest());
    }

    private void change(GroupState state, Random random, int keys) {
        millis += random.nextInt(3);
        Keyspace space = state.keyspace(
                random.nextInt(2) * 3, random.nextInt(3), new EntryContext(1, millis, random.nextLong()));
        Bytes key = Bytes.of("key" + random.nextInt(keys));
        long expiry = random.nextInt(3) == 0 ? millis + random.nextInt(60) : Keyspace.NEVER;
        switch (random.nextInt(14)) {
            case 0, 1, 2 -> space.put(key, text(random, 30), expiry);
            case 3 -> space.put(key, text(random, 9000), expiry);
            case 4 -> space.put(key, hash(random), expiry);
            case 5 -> space.put(key, list(random), expiry);
            case 6 -> change(space, key, random);
            case 7 -> space.remove(key);
            case 8 -> space.expire(key, expiry);
            case 9 -> rename(space, key, Bytes.of("key" + random.nextInt(keys)));
            case 10 -> state.activeExpiry().run(millis, random.nextInt(4));
            case 11 -> write(space, key, random);
            default -> {
                if (random.nextInt(8) == 0) {
                    space.clear();
                } else if (random.nextInt(4) == 0) {
                    space.swapWith(random.nextInt(3));
                }
            }
        }
    }

    private static void write(Keyspace space, Bytes key, Random random) {
        if (space.find(key).map(value -> value instanceof StringValue).orElse(true)) {
            Bytes text = text(random, 3000).bytes();
            if (random.nextBoolean()) {
                space.append(key, text);
            } else {
                space.overwrite(key, random.nextInt(3000), text);
            }
        }
    }

    private static void change(Keyspace space, Bytes key, Random random) {
        Value value = space.find(key).orElse(null);
        if (value instanceof HashValue) {
            HashValue hash = space.findToChange(key, HashValue.class).orElseThrow();
            Bytes field = Bytes.of("f" + random.nextInt(6));
            if (random.nextBoolean()) {
                hash.set(field, text(random, 90).bytes());
                if (random.nextBoolean()) {
                    hash.setExpiry(field, space.nowMillis() + 1 + random.nextInt(60));
                }
                space.changed(key);
            } else if (hash.remove(field)) {
                space.changed(key);
            }
        } else if (value instanceof ListValue) {
            ListValue list = space.findToChange(key, ListValue.class).orElseThrow();
            list.pushLast(text(random, 20).bytes());
            space.changed(key);
        }
    }

    private static void rename(Keyspace space, Bytes from, Bytes to) {
        space.find(from).ifPresent(value -> {
            long expiry = space.expiryOf(from).orElseThrow();
            space.remove(from);
            space.putMoved(to, value, expiry);
        });
    }

    private static StringValue text(Random random, int lengthMax) {
        byte[] bytes = new byte[random.nextInt(lengthMax)];
        random.nextBytes(bytes);
        return new StringValue(Bytes.of(bytes));
    }

    private static HashValue hash(Random random) {
        HashValue hash = new HashValue(random.nextLong());
        for (int i = random.nextInt(1, 8); i > 0; i--) {
            hash.set(Bytes.of("f" + i), text(random, 20).bytes());
        }
        return hash;
    }

    private static ListValue list(Random random) {
        ListValue list = new ListValue();
        for (int i = random.nextInt(1, 8); i > 0; i--) {
            list.pushLast(text(random, 20).bytes());
        }
        return list;
    }

    @Test
    void laterEntriesBehaveTheSameAfterLoadingASnapshot() throws IOException {
        GroupState state = new GroupState(AllCommands.TABLE);
        Entries.apply(state, entries.genesis(5, 6));
        CommandBatch first = entries.batch("SET k 1", "SET other 1");
        Entries.apply(state, entries.entry(500, first));

        GroupState loaded = load(save(state));
        Bytes again = entries.entry(600, first, entries.batch("SET k 2"));

        assertThat(loaded.appliedIndex()).isEqualTo(2);
        assertThat(loaded.epochMillis()).isEqualTo(500);
        assertThat(loaded.incarnation()).isEqualTo(6);
        assertThat(loaded.isInitialized()).isTrue();
        assertThat(Entries.apply(loaded, again)).isEqualTo(Entries.apply(state, again));
        assertThat(loaded.digest()).isEqualTo(state.digest());
        assertThat(loaded.view(0, 0, 0, 0).versionOf(Bytes.of("k")))
                .isEqualTo(state.view(0, 0, 0, 0).versionOf(Bytes.of("k")))
                .isPositive();
    }

    /** One of the two keys changes during the snapshot, and so is written after the other. */
    @Test
    void keysWithTheSameTagKeepTheirOrderAfterLoading() throws IOException {
        List<String> pair = keysOfOneTag(7);
        GroupState state = GroupState.initialized(AllCommands.TABLE, 7, 9);
        for (String change : List.of("SET " + pair.get(0) + " new", "SET " + pair.get(1) + " new")) {
            Entries.apply(
                    state, entries.entry(10, entries.batch("SET " + pair.get(1) + " 1", "SET " + pair.get(0) + " 1")));
            SnapshotCursor cursor = state.beginSnapshot();
            Bytes entry = entries.entry(11, entries.batch(change));
            Entries.apply(state, entry);
            ByteWriter file = new ByteWriter(256);
            while (cursor.take(1 << 16)) {
                cursor.write(into(file));
            }
            cursor.write(into(file));
            cursor.close();
            GroupState loaded = load(file);
            Entries.apply(loaded, entry);
            CommandBatch exec = new CommandBatch(5, 1);
            exec.transaction(
                    0, new Transaction(List.of(), List.of(new Transaction.Queued(0, Args.of("KEYS", "*")))), false);
            Bytes walk = entries.entry(12, exec);

            assertThat(Entries.apply(loaded, walk)).as(change).isEqualTo(Entries.apply(state, walk));
        }
    }

    private static List<String> keysOfOneTag(long seed) {
        SipHash hash = SipHash.seeded(seed);
        Map<Long, String> keys = new HashMap<>();
        for (int i = 0; ; i++) {
            String key = "user:" + i;
            String other = keys.put(hash.hash(Bytes.of(key)) >>> 32, key);
            if (other != null) {
                return List.of(other, key);
            }
        }
    }

    @Test
    void aGroupCanBeSavedBeforeGenesis() throws IOException {
        GroupState state = new GroupState(AllCommands.TABLE);

        GroupState loaded = load(save(state));

        assertThat(loaded.isInitialized()).isFalse();
        assertThat(loaded.appliedIndex()).isZero();
        Entries.apply(loaded, entries.genesis(5, 6));
        assertThat(loaded.incarnation()).isEqualTo(6);
    }

    @Test
    void snapshotsCannotOverlapOrStartInsideAnEntry() {
        GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
        SnapshotCursor cursor = state.beginSnapshot();
        assertThatThrownBy(state::beginSnapshot).isInstanceOf(IllegalStateException.class);
        cursor.close();

        EntryCursor entry = state.open(1, entries.entry(1, entries.batch("SET a 1"), entries.batch("SET b 1")));
        entry.applyNext(null);
        assertThatThrownBy(state::beginSnapshot).isInstanceOf(IllegalStateException.class);
        entry.applyNext(null);

        state.beginSnapshot().close();
    }

    @Test
    void anAbandonedSnapshotLeavesNothingBehind() throws IOException {
        GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
        Random random = new Random(3);
        for (int i = 0; i < 500; i++) {
            change(state, random, 200);
        }
        SnapshotCursor cursor = state.beginSnapshot();
        cursor.take(100);
        cursor.close();
        for (int i = 0; i < 100; i++) {
            change(state, random, 200);
        }

        assertThat(load(save(state)).digest()).isEqualTo(state.digest());
    }

    @Test
    void anyCorruptionOfASnapshotIsRejected() {
        byte[] file = save(small()).toArray();

        for (int cut = 0; cut < file.length; cut++) {
            byte[] part = java.util.Arrays.copyOf(file, cut);
            assertThatThrownBy(() -> load(part)).isInstanceOf(CorruptSnapshotException.class);
        }
        for (int bit = 0; bit < file.length * 8; bit++) {
            byte[] flipped = file.clone();
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThatThrownBy(() -> load(flipped)).isInstanceOf(CorruptSnapshotException.class);
        }
        byte[] longer = java.util.Arrays.copyOf(file, file.length + 1);
        assertThatThrownBy(() -> load(longer))
                .isInstanceOf(CorruptSnapshotException.class)
                .hasMessageContaining("trailing data");
        for (int version : new int[] {4, 8}) {
            file[8] = (byte) version;
            assertThatThrownBy(() -> load(file))
                    .hasMessage("a snapshot in format " + version
                            + ", written by another version of Meridian; this version reads format 5 to 7");
        }
    }

    @Test
    void theEncodingMatchesEarlierVersions() throws IOException {
        GroupState state = small();

        Golden.assertSame("snapshot-5", save(state).toBytes());
        assertThat(load(Golden.read("snapshot-5")).digest())
                .isEqualTo(state.digest())
                .hasToString("c6c0ed0d41ae6e9b936d7d7742e43be3");
    }

    /** Whole blocks are omitted or swapped; each one is valid on its own. */
    @Test
    void aSnapshotWithAMissingBlockIsRejected() throws IOException {
        GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
        Keyspace space = state.keyspace(0, 0, new EntryContext(1, 1, 1));
        for (int i = 0; i < 100; i++) {
            space.put(Bytes.of("key" + i), new StringValue(Bytes.of("value")), Keyspace.NEVER);
        }
        SnapshotCursor cursor = state.beginSnapshot();
        ByteWriter whole = new ByteWriter(16);
        java.util.List<byte[]> pieces = new java.util.ArrayList<>();
        boolean more;
        do {
            more = cursor.take(500);
            whole.clear();
            cursor.write(into(whole));
            pieces.add(whole.toArray());
        } while (more);
        assertThat(pieces).hasSizeGreaterThan(4);
        assertThat(load(joined(pieces)).size()).isEqualTo(100);

        byte[] second = pieces.remove(1);
        assertThatThrownBy(() -> load(joined(pieces))).isInstanceOf(CorruptSnapshotException.class);
        pieces.add(2, second);
        assertThatThrownBy(() -> load(joined(pieces))).hasMessageContaining("not in hash order");
    }

    private static ByteWriter joined(java.util.List<byte[]> pieces) {
        ByteWriter joined = new ByteWriter(16);
        pieces.forEach(piece -> joined.raw(piece, 0, piece.length));
        return joined;
    }

    GroupState small() {
        GroupState state = new GroupState(AllCommands.TABLE);
        Entries.apply(state, entries.genesis(5, 6));
        Entries.apply(state, entries.entry(500, entries.batch("SET k 1", "SET other 1")));
        Keyspace space = state.keyspace(2, 1, new EntryContext(2, 500, 1));
        space.put(Bytes.of("ends"), new StringValue(Bytes.of("soon")), 700);
        HashValue hash = new HashValue(4);
        hash.set(Bytes.of("field"), Bytes.of("value"));
        space.put(Bytes.of("hash"), hash, Keyspace.NEVER);
        ListValue list = new ListValue();
        list.pushLast(Bytes.of("a"));
        list.pushLast(Bytes.of("b"));
        space.put(Bytes.of("list"), list, 900);
        state.keys().core().scripts().toChange(0).load(Bytes.of("digest"), Bytes.of("return 1"));
        space.usersToChange().put(Bytes.of("anna"), AclUser.NEW, Map.of());
        return state;
    }

    static ByteWriter save(GroupState state) {
        SnapshotCursor cursor = state.beginSnapshot();
        ByteWriter file = new ByteWriter(256);
        while (cursor.take(SnapshotCursor.BLOCK_BYTES)) {
            cursor.write(into(file));
        }
        cursor.write(into(file));
        cursor.close();
        return file;
    }

    static Consumer<Bytes> into(ByteWriter file) {
        return block -> file.raw(block.array(), block.offset(), block.length());
    }

    static GroupState load(ByteWriter file) throws IOException {
        return load(file.toArray());
    }

    static GroupState load(byte[] file) throws IOException {
        return SnapshotReader.read(new ByteArrayInputStream(file), AllCommands.TABLE, Runnable::run);
    }
}
