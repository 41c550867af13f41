// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.testing.Batches;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.StoreEnvironment;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.memory.MemoryBudget;
import io.meridian.store.memory.MemoryRules;
import io.meridian.store.memory.WalkBudget;
import io.meridian.store.propose.AdmissionQueueTest;
import io.meridian.store.propose.Batcher;
import io.meridian.store.propose.BatcherTest;
import io.meridian.store.propose.Linger;
import io.meridian.store.propose.Proposal;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.store.raft.EntryBuilder;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a replica knows about its memory before it builds an entry. */
final class EvictionsTest {
    private static final CommandBatch.Completion NOBODY = new CommandBatch.Completion() {
        @Override
        public void applied(Reply[] replies, long incarnation, long index, boolean isRepetition) {}

        @Override
        public void failed(CommandBatch.Outcome outcome, String reason) {}
    };

    private final TestClient client = new TestClient();
    private final GroupClock clock = new GroupClock(NodeClock.ofSystem());
    private final AppliedState state = new AppliedState(
            "here/0",
            AllCommands.TABLE,
            clock,
            new WalkBudget(() -> 0),
            NodeClock.ofSystem(),
            StoreEnvironment.SYSTEM_RANDOM);
    private final MemoryBudget room = new MemoryBudget(
            MemoryRules.of(100_000).withPolicy(EvictionPolicy.ALLKEYS_LRU),
            () -> state.read(group -> group.memoryBytes()),
            () -> false);
    private final Evictions evictions = new Evictions(room, () -> 0, state, 2, StoreEnvironment.SYSTEM_RANDOM);
    private final EntryBuilder builder =
            new EntryBuilder(room, evictions, clock, state, AllCommands.TABLE, 2, StoreEnvironment.SYSTEM_RANDOM);
    private final StoreTuning tuning = StoreTuning.of(2_000, StoreCluster.cadence(128L << 20));
    private final BatcherTest.FakeLog log = new BatcherTest().new FakeLog();
    private final Batcher batcher = new Batcher(
            tuning, new ReplicaCounters(), log, AdmissionQueueTest.of(tuning), new Linger(0), NodeClock.ofSystem());

    private void apply(long index, Section section, String... lines) {
        EntryWriter entry = new EntryWriter();
        entry.begin(index, index);
        entry.add(section);
        if (lines.length > 0) {
            entry.add(client.batch(lines));
        }
        state.apply(index, entry.finish(), List.of());
    }

    /** It may become leader and receive a large value before its next tick. */
    @Test
    void aFollowerKnowsThatALargeValueWillNeedEviction() {
        apply(1, new Section.Genesis(1, 1));
        apply(2, new Section.Budget(Long.MAX_VALUE), "SET k " + "x".repeat(90_000));
        PendingBatch large =
                new PendingBatch(client.batch("SET large " + "x".repeat(50_000)), NOBODY, System.nanoTime());

        evictions.shrink(batcher);

        assertThat(evictions.mustEvictBefore(large)).isTrue();
        room.rules(MemoryRules.of(100_000));
        evictions.shrink(batcher);
        assertThat(evictions.mustEvictBefore(large)).isFalse();
    }

    @Test
    void noKeyIsEvictedForAWriteThatOnlyTheQueuesMemoryCouldHold() {
        apply(1, new Section.Genesis(1, 1));
        apply(2, new Section.FeatureLevel(FeatureLevels.LEVEL_3, "0.3.0"), "SET k v");
        CommandBatch publish = new CommandBatch(99, 1);
        Batches.write(
                publish,
                0,
                0,
                QueueCommands.lineOf(
                        new Publish(List.of(Publication.of(TestQueue.spec("x".repeat(90_000))))), QueueLimits.INITIAL));
        EntryWriter entry = new EntryWriter();
        entry.begin(3, 3);
        entry.add(publish);
        state.apply(3, entry.finish(), List.of());
        Proposal large = new Proposal(batcher, List.of());

        assertThat(apply(4, build(large, "SET large " + "x".repeat(50_000)), large))
                .isEqualTo(Errors.OUT_OF_MEMORY);

        assertThat(has("k")).isTrue();
    }

