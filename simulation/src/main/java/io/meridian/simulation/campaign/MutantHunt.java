// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.scenario.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds, for each of many mutants, the first plan of a campaign that detects it.
 *
 * <p>A campaign for each would take hours. Each plan therefore runs with as many undetected mutants as fit together,
 * and a failure is narrowed down by halves. A mutant counts as detected only if the plan fails with it alone, and
 * passes without any. That may miss a detection that a campaign of its own would have made.
 */
public final class MutantHunt {
    /** Leaving out a mutant may change the schedule. If that loses a failure, its plan gets this many in all. */
    private static final int SCHEDULES = 3;

    /** Keeps the saved failures of neighbouring plans apart. */
    private static final long SCHEDULE_STRIDE = 1_000_000;

    private final Worker.Build build;
    private final Path root;
    private final Path folder;
    private final Consumer<String> progress;
    private final List<Mutant> undetected;
    private final Map<String, Detection> detections = new TreeMap<>();
    private final Map<String, Map<String, Path>> compiled = new HashMap<>();
    private final List<Failure> withoutMutants = new ArrayList<>();
    private int started;

    /** A failure, and the number of its scenario in the campaign, from 1. */
    public record Detection(int scenario, Failure failure) {}

    /** Compiles the mutants' classes into the folder. */
    public MutantHunt(List<Mutant> mutants, Worker.Build build, Path root, Path folder, Consumer<String> progress) {
        this.undetected = new CopyOnWriteArrayList<>(mutants);
        this.build = build;
        this.root = root;
        this.folder = folder;
        this.progress = progress;
    }

    /** Returns the detections by the mutants' names. */
    public Map<String, Detection> run(List<Plan> plans, List<Worker> workers, BiConsumer<String, Failure> onFailure)
            throws IOException, InterruptedException {
        for (Mutant mutant : undetected) {
            var _ = classesOf(List.of(mutant));
        }
        Worker.onEach(workers, worker -> {
            for (int next = take(); next < plans.size() && !undetected.isEmpty(); next = take()) {
                for (List<Mutant> batch : batches()) {
                    hunt(next + 1, plans.get(next), batch, worker, onFailure);
                }
                if (next % 10 == 9) {
                    progress.accept((next + 1) + " scenarios, " + undetected.size() + " mutants left");
                }
            }
        });
        return detections;
    }

    private synchronized int take() {
        return started++;
    }

    /** The plans that fail without any mutant. */
    public synchronized List<Failure> failures() {
        return List.copyOf(withoutMutants);
    }

    /** Divides the undetected mutants into groups whose edits do not conflict. */
    private List<List<Mutant>> batches() throws IOException {
        List<List<Mutant>> batches = new ArrayList<>(List.of(new ArrayList<>()));
        for (Mutant mutant : undetected) {
            int place = 0;
            while (place < batches.size() && !fits(batches.get(place), mutant)) {
                place++;
            }
            if (place == batches.size()) {
                batches.add(new ArrayList<>());
            }
            batches.get(place).add(mutant);
        }
        return batches;
    }

    private boolean fits(List<Mutant> batch, Mutant mutant) throws IOException {
        try {
            var _ = Stream.concat(batch.stream(), Stream.of(mutant))
                    .reduce(Mutant::and)
                    .orElseThrow()
                    .applyTo(root);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private void hunt(int scenario, Plan plan, List<Mutant> batch, Worker worker, BiConsumer<String, Failure> onFailure)
            throws IOException {
        Report report = run(plan, batch, worker, Long.MAX_VALUE);
        if (report.hasPassed()) {
            return;
        }
        long secondsMax = (long) (report.simulatedSeconds() * 1.3) + 3;
        for (int i = 0; i < SCHEDULES; i++) {
            Plan tried = plan.withSeed(plan.seed() + i * SCHEDULE_STRIDE);
            report = i == 0 ? report : run(tried, batch, worker, secondsMax);
            if (report.hasPassed()) {
                continue;
            }
            Failure original = new Failure(tried, run(tried, List.of(), worker, secondsMax));
            if (!original.report().hasPassed()) {
                recordWithoutMutants(original, onFailure);
                return;
            }
            // The other worker may have detected some meanwhile.
            List<Mutant> suspects = batch.stream().filter(undetected::contains).toList();
            while (suspects.size() > 1) {
                List<Mutant> half = suspects.subList(0, suspects.size() / 2);
                report = run(tried, half, worker, secondsMax);
                suspects = report.hasPassed() ? suspects.subList(half.size(), suspects.size()) : half;
            }
            Failure failure =
                    new Failure(tried, report.hasPassed() ? run(tried, suspects, worker, secondsMax) : report);
            if (!failure.report().hasPassed() && !suspects.isEmpty()) {
                record(suspects.getFirst(), new Detection(scenario, failure), onFailure);
                return;
            }
        }
        progress.accept("seed " + plan.seed() + " fails only with several mutants");
    }

    private synchronized void recordWithoutMutants(Failure failure, BiConsumer<String, Failure> onFailure) {
        progress.accept("seed " + failure.plan().seed() + " violates "
                + failure.report().violated() + " without any mutant");
        onFailure.accept("", failure);
        withoutMutants.add(failure);
    }

    private synchronized void record(Mutant mutant, Detection detection, BiConsumer<String, Failure> onFailure) {
        Failure failure = detection.failure();
        if (failure.report().violated() != Invariant.SIMULATOR && undetected.remove(mutant)) {
            progress.accept("scenario %d, seed %d detects %s as %s"
                    .formatted(
                            detection.scenario(),
                            failure.plan().seed(),
                            mutant.name(),
                            failure.report().violated()));
            onFailure.accept(mutant.name(), failure);
            detections.put(mutant.name(), detection);
        }
    }

    private Report run(Plan plan, List<Mutant> batch, Worker worker, long secondsMax) throws IOException {
        return worker.mutate(classesOf(batch)).run(plan, false, secondsMax);
    }

    private synchronized Map<String, Path> classesOf(List<Mutant> batch) throws IOException {
        Mutant all = batch.stream().reduce(Mutant::and).orElse(null);
        if (all != null && !compiled.containsKey(all.name())) {
            compiled.put(all.name(), all.compile(build, root, folder.resolve(Integer.toString(compiled.size()))));
        }
        return all == null ? Map.of() : Objects.requireNonNull(compiled.get(all.name()));
    }
}
