// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Pair;
import io.meridian.simulation.plan.Trigger;
import io.meridian.simulation.scenario.Report;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** How many scenarios had each pair in effect at the same time, and which triggers have fired. */
public final class Coverage {
    private final Map<Pair, Integer> counts = new HashMap<>();

    private final Set<Trigger> unfired = EnumSet.complementOf(EnumSet.of(Trigger.AT_ONCE, Trigger.IDLE));

    @Override
    public String toString() {
        return missing().size() + " pairs never overlapped"
                + (unfired.isEmpty() ? "" : ", and these triggers never fired: " + unfired);
    }

    void add(Report report) {
        report.fired().forEach(unfired::remove);
        report.overlaps().forEach(pair -> counts.merge(pair, 1, Integer::sum));
    }

    public List<Pair> missing() {
        return Pair.ALL.stream().filter(pair -> !counts.containsKey(pair)).toList();
    }

    /** A row for each action, and a numbered column for each operation. */
    public String table() {
        List<Action> columns = Action.operations();
        StringBuilder text = new StringBuilder(" ".repeat(21));
        columns.forEach(column -> text.append("%5d".formatted(columns.indexOf(column) + 1)));
        for (Action row : Action.values()) {
            text.append("\n%2s %-18s".formatted(row.isFault() ? "" : columns.indexOf(row) + 1, row));
            columns.stream()
                    .filter(column -> column.compareTo(row) < 0)
                    .map(column -> Pair.of(column, row))
                    .forEach(pair ->
                            text.append("%5s".formatted(Pair.ALL.contains(pair) ? counts.getOrDefault(pair, 0) : "-")));
        }
        return text.append('\n').toString();
    }
}
