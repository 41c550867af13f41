// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Digest;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Batches;
import io.meridian.store.common.StoreEnvironment;
import io.meridian.store.memory.WalkBudget;
import io.meridian.store.time.GroupClock;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All values are replaced during a walk, on a node whose keys use 60 % of its heap. */
final class OldValuesTest {
    private static final int KEYS = 120;
    private static final int VALUE_BYTES = 100_000;
    private static final long HEAP_BYTES = 20_000_000;

    private final WalkBudget memory = new WalkBudget(this::used);
    private final AppliedState state = new AppliedState(
            "here/0",
            AllCommands.TABLE,
            new GroupClock(NodeClock.ofSystem()),
            memory,
            NodeClock.ofSystem(),
            StoreEnvironment.SYSTEM_RANDOM);
    private final EntryWriter entries = new EntryWriter();
    private final AtomicLong maxHeld = new AtomicLong();
    private long index;

    private long used() {
        return state.memoryBytes();
    }

    @BeforeEach
    void begin() {
        memory.heapBytes(HEAP_BYTES);
        entries.begin(1, 1);
        entries.add(new Section.Genesis(1, 1));
        state.apply(++index, entries.finish(), List.of());
    }

    private void apply(String... args) {
        CommandBatch batch = new CommandBatch(1, ++index);
        Batches.write(batch, 0, 0, Args.of(args));
        entries.begin(index, index);
        entries.add(batch);
        state.apply(index, entries.finish(), List.of());
        maxHeld.accumulateAndGet(used() + memory.keptBytes(), Math::max);
    }

    private void writeAll(String letter) {
        for (int key = 0; key < KEYS; key++) {
            apply("SET", "k" + key, letter.repeat(VALUE_BYTES));
        }
    }

    @ParameterizedTest(name = "flushed first: {0}")
    @ValueSource(booleans = {true, false})
    void writesWaitForASlowSnapshotWhichStillFinishes(boolean isFlushed) throws Exception {
        writeAll("a");
        Digest before = new DigestCoordinator(state, NodeClock.ofSystem())
                .now(() -> 0, Duration.ZERO)
                .value();
        SnapshotCursor cursor = state.beginSnapshot().orElseThrow();
        Thread writer = Thread.ofPlatform().daemon().start(() -> {
            if (isFlushed) {
                apply("FLUSHALL");
            }
            writeAll("b");
        });

        Digest.Sum sum = new Digest.Sum();
        boolean hasMore = true;
        while (hasMore) {
            while (writer.isAlive() && writer.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait(); // the walk advances only when the writer is blocked
            }
            hasMore = state.walks().take(() -> cursor.take(SnapshotCursor.BLOCK_BYTES));
            cursor.digest(sum);
        }
        state.close(cursor);

        assertThat(writer.join(Duration.ofSeconds(30))).isTrue();
        assertThat(sum.digest()).isEqualTo(before);
        assertThat(maxHeld.get()).isBetween(HEAP_BYTES * 3 / 4, HEAP_BYTES * 3 / 4 + 2 * VALUE_BYTES);
        assertThat(memory.keptBytes()).isZero();
    }

    @Test
    void anExportIsCancelledInsteadOfBlockingWrites() {
        writeAll("a");
        try (DatabaseWalk export = new DatabaseWalk(state, state.beginWalk(0).orElseThrow())) {
            writeAll("b");

            assertThatThrownBy(export::take).hasMessageContaining("no memory to keep what was changed");
        }
        assertThat(maxHeld.get()).isLessThan(HEAP_BYTES * 3 / 4 + 2 * VALUE_BYTES);
    }

    private void pushParts() {
        for (int i = 0; i < KEYS; i++) {
            apply("RPUSH", "parts", "a".repeat(VALUE_BYTES));
        }
    }

    @Test
    void anExportIsCancelledBeforeItsDatabaseDecodesALargeValue() {
        pushParts();
        try (DatabaseWalk export = new DatabaseWalk(state, state.beginWalk(0).orElseThrow())) {
            state.walks().awaitEndBeforeLoading(1, HEAP_BYTES / 2);
            state.walks().awaitEndBeforeLoading(0, VALUE_BYTES);
            export.check();

            state.walks().awaitEndBeforeLoading(0, HEAP_BYTES / 2);

            assertThatThrownBy(export::check).hasMessageContaining("a large key");
        }
    }

    @Test
    void aLargeValueIsDecodedOnlyOnceAnExportHasReleasedItsParts() throws InterruptedException {
        pushParts();
        Thread applier;
        try (DatabaseWalk export = new DatabaseWalk(state, state.beginWalk(0).orElseThrow())) {
            assertThat(export.take()).isTrue();

            applier = Thread.ofPlatform().daemon().start(() -> state.walks().awaitEndBeforeLoading(0, HEAP_BYTES / 2));

            Await.until(
                    "it waits or ends", () -> !applier.isAlive() || applier.getState() == Thread.State.TIMED_WAITING);
            assertThat(applier.isAlive()).isTrue();
        }
        assertThat(applier.join(Duration.ofSeconds(30))).isTrue();
    }

    @Test
    void aSnapshotThatHangsIsCancelled() {
        writeAll("a");
        SnapshotCursor cursor = state.beginSnapshot().orElseThrow();

        writeAll("b");

        assertThatThrownBy(() -> state.walks().take(() -> cursor.take(1))).hasMessageContaining("made no progress");
        state.close(cursor);
        Await.until("the next one can begin", () -> state.beginSnapshot().isPresent());
    }

    @Test
    void aFewPushesToAHugeListCountForLittle() {
        for (int i = 0; i < KEYS; i++) {
            apply("RPUSH", "list", "a".repeat(VALUE_BYTES));
        }
        try (DatabaseWalk export = new DatabaseWalk(state, state.beginWalk(0).orElseThrow())) {
            apply("RPUSH", "list", "b");
            apply("RPUSH", "list", "c");

            assertThat(memory.keptBytes()).isLessThan(HEAP_BYTES / 20);
            assertThat(export.take()).isTrue();
        }
    }
}
