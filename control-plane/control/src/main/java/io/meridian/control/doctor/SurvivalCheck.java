// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Survival;
import io.meridian.metadata.Topology;
import io.meridian.metadata.UnknownName;
import io.meridian.metadata.VoterSpread;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Compares what databases would survive now with what they have asked for. */
public final class SurvivalCheck {
    private final ClusterDiagnostics diagnostics;
    private final Topology topology;
    private final Map<String, Survival> byGroup;

    public SurvivalCheck(ClusterDiagnostics diagnostics) {
        this.diagnostics = diagnostics;
        this.topology = diagnostics.topology();
        this.byGroup = topology.groups().stream()
                .collect(Collectors.toMap(group -> group.id().toString(), diagnostics::survivalOf));
    }

    /** What the weakest of a database's groups would survive. */
    public Survival now(Database database) {
        return Collections.min(topology.layoutOf(database).groups().stream()
                .map(group -> byGroup.getOrDefault(group, Survival.NOTHING))
                .toList());
    }

    public Survival goal(Database database) {
        return database.placement()
                .survival()
                .orElseGet(() -> Survival.of(topology.findGroup(
                                GroupId.parse(topology.layoutOf(database).main()))
                        .filter(database.placement()::survivesRegionIn)
                        .isPresent()));
    }

    /** A database that would not survive a node shows in its group's findings. */
    List<Finding> findings() {
        List<Finding> found = new ArrayList<>();
        List<Database> atRisk = diagnostics.databases().stream()
                .filter(database -> goal(database) == Survival.REGION && now(database) != Survival.REGION)
                .toList();
        if (!atRisk.isEmpty()) {
            found.add(atRisk(
                    "these databases would not survive the loss of a region now: " + UnknownName.firstNames(atRisk)));
        }
        Group metadata = topology.metadataGroup();
        if (topology.regions().size() < VoterSpread.REGIONS) {
            return found;
        }
        if (metadata.survivesRegion() && diagnostics.survivalOf(metadata) != Survival.REGION) {
            found.add(atRisk("the metadata group would not survive the loss of a region now")
                    .inGroup(metadata.id().toString()));
        } else if (!VoterSpread.isSpread(metadata, topology)) {
            found.add(new Finding(
                            Finding.Severity.NOTE,
                            "metadata-in-one-region",
                            "no database can be created, changed or deleted while " + metadata.home() + " is down",
                            "Run 'meridian admin spread-metadata'. It works online.")
                    .inGroup(metadata.id().toString()));
        }
        return found;
    }

    private static Finding atRisk(String problem) {
        return new Finding(
                Finding.Severity.WARNING,
                "survival-at-risk",
                problem,
                "Bring back the unhealthy voters, or wait for pending moves. A database that is left with two regions "
                        + "needs another read region. See docs/runbooks.md#survival-at-risk.");
    }

    /** One line for each level that some database has; empty in a cluster where none can survive a region. */
    String summary() {
        return diagnostics.databases().stream()
                .filter(_ -> topology.regions().size() >= VoterSpread.REGIONS)
                .collect(Collectors.groupingBy(this::now, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(level -> (level.getKey() == Survival.NOTHING
                                ? "would not survive the loss of a node"
                                : "would survive the loss of a "
                                        + level.getKey().word())
                        + ": " + UnknownName.firstNames(level.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    /** The result of {@code admin doctor --databases}. */
    Outcome listing() {
        Table table = new Table("database", "asks", "survives", "groups");
        diagnostics
                .databases()
                .forEach(database -> table.add(
                        database.name(),
                        goal(database).word(),
                        now(database).word(),
                        topology.layoutOf(database).groups()));
        long atRisk = diagnostics.databases().stream()
                .filter(database -> now(database).isLessThan(goal(database)))
                .count();
        return Outcome.done(atRisk + " of " + diagnostics.databases().size()
                        + " databases would survive less than they ask for")
                .with(table);
    }
}
