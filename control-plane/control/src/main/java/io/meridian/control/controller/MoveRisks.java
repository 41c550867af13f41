// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import com.google.protobuf.ByteString;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.ReplicaReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Predicts, for a dry run, how a failover affects moved keys. It uses the surviving replicas' applied state; their logs
 * may hold more, in which case less is lost.
 *
 * @param next the topology after the failover
 */
record MoveRisks(Topology next, List<Group> lost, ReplicaReports replicaReports) {
    private static final int LINES_MAX = 50;
    private static final String NO_COPY =
            "No responding group has a complete copy: WITHOUT ONE THEY ARE LOST, except for any that had arrived";

    /** One line per risk. */
    List<String> of(List<Database> databases) {
        List<String> lines = new ArrayList<>();
        Set<Integer> moved = new HashSet<>(replicaReports.topology().movedDatabases());
        replicaReports.reports().values().stream()
                .flatMap(List::stream)
                .forEach(report ->
                        moved.addAll(report.getOwnerships().getByDatabaseMap().keySet()));
        Map<String, Optional<ReplicaReport>> survivors = new TreeMap<>();
        replicaReports
                .topology()
                .groups()
                .forEach(group -> survivors.put(group.id().toString(), reportOn(group)));
        databases.stream()
                .filter(database -> moved.contains(database.id()))
                .forEach(database -> add(database, survivors, lines));
        if (lines.size() > LINES_MAX) {
            int omitted = lines.size() - LINES_MAX;
            // The lines about keys without any copy come first, so that they are the last to be omitted.
            lines.sort(Comparator.comparing(line -> !line.contains(NO_COPY)));
            lines.subList(LINES_MAX, lines.size()).clear();
            lines.add("and " + omitted + " more such lines");
        }
        List<String> silent = replicaReports.topology().groups().stream()
                .filter(group -> !lost.contains(group)
                        && !group.isStarting()
                        && replicaReports.leaderOf(group).isEmpty())
                .map(group -> group.id().toString())
                .toList();
        if (!silent.isEmpty()) {
            lines.add("the groups " + silent
                    + " do not respond either. If keys have moved there and the reachable nodes missed that "
                    + "move, "
                    + (recordsMoves()
                            ? "a write to those keys after this failover undoes it, and their writes in those groups are"
                            : "writes to those keys after this failover are undone when these groups are reachable again, and")
                    + " saved as lost writes");
        }
        return lines;
    }

    private void add(Database database, Map<String, Optional<ReplicaReport>> survivors, List<String> lines) {
        Map<String, KeyOwnership> ownerships = new TreeMap<>();
        Set<String> unknown = new TreeSet<>();
        survivors.forEach((group, survivor) -> survivor.ifPresentOrElse(
                report -> ownerships.put(group, ownershipIn(report, database)), () -> unknown.add(group)));
        KeyCopies copies = new KeyCopies(replicaReports.topology().layoutOf(database), ownerships);
        Layout layout = copies.layout();
        if (layout.generation() == 0) {
            return;
        }
        unknown.retainAll(KeyCopies.groupsOf(database.firstLayout(), layout));
        String subject = "database " + database.name() + ": ";
        for (KeyCopies.Gap gap : copies.gaps()) {
            if (isLost(gap.owner())) {
                lines.add(subject + describe(gap, unknown));
            }
        }
        Layout fallback = copies.fallback(owner -> owner);
        ownerships.forEach((group, ownership) -> {
            if (isLost(group)
                    && !recordsMoves()
                    && ownership.next().generation() < layout.generation()
                    && ownership.next().assignsMoreTo(group, fallback)) {
                lines.add(subject + "the surviving replica of group " + group
                        + " missed that keys moved away. Writes to them that it accepts before it is fenced "
                        + "again are kept as lost writes");
            }
        });
    }

    private static String describe(KeyCopies.Gap gap, Set<String> unknown) {
        if (unknown.contains(gap.owner())) {
            return "the surviving replica of group " + gap.owner()
                    + " runs an earlier version and does not report whether it has " + gap.keys()
                    + ": see 'admin databases --replicas' on its node";
        }
        String lacks =
                "the surviving replica of group " + gap.owner() + " lacks " + gap.keys() + ", which moved there. ";
        String waits = unknown.isEmpty() ? "" : "They are unavailable until the groups " + unknown + " have a leader. ";
        String outcome = gap.copy()
                .map(group -> "They fall back to the old copy in group " + group
                        + ", and all writes to them since that move are lost")
                .orElse(NO_COPY);
        return lacks + waits + outcome;
    }

    private boolean recordsMoves() {
        return lost.stream()
                .allMatch(group -> next.group(group.id()).lineage().getEpoch().getHasRecordedMoves());
    }

    private boolean isLost(String group) {
        return lost.stream().anyMatch(one -> one.id().toString().equals(group));
    }

    /** The report of the replica that a group continues from. */
    private Optional<ReplicaReport> reportOn(Group group) {
        Optional<NodeId> node = lost.contains(group)
                ? Optional.of(
                        new NodeId(next.group(group.id()).lineage().getEpoch().getSource()))
                : replicaReports.leaderOf(group);
        return node.flatMap(known -> replicaReports.of(known, group)).filter(ReplicaReport::hasOwnerships);
    }

    private static KeyOwnership ownershipIn(ReplicaReport report, Database database) {
        ByteString encoded = report.getOwnerships().getByDatabaseMap().get(database.id());
        return encoded == null
                ? KeyOwnership.initial(report.getGroup(), database.firstLayout())
                : KeyOwnership.decoded(Bytes.of(encoded.toByteArray()));
    }
}
