// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Digest;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.eviction.Victims;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.dump.ImportCommands;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.testing.Batches;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

/** Which keys are evicted, and that only log entries evict them. */
class EvictionTest {
    private static final int KEYS = 20_000;

    private final Entries entries = new Entries();
    private final EntryWriter writer = new EntryWriter();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 7, 1);

    // Gives each query its own random seed.
    private long accesses;

    private Bytes evict(List<Bytes> keys, CommandBatch... batches) {
        return evict(Long.MAX_VALUE, keys, Long.MAX_VALUE, batches);
    }

    private Bytes evict(long chosenAt, List<Bytes> keys, long notEvictedMax, CommandBatch... batches) {
        writer.begin(1_000, 1);
        writer.add(new Section.Evict(0, 0, chosenAt, keys));
        writer.add(new Section.DatabaseBudget(0, Long.MAX_VALUE, notEvictedMax));
        for (CommandBatch batch : batches) {
            writer.add(batch);
        }
        return writer.finish();
    }

    /** Keys k0, k1 and so on; every second one has an expiry, which is later for higher numbers. */
    private void fill() {
        for (int first = 0; first < KEYS; first += 1_000) {
            int from = first;
            apply(
                    state,
                    entries.entry(
                            1_000,
                            entries.batch(IntStream.range(from, from + 1_000)
                                    .mapToObj(i -> "SET k" + i + " v" + (i % 2 == 0 ? "" : " PXAT " + (100_000 + i)))
                                    .toArray(String[]::new))));
        }
    }

    private void access(int key) {
        assertThat(state.view(0, 0, 1_000, ++accesses).find(Bytes.of("k" + key)))
                .isPresent();
    }

    private List<Integer> victims(EvictionPolicy policy, int wanted) {
        // Victims among the keys from fill(), which all have the same size apart from their expiry.
        Victims victims = state.victims(0, policy, wanted * state.memoryBytes() / KEYS, wanted, 99);
        assertThat(victims.count()).isBetween(wanted / 2, wanted);
        return victims.keys().getFirst().keys().stream()
                .map(key -> Integer.parseInt(key.toString().substring(1)))
                .toList();
    }

    private void policy(EvictionPolicy policy) {
        state.useClock().policies(policy, new TreeMap<>());
    }

    @Test
    void allReplicasEvictExactlyTheKeysInTheEntry() throws IOException {
        GroupState other = GroupState.initialized(AllCommands.TABLE, 7, 1);
        List<Bytes> log = List.of(
                entries.entry(1_000, entries.batch("SET a 1", "HSET b f v", "SET c 1 PX 100000", "SET d 1")),
                evict(List.of(Bytes.of("a"), Bytes.of("b"), Bytes.of("none")), entries.batch("SET e 1", "INCR a")));
        for (Bytes entry : log) {
            apply(state, entry);
        }
        apply(other, log.getFirst());
        other = SnapshotTest.load(SnapshotTest.save(other));
        // Their access statistics differ.
        other.useClock().seconds(500);
        other.useClock().policies(EvictionPolicy.ALLKEYS_LFU, new TreeMap<>());

        assertThat(apply(other, log.getLast())).containsExactly(new Reply.Int(2), Reply.OK, Reply.ONE);

        assertThat(other.digest()).isEqualTo(state.digest());
        assertThat(other.memoryBytes()).isEqualTo(state.memoryBytes()).isEqualTo(state.memoryBytes(0));
        assertThat(state.size()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingIsEvictedUntilAnImportFinishesOrTimesOut(boolean isEnded) {
        List<Bytes> counter = List.of(Bytes.of("n"));
        apply(state, entries.entry(1_000, entries.batch("SET n 41", "MERIDIAN IMPORT-BEGIN 7 MERGE")));

        Victims none = state.victims(0, EvictionPolicy.ALLKEYS_LRU, 1, 1, 0);
        assertThat(none.count()).isZero();
        assertThat(none.isExhaustive()).isTrue();
        // The leader chose this key before the import started.
        assertThat(apply(state, evict(counter))).containsExactly(new Reply.Int(0));

        apply(
                state,
                isEnded
                        ? entries.entry(1_000, entries.batch("MERIDIAN IMPORT-END 7"))
                        : entries.entry(1_000 + ImportCommands.TIMEOUT_MILLIS, entries.batch("INCR n")));
        assertThat(state.victims(0, EvictionPolicy.ALLKEYS_LRU, 1, 1, 0).count())
                .isOne();
        assertThat(apply(state, evict(counter))).containsExactly(Reply.ONE);
    }

    /** The leader may have chosen them while the entry that changes them was in flight. */
    @Test
    void keysChangedAfterSelectionAreKeptOnAllReplicas() throws IOException {
        List<Bytes> all = Stream.of("a", "b", "c", "d", "e", "f").map(Bytes::of).toList();
        apply(
                state,
                entries.entry(
                        1_000,
                        entries.batch(
                                "SET a 1 PX 9000", "SET b 1 PX 9000", "SET c 1", "HSET d f v", "SET e 1", "SET g 1")));
        long chosenAt = state.version();
        apply(
                state,
                entries.entry(
                        1_000, entries.batch("PERSIST a", "PEXPIRE b 99000", "GET c", "HSET d f w", "RENAME g f")));
        GroupState other = SnapshotTest.load(SnapshotTest.save(state));
        Bytes entry = evict(chosenAt, all, Long.MAX_VALUE);

        assertThat(apply(state, entry)).containsExactly(new Reply.Int(2));

        assertThat(all)
                .filteredOn(state.view(0, 0, 1_000, 1)::exists)
                .containsExactly(Bytes.of("a"), Bytes.of("b"), Bytes.of("d"), Bytes.of("f"));
        apply(other, entry);
        assertThat(other.digest()).isEqualTo(state.digest());
    }

    @Test
    void keysOfADatabaseSwappedAfterSelectionAreKept() {
        CommandBatch batch = new CommandBatch(1, 1);
        Batches.write(batch, 0, 1, Args.of("SET", "k", "stays"));
        Batches.write(batch, 0, 0, Args.of("SET", "k", "goes"));
        apply(state, entries.entry(1_000, batch));
        long chosenAt = state.version();
        apply(state, entries.entry(1_000, entries.batch("SWAPDB 0 1")));

        assertThat(apply(state, evict(chosenAt, List.of(Bytes.of("k")), Long.MAX_VALUE)))
                .containsExactly(Reply.ZERO);
    }

    @Test
    void theBudgetIsZeroIfTooFewKeysWereEvicted() {
        apply(state, entries.entry(1_000, entries.batch("SET a 1")));
        long bytes = state.memoryBytes();
        List<Bytes> keys = List.of(Bytes.of("a"));

        assertThat(apply(state, evict(0, keys, bytes - 1, entries.batch("SET b 1", "DEL b"))))
                .containsExactly(Reply.ZERO, Errors.OUT_OF_MEMORY, Reply.ZERO);
        assertThat(apply(state, evict(0, keys, bytes, entries.batch("SET b 1"))))
                .containsExactly(Reply.ZERO, Reply.OK);
    }

    @Test
    void aRunningSnapshotStillHasEvictedKeys() {
        fill();
        Digest before = state.digest();
        SnapshotCursor snapshot = state.beginSnapshot();

        apply(
                state,
                evict(IntStream.range(0, KEYS / 2)
                        .mapToObj(i -> Bytes.of("k" + i))
                        .toList()));

        Digest.Sum sum = new Digest.Sum();
        boolean more = true;
        while (more) {
            more = snapshot.take(SnapshotCursor.BLOCK_BYTES);
            snapshot.digest(sum);
        }
        snapshot.close();
        assertThat(sum.digest()).isEqualTo(before).isNotEqualTo(state.digest());
        assertThat(state.size()).isEqualTo(KEYS / 2);
    }

    private static final Effects.Interest ALL = new Effects.Interest() {
        @Override
        public boolean wantsAny(int database) {
            return true;
        }

        @Override
        public boolean wantsAll(int database) {
            return true;
        }

        @Override
        public boolean wantsKey(Effects.Name key) {
            return true;
        }
    };

    @Test
    void watchersAreNotifiedOfEvictionOrExpiry() {
        apply(state, entries.entry(1, entries.batch("SET a 1", "SET b 1 PX 10")));
        state.effects().watch(Set.of(new Effects.Name(0, 0, Bytes.of("a"))));
        state.effects().interest(ALL);
        var _ = state.effects().take();

        apply(state, evict(List.of(Bytes.of("a"), Bytes.of("b"))));

        Effects.Taken taken = state.effects().take();
        assertThat(taken.keys()).containsExactly(new Effects.Name(0, 0, Bytes.of("a")));
        assertThat(taken.enqueue())
                .map(Effects.Change.class::cast)
                .extracting(change -> change.key() + " " + change.event())
                .containsExactly("a evicted", "b expired");
        assertThat(state.removalCounts().evictedKeys()).isEqualTo(1);
    }

    @Test
    void onlyTheFullDatabaseRejectsWritesAndTransactions() {
        CommandBatch batch = new CommandBatch(1, 1);
        Batches.write(batch, 0, 0, Args.of("SET", "k", "v"));
        Batches.write(batch, 1, 0, Args.of("SET", "k", "v"));
        Batches.write(batch, 0, 0, Args.of("DEL", "k"));
        writer.begin(1, 1);
        writer.add(new Section.Budget(0));
        writer.add(new Section.DatabaseBudget(1, 100, 0));
        writer.addRefused(batch, AllCommands.TABLE, database -> database == 0);

        assertThat(apply(state, writer.finish())).containsExactly(Errors.OUT_OF_MEMORY, Reply.OK, Reply.ZERO);
        assertThat(state.view(1, 0, 1, 1).find(Bytes.of("k")).orElseThrow().toString())
                .isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            value = EvictionPolicy.class,
            names = {"ALLKEYS_LRU", "VOLATILE_LRU"})
    void lruEvictsTheLeastRecentlyUsedKeys(EvictionPolicy policy) {
        fill();
        state.useClock().seconds(1_000);
        for (int i = 0; i < KEYS / 2; i++) {
            access(i);
        }

        assertThat(victims(policy, 2_000)).allMatch(key -> key >= KEYS / 2);
    }

    @ParameterizedTest
    @EnumSource(
            value = EvictionPolicy.class,
            names = {"ALLKEYS_LFU", "VOLATILE_LFU"})
    @Tag("long")
    void lfuEvictsTheLeastFrequentlyUsedKeys(EvictionPolicy policy) {
        policy(policy);
        fill();
        for (int i = 0; i < KEYS / 2; i++) {
            for (int times = 0; times < 200; times++) {
                access(i);
            }
        }
        // All keys were accessed just now.
        for (int i = 0; i < KEYS; i++) {
            access(i);
        }

        assertThat(victims(policy, 2_000)).allMatch(key -> key >= KEYS / 2);
    }

    @Test
    void volatileTtlEvictsTheKeysThatExpireSoonest() {
        fill();

        List<Integer> victims = victims(EvictionPolicy.VOLATILE_TTL, 100);

        assertThat(victims)
                .isEqualTo(IntStream.range(0, victims.size())
                        .mapToObj(i -> 2 * i + 1)
                        .toList());
    }

    /** The average size is misleading here too, and every round samples the same soonest-expiring keys. */
    @Test
    void volatileTtlChoosesEnoughKeysWhenTheFirstOnesAreSmall() {
        for (int first = 0; first < KEYS; first += 1_000) {
            String value = "x".repeat(first < KEYS / 2 ? 60 : 140);
            int from = first;
            apply(
                    state,
                    entries.entry(
                            1_000,
                            entries.batch(IntStream.range(from, from + 1_000)
                                    .mapToObj(i -> "SET k" + i + " " + value + " PXAT " + (100_000 + i))
                                    .toArray(String[]::new))));
        }

        Victims victims = assertTimeoutPreemptively(
                Duration.ofMinutes(1),
                () -> state.victims(0, EvictionPolicy.VOLATILE_TTL, state.memoryBytes() / 5, 4_096, 1));

        assertThat(victims.keys().getFirst().keys())
                .isEqualTo(IntStream.range(0, 4_096)
                        .mapToObj(i -> Bytes.of("k" + i))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(value = EvictionPolicy.class, names = "VOLATILE_.*", mode = Mode.MATCH_ALL)
    void volatilePoliciesChooseOnlyKeysWithAnExpiry(EvictionPolicy policy) {
        fill();

        assertThat(victims(policy, 500)).allMatch(key -> key % 2 == 1);
        Victims all = state.victims(0, policy, Long.MAX_VALUE / 2, Integer.MAX_VALUE, 1);
        assertThat(all.isExhaustive()).isFalse();
        apply(state, entries.entry(1_000, entries.batch("FLUSHALL", "SET a 1", "SET b 1 PX 10", "SET c 1 PX 10")));
        all = state.victims(0, policy, Long.MAX_VALUE / 2, Integer.MAX_VALUE, 1);
        assertThat(all.isExhaustive()).isTrue();
        assertThat(all.keys().getFirst().keys()).containsExactlyInAnyOrder(Bytes.of("b"), Bytes.of("c"));
    }

    /** A few large values make the average size misleading. */
    @Test
    void enoughSmallKeysAreChosenDespiteAFewLargeOnes() {
        fill();
        apply(state, entries.entry(1_000, entries.batch("SET large " + "x".repeat(3_000_000))));
        for (int i = 0; i < 2; i++) {
            state.useClock().seconds(1_000);
            var _ = state.view(0, 0, 1_000, 1).find(Bytes.of("large"));
        }

        Victims victims = state.victims(0, EvictionPolicy.ALLKEYS_LRU, 100_000, 4_096, 5);

        assertThat(victims.bytes()).isBetween(100_000L, 110_000L);
        assertThat(victims.keys().getFirst().keys())
                .doesNotContain(Bytes.of("large"))
                .doesNotHaveDuplicates();
    }

    @Test
    void keysOfAllNumberedDatabasesAreEvicted() {
        CommandBatch batch = new CommandBatch(1, 1);
        for (int i = 0; i < 900; i++) {
            Batches.write(batch, 0, i % 3, Args.of("SET", "k" + i, "v"));
        }
        apply(state, entries.entry(1_000, batch));

        Victims victims = state.victims(0, EvictionPolicy.ALLKEYS_RANDOM, state.memoryBytes() / 2, 1_000, 5);

        assertThat(victims.keys()).extracting(Victims.Numbered::number).containsExactly(0, 1, 2);
        assertThat(victims.keys()).allMatch(numbered -> numbered.keys().size() > 100);
    }

    /** Access statistics are node-local, so a transaction must not see them. */
    @Test
    void entriesCannotSeeAccessStatistics() {
        apply(state, entries.entry(1_000, entries.batch("SET k v")));
        state.useClock().seconds(300);

        assertThat(state.view(0, 0, 1_000, 1)
                        .accessOf(Bytes.of("k"))
                        .orElseThrow()
                        .idleSeconds())
                .isEqualTo(300);
        assertThat(NumberedView.forQuery(state.keys(), 0, 0, 1_000, 1_000, 1)
                        .accessOf(Bytes.of("k"))
                        .orElseThrow()
                        .idleSeconds())
                .isZero();
    }
}
