// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.report;

import io.meridian.bench.compare.measure.Failure;
import io.meridian.bench.compare.measure.Figure;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.compare.workload.Unit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The report that compares this build with an earlier one, load by load. */
public final class BesideReport implements ComparisonReport {
    private final Map<FigureKey, PairedFigures> loads = new LinkedHashMap<>();
    private final Map<FigureKey, Figure> figures;
    private final Map<FigureKey, Failure> failures;
    private final boolean isComplete;

    public BesideReport(Plan plan, Map<FigureKey, Figure> figures, Map<FigureKey, Failure> failures) {
        this.figures = figures;
        this.failures = failures;
        boolean complete = failures.isEmpty();
        for (FigureKey key : plan.wanted().stream()
                .filter(each -> each.peer() == Peer.MERIDIAN)
                .toList()) {
            Figure now = figures.get(key);
            Figure earlier = figures.get(key.of(Peer.EARLIER));
            if (now != null && earlier != null) {
                loads.put(key, new PairedFigures(key.load(), now, earlier));
            } else {
                complete = false;
            }
        }
        this.isComplete = complete;
    }

    @Override
    public String markdown(String heading) {
        StringBuilder text = new StringBuilder(heading).append("""


            The medians of this build and the earlier one, their ratio, and in brackets the interquartile range of the \
            per-pair ratios; then the same for the CPU time of all nodes per request.

            | load | now | earlier | ratio | | CPU now | earlier | ratio |
            |---|---|---|---|---|---|---|---|
            """);
        loads.forEach((key, pairs) -> text.append(line(key, pairs)));
        failures.forEach((key, failure) -> text.append("\n* ").append(failure.line(key, figures.get(key))));
        return text.toString();
    }

    private static String line(FigureKey key, PairedFigures pairs) {
        Unit unit = pairs.load().unit();
        return "| %s | %s | %s | %s | %s | %s | %s | %s |%n"
                .formatted(
                        pairs.load().title() + key.clients().suffix(),
                        unit.text(pairs.now().median()),
                        unit.text(pairs.earlier().median()),
                        text(pairs.ratio()),
                        pairs.verdict().text(),
                        cpu(pairs.now()),
                        cpu(pairs.earlier()),
                        text(pairs.cpuRatio()));
    }

    private static String cpu(Figure figure) {
        return figure.median(Sample::cpuMicros).stream()
                .mapToObj(micros -> String.format(Locale.ROOT, "%.2f µs", micros))
                .findFirst()
                .orElse("");
    }

    private static String text(PairedFigures.Ratio ratio) {
        return Double.isNaN(ratio.ofMedians())
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%.3f × (%.3f – %.3f)",
                        ratio.ofMedians(),
                        ratio.lowerQuartile(),
                        ratio.upperQuartile());
    }

    @Override
    public boolean passes() {
        return isComplete && loads.values().stream().noneMatch(pairs -> pairs.verdict() == PairedFigures.Verdict.WORSE);
    }
}
