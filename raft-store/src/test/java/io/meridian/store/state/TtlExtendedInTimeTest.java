// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.testing.Batches;
import io.meridian.store.common.StoreEnvironment;
import io.meridian.store.memory.WalkBudget;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.store.time.GroupClock;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write extends a key's TTL in time but is applied long after the old expiry; no read may report the key as gone. */
final class TtlExtendedInTimeTest {
    private static final Bytes KEY = Bytes.of("k");
    private static final long EXPIRY_MILLIS = 700;
    private static final Reply UNSETTLED = new Reply.Int(-1);
    private static final Query LOOK =
            keys -> keys.exists(KEY) ? Reply.OK : keys.sawUnconfirmedExpiry() ? UNSETTLED : Reply.NIL;

    private final AtomicLong nanos = new AtomicLong();
    private final GroupClock clock = new GroupClock(new NodeClock(nanos::get, InstantSource.system()));
    private final AppliedState state = new AppliedState(
            "here/0",
            AllCommands.TABLE,
            clock,
            new WalkBudget(() -> 0),
            NodeClock.ofSystem(),
            StoreEnvironment.SYSTEM_RANDOM);
    private final EntryWriter entries = new EntryWriter();

    @BeforeEach
    void setAnExpiringKey() {
        clock.follow(0, 0);
        entries.begin(0, 1);
        entries.add(new Section.Genesis(1, 1));
        state.apply(1, entry(1, "SET", "k", "v", "PX", Long.toString(EXPIRY_MILLIS)), List.of());
    }

    private Bytes entry(long sequence, String... args) {
        CommandBatch batch = new CommandBatch(1, sequence);
        Batches.write(batch, 0, 0, Args.of(args));
        entries.add(batch);
        return entries.finish();
    }

    private void pass(long millis) {
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private Reply answer(Query query) {
        return state.answer(0, 0, query, _ -> {});
    }

    @Test
    void aSlowQuerySeesKeysAsOfItsStart() {
        Reply slow = answer(keys -> {
            pass(2_000);
            return LOOK.on(keys);
        });

        assertThat(slow).isEqualTo(Reply.OK);
        assertThat(answer(LOOK)).isEqualTo(Reply.NIL);
    }

    @Test
    void timeSettlesNoExpiryWhileAnEntryWaitsForALongRead() {
        entries.begin(100, 2);
        Bytes keeps = entry(2, "PERSIST", "k");
        pass(2_000);
        Thread applier = Thread.ofPlatform().daemon().unstarted(() -> state.apply(2, keeps, List.of()));

        Reply meanwhile = state.read(_ -> {
            applier.start();
            Await.until("it waits for the lock", () -> applier.getState() == Thread.State.WAITING);
            return answer(LOOK);
        });

        assertThat(meanwhile).isEqualTo(UNSETTLED);
        Await.until("the key is kept", () -> answer(LOOK).equals(Reply.OK));
    }

    /** It reads the clock only when it meets the key, so it must check for a waiting entry at that point. */
    @Test
    void aDelayedShortQuerySettlesNoExpiryWhileAnEntryWaits() {
        entries.begin(100, 2);
        Bytes keeps = entry(2, "PERSIST", "k");
        Thread applier = Thread.ofPlatform().daemon().unstarted(() -> state.apply(2, keeps, List.of()));

        Reply meanwhile = answer(new Query() {
            @Override
            public boolean isShort() {
                return true;
            }

            @Override
            public Reply on(KeyspaceView keys) {
                applier.start();
                Await.until("it waits for the lock", () -> applier.getState() == Thread.State.WAITING);
                pass(2_000);
                return LOOK.on(keys);
            }
        });

        assertThat(meanwhile).isEqualTo(UNSETTLED);
    }

    /** The entry that extends the key may be next. */
    @ParameterizedTest
    @ValueSource(strings = {"begins a snapshot", "loads one", "lets go"})
    void timeSettlesNoExpiryWhileTheApplierIsBlocked(String what) {
        pass(2_000);
        Thread applier = Thread.ofPlatform().daemon().unstarted(() -> {
            switch (what) {
                case "begins a snapshot" -> state.close(state.beginSnapshot().orElseThrow());
                case "loads one" -> state.replace(GroupState.initialized(AllCommands.TABLE, 1, 1), 2);
                default -> state.release();
            }
        });

        Reply meanwhile = state.read(_ -> {
            applier.start();
            Await.until("it waits for the lock", () -> applier.getState() == Thread.State.WAITING);
            return answer(LOOK);
        });

        assertThat(meanwhile).isEqualTo(UNSETTLED);
    }

    @Test
    void readsQueuedBehindAnEntrySeeKeysAsOfTheirArrival() {
        pass(EXPIRY_MILLIS - 1);
        CommandBatch batch = new CommandBatch(2, 1);
        batch.read(0, 0, LOOK);
        PendingBatch reads = new PendingBatch(batch, AppliedStateTest.NOBODY, System.nanoTime());
        Await.until("they have waited", () -> reads.waitedMillis(System.nanoTime()) > 400);
        pass(400);

        assertThat(state.answerNow(reads, 1, new ScriptBudget())).isTrue();

        assertThat(reads.replies).containsExactly(Reply.OK);
    }
}
