// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import static io.meridian.store.segment.TestOwner.DATABASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.store.log.PowerLossDisk;
import io.meridian.testkit.Suite;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A replica loses power or its process at any step of an append, a snapshot, a repair or a deletion, and just after a
 * snapshot install. It serves no wrong byte, knows what it lacks, and lacks only what an install has skipped.
 *
 * <p>{@code -Dseed=123} repeats a run; {@code -Druns=100000} sets the number of runs.
 */
@Tag("scaled")
final class SegmentPowerLossSimulationTest {
    private static final int RUNS = Integer.getInteger("runs", Suite.scaled(5, 150));
    private static final int STEPS = 100;

    @Test
    void appliedBatchesSurviveAndNoWrongByteIsServed() {
        long first = Suite.firstSeed();
        int torn = 0;
        int repairs = 0;
        for (long seed = first; seed < first + RUNS; seed++) {
            try {
                Simulation simulation = new Simulation(new Random(new SplittableRandom(seed).nextLong()));
                for (int i = 0; i < STEPS; i++) {
                    simulation.step();
                }
                torn += simulation.disk.tornSectors();
                repairs += simulation.repairs;
            } catch (IOException | AssertionError | RuntimeException failed) {
                throw new AssertionError("seed " + seed, failed);
            }
        }
        assertThat(torn).isGreaterThan(RUNS);
        assertThat(repairs).isGreaterThan(RUNS);
    }

    /** A committed entry, with the segments that the state names after it. */
    private record Entry(List<SegmentAppend> appends, Map<Long, Segment> named) {}

    private static final class Simulation {
        final PowerLossDisk disk;
        int repairs;
        private final Random random;
        private final AtomicLong nanos = new AtomicLong();
        private final TestOwner owner = new TestOwner();
        private final Map<Long, TestSegment> truth = new TreeMap<>();
        private final List<Entry> log = new ArrayList<>();
        /** The segments that an install has left incomplete or unsynced. */
        private final Set<Long> mayBeMissing = new HashSet<>();

        private Map<Long, Segment> snapshot = Map.of();
        private long lastId;
        private SegmentFolder folder;

        Simulation(Random random) throws IOException {
            this.random = random;
            this.disk = new PowerLossDisk(random);
            this.folder = start();
        }

        void step() throws IOException {
            if (random.nextInt(5) == 0) {
                disk.failAfter(random.nextInt(8));
            }
            boolean hasCrashed = random.nextInt(10) == 0;
            try {
                change();
            } catch (IOException failed) {
                requireInjected(failed);
                hasCrashed = true;
            }
            if (hasCrashed) {
                folder = start();
            }
            disk.restart();
            check();
        }

        private static void requireInjected(IOException failed) throws IOException {
            if (!(failed instanceof PowerLossDisk.Interrupted
                    || failed.getCause() instanceof PowerLossDisk.Interrupted)) {
                throw failed;
            }
        }

        private void change() throws IOException {
            int choice = random.nextInt(20);
            if (choice < 12) {
                apply(folder, commit());
            } else if (choice < 14) {
                folder.sync();
                compactLog();
            } else if (choice < 15) {
                install();
            } else if (choice < 17) {
                repair();
            } else {
                disk.restart(); // Background work only logs its failures.
                nanos.addAndGet(FolderReconciler.KEPT_NANOS);
                folder.tick(Runnable::run);
            }
        }

        private Entry commit() {
            if (truth.size() > 3) {
                truth.remove(anySegment().segment.id());
            }
            if (truth.isEmpty() || random.nextInt(5) == 0) {
                truth.put(++lastId, new TestSegment(lastId));
            }
            List<SegmentAppend> appends = new ArrayList<>();
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                appends.add(anySegment().append(random, random.nextInt(1_500)));
            }
            Map<Long, Segment> named = new TreeMap<>();
            truth.forEach((id, segment) -> named.put(id, segment.segment));
            log.add(new Entry(appends, named));
            return log.getLast();
        }

        private TestSegment anySegment() {
            return List.copyOf(truth.values()).get(random.nextInt(truth.size()));
        }

        private void apply(SegmentFolder to, Entry entry) throws IOException {
            name(entry.named);
            to.writer().write(entry.appends);
        }

        private void name(Map<Long, Segment> segments) {
            owner.named.clear();
            owner.named.putAll(segments);
        }

        private void compactLog() {
            snapshot = Map.copyOf(owner.named);
            log.clear();
        }

        private void install() {
            name(commit().named);
            log.forEach(entry -> entry.appends.forEach(
                    append -> mayBeMissing.add(append.before().id())));
            compactLog();
            folder.stateReplaced();
        }

        private void repair() throws IOException {
            for (MissingSegment missing : folder.missing().orElseThrow()) {
                folder.repair(DATABASE, missing.segment(), truthOf(missing.segment())::bytes);
                repairs++;
            }
            assertThat(folder.missing().orElseThrow()).isEmpty();
            if (random.nextBoolean()) {
                folder.sync();
                mayBeMissing.clear();
            }
        }

        private TestSegment truthOf(Segment segment) {
            return Objects.requireNonNull(truth.get(segment.id()));
        }

        /** Crashes, loads the snapshot and replays the log, which may crash again. */
        private SegmentFolder start() throws IOException {
            while (true) {
                if (random.nextInt(3) == 0) {
                    disk.restart();
                } else {
                    disk.losePower();
                }
                SegmentFolder opened = new SegmentFolder(
                        disk, owner, new AtomicLong(), new NodeClock(nanos::get, InstantSource.system()));
                opened.open();
                name(snapshot);
                if (random.nextInt(4) == 0) {
                    disk.failAfter(random.nextInt(6));
                }
                try {
                    for (Entry entry : log) {
                        apply(opened, entry);
                    }
                    return opened;
                } catch (IOException failed) {
                    requireInjected(failed);
                }
            }
        }

        private void check() throws IOException {
            List<Long> missing = folder.missing().orElseThrow().stream()
                    .map(segment -> segment.segment().id())
                    .toList();
            assertThat(mayBeMissing).containsAll(missing);
            for (Segment segment : owner.named.values()) {
                Bytes expected = truthOf(segment).expected(TestSegment.ALL);
                try {
                    Bytes read = folder.read(new Location("here/0", DATABASE, segment), TestSegment.ALL);
                    boolean mayStopEarly = missing.contains(segment.id());
                    assertThat(read).isEqualTo(mayStopEarly ? expected.slice(0, read.length()) : expected);
                } catch (MissingSegmentException _) {
                    assertThat(missing).contains(segment.id());
                }
            }
            assertThat(folder.stats().damagedRanges())
                    .as("no range was taken for valid that a power loss has torn")
                    .isZero();
        }
    }
}
