// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import io.meridian.simulation.plan.Pair;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.RandomPlans;
import io.meridian.simulation.scenario.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Runs the random plans of increasing seeds on several workers. */
public final class Campaign {
    /** One scenario in this many runs again in a new order, or on another worker, to detect nondeterminism. */
    private static final int SCENARIOS_PER_REPEAT = 20;

    private static final int FEW_PAIRS = 4;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);

    private final Settings settings;
    private final Consumer<String> progress;
    private final Consumer<Failure> onFailure;
    private final Coverage coverage = new Coverage();
    private final List<Failure> failures = new ArrayList<>();
    private final Queue<Job> repeats = new ArrayDeque<>();
    private final long startedNanos = System.nanoTime();
    private long reportedNanos = startedNanos;
    private long lastOdd;
    private long lastEven;
    private int started;
    private int finished;
    private double simulatedSeconds;

    /**
     * A campaign ends at the first of its limits.
     *
     * @param failuresMax how many scenarios may fail before it ends
     * @param plans gives the plan of a seed
     */
    public record Settings(
            long firstSeed, int scenariosMax, Duration time, int failuresMax, LongFunction<Plan> plans) {}

    /** @param hash that of its first run, if it is a repetition */
    private record Job(Plan plan, OptionalLong hash) {}

    public Campaign(Settings settings, Consumer<String> progress, Consumer<Failure> onFailure) {
        this.onFailure = onFailure;
        this.settings = settings;
        this.lastOdd = (settings.firstSeed() | 1) - 2;
        this.lastEven = ((settings.firstSeed() + 1) & ~1L) - 2;
        this.progress = progress;
    }

    /** Returns the failures, by seed. */
    public List<Failure> run(List<Worker> workers) throws IOException, InterruptedException {
        Worker.onEach(workers, this::work);
        progress.accept(summary());
        return failures.stream()
                .sorted(Comparator.comparingLong(failure -> failure.plan().seed()))
                .toList();
    }

    private void work(Worker worker) throws IOException {
        for (Optional<Job> job = next(); job.isPresent(); job = next()) {
            finish(job.get(), worker.run(job.get().plan(), false));
        }
    }

    private synchronized Optional<Job> next() {
        if (failures.size() >= settings.failuresMax() || elapsed().compareTo(settings.time()) >= 0) {
            return Optional.empty();
        }
        if (!repeats.isEmpty()) {
            return Optional.of(repeats.remove());
        }
        return started == settings.scenariosMax()
                ? Optional.empty()
                : Optional.of(new Job(settings.plans().apply(nextSeed()), OptionalLong.empty()));
    }

    /** The seeds with which a campaign begins, as long as it skips none. */
    public static LongStream seeds(long first) {
        return LongStream.iterate(0, n -> n + 1)
                .map(n -> n % 3 == 2 ? ((first + 1) & ~1L) + n / 3 * 2 : (first | 1) + (n - n / 3) * 2);
    }

    /**
     * Takes two odd seeds, then an even one. It skips an even one whose pair has overlapped, unless so few are missing
     * that they would take a third of all scenarios.
     */
    private long nextSeed() {
        if (++started % 3 != 0) {
            lastOdd += 2;
            return lastOdd;
        }
        List<Pair> missing = coverage.missing();
        boolean skips = started / 3 % FEW_PAIRS < missing.size();
        do {
            lastEven += 2;
        } while (skips && !missing.contains(RandomPlans.pairOf(lastEven).orElseThrow()));
        return lastEven;
    }

    private synchronized void finish(Job job, Report report) {
        if (job.hash().isPresent()) {
            if (job.hash().getAsLong() != report.hash()) {
                String evidence = "two runs of the plan have the hashes %x and %x"
                        .formatted(job.hash().getAsLong(), report.hash());
                fail(job.plan(), Report.ofSimulatorFault(evidence));
            }
            return;
        }
        finished++;
        simulatedSeconds += report.simulatedSeconds();
        coverage.add(report);
        if (!report.hasPassed()) {
            fail(job.plan(), report);
        } else if (finished % SCENARIOS_PER_REPEAT == 0) {
            repeats.add(new Job(job.plan(), OptionalLong.of(report.hash())));
        }
        if (System.nanoTime() - reportedNanos > PROGRESS_INTERVAL.toNanos()) {
            reportedNanos = System.nanoTime();
            progress.accept(summary());
        }
    }

    private void fail(Plan plan, Report report) {
        Failure failure = new Failure(plan, report);
        failures.add(failure);
        onFailure.accept(failure);
        progress.accept("scenario %d, seed %d violates %s: %s"
                .formatted(
                        finished,
                        plan.seed(),
                        report.violated(),
                        report.evidence().lines().findFirst().orElse("")));
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    private synchronized String summary() {
        List<Pair> missing = coverage.missing();
        return String.format(
                Locale.ROOT,
                "%d s: %d scenarios (%.1f a minute, %.0f simulated minutes), %d failed, %d of %d pairs%s",
                elapsed().toSeconds(),
                finished,
                finished * 60_000.0 / Math.max(1, elapsed().toMillis()),
                simulatedSeconds / 60,
                failures.size(),
                Pair.ALL.size() - missing.size(),
                Pair.ALL.size(),
                missing.isEmpty() || missing.size() > FEW_PAIRS ? "" : ", without " + missing);
    }

    public Coverage coverage() {
        return coverage;
    }
}