    @Test
    void queueWritesCarryTheSizeAtWhichTheirDatabaseIsOverdrawn() {
        apply(1, new Section.Genesis(1, 1));
        apply(2, new Section.FeatureLevel(FeatureLevels.LEVEL_3, "0.3.0"), "SET k " + "x".repeat(50_000));
        long used = state.read(group -> group.usedBytes(0));
        CommandBatch publish = new CommandBatch(99, 1);
        Publish operation = new Publish(List.of(Publication.of(TestQueue.spec("x"))));
        Batches.write(publish, 0, 0, QueueCommands.lineOf(operation, QueueLimits.INITIAL));

        assertThat(hiddenLimitsOf(client.batch("SET a b"))).isEmpty();
        assertThat(hiddenLimitsOf(publish)).as("keys can be evicted").containsExactly(125_000L);
        room.rules(MemoryRules.of(100_000));
        assertThat(hiddenLimitsOf(publish)).containsExactly(125_000 - used);
        room.rules(MemoryRules.of(1L << 30));
        assertThat(hiddenLimitsOf(publish)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"NOEVICTION", "VOLATILE_TTL"})
    void manyEntriesInFlightCannotEachTakeHalfOfTheFreeMemory(EvictionPolicy policy) {
        room.rules(MemoryRules.of(1_000_000).withPolicy(policy));
        apply(1, new Section.Genesis(1, 1));
        apply(2, new Section.FeatureLevel(FeatureLevels.LEVEL_4, "0.4.0"));
        Map<Proposal, Bytes> inFlight = new LinkedHashMap<>();
        for (int i = 0; i < 20; i++) {
            Proposal proposal = new Proposal(batcher, List.of());
            proposal.isBehindMany = i >= 2;
            inFlight.put(proposal, build(proposal, "SETRANGE k" + i + " 200000 x"));
        }

        List<Reply> replies = new ArrayList<>();
        inFlight.forEach((proposal, entry) -> replies.add(apply(3L + replies.size(), entry, proposal)));

        assertThat(replies.subList(0, 3)).containsOnly(Reply.Int.of(200_001));
        assertThat(replies.subList(7, 20)).containsOnly(Errors.OUT_OF_MEMORY);
    }

    private List<Long> hiddenLimitsOf(CommandBatch batch) {
        Proposal proposal = new Proposal(batcher, List.of());
        proposal.add(new PendingBatch(batch, NOBODY, System.nanoTime()));
        return EntryReader.open(builder.build(proposal)).sections().stream()
                .filter(Section.HiddenLimit.class::isInstance)
                .map(section -> ((Section.HiddenLimit) section).bytes())
                .toList();
    }

    /** Builds an entry, which is in flight until it is applied. */
    private Bytes build(Proposal proposal, String... lines) {
        if (lines.length > 0) {
            proposal.add(new PendingBatch(client.batch(lines), NOBODY, System.nanoTime()));
        }
        return builder.build(proposal);
    }

    private Reply apply(long index, Bytes entry, Proposal proposal) {
        state.apply(index, entry, proposal.batches);
        return proposal.batches.getFirst().replies[0];
    }

    private boolean has(String key) {
        return !state.answer(0, 0, keys -> keys.exists(Bytes.of(key)) ? Reply.ONE : Reply.ZERO, _ -> {})
                .equals(Reply.ZERO);
    }

