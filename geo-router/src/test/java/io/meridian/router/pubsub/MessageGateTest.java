// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.Effects.Effect;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** A database has moved from us/0 to eu/0, and the local replica of us/0 has not applied the fence yet. */
final class MessageGateTest {
    private static final Effect CHANGE =
            new Effects.Change(0, 0, Effects.Scope.KEY, Bytes.of("k"), KeyEvent.NONE, Effects.Writer.NONE);

    private final ExecutorService applier = Executors.newSingleThreadExecutor();
    private final EngineReplica old = new EngineReplica("us/0", "here", applier);
    private final Layout layout = Layout.first("us/0")
            .moved(Bytes.EMPTY, "eu/0")
            .with(new Layout.Fence("us/0", EngineReplica.INCARNATION, old.appliedIndex() + 1, 0))
            .with(new Layout.Fence("eu/0", EngineReplica.INCARNATION, old.appliedIndex() + 1, 0));
    private final Map<Integer, KeyOwnership> ownerships =
            Map.of(0, new KeyOwnership("eu/0", layout, layout, KeyOwnership.Stage.SETTLED, 1, 0));
    private final BlockingQueue<Effect> delivered = new LinkedBlockingQueue<>();
    private final Semaphore missed = new Semaphore(0);
    private final MessageGate gate =
            new MessageGate(_ -> Optional.of(old), fence -> fence, delivered::addAll, _ -> missed.release(), 60_000);

    @AfterEach
    void close() {
        old.close();
    }

    private static Effect message(int database, String content) {
        return new Effects.Message(database, Effects.Kind.CHANNEL, Bytes.of("news"), Bytes.of(content));
    }

    @Test
    void onlyTheMovedDatabasesMessagesWaitForTheFence() throws InterruptedException {
        gate.accept("eu/0", List.of(message(0, "a"), CHANGE, message(1, "other")), ownerships);
        gate.accept("eu/0", List.of(message(0, "b")), ownerships);
        assertThat(delivered).containsExactly(CHANGE, message(1, "other"));
        delivered.clear();

        old.applyOne();

        assertThat(delivered.poll(60, TimeUnit.SECONDS)).isEqualTo(message(0, "a"));
        gate.accept("eu/0", List.of(message(0, "c")), ownerships);
        assertThat(delivered).containsExactly(message(0, "b"), message(0, "c"));
    }

