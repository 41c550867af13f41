// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.table;

import io.meridian.bench.docs.Numbers;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Reading;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A table with a row for each figure and a column for each system, whose cells are medians of samples. */
public final class Results extends Table {
    private static final Comparator<TableRow> ROW_ORDER = Comparator.comparingInt(TableRow::ordinal);

    private final List<TableColumn> columns;
    private final Map<TableRow, Map<TableColumn, Samples>> samples = new TreeMap<>(ROW_ORDER);
    private final Set<TableRow> disturbed = new HashSet<>();
    private final StringBuilder notes = new StringBuilder();

    /** A measurement, which throws if a message or a record is wrong or missing. */
    public interface Trial {
        Map<? extends TableRow, Double> run() throws IOException, InterruptedException;
    }

    public Results(List<TableColumn> columns, QuietRule quiet, Consumer<String> progress) {
        super(quiet, progress);
        this.columns = columns;
    }

    public void measure(TableColumn column, Trial trial) throws IOException, InterruptedException {
        Reading before = Machine.read(List.of());
        Map<TableRow, Double> figures = new TreeMap<>(ROW_ORDER);
        figures.putAll(trial.run());
        if (!wasQuietSince(before)) {
            disturbed.addAll(figures.keySet());
        }
        figures.forEach((figure, value) -> {
            samples.computeIfAbsent(figure, _ -> new HashMap<>())
                    .computeIfAbsent(column, _ -> new Samples())
                    .add(value);
            announce(column + ": " + figure.title() + ": " + text(value, figure.unit()));
        });
    }

    /** Adds text to the end of the table's heading. */
    public void note(String text) {
        notes.append(text);
    }

    @Override
    protected boolean isDisturbed() {
        return !disturbed.isEmpty();
    }

    @Override
    public boolean isMissed() {
        return samples.keySet().stream()
                .anyMatch(figure -> figure.goals().stream()
                        .anyMatch(goal -> !isMet(figure, goal).orElse(true)));
    }

    /** The median, or a ratio of medians. Empty if a system that it needs was left out. */
    private Optional<Double> valueOf(TableRow figure, TableColumn column) {
        if (column instanceof Ratio ratio) {
            return valueOf(figure, ratio.peer())
                    .filter(theirs -> theirs > 0)
                    .flatMap(theirs -> valueOf(figure, ratio.own()).map(own -> own / theirs));
        }
        return Optional.ofNullable(samples.getOrDefault(figure, Map.of()).get(column))
                .map(Samples::median);
    }

    private Optional<Boolean> isMet(TableRow figure, Goal goal) {
        return valueOf(figure, goal.column()).map(value -> goal.relation().holds(value, goal.limit()));
    }

    @Override
    protected String body() {
        StringBuilder text = new StringBuilder(notes)
                .append("\n\n| figure | ")
                .append(columns.stream().map(TableColumn::title).collect(Collectors.joining(" | ")))
                .append(" | target | verdict |\n|---|")
                .append("---:|".repeat(columns.size()))
                .append("---|---|\n");
        samples.keySet().forEach(figure -> text.append(line(figure)).append('\n'));
        return text.toString();
    }

    private String line(TableRow figure) {
        List<String> cells = new ArrayList<>(List.of(figure.title()));
        for (TableColumn column : columns) {
            cells.add(valueOf(figure, column)
                    .map(value -> column instanceof Ratio
                            ? String.format(Locale.ROOT, "%.2f ×", value)
                            : text(value, figure.unit()))
                    .orElse(""));
        }
        cells.add(ofEachGoal(figure, goal -> Optional.of(target(figure, goal))));
        String verdict = ofEachGoal(figure, goal -> isMet(figure, goal).map(isMet -> isMet ? "met" : "**missed**"));
        cells.add((verdict + (disturbed.contains(figure) ? " (not valid)" : "")).strip());
        return "| " + String.join(" | ", cells) + " |";
    }

    private static String ofEachGoal(TableRow figure, Function<Goal, Optional<String>> text) {
        return figure.goals().stream()
                .flatMap(goal -> text.apply(goal).stream())
                .collect(Collectors.joining(", "));
    }

    private static String target(TableRow figure, Goal goal) {
        String unit = goal.column() instanceof Ratio ratio ? ratio.unit() : figure.unit();
        return goal.relation().sign() + " " + text(goal.limit(), unit);
    }

    private static String text(double value, String unit) {
        return (Numbers.format(value) + " " + unit).strip();
    }
}
