// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.metadata.Group;
import io.meridian.metadata.UnknownName;
import io.meridian.proto.Diagnostics;
import io.meridian.proto.ReplicaDiagnostics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Builds the result of {@code admin upgrade}: versions, feature levels, rollback options and safe restarts. */
record UpgradeStatus(ClusterDiagnostics diagnostics) {
    private static final Comparator<ReplicaDiagnostics> BY_LEVEL =
            Comparator.comparingInt(ReplicaDiagnostics::getLevel);

    Outcome outcome(Operation.Request request) {
        Optional<String> node = request.optional("may-restart");
        if (node.isPresent()) {
            return mayRestart(node.get());
        }
        List<String> lines = new ArrayList<>(levels());
        lines.addAll(rollback());
        diagnostics.unresponsive().forEach((silent, why) -> lines.add("node " + silent + " is not counted: " + why));
        Outcome.State state = diagnostics.unresponsive().isEmpty() ? Outcome.State.DONE : Outcome.State.INCOMPLETE;
        return new Outcome(state, String.join("\n", lines)).with(request.has("groups") ? groups() : nodes());
    }

    private Outcome mayRestart(String node) {
        if (!diagnostics.nodes().contains(node)) {
            return Outcome.refused(UnknownName.node(node, diagnostics.topology()));
        }
        return quorumRisk(node)
                .map(why -> new Outcome(Outcome.State.FAILED, "node " + node + " may not be restarted now: " + why))
                .orElseGet(() -> Outcome.done("node " + node + " may be restarted now"));
    }

    /** Why a group would lose its majority without this node; empty if none would. */
    private Optional<String> quorumRisk(String node) {
        for (Group group : diagnostics.topology().groups()) {
            if (diagnostics.topology().isChanging() && !hasFailed(node, group)) {
                // The topology lists a group's target voters, not its current ones.
                return Optional.of("a membership change is in progress, and any node may be needed as a voter");
            }
            List<String> others = new ArrayList<>(ClusterDiagnostics.names(group.voters()));
            if (!others.remove(node) || hasFailed(node, group)) {
                continue;
            }
            if (others.size() < ClusterDiagnostics.majority(group)) {
                return Optional.of(
                        "group " + group.id() + " has fewer than three voters, and would accept no writes meanwhile");
            }
            List<String> healthy = diagnostics.healthyVoters(group);
            if (others.stream().filter(healthy::contains).count() < ClusterDiagnostics.majority(group)) {
                others.removeAll(healthy);
                return Optional.of("group " + group.id() + " needs it while these voters are unhealthy: "
                        + String.join(", ", others));
            }
            others.retainAll(healthy);
            List<String> repairing =
                    others.stream().filter(other -> isRepairing(other, group)).toList();
            if (others.size() - repairing.size() < ClusterDiagnostics.majority(group)) {
                return Optional.of("group " + group.id() + " needs it while these voters fetch missing segments: "
                        + String.join(", ", repairing));
            }
        }
        return Optional.empty();
    }

    /** Segments that no node has do not count, because waiting does not bring them back. */
    private boolean isRepairing(String node, Group group) {
        return diagnostics
                .replica(node, group)
                .filter(replica -> replica.getMissingSegments() > replica.getUnavailableSegments())
                .isPresent();
    }

    /**
     * Whether a voter is certainly useless to its group. An unresponsive one may only be partitioned from this node.
     */
    private boolean hasFailed(String node, Group group) {
        return diagnostics
                .replica(node, group)
                .filter(replica -> !replica.getProblem().isEmpty())
                .isPresent();
    }

    private Table nodes() {
        Table table = new Table("node", "version", "knows", "allows", "may-restart", "why-not");
        for (String node : diagnostics.nodes()) {
            Diagnostics report = diagnostics.reports().get(node);
            Optional<String> objection = quorumRisk(node);
            table.add(
                    node,
                    report == null ? Table.NONE : report.getVersion(),
                    report == null ? Table.NONE : report.getLevelKnown(),
                    report == null ? Table.NONE : report.getLevelAllowed(),
                    objection.isEmpty(),
                    objection.orElse(Table.NONE));
        }
        return table;
    }

    private Table groups() {
        Table table = new Table("group", "level", "earliest-version");
        for (Group group : diagnostics.topology().groups()) {
            Optional<ReplicaDiagnostics> highest = highest(group);
            table.add(
                    group.id(),
                    highest.<Object>map(ReplicaDiagnostics::getLevel).orElse(Table.NONE),
                    highest.map(ReplicaDiagnostics::getLevelVersion).orElse(Table.NONE));
        }
        return table;
    }

    /** The replica with the highest feature level; others may not have applied the entry that raised it. */
    private Optional<ReplicaDiagnostics> highest(Group group) {
        return ClusterDiagnostics.nodesOf(group).stream()
                .flatMap(node -> diagnostics.replica(node, group).stream())
                .max(BY_LEVEL);
    }

    private List<String> levels() {
        Map<Integer, List<String>> groups = new TreeMap<>();
        for (Group group : diagnostics.topology().groups()) {
            highest(group)
                    .ifPresent(replica -> groups.computeIfAbsent(replica.getLevel(), _ -> new ArrayList<>())
                            .add(replica.getGroup()));
        }
        return groups.entrySet().stream()
                .map(level -> "at feature level " + level.getKey() + ": " + String.join(", ", level.getValue()))
                .toList();
    }

    private List<String> rollback() {
        Optional<ReplicaDiagnostics> highest = diagnostics.topology().groups().stream()
                .flatMap(group -> highest(group).stream())
                .max(BY_LEVEL);
        if (highest.isEmpty()) {
            return List.of();
        }
        int level = highest.get().getLevel();
        return List.of(
                "nodes can be rolled back to version " + highest.get().getLevelVersion() + ", but no further",
                outlook(level));
    }

    /** Describes whether a rollback will stay possible. */
    private String outlook(int level) {
        String keep = "set raft.level-max to " + level + " on a node";
        if (nodes(report -> report.getLevelKnown() > level).isEmpty()) {
            return "to keep this rollback possible through the next upgrade, " + keep + " first";
        }
        String holding = nodes(report -> report.getLevelKnown() > level && report.getLevelAllowed() <= level);
        if (!holding.isEmpty()) {
            return "this rollback stays possible, and new commands are refused, while raft.level-max is set " + "on "
                    + holding;
        }
        String old = nodes(report -> report.getLevelKnown() <= level);
        String when = old.isEmpty() ? "as soon as all nodes are connected" : "once these are upgraded: " + old;
        return "this rollback becomes impossible " + when + "; to prevent that, " + keep;
    }

    private String nodes(Predicate<Diagnostics> which) {
        return diagnostics.reports().entrySet().stream()
                .filter(node -> which.test(node.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
    }
}
