// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.scenario.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** A plan that violates an invariant, and the report of its run. */
public record Failure(Plan plan, Report report) {
    /** A smaller plan is kept if one of this many schedules violates the same invariant. */
    private static final int SCHEDULES = 5;

    /** Drops steps, clients and nodes for as long as the same invariant is violated. */
    public Failure shrink(Worker worker, Consumer<String> progress) throws IOException {
        Failure smallest = this;
        // A reduction that has failed is not tried again, so one pass suffices.
        for (int next = 0; next < smallest.plan.reductions().size(); ) {
            Optional<Failure> smaller = reproduce(smallest.plan.reductions().get(next), worker);
            if (smaller.isPresent()) {
                smallest = smaller.get();
                progress.accept("shrunk to %d steps, clients of %s, and %s nodes"
                        .formatted(
                                smallest.plan.steps().size(),
                                smallest.plan.clients(),
                                smallest.plan.shape().nodes()));
            } else {
                next++;
            }
        }
        return smallest;
    }

    private Optional<Failure> reproduce(Plan smaller, Worker worker) throws IOException {
        for (int i = 0; i < SCHEDULES; i++) {
            Plan candidate = smaller.withSeed(smaller.seed() + i);
            Report result = worker.run(candidate, false);
            if (result.violated() == report.violated()) {
                return Optional.of(new Failure(candidate, result));
            }
        }
        return Optional.empty();
    }

    /**
     * Writes the plan and the timeline, and returns the explanation.
     *
     * @param options what the command that replays it needs besides the plan
     */
    public String save(Path folder, String options) throws IOException {
        Path planFile = Files.writeString(Files.createDirectories(folder).resolve("plan.json"), plan.text());
        Path timelineFile = Files.write(folder.resolve("timeline.txt"), report.timeline());
        Invariant violated = Objects.requireNonNull(report.violated());
        String explanation = """
                Violated: %s (%s)
                %s
                Plan: %sTimeline: %s
                Replay:   bin/meridian simulate --plan %s%s
                """.formatted(
                        violated.statement(),
                        violated,
                        report.evidence().indent(2),
                        plan.text(),
                        timelineFile,
                        planFile,
                        options);
        Files.writeString(folder.resolve("report.txt"), explanation);
        return explanation;
    }
}
