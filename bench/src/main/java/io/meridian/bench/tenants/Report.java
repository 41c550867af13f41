// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.docs.Samples;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Reading;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;

/** Collects the rows and failures of a run, and checks the machine during each measurement. Not thread-safe. */
final class Report {
    private final QuietRule quiet;
    private final Consumer<String> progress;
    private final long startedNanos = System.nanoTime();
    private final List<Entry> entries = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    /** A measurement. */
    interface Trial {
        List<Row> run() throws IOException, InterruptedException;
    }

    /** Work that starts and stops its own clusters. */
    interface Stage {
        void run() throws IOException, InterruptedException;
    }

    private record Entry(Part part, Row row, boolean isValid) {
        String line() {
            return row.line(isValid ? "" : "(not valid)");
        }
    }

    /** @param progress gets each row as soon as it is measured */
    Report(QuietRule quiet, Consumer<String> progress) {
        this.quiet = quiet;
        this.progress = progress;
    }

    void announce(String step) {
        progress.accept(String.format(Locale.ROOT, "%4.0f s  %s", Samples.millisSince(startedNanos) / 1e3, step));
    }

    void measure(Part part, Trial trial) throws IOException, InterruptedException {
        Reading before = Machine.read(List.of());
        List<Row> rows = trial.run();
        boolean isValid = quiet.accepts(before.until(Machine.read(List.of())));
        rows.forEach(row -> add(part, row, isValid));
    }

    void add(Part part, Row row, boolean isValid) {
        Entry entry = new Entry(part, row, isValid);
        entries.add(entry);
        announce(entry.line());
    }

    /** Runs a stage, and records its failure, so that the other stages still run. */
    void attempt(String name, Stage stage) throws InterruptedException {
        try {
            stage.run();
        } catch (IOException | RuntimeException e) {
            String why = Objects.requireNonNullElse(e.getMessage(), e.toString());
            announce(name + " failed: " + why);
            failures.add(name + ": " + why.lines().findFirst().orElse(""));
        }
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    boolean isDisturbed() {
        return entries.stream().anyMatch(entry -> !entry.isValid);
    }

    boolean isMissed() {
        return entries.stream().anyMatch(entry -> entry.row.isMissed());
    }

    /** The table in Markdown, with the rows of each figure together. */
    String table(String heading) {
        StringBuilder text = new StringBuilder(
                isDisturbed()
                        ? "**Not valid as a measurement**: other processes used the machine during the marked rows. "
                        : "");
        text.append(heading)
                .append(
                        "\n\n| figure | databases | measured | baseline | ratio | target | verdict |\n|---|---:|---:|---|---:|---|---|\n");
        List<String> titles =
                entries.stream().map(entry -> entry.row.title()).distinct().toList();
        entries.stream()
                .sorted(Comparator.comparing(Entry::part).thenComparingInt(entry -> titles.indexOf(entry.row.title())))
                .forEach(entry -> text.append(entry.line()).append('\n'));
        failures.forEach(
                failure -> text.append("\n**Failed**: ").append(failure).append('\n'));
        return text.toString();
    }
}
