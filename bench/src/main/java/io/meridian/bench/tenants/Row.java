// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.docs.Numbers;
import io.meridian.bench.docs.Relation;
import java.util.Locale;
import java.util.Optional;

/**
 * One figure of the table.
 *
 * @param databases how many databases the cluster had
 */
record Row(String title, int databases, double value, String unit, Optional<Baseline> baseline, Optional<Goal> goal) {
    /** A figure in the same unit from the same run. */
    record Baseline(String name, double value) {}

    /** @param isRatio whether the limit is a multiple of the baseline */
    record Goal(Relation relation, double limit, boolean isRatio) {}

    static Row of(String title, int databases, double value, String unit) {
        return new Row(title, databases, value, unit, Optional.empty(), Optional.empty());
    }

    Row beside(String name, double other) {
        return new Row(title, databases, value, unit, Optional.of(new Baseline(name, other)), goal);
    }

    Row expect(Relation relation, double limit) {
        return new Row(title, databases, value, unit, baseline, Optional.of(new Goal(relation, limit, false)));
    }

    /** Sets a target for the ratio to the baseline, which must be set. */
    Row expectRatio(Relation relation, double limit) {
        return new Row(title, databases, value, unit, baseline, Optional.of(new Goal(relation, limit, true)));
    }

    private double ratio() {
        return value / baseline.orElseThrow().value;
    }

    boolean isMissed() {
        return goal.filter(set -> !set.relation.holds(set.isRatio ? ratio() : value, set.limit))
                .isPresent();
    }

    /** The row in Markdown, with a remark after its verdict. */
    String line(String remark) {
        return "| "
                + String.join(
                        " | ",
                        title,
                        String.format(Locale.ROOT, "%,d", databases),
                        Numbers.format(value) + " " + unit,
                        baseline.map(other -> Numbers.format(other.value) + " " + unit + " (" + other.name + ")")
                                .orElse(""),
                        baseline.map(_ -> String.format(Locale.ROOT, "%.2f ×", ratio()))
                                .orElse(""),
                        goal.map(set -> set.relation.sign() + " " + Numbers.format(set.limit) + " "
                                        + (set.isRatio ? "×" : unit))
                                .orElse(""),
                        (goal.map(_ -> isMissed() ? "**missed** " : "met ").orElse("") + remark).strip())
                + " |";
    }
}
