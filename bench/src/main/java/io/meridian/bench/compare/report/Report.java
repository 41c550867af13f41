// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.report;

import io.meridian.bench.compare.measure.Failure;
import io.meridian.bench.compare.measure.Figure;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.plan.Claim;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.compare.workload.Unit;
import io.meridian.bench.machine.Usage;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The report that compares Meridian with other systems: a table of ratios, and a table of all figures. */
public final class Report implements ComparisonReport {
    private static final String RATIO = "%.2f ×";
    private static final String NOT_MEASURED = "not measured";

    private final List<Row> rows;
    private final Set<Peer> peers;
    private final Map<FigureKey, Figure> figures;
    private final Map<FigureKey, Failure> failures;

    public Report(Plan plan, Map<FigureKey, Figure> figures, Map<FigureKey, Failure> failures) {
        this.rows = plan.rows();
        this.peers = plan.peers();
        this.figures = figures;
        this.failures = failures;
    }

    @Override
    public String markdown(String heading) {
        StringBuilder text = new StringBuilder(heading).append("\n\n");
        text.append("| load | Meridian | compared with | ratio | required | goal | verdict |\n");
        text.append("|---|---|---|---|---|---|---|\n");
        for (Row row : rows) {
            String title = row.title();
            for (Claim claim : row.claims(peers)) {
                text.append("| ").append(title).append(line(claim));
                title = "";
            }
        }
        text.append("\nDetails: the median and range of the samples, the CPU time of all server processes per "
                + "request, the cores used by the servers, the load generator and other processes, and notes "
                + "from the median sample.\n\n");
        text.append("| | median | min – max | CPU per request | servers | load | others | notes |\n");
        text.append("|---|---|---|---|---|---|---|---|\n");
        figures.forEach((key, figure) -> text.append(line(key, figure)));
        failures.forEach((key, failed) -> text.append("\n* ").append(failed.line(key, figures.get(key))));
        if (!failures.isEmpty()) {
            text.append('\n');
        }
        return text.toString();
    }

    /** Renders one table for a published page, which says in words where Meridian loses or misses a target. */
    public String summary(String heading) {
        StringBuilder text = new StringBuilder(heading).append("\n\n");
        text.append("| load | Meridian | compared with | ratio | target |\n");
        text.append("|---|---|---|---|---|\n");
        for (Row row : rows) {
            for (Claim claim : row.claims(peers)) {
                text.append("| %s | %s | %s%s | %s |\n"
                        .formatted(
                                row.title(),
                                figureCells(claim, (figure, unit) -> unit.text(figure.median())),
                                text(ratio(claim), RATIO),
                                standing(claim),
                                target(claim)));
            }
        }
        return text.toString();
    }

    private String line(Claim claim) {
        return " | %s | %s | %s | %s | %s |\n"
                .formatted(
                        figureCells(claim, Figure::text),
                        text(ratio(claim), RATIO),
                        claim.bound(claim.required()),
                        claim.bound(claim.goal()),
                        verdict(claim).map(Claim.Verdict::text).orElse(""));
    }

    /** The two cells with Meridian's figure and its reference. */
    private String figureCells(Claim claim, BiFunction<Figure, Unit, String> format) {
        Function<FigureKey, String> measured = key -> Optional.ofNullable(figures.get(key))
                .map(figure -> format.apply(figure, key.load().unit()))
                .orElse(NOT_MEASURED);
        String reference = claim.reference()
                .map(key -> (key.peer() == Peer.MERIDIAN
                                ? key.load().title()
                                : key.peer().title()) + " " + measured.apply(key))
                .orElse("");
        return measured.apply(claim.subject()) + claim.subject().clients().suffix() + " | " + reference;
    }

    /** Says which system is ahead; empty for a tie, or unless the reference is another system. */
    private String standing(Claim claim) {
        long percent = Math.round(100 * ratio(claim).orElse(1));
        if (percent == 100 || claim.reference().orElseThrow().peer() == Peer.MERIDIAN) {
            return "";
        }
        return (percent > 100) == claim.subject().load().unit().isHigherBetter() ? ", better" : ", **worse**";
    }

    private String target(Claim claim) {
        return verdict(claim)
                .map(verdict -> switch (verdict) {
                    case GOAL -> "goal met: " + claim.bound(claim.goal());
                    case HELD -> "**goal missed**: " + claim.bound(claim.goal());
                    case MISSED -> "**requirement missed**: " + claim.bound(claim.required());
                })
                .orElse("**" + NOT_MEASURED + "**");
    }

    Optional<Claim.Verdict> verdict(Claim claim) {
        return checkedValue(claim).stream().mapToObj(claim::verdict).findAny();
    }

    /** The ratio of the medians; empty unless the claim has a reference and both were measured. */
    private OptionalDouble ratio(Claim claim) {
        Figure subject = figures.get(claim.subject());
        Figure reference = claim.reference().map(figures::get).orElse(null);
        return subject == null || reference == null
                ? OptionalDouble.empty()
                : OptionalDouble.of(subject.median() / reference.median());
    }

    /** The value to check against a claim's bounds: the ratio of the medians, or the median itself. */
    OptionalDouble checkedValue(Claim claim) {
        if (claim.isRatio()) {
            return ratio(claim);
        }
        Figure subject = figures.get(claim.subject());
        return subject == null ? OptionalDouble.empty() : OptionalDouble.of(subject.median());
    }

    @Override
    public boolean passes() {
        return failures.isEmpty()
                && rows.stream()
                        .flatMap(row -> row.claims(peers).stream())
                        .allMatch(claim -> verdict(claim).orElse(Claim.Verdict.MISSED) != Claim.Verdict.MISSED);
    }

    private static String line(FigureKey key, Figure figure) {
        Unit unit = key.load().unit();
        return "| %s | %s | %s – %s | %s | %s | %s | %s | %s |\n"
                .formatted(
                        key,
                        unit.text(figure.median()),
                        unit.number(figure.min()).strip(),
                        unit.text(figure.max()),
                        text(figure.median(Sample::cpuMicros), "%.1f µs"),
                        cores(figure, Usage::servers),
                        cores(figure, Usage::load),
                        cores(figure, Usage::disturbance),
                        figure.medianSample().note());
    }

    private static String cores(Figure figure, ToDoubleFunction<Usage> part) {
        return text(
                figure.median(sample -> sample.usage()
                        .map(usage -> OptionalDouble.of(part.applyAsDouble(usage)))
                        .orElse(OptionalDouble.empty())),
                "%.2f");
    }

    private static String text(OptionalDouble value, String format) {
        return value.isPresent() ? String.format(Locale.ROOT, format, value.getAsDouble()) : "";
    }
}
