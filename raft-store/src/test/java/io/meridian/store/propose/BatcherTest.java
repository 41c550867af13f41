// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.propose;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Section;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** How batches become entries, and what happens to those queued behind a failed one. */
public final class BatcherTest {
    private static final Status STEPPED_DOWN = new Status(RaftError.EPERM, "Leader stepped down");
    private static final Status BUSY = new Status(RaftError.EBUSY, "log manager is busy");

    private static final Section.Genesis GENESIS = new Section.Genesis(1, 2);

    private final FakeLog log = new FakeLog();
    private final ReplicaCounters counters = new ReplicaCounters();
    private final StoreTuning tuning =
            StoreTuning.of(2_000, StoreCluster.cadence(128L << 20)).withEntriesInFlightMax(2);
    private final Batcher batcher =
            new Batcher(tuning, counters, log, AdmissionQueueTest.of(tuning), new Linger(0), NodeClock.ofSystem());
    private final List<String> outcomes = new ArrayList<>();
    private final TestClient one = new TestClient();
    private final TestClient other = new TestClient();

    /** Holds proposals until the test decides their outcome. */
    public final class FakeLog implements Batcher.Log {
        public final List<Proposal> proposed = new ArrayList<>();
        final List<PendingBatch> readNow = new ArrayList<>();
        final List<Runnable> later = new ArrayList<>();
        boolean isDiskBehind;
        boolean wasLast;
        boolean spansRegions;
        long atOnceMax = Long.MAX_VALUE;

        @Override
        public boolean isDiskBehind() {
            return isDiskBehind;
        }

        @Override
        public boolean mayPipelineOverWan() {
            return spansRegions;
        }

        @Override
        public boolean mustEvictFor(PendingBatch first) {
            return first.bytes > atOnceMax && !first.hasMemory;
        }

        @Override
        public void propose(Proposal proposal, long term) {
            proposed.add(proposal);
        }

        @Override
        public boolean tryPropose(Proposal proposal, long term) {
            return proposed.add(proposal);
        }

        @Override
        public void inBackground(Runnable work) {
            work.run();
        }

        @Override
        public void runReads(List<PendingBatch> batches) {
            readNow.addAll(batches);
            batches.forEach(waiting -> waiting.complete(counters));
        }

        @Override
        public void applied(Proposal proposal, boolean isLast) {
            wasLast = isLast;
        }

        @Override
        public void schedule(long nanos, Runnable action) {
            later.add(action);
        }

        public void apply(int number) {
            Proposal proposal = proposed.get(number);
            assertThat(proposal.claim()).isTrue();
            proposal.applied();
        }
    }

    private CommandBatch submit(String name, CommandBatch batch) {
        batcher.submit(batch, completion(name));
        return batch;
    }

    private CommandBatch.Completion completion(String name) {
        return completion(name, false);
    }

    private CommandBatch.Completion completion(String name, boolean isForwarded) {
        return new CommandBatch.Completion() {
            @Override
            public boolean isAwaitedElsewhere() {
                return isForwarded;
            }

            @Override
            public void applied(Reply[] replies, long incarnation, long index, boolean isRepetition) {
                outcomes.add(name + " applied");
            }

            @Override
            public void failed(CommandBatch.Outcome outcome, String reason) {
                outcomes.add(name + " " + outcome);
            }
        };
    }

    private List<Integer> sizes() {
        return log.proposed.stream().map(proposal -> proposal.batches.size()).toList();
    }

    @Test
    void theFirstBatchesAreProposedImmediatelyAndTheRestShareTheNextEntry() {
        batcher.lead(1, null);
        for (int i = 0; i < 10; i++) {
            submit("b" + i, one.batch("SET k " + i));
        }

        log.apply(0);

        assertThat(sizes()).containsExactly(1, 1, 8);
        assertThat(outcomes).containsExactly("b0 applied");
    }

