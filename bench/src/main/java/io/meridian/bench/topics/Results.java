// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.docs.Numbers;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Reading;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the samples and failures of a run, and makes its table. Not thread-safe. */
final class Results {
    private final QuietRule quiet;
    private final Consumer<String> progress;
    private final long startedNanos = System.nanoTime();
    private final Map<Figure, Map<Column, Samples>> samples = new EnumMap<>(Figure.class);
    private final Set<Figure> disturbed = EnumSet.noneOf(Figure.class);
    private final List<String> failures = new ArrayList<>();

    /** A measurement, which throws if a record is wrong or missing. */
    interface Trial {
        Map<Figure, Double> run() throws IOException, InterruptedException;
    }

    Results(QuietRule quiet, Consumer<String> progress) {
        this.quiet = quiet;
        this.progress = progress;
    }

    void announce(String step) {
        progress.accept(String.format(Locale.ROOT, "%4.0f s  %s", Samples.millisSince(startedNanos) / 1e3, step));
    }

    void measure(Column column, Trial trial) throws IOException, InterruptedException {
        Reading before = Machine.read(List.of());
        Map<Figure, Double> figures = new EnumMap<>(trial.run());
        if (!quiet.accepts(before.until(Machine.read(List.of())))) {
            disturbed.addAll(figures.keySet());
        }
        figures.forEach((figure, value) -> {
            samples.computeIfAbsent(figure, _ -> new EnumMap<>(Column.class))
                    .computeIfAbsent(column, _ -> new Samples())
                    .add(value);
            announce(column + ": " + figure.title + ": " + text(value, figure.unit));
        });
    }

    void fail(Exception cause) {
        String why = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        announce("failed: " + why);
        failures.add(why.lines().findFirst().orElse(""));
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    boolean isDisturbed() {
        return !disturbed.isEmpty();
    }

    boolean isMissed() {
        return samples.keySet().stream()
                .anyMatch(figure -> figure.goals.stream()
                        .anyMatch(goal -> !isMet(figure, goal).orElse(true)));
    }

    private Optional<Double> median(Figure figure, Column column) {
        return Optional.ofNullable(samples.getOrDefault(figure, Map.of()).get(column))
                .map(Samples::median);
    }

    private Optional<Double> ratio(Figure figure, Column peer) {
        return median(figure, peer)
                .filter(theirs -> theirs > 0)
                .flatMap(theirs -> median(figure, Column.MERIDIAN).map(own -> own / theirs));
    }

    /** Empty if a system that the goal needs was left out. */
    private Optional<Boolean> isMet(Figure figure, Figure.Goal goal) {
        Column peer = goal.peer();
        return (peer == null ? median(figure, Column.MERIDIAN) : ratio(figure, peer))
                .map(value -> goal.relation().holds(value, goal.limit()));
    }

    /** The table in Markdown. */
    String table(String heading) {
        StringBuilder text = new StringBuilder(
                isDisturbed()
                        ? "**Not valid as a measurement**: other processes used the machine during the marked rows. "
                        : "");
        text.append(heading)
                .append("\n\n| figure | ")
                .append(Stream.of(Column.values()).map(column -> column.title).collect(Collectors.joining(" | ")))
                .append(" | ÷ synced | ÷ default | target | verdict |\n|---|---:|---:|---:|---:|---:|---|---|\n");
        samples.keySet().forEach(figure -> text.append(line(figure)).append('\n'));
        failures.forEach(
                failure -> text.append("\n**Failed**: ").append(failure).append('\n'));
        return text.toString();
    }

    private String line(Figure figure) {
        List<String> cells = new ArrayList<>(List.of(figure.title));
        for (Column column : Column.values()) {
            cells.add(median(figure, column)
                    .map(value -> text(value, figure.unit))
                    .orElse(""));
        }
        for (Column peer : List.of(Column.KAFKA_SYNCED, Column.KAFKA_DEFAULT)) {
            cells.add(ratio(figure, peer)
                    .map(ratio -> String.format(Locale.ROOT, "%.2f ×", ratio))
                    .orElse(""));
        }
        cells.add(ofEachGoal(figure, goal -> Optional.of(target(figure, goal))));
        String verdict = ofEachGoal(figure, goal -> isMet(figure, goal).map(isMet -> isMet ? "met" : "**missed**"));
        cells.add((verdict + (disturbed.contains(figure) ? " (not valid)" : "")).strip());
        return "| " + String.join(" | ", cells) + " |";
    }

    private static String ofEachGoal(Figure figure, Function<Figure.Goal, Optional<String>> text) {
        return figure.goals.stream().flatMap(goal -> text.apply(goal).stream()).collect(Collectors.joining(", "));
    }

    private static String target(Figure figure, Figure.Goal goal) {
        String unit = goal.peer() == null ? figure.unit : goal.peer() == Column.KAFKA_SYNCED ? "× synced" : "× default";
        return goal.relation().sign() + " " + text(goal.limit(), unit);
    }

    private static String text(double value, String unit) {
        return Numbers.format(value) + " " + unit;
    }
}
