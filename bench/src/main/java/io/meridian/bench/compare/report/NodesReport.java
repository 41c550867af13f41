// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.report;

import io.meridian.bench.compare.measure.Figure;
import io.meridian.bench.compare.plan.Claim;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.Clients;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Peer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The published tables of the rows that are measured at each kind of node. They show each figure once. */
public final class NodesReport {
    /** The name of the markers around either table. */
    public static final String SECTION = "nodes";

    private static final Set<Row> IN_README = EnumSet.of(
            Row.GET_NODES,
            Row.GET_P16_NODES,
            Row.SET_NODES,
            Row.LIMITER,
            Row.RATELIMIT_REST,
            Row.SESSIONS,
            Row.BULLMQ,
            Row.CACHE);

    private final List<Row> rows;
    private final Map<FigureKey, Figure> figures;
    private final Report report;

    public NodesReport(Plan plan, Map<FigureKey, Figure> figures) {
        this.rows = plan.rows().stream().filter(Row.named(SECTION)::contains).toList();
        this.figures = figures;
        this.report = new Report(plan, figures, Map.of());
    }

    /** The manual's table: every row, wherever its clients are, and the targets that it misses. */
    public String manual(String heading) {
        StringBuilder text = new StringBuilder(heading).append("""


            | Load | Valkey | With `WAITAOF` | Meridian, clients on all nodes | At the followers | At the leader | Missed goals |
            |---|--:|--:|--:|--:|--:|---|
            """);
        for (Row row : rows) {
            List<String> cells = new ArrayList<>(List.of(row.title(), rate(valkey(row)), rate(waitAof(row))));
            for (Clients clients : Clients.values()) {
                Optional<FigureKey> meridian = meridian(row, clients);
                String second = ratio(meridian, waitAof(row));
                cells.add(rate(meridian) + "<br>" + ratio(meridian, valkey(row))
                        + (second.isEmpty() ? "" : "; " + second));
            }
            cells.add(missed(row));
            text.append(line(cells));
        }
        return text.toString();
    }

    /**
     * The README's table: the main rows, with clients on all nodes.
     *
     * @param warning what is wrong with the run; may be empty
     */
    public String readme(String warning) {
        StringBuilder text = new StringBuilder(warning).append("""
            Clients are spread over the three nodes, at the level `region`. For `GET`, Valkey is one server. Otherwise it has two replicas and syncs each write.
            It acknowledges a write from one disk, unless `WAITAOF 1 1` follows each; Meridian always waits for two.

            | | Meridian | Valkey | Ratio | Valkey with `WAITAOF` | Ratio |
            |---|--:|--:|--:|--:|--:|
            """);
        for (Row row : rows.stream().filter(IN_README::contains).toList()) {
            Optional<FigureKey> meridian = meridian(row, Clients.ALL_NODES);
            text.append(line(List.of(
                    row.title(),
                    rate(meridian),
                    rate(valkey(row)),
                    ratio(meridian, valkey(row)),
                    rate(waitAof(row)),
                    ratio(meridian, waitAof(row)))));
        }
        return text.toString();
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static Optional<FigureKey> meridian(Row row, Clients clients) {
        return row.claims().stream()
                .map(Claim::subject)
                .filter(key -> key.clients() == clients)
                .findFirst();
    }

    private static Optional<FigureKey> valkey(Row row) {
        return reference(row, Peer.VALKEY_REPLICATED).or(() -> reference(row, Peer.VALKEY_EVERYSEC));
    }

    private static Optional<FigureKey> waitAof(Row row) {
        return reference(row, Peer.VALKEY_WAITAOF);
    }

    private static Optional<FigureKey> reference(Row row, Peer peer) {
        return row.claims().stream()
                .flatMap(claim -> claim.reference().stream())
                .filter(key -> key.peer() == peer)
                .findFirst();
    }

    private String rate(Optional<FigureKey> figure) {
        return figure.map(key -> Optional.ofNullable(figures.get(key))
                        .map(measured -> key.load().unit().text(measured.median()))
                        .orElse("**not measured**"))
                .orElse("");
    }

    /** Bold for a loss; empty unless both were measured. */
    private String ratio(Optional<FigureKey> subject, Optional<FigureKey> reference) {
        return subject.map(figures::get)
                .flatMap(ours -> reference.map(figures::get).map(theirs -> ours.median() / theirs.median()))
                .map(ratio ->
                        String.format(Locale.ROOT, Math.round(100 * ratio) < 100 ? "**%.2f ×**" : "%.2f ×", ratio))
                .orElse("");
    }

    private String missed(Row row) {
        return row.claims().stream()
                .flatMap(claim -> report.verdict(claim).stream()
                        .filter(verdict -> verdict != Claim.Verdict.GOAL)
                        .map(verdict -> verdict == Claim.Verdict.HELD
                                ? target(claim, claim.goal())
                                : "**required: " + target(claim, claim.required()) + "**"))
                .collect(Collectors.joining("<br>"));
    }

    private static String target(Claim claim, double bound) {
        boolean isWaitAof = claim.reference().orElseThrow().peer() == Peer.VALKEY_WAITAOF;
        return claim.bound(bound)
                + (isWaitAof ? " `WAITAOF` " : " ")
                + claim.subject().clients().title();
    }
}