    /** JRaft keeps a proposal until it has applied the entries that were committed with it. */
    @Test
    void anAppliedProposalDropsItsReplies() {
        batcher.lead(1, null);
        submit("read", one.batch("GETDEL k"));
        PendingBatch pending = log.proposed.getFirst().batches.getFirst();
        pending.replies = new Reply[] {Reply.Bulk.of("large")};

        log.apply(0);

        assertThat(outcomes).containsExactly("read applied");
        assertThat(pending.replies).isEmpty();
    }

    @Test
    void overAWanEntriesFollowEachOtherAtIntervalsUpToALimit() {
        AtomicLong now = new AtomicLong();
        Batcher paced = new Batcher(
                tuning,
                counters,
                log,
                AdmissionQueueTest.of(tuning),
                new Linger(0),
                new NodeClock(now::get, Instant::now));
        log.spansRegions = true;
        paced.lead(1, null);
        for (int i = 0; i < 5; i++) {
            paced.submit(one.batch("SET k " + i), completion("early"));
        }
        assertThat(sizes()).containsExactly(1, 1);

        now.addAndGet(2_000_000);
        log.later.removeFirst().run();
        assertThat(sizes()).containsExactly(1, 1, 3);
        assertThat(log.proposed).map(proposal -> proposal.isBehindMany).containsExactly(false, false, true);

        log.proposed.getFirst().cacheShare = 1;
        now.addAndGet(2_000_000);
        paced.submit(one.batch("SET k v"), completion("behind a full cache"));
        assertThat(log.proposed).hasSize(3);
        log.proposed.getFirst().cacheShare = 0;

        for (int i = 0; i < 100; i++) {
            now.addAndGet(2_000_000);
            paced.submit(one.batch("SET k " + i), completion("late"));
        }
        assertThat(log.proposed).hasSize(WanPipeline.ENTRIES_MAX);
    }

    @Test
    void aLargeBatchWaitsForEvictionEntriesAndNothingOvertakesIt() {
        log.atOnceMax = 1_000;
        batcher.lead(1, null);
        submit("long", one.batch("SET k " + "x".repeat(2_000)));
        submit("short", other.batch("SET k 1"));

        log.apply(0);
        assertThat(sizes()).containsExactly(0, 0);
        PendingBatch first = java.util.Objects.requireNonNull(log.proposed.get(1).evictsFor);
        first.hasMemory = true;
        log.apply(1);
        log.apply(2);

        assertThat(sizes()).containsExactly(0, 0, 2);
        assertThat(outcomes).containsExactly("long applied", "short applied");
    }

    /** If all entries fail immediately, as on a closing node, this would loop forever. */
    @Test
    void aFailedEvictionEntryIsProposedAgainOnTheNextTick() {
        log.atOnceMax = 1_000;
        batcher.lead(1, null);
        submit("long", one.batch("SET k " + "x".repeat(2_000)));

        log.proposed.getFirst().run(BUSY);
        submit("short", other.batch("SET k 1"));

        assertThat(sizes()).containsExactly(0);
        batcher.timeOutOverdue();
        assertThat(sizes()).containsExactly(0, 0);
        log.atOnceMax = Long.MAX_VALUE;
        log.apply(1);
        log.apply(2);
        assertThat(outcomes).containsExactly("long applied", "short applied");
    }

    @Test
    void aLargeQueueDoesNotWaitForALargerEntry() {
        batcher.lead(1, null);
        submit("first", one.batch(sets(2 * Batcher.ENOUGH_COMMANDS.standard())));
        submit("few", other.batch(sets(Batcher.ENOUGH_COMMANDS.standard() - 1)));
        assertThat(sizes()).containsExactly(1);

        submit("enough", one.batch(sets(1)));

        assertThat(sizes()).containsExactly(1, 2);
    }

    private static String[] sets(int count) {
        return Collections.nCopies(count, "SET k v").toArray(String[]::new);
    }

