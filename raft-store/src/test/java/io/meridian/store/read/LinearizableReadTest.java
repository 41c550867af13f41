// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.Replica.ReadCompletion;
import io.meridian.engine.entry.Replica.ReadPosition;
import io.meridian.store.read.LinearizableRead.Attempt;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class LinearizableReadTest {
    private final ExpiredKey state = new ExpiredKey();
    private final List<Object> results = new ArrayList<>();

    @Test
    void aReadThatMetAnExpiredKeyRunsAgainAfterItsRemoval() {
        state.removals = List.of(true);

        read();

        assertThat(state.attempts).isEqualTo(2);
        assertThat(results).containsExactly(Reply.NIL);
    }

    /** Like a leader that temporarily accepts no entries: immediate retries would fail until the read's deadline. */
    @Test
    void aFailedRemovalIsNotRetriedImmediately() {
        state.removals = List.of(false, true);

        read();

        assertThat(state.attempts).isEqualTo(1);
        assertThat(results).containsExactly("failed: a key has expired, and its removal failed");
    }

    private void read() {
        new LinearizableRead(
                        state,
                        0,
                        0,
                        _ -> Reply.NIL,
                        Runnable::run,
                        new ReadCompletion() {
                            @Override
                            public void done(Reply reply, ReadPosition shown) {
                                results.add(reply);
                            }

                            @Override
                            public void failed(String reason) {
                                results.add("failed: " + reason);
                            }
                        },
                        Long.MAX_VALUE / 2 + System.nanoTime(),
                        NodeClock.ofSystem())
                .confirmed(new ReadIndexes.Indexes(1, 1, ""));
    }

    /** So many keys expire that every attempt meets one, unless it runs as of an entry's time. */
    private static final class ExpiredKey implements LinearizableRead.State {
        private List<Boolean> removals = List.of();
        private int asked;
        private int attempts;

        @Override
        public @Nullable String failure() {
            return null;
        }

        @Override
        public Attempt attempt(int database, int number, Query query, long sinceMillis) {
            attempts++;
            // Another key has expired meanwhile.
            return new Attempt(Reply.NIL, new ReadPosition(1, 7, true, 0), sinceMillis == 0, 7, 5);
        }

        @Override
        public void whenApplied(long index, Consumer<Boolean> action) {
            action.accept(true);
        }

        @Override
        public <T> void readSoon(Supplier<T> reads, Executor back, Consumer<T> then) {
            then.accept(reads.get());
        }

        @Override
        public void afterExpiry(int database, long index, Consumer<Boolean> action) {
            action.accept(removals.get(asked++));
        }
    }
}
