// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.testing.Batches;
import io.meridian.store.common.StoreEnvironment;
import io.meridian.store.lock.GroupLock;
import io.meridian.store.memory.WalkBudget;
import io.meridian.store.time.GroupClock;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** While a script runs, other databases can be read, and its own cannot. */
final class ReadsBesideScriptsTest {
    private static final int NOISY = 0;
    private static final int NEIGHBOUR = 1;
    private static final int THIRD = 2;
    private static final int CREATED = 70_000;
    private static final Query SIZE = keys -> Reply.Int.of(keys.size());

    private final GroupClock clock = new GroupClock(new NodeClock(() -> 0, InstantSource.system()));
    private final AppliedState state = new AppliedState(
            "here/0",
            AllCommands.TABLE,
            clock,
            new WalkBudget(() -> 0),
            NodeClock.ofSystem(),
            StoreEnvironment.SYSTEM_RANDOM);
    private final EntryWriter entries = new EntryWriter();
    private final CountDownLatch halfway = new CountDownLatch(1);
    private final CompletableFuture<Boolean> mayFinish = new CompletableFuture<>();

    @BeforeEach
    void start() {
        clock.follow(0, 0);
        entries.begin(0, 1);
        entries.add(new Section.Genesis(1, 1));
        CommandBatch first = new CommandBatch(1, 1);
        Batches.write(first, NEIGHBOUR, 0, Args.of("SET", "k", "v"));
        Batches.write(first, NEIGHBOUR, 1, Args.of("SET", "brief", "v", "PX", "50"));
        entries.add(first);
        state.apply(1, entries.finish(), List.of());
    }

    @AfterEach
    void finish() {
        mayFinish.complete(true);
    }

    /** Holds a script of the noisy database at its first read of a missing key. */
    private void holdAtKeyMiss() {
        state.interest(new Effects.Interest() {
            @Override
            public boolean wantsAny(int database) {
                return false;
            }

            @Override
            public boolean wantsAll(int database) {
                return false;
            }

            @Override
            public boolean wantsKey(Effects.Name key) {
                return false;
            }

            @Override
            public boolean isOptedIn(int database, KeyEvent event) {
                return database == NOISY;
            }

            @Override
            public void keyMissed(Effects.Change miss) {
                halfway.countDown();
                mayFinish.join();
            }
        });
    }

    private CompletableFuture<Void> apply(CommandBatch batch) {
        entries.begin(100, 2);
        entries.add(batch);
        Bytes entry = entries.finish();
        return CompletableFuture.runAsync(
                () -> state.apply(2, entry, List.of()), Thread.ofPlatform().daemon()::start);
    }

    private CompletableFuture<Void> runToHalfway() throws InterruptedException {
        holdAtKeyMiss();
        CommandBatch batch = new CommandBatch(1, 2);
        Batches.write(batch, THIRD, 0, Args.of("SET", "k", "v"));
        String script = "redis.call('SET', 'a', 1) redis.call('GET', 'missing') redis.call('SET', 'b', 1)";
        Batches.write(batch, NOISY, 0, Args.of("EVAL", script, "0"));
        CompletableFuture<Void> applied = apply(batch);
        assertThat(halfway.await(1, TimeUnit.MINUTES)).isTrue();
        return applied;
    }

    private @Nullable Reply trySize(int database) {
        return state.tryAnswer(database, 0, SIZE, _ -> {});
    }

    @Test
    void onlyOtherDatabasesAreReadHalfwayThroughAScript() throws InterruptedException {
        CompletableFuture<Void> applied = runToHalfway();

        assertThat(trySize(NEIGHBOUR)).isEqualTo(Reply.ONE);
        assertThat(state.answer(NEIGHBOUR, 0, SIZE, _ -> {})).isEqualTo(Reply.ONE);
        assertThat(trySize(NOISY)).isNull();
        assertThat(state.tryRead(group -> group.size())).isEmpty();

        mayFinish.complete(true);
        applied.join();
        assertThat(trySize(NOISY)).isEqualTo(Reply.Int.of(2));
    }

    @Test
    void aReadReportsTheRunningEntryOnlyIfItHasTouchedTheDatabase() throws InterruptedException {
        CompletableFuture<Void> applied = runToHalfway();

        assertThat(state.visibleIndex(NEIGHBOUR)).isEqualTo(1);
        assertThat(trySize(THIRD)).isEqualTo(Reply.ONE);
        assertThat(state.visibleIndex(THIRD)).isEqualTo(2);

        mayFinish.complete(true);
        applied.join();
        assertThat(state.visibleIndex(NEIGHBOUR)).isEqualTo(2);
    }