    @Test
    void aSecondEntryIsProposedOnceTheQueueIsAsLargeAsTheFirst() {
        batcher.lead(1, null);
        submit("first", one.batch("SET k 1", "SET k 2", "SET k 3"));
        submit("few", other.batch("SET k 4", "SET k 5"));
        assertThat(sizes()).containsExactly(1);

        submit("enough", one.batch("SET k 6"));

        assertThat(sizes()).containsExactly(1, 2);
        submit("less", other.batch("SET k 7"));
        log.apply(0);
        assertThat(sizes()).containsExactly(1, 2);
        log.apply(1);
        assertThat(sizes()).containsExactly(1, 2, 1);
    }

    /**
     * Raft may reject the first and accept the second; the rejected batch would then be applied after it when resent.
     */
    @Test
    void nothingIsProposedBehindAnEntryThatRaftMayReject() {
        batcher.lead(1, null);
        log.isDiskBehind = true;
        submit("first", one.batch("SET k 1"));
        log.isDiskBehind = false;
        submit("second", one.batch("SET k 2"));
        assertThat(sizes()).containsExactly(1);

        log.proposed.getFirst().run(BUSY);

        assertThat(outcomes).containsExactly("first NOT_APPLIED", "second NOT_APPLIED");
    }

    @Test
    void theNextEntryLingersForTheClientsThatTheLastOneAnswered() {
        // So long that only the command count can end the linger.
        Batcher patient = new Batcher(
                tuning, counters, log, AdmissionQueueTest.of(tuning), new Linger(1_000_000_000), NodeClock.ofSystem());
        patient.lead(1, null);
        patient.submit(one.batch("SET k 1", "SET k 2", "SET k 3"), completion("first"));
        patient.submit(other.batch("SET k 4"), completion("waits"));

        log.apply(0);
        patient.submit(one.batch("SET k 5", "SET k 6"), completion("back"));

        assertThat(sizes()).containsExactly(1);
        assertThat(log.later).as("one alarm at a time").hasSize(1);
        patient.submit(one.batch("SET k 7"), completion("last"));
        assertThat(sizes()).containsExactly(1, 3);
    }

    @Test
    void aSteadyStreamLeavesItsCommitIndexToTheNextEntryUnlessAnotherNodeWaitsForIt() {
        // So long that any pause of this thread is short by comparison.
        Batcher patient = new Batcher(
                tuning,
                counters,
                log,
                AdmissionQueueTest.of(tuning),
                new Linger(Integer.MAX_VALUE),
                NodeClock.ofSystem());
        patient.lead(1, null);
        List<Boolean> pushed = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            patient.submit(one.batch("SET k " + i), completion("write", i == 10));
            log.apply(i);
            pushed.add(log.wasLast);
        }

        assertThat(pushed).startsWith(true, true, true).endsWith(false, true, false);

