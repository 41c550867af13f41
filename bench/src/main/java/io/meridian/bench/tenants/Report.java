// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Reading;
import io.meridian.bench.table.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** A table with a row for each figure and number of databases, in which the rows of a figure stand together. */
final class Report extends Table {
    private final List<Entry> entries = new ArrayList<>();

    /** A measurement. */
    interface Trial {
        List<Row> run() throws IOException, InterruptedException;
    }

    private record Entry(Part part, Row row, boolean isValid) {
        String line() {
            return row.line(isValid ? "" : "(not valid)");
        }
    }

    /** @param progress gets each row as soon as it is measured */
    Report(QuietRule quiet, Consumer<String> progress) {
        super(quiet, progress);
    }

    void measure(Part part, Trial trial) throws IOException, InterruptedException {
        Reading before = Machine.read(List.of());
        List<Row> rows = trial.run();
        boolean isValid = wasQuietSince(before);
        rows.forEach(row -> add(part, row, isValid));
    }

    void add(Part part, Row row, boolean isValid) {
        Entry entry = new Entry(part, row, isValid);
        entries.add(entry);
        announce(entry.line());
    }

    @Override
    protected String processes() {
        return "nodes";
    }

    @Override
    protected boolean isDisturbed() {
        return entries.stream().anyMatch(entry -> !entry.isValid);
    }

    @Override
    public boolean isMissed() {
        return entries.stream().anyMatch(entry -> entry.row.isMissed());
    }

    @Override
    protected String body() {
        StringBuilder text = new StringBuilder(
                "\n\n| figure | databases | measured | baseline | ratio | target | verdict |\n|---|---:|---:|---|---:|---|---|\n");
        List<String> titles =
                entries.stream().map(entry -> entry.row.title()).distinct().toList();
        entries.stream()
                .sorted(Comparator.comparing(Entry::part).thenComparingInt(entry -> titles.indexOf(entry.row.title())))
                .forEach(entry -> text.append(entry.line()).append('\n'));
        return text.toString();
    }
}