    @Test
    void aDeferredQueryRunsOnceTheBypassOpensAndTheScriptsOwnWaits() {
        GroupLock lock = state.lock();
        CompletableFuture<Reply> own = new CompletableFuture<>();
        CompletableFuture<Reply> other = new CompletableFuture<>();
        long stamp = lock.lockExclusively();
        assertThat(lock.readSoon(NOISY, () -> trySize(NOISY), Runnable::run, own::complete))
                .isFalse();
        assertThat(lock.readSoon(NEIGHBOUR, () -> trySize(NEIGHBOUR), Runnable::run, other::complete))
                .isFalse();

        lock.openBypass(NOISY);
        assertThat(other.join()).isEqualTo(Reply.ONE);
        assertThat(own).isNotDone();
        assertThat(lock.isBypassWanted()).isFalse();

        lock.closeBypass();
        lock.unlockExclusive(stamp);
        assertThat(own.join()).isEqualTo(Reply.ZERO);
    }

    /** Another replica at the reported index could still show the key. */
    @Test
    void anEntryThatIsNotReportedConfirmsNoExpiry() throws InterruptedException {
        CompletableFuture<Void> applied = runToHalfway();
        Query isUnconfirmed = keys -> isHiddenUnconfirmed(keys) ? Reply.ONE : Reply.ZERO;

        assertThat(state.tryAnswer(NEIGHBOUR, 1, isUnconfirmed, _ -> {})).isEqualTo(Reply.ONE);

        mayFinish.complete(true);
        applied.join();
        assertThat(state.tryAnswer(NEIGHBOUR, 1, isUnconfirmed, _ -> {})).isEqualTo(Reply.ZERO);
    }

    private static boolean isHiddenUnconfirmed(KeyspaceView keys) {
        return !keys.exists(Bytes.of("brief")) && keys.sawUnconfirmedExpiry();
    }

    private void pauseFor(KeyspaceView keys, Runnable writer) {
        Thread.ofPlatform().daemon().start(writer);
        Await.until("a writer waits", () -> state.lock().isWriterWaiting());
        Objects.requireNonNull(keys.pause()).letWritesPass();
    }

    @Test
    void onlyALongQueryOfACreatedDatabaseLetsAnEntryPass() {
        CommandBatch batch = new CommandBatch(1, 2);
        Batches.write(batch, NEIGHBOUR, 0, Args.of("DEL", "k"));
        Query pausing = keys -> {
            assertThat(keys.numbered(0).pause())
                    .as("in a transaction or script")
                    .isNull();
            pauseFor(keys, () -> apply(batch).join());
            return Reply.Int.of(state.appliedIndex());
        };

        assertThat(state.answer(CREATED, 0, pausing, _ -> {})).isEqualTo(Reply.Int.of(2));
        assertThat(state.answer(NOISY, 0, keys -> keys.pause() == null ? Reply.OK : Reply.NIL, _ -> {}))
                .isEqualTo(Reply.OK);
    }

    @Test
    void aPausedQueryDoesNotContinueOnAReplacedState() {
        Query pausing = keys -> {
            pauseFor(keys, () -> state.replace(GroupState.initialized(AllCommands.TABLE, 1, 1), 5));
            return Reply.OK;
        };

        assertThat(state.answer(CREATED, 0, pausing.answering(), _ -> {})).isEqualTo(Errors.KEYS_MOVING);
    }

    @Test
    void noReaderSeesHalfAScriptWhileTwoDatabasesTakeTurns() {
        CommandBatch batch = new CommandBatch(1, 2);
        String script = "for i = 1, 100 do redis.call('SET', ARGV[1] .. ':' .. i, 1) end";
        for (int i = 0; i < 400; i++) {
            Batches.write(batch, i % 2 == 0 ? NOISY : THIRD, 0, Args.of("EVAL", script, "0", "run" + i));
        }

        CompletableFuture<Void> applied = apply(batch);
        for (int i = 0; !applied.isDone(); i++) {
            if (trySize(i % 2 == 0 ? NOISY : THIRD) instanceof Reply.Int size) {
                assertThat(size.value() % 100).isZero();
            }
        }

        applied.join();
        assertThat(trySize(NOISY)).isEqualTo(Reply.Int.of(20_000));
    }
}