        // An entry sent before a forwarded one was committed does not carry that commit index.
        patient.submit(other.batch("SET k far"), completion("far", true));
        patient.submit(one.batch("SET k near"), completion("near"));
        log.apply(12);
        assertThat(log.wasLast).isFalse();
        log.apply(13);
        assertThat(log.wasLast).isTrue();
    }

    @Test
    void aForwardedWritesCommitIsPushedIfTheNextEntryLingersForItsClient() {
        Batcher patient = new Batcher(
                tuning, counters, log, AdmissionQueueTest.of(tuning), new Linger(1_000_000_000), NodeClock.ofSystem());
        patient.lead(1, null);
        patient.submit(one.batch("SET k 1", "SET k 2", "SET k 3"), completion("far", true));
        patient.submit(other.batch("SET k 4"), completion("waits"));

        log.apply(0);

        assertThat(sizes()).containsExactly(1);
        assertThat(log.wasLast).isTrue();
    }

    @Test
    void theLingerEndsIfClientsDoNotReturn() {
        Batcher patient = new Batcher(
                tuning, counters, log, AdmissionQueueTest.of(tuning), new Linger(100), NodeClock.ofSystem());
        patient.lead(1, null);
        patient.submit(one.batch("SET k 1", "SET k 2", "SET k 3"), completion("first"));
        patient.submit(other.batch("SET k 4"), completion("waits"));
        log.apply(0);

        // Each timer checks again, and sets the next if it fired too early.
        Await.until("the alarm ends it", () -> {
            List.copyOf(log.later).forEach(Runnable::run);
            return sizes().equals(List.of(1, 1));
        });
    }

    @Test
    void readOnlyBatchesAndHalfFullEntriesDoNotLinger() {
        Batcher patient = new Batcher(
                tuning, counters, log, AdmissionQueueTest.of(tuning), new Linger(1_000_000_000), NodeClock.ofSystem());
        patient.lead(1, null);
        patient.submit(one.batch("SET k 1", "SET k 2"), completion("first"));
        log.apply(0);

        patient.submit(one.batch("GET k"), completion("read"));
        assertThat(outcomes).endsWith("read applied");
        patient.submit(one.batch("SET k " + "x".repeat(CommandBatch.BYTES_MAX.standard() / 2)), completion("large"));

        assertThat(sizes()).containsExactly(1, 1);
    }

    @Test
    void anEntryRespectsTheCommandLimitAndALargeBatchGoesAlone() {
        batcher.lead(1, null);
        submit("first", one.batch("SET k 0"));
        submit("second", one.batch("SET k 0"));
        for (int i = 0; i < CommandBatch.COMMANDS_MAX.standard() + 1; i++) {
            submit("small", other.batch("SET k v"));
        }
        submit("large", other.batch("SET k " + "x".repeat(CommandBatch.BYTES_MAX.standard())));
        submit("last", other.batch("SET k v"));

        for (int i = 0; i < 5; i++) {
            log.apply(i);
        }

        assertThat(sizes()).containsExactly(1, 1, CommandBatch.COMMANDS_MAX.standard(), 1, 1, 1);
        assertThat(batcher.waitingBytes()).isPositive();
        log.apply(5);
        assertThat(batcher.waitingBytes()).isZero();
    }

    @Test
    void nothingIsAdmittedBeforeLeadingAndGenesisComesFirst() {
        submit("early", one.batch("SET k v"));
        batcher.lead(1, GENESIS);
        submit("late", other.batch("SET k v"));

        assertThat(log.proposed.getFirst().sections).containsExactly(GENESIS);
        assertThat(log.proposed.getFirst().batches).isEmpty();
        assertThat(sizes())
                .as("a write before the genesis would stop all replicas")
                .containsExactly(0);
        log.apply(0);
        assertThat(sizes()).containsExactly(0, 1);
        assertThat(outcomes).containsExactly("early NOT_APPLIED");
    }

    @Test
    void aGenesisThatFailedIsProposedAgainBeforeAnythingElse() {
        batcher.lead(1, GENESIS);
        submit("write", one.batch("SET k v"));

        log.proposed.getFirst().run(BUSY);

        assertThat(log.proposed)
                .as("where all fail at once, this would never end")
                .hasSize(1);
        batcher.timeOutOverdue();
        assertThat(log.proposed.stream().map(proposal -> proposal.sections))
                .containsExactly(List.of(GENESIS), List.of(GENESIS));
        log.apply(1);
        assertThat(sizes()).containsExactly(0, 0, 1);
        log.apply(2);
        assertThat(outcomes).containsExactly("write applied");
    }

    @Test
    void aGenesisThatFailedAfterItsTermIsNotProposedAgain() {
        batcher.lead(1, GENESIS);
        batcher.stopLeading("test");

        log.proposed.getFirst().run(STEPPED_DOWN);
        batcher.lead(3, null);
        submit("write", one.batch("SET k v"));

        assertThat(log.proposed.stream().map(proposal -> proposal.sections))
                .containsExactly(List.of(GENESIS), List.of());
    }

    /** It may lead again before Raft reports the outcome of its entries. */
    @Test
    void afterAnotherElectionNothingOvertakesWhatIsStillInFlight() {
        batcher.lead(1, null);
        submit("a1", one.batch("SET k v"));
        batcher.stopLeading("test");
        batcher.lead(3, null);

        CommandBatch second = submit("a2", one.batch("SET k v"));
        submit("b1", other.batch("SET k v"));

        assertThat(outcomes).containsExactly("a2 NOT_APPLIED");
        log.proposed.getFirst().run(STEPPED_DOWN);
        second.attempt(1);
        submit("a2 again", second);
        log.apply(1);
        log.apply(2);
        assertThat(outcomes).containsExactly("a2 NOT_APPLIED", "a1 UNKNOWN", "b1 applied", "a2 again applied");
    }

    @Test
    void afterAFailedBatchItsOriginIsRefusedUntilItsNextAttempt() {
        batcher.lead(1, null);
        submit("a1", one.batch("SET k v"));
        submit("b1", other.batch("SET k v"));
        submit("a2", one.batch("SET k v"));
        submit("b2", other.batch("SET k v"));

        log.proposed.getFirst().run(STEPPED_DOWN);
        CommandBatch third = submit("a3", one.batch("SET k v"));
        log.apply(1);

        assertThat(outcomes).containsExactly("a1 UNKNOWN", "a2 NOT_APPLIED", "a3 NOT_APPLIED", "b1 applied");
        assertThat(log.proposed.getLast().batches).hasSize(1);
        third.attempt(1);
        submit("a3 again", third);
        log.apply(2);
        log.apply(3);
        assertThat(outcomes).contains("b2 applied", "a3 again applied");
    }

    @Test
    void afterAnUnacceptableBatchItsOriginIsRefusedUntilItsNextAttempt() {
        batcher.lead(1, null);
        CommandBatch behind = one.batch("SET k 1");

        submit("unfit", CommandBatch.rejection(behind.origin(), 1, "no command has this name"));
        submit("behind", behind);
        behind.attempt(1);
        submit("again", behind);
        log.apply(0);

        assertThat(outcomes).containsExactly("unfit TAKES_NO_WRITES", "behind NOT_APPLIED", "again applied");
    }

    @Test
    void aProposalThatRaftRefusedIsNotApplied() {
        batcher.lead(1, null);
        submit("a1", one.batch("SET k v"));

        log.proposed.getFirst().run(BUSY);

        assertThat(outcomes).containsExactly("a1 NOT_APPLIED");
        assertThat(batcher.isInFlightEmpty()).isTrue();
    }

    @Test
    void aLeaderThatRefusesWritesSaysSoAndReadsContinue() {
        batcher.lead(1, null);
        batcher.rejectWrites("full", false);

        submit("w1", one.batch("SET k v"));
        submit("read", other.batch("GET k"));
        batcher.rejectWrites(null, false);
        submit("w2", other.batch("SET k v"));
        log.apply(0);

        assertThat(outcomes).containsExactly("w1 TAKES_NO_WRITES", "read applied", "w2 applied");
    }

    @Test
    void aLeaderWithLittleSpaceAcceptsOnlyRemovals() {
        batcher.lead(1, null);
        batcher.rejectWrites("full", true);

        submit("del", one.batch("DEL k", "GET k"));
        log.apply(0);
        submit("both", one.batch("DEL k", "SET k v"));

        assertThat(outcomes).containsExactly("del applied", "both TAKES_NO_WRITES");
    }

    @Test
    void queuedWritesAreDroppedOnceSpaceHasRunOut() {
        batcher.lead(1, null);
        submit("first", one.batch("SET a v", "SET b v"));
        submit("queued", one.batch("SET k v"));
        batcher.rejectWrites("full", true);
        log.apply(0);
        assertThat(outcomes).containsExactly("queued NOT_APPLIED", "first applied");
    }

    @Test
    void readOnlyBatchesAreNotProposedButRunAfterTheLastEntryInFlight() {
        batcher.lead(1, null);
        submit("read now", one.batch("GET k"));
        submit("w1", one.batch("SET k v"));
        submit("w2", one.batch("SET k v"));
        log.apply(0);
        submit("read behind", one.batch("GET k"));

        assertThat(sizes()).containsExactly(1, 1);
        assertThat(outcomes).containsExactly("read now applied", "w1 applied");
        log.apply(1);
        assertThat(outcomes).endsWith("w2 applied", "read behind applied");
    }

    @Test
    void readsBetweenWritesKeepTheirPositionInTheEntry() {
        batcher.lead(1, null);
        submit("w1", one.batch("SET k v"));
        submit("w2", one.batch("SET k v"));
        submit("w3", one.batch("SET k v"));
        submit("read", one.batch("GET k"));
        submit("w4", one.batch("SET k v"));

        log.apply(0);

        assertThat(log.proposed.getLast().batches.stream().map(PendingBatch::isReadOnly))
                .containsExactly(false, true, false);
    }

    @Test
    void steppingDownFailsQueuedBatchesAndLeavesTheRestToRaft() {
        batcher.lead(1, null);
        submit("w1", one.batch("SET k v"));
        submit("w2", one.batch("SET k v"));
        submit("queued", one.batch("SET k v"));

        batcher.stopLeading("test");

        assertThat(outcomes).containsExactly("queued NOT_APPLIED");
        log.proposed.forEach(proposal -> proposal.run(STEPPED_DOWN));
        assertThat(outcomes).endsWith("w1 UNKNOWN", "w2 UNKNOWN");
        assertThat(batcher.waitingBytes()).isZero();
    }

    @Test
    void aClosureThatRaftHasLostTimesOutAndIsIgnoredLater() {
        Batcher impatient = new Batcher(
                new StoreTuning(100, 1, 1 << 20, 100, 100, StoreCluster.cadence(1 << 20), 0, 100, 10),
                counters,
                log,
                AdmissionQueueTest.of(tuning),
                new Linger(0),
                NodeClock.ofSystem());
        impatient.lead(1, null);
        impatient.submit(one.batch("SET k v"), new CommandBatch.Completion() {
            @Override
            public void applied(Reply[] replies, long incarnation, long index, boolean isRepetition) {
                outcomes.add("applied");
            }

            @Override
            public void failed(CommandBatch.Outcome outcome, String reason) {
                outcomes.add(outcome.toString());
            }
        });

        Await.until("it is given up", () -> {
            impatient.timeOutOverdue();
            return !outcomes.isEmpty();
        });

        assertThat(outcomes).containsExactly("UNKNOWN");
        log.proposed.getFirst().run(STEPPED_DOWN);
        assertThat(log.proposed.getFirst().claim()).isFalse();
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void anExpiryIsProposedAloneOrWithTheQueuedBatches() {
        batcher.lead(1, null);
        List<String> after = new ArrayList<>();

        batcher.add(ActiveExpiry.EXPIRE, wasApplied -> after.add("expired " + wasApplied));

        assertThat(log.proposed.getLast().sections).containsExactly(ActiveExpiry.EXPIRE);
        assertThat(after).isEmpty();
        log.apply(0);
        assertThat(after).containsExactly("expired true");
        batcher.stopLeading("test");
        batcher.add(ActiveExpiry.EXPIRE, wasApplied -> after.add("not leading " + wasApplied));
        assertThat(after).endsWith("not leading false");
    }

    @Test
    void whilePausedBatchesWait() {
        batcher.lead(1, null);
        batcher.pause(true);
        submit("w", one.batch("SET k v"));
        assertThat(log.proposed).isEmpty();

        batcher.pause(false);

        assertThat(log.proposed).hasSize(1);
    }
}
