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
import java.util.function.ToDoubleFunction;

/** The report that compares Meridian with other systems: a table of ratios, and a table of all figures. */
public final class Report implements ComparisonReport {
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

    private String line(Claim claim) {
        Optional<Figure> subject = Optional.ofNullable(figures.get(claim.subject()));
        Optional<Figure> reference = claim.reference().map(figures::get);
        OptionalDouble checkedValue = checkedValue(claim);
        String compared = claim.reference()
                .map(key -> (key.peer() == Peer.MERIDIAN
                                ? key.load().title()
                                : key.peer().title()) + " "
                        + reference.map(figure -> text(key, figure)).orElse("not measured"))
                .orElse("");
        String ratio = subject.isEmpty() || reference.isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%.2f ×",
                        subject.orElseThrow().median() / reference.orElseThrow().median());
        return " | %s | %s | %s | %s | %s | %s |\n"
                .formatted(
                        subject.map(figure -> text(claim.subject(), figure)).orElse("not measured"),
                        compared,
                        ratio,
                        claim.bound(claim.required()),
                        claim.bound(claim.goal()),
                        checkedValue.isPresent()
                                ? claim.verdict(checkedValue.getAsDouble()).text()
                                : "");
    }

    /** The value to check against a claim's bounds: the ratio of the medians, or the median itself. */
    OptionalDouble checkedValue(Claim claim) {
        Figure subject = figures.get(claim.subject());
        if (subject == null) {
            return OptionalDouble.empty();
        }
        if (!claim.isRatio()) {
            return OptionalDouble.of(subject.median());
        }
        Figure reference = figures.get(claim.reference().orElseThrow());
        return reference == null ? OptionalDouble.empty() : OptionalDouble.of(subject.median() / reference.median());
    }

    @Override
    public boolean passes() {
        return failures.isEmpty()
                && rows.stream().flatMap(row -> row.claims(peers).stream()).allMatch(claim -> {
                    OptionalDouble checkedValue = checkedValue(claim);
                    return checkedValue.isPresent()
                            && claim.verdict(checkedValue.getAsDouble()) != Claim.Verdict.MISSED;
                });
    }

    private static String text(FigureKey key, Figure figure) {
        return figure.text(key.load().unit());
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
