// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A log loses power or its process at any step of any change or startup; it always reopens with everything that it
 * acknowledged.
 *
 * <p>{@code -Dseed=123} repeats a run; {@code -Druns=100000} sets the number of runs.
 */
@Tag("scaled")
final class PowerLossSimulationTest {
    private static final int RUNS = Integer.getInteger("runs", Suite.scaled(10, 150));
    private static final int CHANGES = 100;
    private static final int SEGMENT_BYTES = 20_000;

    @Test
    void acknowledgedEntriesSurviveAndRemovedOnesNeverReturn() {
        long first = Suite.firstSeed();
        int interrupted = 0;
        int torn = 0;
        for (long seed = first; seed < first + RUNS; seed++) {
            try {
                Simulation simulation = new Simulation(new Random(new SplittableRandom(seed).nextLong()));
                for (int i = 0; i < CHANGES; i++) {
                    simulation.step();
                }
                interrupted += simulation.interrupted;
                torn += simulation.disk.tornSectors();
            } catch (IOException | AssertionError | RuntimeException failed) {
                throw new AssertionError("seed " + seed, failed);
            }
        }
        assertThat(interrupted).isGreaterThan(5 * RUNS);
        assertThat(torn).isGreaterThan(RUNS);
    }

    /** The full content of a log. */
    private record State(long firstIndex, List<LogRecord> records) {
        long lastIndex() {
            return firstIndex + records.size() - 1;
        }

        @Override
        public String toString() {
            return firstIndex + " to " + lastIndex();
        }
    }

    private interface Change {
        void make() throws IOException;
    }

    private static final class Simulation {
        final PowerLossDisk disk;
        int interrupted;
        private final Random random;
        private State state = new State(1, List.of());
        private long term = 1;
        private SegmentLog log;

        Simulation(Random random) throws IOException {
            this.random = random;
            this.disk = new PowerLossDisk(random);
            this.log = start(List.of(state));
        }

        void step() throws IOException {
            int choice = random.nextInt(20);
            List<LogRecord> records = state.records;
            if (choice < 14) {
                append();
            } else if (choice < 16) {
                int kept = Math.max(0, records.size() - random.nextInt(random.nextBoolean() ? 4 : 40));
                State after = new State(state.firstIndex, records.subList(0, kept));
                term++;
                change(() -> log.truncateAfter(after.lastIndex()), List.of(state, after));
            } else if (choice < 18) {
                int dropped = random.nextInt(records.size() + 3);
                State after = new State(
                        state.firstIndex + dropped, records.subList(Math.min(dropped, records.size()), records.size()));
                change(() -> log.compactBefore(after.firstIndex), List.of(state, after));
            } else if (choice < 19) {
                State after = new State(1 + random.nextLong(state.lastIndex() + 10), List.of());
                term++;
                change(() -> log.reset(after.firstIndex), List.of(state, after));
            } else {
                disk.losePower();
                log = start(List.of(state));
            }
        }

        private void append() throws IOException {
            List<LogRecord> longer = new ArrayList<>(state.records);
            List<State> possible = new ArrayList<>(List.of(state));
            for (int left = 1 + random.nextInt(5); left > 0; left--) {
                longer.add(Records.record(state.firstIndex + longer.size(), term, length()));
                possible.add(new State(state.firstIndex, List.copyOf(longer)));
            }
            change(() -> log.append(longer.subList(state.records.size(), longer.size())), possible);
        }

        /** Mostly a few fixed lengths, so that a new entry often ends exactly where a torn one did. */
        private int length() {
            int choice = random.nextInt(2_000);
            if (choice == 0) {
                return random.nextInt(2_500_000);
            }
            return choice < 60 ? random.nextInt(80_000) : random.nextInt(4) * 479;
        }

        /** @param possible the states that a crash may leave; the last is the result of the completed change */
        private void change(Change change, List<State> possible) throws IOException {
            if (random.nextInt(3) == 0) {
                disk.failAfter(random.nextInt(random.nextBoolean() ? 2 : 9));
            }
            try {
                change.make();
            } catch (PowerLossDisk.Interrupted stopped) {
                interrupted++;
                disk.restart();
                // A process whose disk was briefly full keeps running.
                assertThatThrownBy(() -> log.reset(1)).hasMessageContaining("a write to it has failed");
                assertThat(new State(log.firstIndex(), Records.all(log))).isEqualTo(state);
                crash();
                term++;
                log = start(possible);
                return;
            }
            disk.restart();
            state = possible.getLast();
            assertThat(new State(log.firstIndex(), Records.all(log))).isEqualTo(state);
            assertThat(log.read(state.firstIndex - 1)).isEmpty();
            assertThat(log.read(state.lastIndex() + 1)).isEmpty();
        }

        private void crash() {
            if (random.nextInt(3) == 0) {
                disk.restart();
            } else {
                disk.losePower();
            }
        }

        /** From then on the log must keep what it recovered, because a replica acknowledges that too. */
        private SegmentLog start(List<State> possible) throws IOException {
            while (true) {
                if (random.nextInt(4) == 0) {
                    disk.failAfter(random.nextInt(6));
                }
                List<LogRecord> onRaftEntry = new ArrayList<>();
                try {
                    SegmentLog opened = SegmentLog.open(disk, SEGMENT_BYTES, Runnable::run, onRaftEntry::add);
                    disk.restart();
                    state = new State(opened.firstIndex(), Records.all(opened));
                    assertThat(state).isIn(possible);
                    assertThat(onRaftEntry)
                            .isEqualTo(state.records.stream()
                                    .filter(LogRecord::isRaftInternal)
                                    .toList());
                    return opened;
                } catch (PowerLossDisk.Interrupted stopped) {
                    crash();
                }
            }
        }
    }
}
