// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import io.meridian.simulation.plan.Pair;
import io.meridian.simulation.plan.Plan;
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

/** Runs the random plans of consecutive seeds on several workers. */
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
                : Optional.of(new Job(settings.plans().apply(settings.firstSeed() + started++), OptionalLong.empty()));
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