    /**
     * The leader chooses from its applied state, and keys that expire soon are the ones that clients are about to
     * renew.
     */
    @ParameterizedTest
    @CsvSource({"PERSIST booking, false", "PEXPIRE booking 3600000, true"})
    void aKeyRenewedByAnInFlightEntryIsNotEvicted(String renewal, boolean mayGoLater) {
        room.rules(MemoryRules.of(100_000).withPolicy(EvictionPolicy.VOLATILE_TTL));
        apply(1, new Section.Genesis(1, 1));
        apply(
                2,
                new Section.Budget(Long.MAX_VALUE),
                "SET base " + "x".repeat(60_000),
                "SET booking " + "x".repeat(30_000) + " EX 100",
                "SET later x EX 5000");
        Proposal renews = new Proposal(batcher, List.of());
        Proposal writes = new Proposal(batcher, List.of());
        Bytes first = build(renews, renewal);
        Bytes second = build(writes, "SET other " + "x".repeat(20_000));

        assertThat(apply(3, first, renews)).isEqualTo(Reply.ONE);
        assertThat(apply(4, second, writes)).isEqualTo(Errors.OUT_OF_MEMORY);

        assertThat(has("booking")).isTrue();
        Proposal again = new Proposal(batcher, List.of());
        assertThat(apply(5, build(again, "SET other " + "x".repeat(20_000)), again))
                .isEqualTo(mayGoLater ? Reply.OK : Errors.OUT_OF_MEMORY);
        assertThat(has("booking")).isEqualTo(!mayGoLater);
    }

    @ParameterizedTest
    @CsvSource({"80000, false, true", "50000, false, false", "80000, true, true", "50000, true, false"})
    void smallAdditionsAreAcceptedUpToAQuarterBeyondTheLimit(long limit, boolean isOfDatabase, boolean isTaken) {
        apply(1, new Section.Genesis(1, 1));
        apply(2, new Section.Budget(Long.MAX_VALUE), "SET k " + "x".repeat(90_000));
        MemoryRules.DatabaseRules own = new MemoryRules.DatabaseRules(Optional.of(limit), Optional.empty());
        MemoryRules plenty = MemoryRules.of(1 << 20);
        room.rules(
                isOfDatabase
                        ? new MemoryRules(plenty.bytesMax(), plenty.policy(), Map.of(0, own))
                        : MemoryRules.of(limit));
        Proposal renames = new Proposal(batcher, List.of());

        assertThat(apply(3, build(renames, "RENAME k longer"), renames))
                .isEqualTo(isTaken ? Reply.OK : Errors.OUT_OF_MEMORY);
    }

    @Test
    void withEvictionAMuchLowerLimitRefusesNothing() {
        apply(1, new Section.Genesis(1, 1));
        apply(2, new Section.Budget(Long.MAX_VALUE), "SET k " + "x".repeat(90_000));
        room.rules(MemoryRules.of(50_000).withPolicy(EvictionPolicy.ALLKEYS_LRU));
        Proposal writes = new Proposal(batcher, List.of());

        assertThat(apply(3, build(writes, "SET small v"), writes)).isEqualTo(Reply.OK);
    }

    /** Otherwise the leader would propose entry after entry for as long as the key is written to. */
    @Test
    void ifNoKeyWasEvictedTheNextTickRetries() {
        apply(1, new Section.Genesis(1, 1));
        apply(2, new Section.Budget(Long.MAX_VALUE), "SET k " + "x".repeat(90_000));
        room.rules(MemoryRules.of(50_000).withPolicy(EvictionPolicy.ALLKEYS_LRU));
        batcher.lead(1, null);
        evictions.shrink(batcher);
        Bytes first = build(log.proposed.getFirst());
        apply(3, new Section.Budget(Long.MAX_VALUE), "APPEND k x");
        state.apply(4, first, List.of());

        log.apply(0);

        assertThat(log.proposed).hasSize(1);
        assertThat(has("k")).isTrue();
        evictions.shrink(batcher);
        state.apply(5, build(log.proposed.getLast()), List.of());
        log.apply(1);
        assertThat(log.proposed).hasSize(2);
        assertThat(has("k")).isFalse();
    }
}
