// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.report;

import io.meridian.bench.compare.measure.Figure;
import io.meridian.bench.compare.plan.Claim;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.compare.workload.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Draws the rows of a comparison as an SVG bar chart: one panel for each row, with its own linear scale from zero.
 *
 * <p>The chart has no background; its colours are legible on both a light and a dark page.
 */
public final class BarChart {
    private static final int WIDTH = 860;
    private static final int BAR_LEFT = 215;
    private static final int BAR_LENGTH_MAX = 290;
    private static final int BAR_HEIGHT = 14;
    private static final int LINE_HEIGHT = 20;
    private static final int PANEL_GAP = 14;
    private static final int TEXT_GAP = 8;
    private static final int RATIO_RIGHT = WIDTH - 4;
    private static final String INK = "#737d89";
    private static final String MERIDIAN_COLOUR = "#2f7df0";
    private static final String PEER_COLOUR = "#8c959f";

    private record Bar(String label, Figure figure) {}

    private final StringBuilder body = new StringBuilder();

    /** The baseline of the last line drawn. */
    private int y;

    private BarChart() {}

    /**
     * Draws every row in which Meridian and at least one reference were measured.
     *
     * @param caption lines of plain text below the chart
     */
    public static String svg(Plan plan, Map<FigureKey, Figure> figures, List<String> caption) {
        BarChart chart = new BarChart();
        for (Row row : plan.rows()) {
            List<Claim> claims = row.claims(plan.peers()).stream()
                    .filter(claim ->
                            claim.reference().isPresent() && claim.keys().allMatch(figures::containsKey))
                    .toList();
            if (!claims.isEmpty()) {
                chart.panel(row.title(), claims.getFirst().subject().load().unit(), bars(claims, figures));
            }
        }
        for (String line : caption) {
            chart.y += LINE_HEIGHT;
            chart.text(4, "", line);
        }
        return "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + WIDTH + " " + (chart.y + PANEL_GAP)
                + "\" role=\"img\" font-family=\"system-ui, sans-serif\" font-size=\"13\" fill=\"" + INK + "\">\n"
                + "<title>Meridian compared with other systems</title>\n" + chart.body + "</svg>\n";
    }

    /** Returns Meridian's bar, then one for each reference. */
    private static List<Bar> bars(List<Claim> claims, Map<FigureKey, Figure> figures) {
        List<Bar> bars = new ArrayList<>();
        FigureKey subject = claims.getFirst().subject();
        bars.add(new Bar(
                Peer.MERIDIAN.title() + subject.clients().suffix(), Objects.requireNonNull(figures.get(subject))));
        for (FigureKey key : claims.stream()
                .flatMap(claim -> claim.reference().stream())
                .distinct()
                .toList()) {
            String label = key.peer() == Peer.MERIDIAN
                    ? "Meridian, baseline load"
                    : key.peer().title();
            bars.add(new Bar(label, Objects.requireNonNull(figures.get(key))));
        }
        return bars;
    }

    private void panel(String title, Unit unit, List<Bar> bars) {
        y += LINE_HEIGHT;
        text(4, " font-weight=\"bold\"", title.replace("`", "") + (unit.isHigherBetter() ? "" : " (lower is better)"));
        text(RATIO_RIGHT, " text-anchor=\"end\"", "Meridian ÷ peer");
        double largest =
                bars.stream().mapToDouble(bar -> bar.figure.median()).max().orElseThrow();
        double meridian = bars.getFirst().figure.median();
        for (int i = 0; i < bars.size(); i++) {
            Bar bar = bars.get(i);
            long length = Math.max(1, Math.round(BAR_LENGTH_MAX * bar.figure.median() / largest));
            y += LINE_HEIGHT;
            text(BAR_LEFT - TEXT_GAP, " text-anchor=\"end\"", bar.label);
            body.append(String.format(
                    Locale.ROOT,
                    "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>\n",
                    BAR_LEFT,
                    y - BAR_HEIGHT + 2,
                    length,
                    BAR_HEIGHT,
                    i == 0 ? MERIDIAN_COLOUR : PEER_COLOUR));
            text(BAR_LEFT + length + TEXT_GAP, "", bar.figure.text(unit));
            if (i > 0) {
                text(
                        RATIO_RIGHT,
                        " text-anchor=\"end\" font-weight=\"bold\"",
                        String.format(Locale.ROOT, "%.2f ×", meridian / bar.figure.median()));
            }
        }
        y += PANEL_GAP;
    }

    private void text(long x, String attributes, String text) {
        String escaped = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
        body.append("<text x=\"" + x + "\" y=\"" + y + "\"" + attributes + ">" + escaped + "</text>\n");
    }
}