    /** A replica publishes an entry's index shortly before its effects. */
    @Test
    void messageInTheFencesEntryIsDeliveredFirst() throws InterruptedException {
        Replica beforeEffects = (Replica) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Replica.class},
                (_, method, arguments) -> method.getName().equals("appliedIndex")
                        ? old.appliedIndex() + 1
                        : method.invoke(old, arguments));
        MessageGate ahead =
                new MessageGate(_ -> Optional.of(beforeEffects), fence -> fence, delivered::addAll, _ -> {}, 60_000);

        ahead.accept("eu/0", List.of(message(0, "new")), ownerships);
        ahead.accept("us/0", List.of(message(0, "old")), Map.of());
        old.applyOne();

        assertThat(delivered.poll(60, TimeUnit.SECONDS)).isEqualTo(message(0, "old"));
        assertThat(delivered.poll(60, TimeUnit.SECONDS)).isEqualTo(message(0, "new"));
    }

    @Test
    void gapIsReportedOnceIfTheFenceNeverArrives() throws Exception {
        gate.accept("eu/0", List.of(message(0, "a")), ownerships);

        applier.submit(() -> old.timeOutWaits(60_000)).get();

        assertThat(missed.availablePermits()).isOne();
        gate.accept("eu/0", List.of(message(0, "b")), ownerships);
        assertThat(delivered).containsExactly(message(0, "b"));
    }

    @Test
    void startingReplicaIsWaitedFor() throws InterruptedException {
        old.serve(false);
        gate.accept("eu/0", List.of(message(0, "new")), ownerships);
        old.serve(true);
        gate.accept("us/0", List.of(message(0, "old")), Map.of());
        old.applyOne();

        assertThat(delivered.poll(60, TimeUnit.SECONDS)).isEqualTo(message(0, "old"));
        assertThat(delivered.poll(60, TimeUnit.SECONDS)).isEqualTo(message(0, "new"));
    }

    @Test
    void gapIsReportedIfTheReplicaPassesTheFenceBeforeItHasCaughtUp() throws InterruptedException {
        old.serve(false);
        gate.accept("eu/0", List.of(message(0, "new")), ownerships);

        old.applyOne();

        assertThat(missed.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
        assertThat(delivered).isEmpty();
    }

    @Test
    void gapIsReportedIfTheFencesIndexIsThatOfALostEntry() throws InterruptedException {
        Layout afterFailover = layout.with(
                        new Layout.Fence("us/0", EngineReplica.INCARNATION, old.appliedIndex() + 1, 7))
                .with(new Layout.Fence("eu/0", EngineReplica.INCARNATION, 1, 0));
        KeyOwnership moved = new KeyOwnership("eu/0", afterFailover, afterFailover, KeyOwnership.Stage.SETTLED, 1, 0);
        gate.accept("eu/0", List.of(message(0, "new")), Map.of(0, moved));

        old.applyOne();

        assertThat(missed.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
        assertThat(delivered).isEmpty();
    }

    @Test
    void oldMessagesAreDroppedOnceLaterOnesHaveOvertakenThem() throws Exception {
        gate.accept("eu/0", List.of(message(0, "dropped")), ownerships);
        applier.submit(() -> old.timeOutWaits(60_000)).get();
        gate.accept("eu/0", List.of(message(0, "new")), ownerships);

        gate.accept("us/0", List.of(message(0, "old"), CHANGE, message(1, "other")), Map.of());
        old.applyOne();
        applier.submit(() -> {}).get();
        gate.accept("us/0", List.of(message(0, "with the fence")), Map.of());
        old.applyOne();
        applier.submit(() -> {}).get();
        gate.accept("us/0", List.of(message(0, "behind the fence")), Map.of());

        assertThat(delivered)
                .containsExactly(message(0, "new"), CHANGE, message(1, "other"), message(0, "behind the fence"));
    }

    @Test
    void oldGroupsMessagesAfterAFailoverAreNotDropped() throws Exception {
        AtomicLong keptIndex = new AtomicLong(Long.MAX_VALUE);
        MessageGate failingOver = new MessageGate(
                _ -> Optional.of(old),
                fence -> new Layout.Fence(
                        fence.group(), fence.incarnation(), Math.min(fence.index(), keptIndex.get()), fence.epoch()),
                delivered::addAll,
                _ -> {},
                60_000);
        failingOver.accept("eu/0", List.of(message(0, "dropped")), ownerships);
        applier.submit(() -> old.timeOutWaits(60_000)).get();

        keptIndex.set(old.appliedIndex());
        old.applyOne();
        applier.submit(() -> {}).get();
        failingOver.accept("us/0", List.of(message(0, "at the index of the lost fence")), Map.of());

        assertThat(delivered).containsExactly(message(0, "at the index of the lost fence"));
    }

    @Test
    void oldMessagesAreDroppedIfTheirStoppedReplicaResumes() {
        old.degrade("has no space");
        gate.accept("eu/0", List.of(message(0, "new")), ownerships);

        gate.accept("us/0", List.of(message(0, "old")), Map.of());

        assertThat(delivered).containsExactly(message(0, "new"));
    }

    @Test
    void sourceGroupsMessagesAreNotHeld() {
        gate.accept(
                "us/0",
                List.of(message(0, "a")),
                Map.of(0, new KeyOwnership("us/0", layout, layout, KeyOwnership.Stage.SETTLED, 1, 0)));

        assertThat(delivered).containsExactly(message(0, "a"));
    }

    @Test
    void messagesAreDroppedWhenTooManyAreHeld() {
        gate.accept("eu/0", List.of(message(0, "x".repeat(17 << 20))), ownerships);

        assertThat(missed.availablePermits()).isOne();
        assertThat(delivered).isEmpty();
    }

    /** The database has moved on from eu/0 to ap/0. */
    @Nested
    final class AfterASecondMove {
        private final ManualTime time = new ManualTime();
        private final EngineReplica first = new EngineReplica("us/0", "here", time.loop());
        private final EngineReplica second = new EngineReplica("eu/0", "here", time.loop());
        private final Layout last = layout.moved(Bytes.EMPTY, "ap/0")
                .with(new Layout.Fence("eu/0", EngineReplica.INCARNATION, 1, 0))
                .with(new Layout.Fence("ap/0", EngineReplica.INCARNATION, 1, 0));
        private final Map<Integer, KeyOwnership> ofThird =
                Map.of(0, new KeyOwnership("ap/0", last, last, KeyOwnership.Stage.SETTLED, 1, 0));
        private final MessageGate ofNode = new MessageGate(
                group -> Optional.of(group.equals("us/0") ? first : second),
                fence -> fence,
                delivered::addAll,
                _ -> missed.release(),
                60_000);

        @Test
        void thirdGroupAlsoWaitsForTheFirst() {
            reachFence(second);
            ofNode.accept("ap/0", List.of(message(0, "m3")), ofThird);
            ofNode.accept("us/0", List.of(message(0, "m1")), Map.of());
            reachFence(first);

            assertThat(delivered).containsExactly(message(0, "m1"), message(0, "m3"));
        }

        @Test
        void olderMessagesPassFirstEvenIfNewerOnesWereHeldLonger() {
            ofNode.accept("ap/0", List.of(message(0, "m3")), ofThird);
            ofNode.accept("eu/0", List.of(message(0, "m2")), ownerships);
            reachFence(second);
            ofNode.accept("us/0", List.of(message(0, "m1")), Map.of());
            reachFence(first);

            assertThat(delivered).containsExactly(message(0, "m1"), message(0, "m2"), message(0, "m3"));
        }

        private void reachFence(EngineReplica replica) {
            replica.applyOne();
            time.settle();
        }
    }
}
