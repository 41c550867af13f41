// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.control.controller.AutomaticChanges;
import io.meridian.control.controller.LoadSurvey;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.pin.Pins;
import io.meridian.proto.CapacitySummary;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** {@code admin rebalance}: turns the rebalancer on or off, pins what it must leave alone, or shows its plan. */
record RebalanceOperation(
        Rebalancer rebalancer,
        MetadataLoader loader,
        AutomaticChanges changes,
        OnDemandGroups groups,
        Catalog catalog) {
    static final String NEEDS_LEVEL_4 = "the rebalancer needs feature level 4: see 'admin upgrade'";

    private static final double NEARLY_FULL = 0.8;

    Outcome run(Operation.Request request) {
        boolean turnsOn = !request.has("off") && !request.has("pin") && !request.has("unpin");
        if (turnsOn && request.isDryRun()) {
            return describe(rebalancer.preview());
        }
        if (!Collections.disjoint(request.all("pin"), request.all("unpin"))) {
            throw new IllegalArgumentException("a name cannot be both pinned and unpinned");
        }
        LoadSurvey survey = loader.survey(CapacitySummary.getDefaultInstance());
        Topology now = survey.topology();
        if (survey.leaderless().contains(now.metadataGroup().id())) {
            return Outcome.refused("the metadata group " + now.metadataGroup().id() + " has no reachable leader");
        }
        if (!groups.hasLevel4()) {
            return Outcome.refused(NEEDS_LEVEL_4);
        }
        Pins pins = new Pins(now);
        List<String> edits = new ArrayList<>();
        if (turnsOn || request.has("off")) {
            pins.turn(turnsOn);
            edits.add("turn the rebalancer " + (turnsOn ? "on" : "off"));
        }
        request.all("pin").forEach(name -> edits.add("pin " + pin(name, true, pins, now)));
        request.all("unpin").forEach(name -> edits.add("unpin " + pin(name, false, pins, now)));
        String description = String.join(", ", edits);
        if (request.isDryRun()) {
            return Outcome.done("this would " + description);
        }
        if (pins.topology().equals(now)) {
            return Outcome.done("done: " + description);
        }
        try {
            changes.propose(pins);
            return Outcome.inProgress("starting to " + description);
        } catch (RefusedException refused) {
            return Outcome.refused(String.valueOf(refused.getMessage()));
        }
    }

    /** Returns what has this name. A database and a node may share one. */
    private String pin(String name, boolean isPinned, Pins pins, Topology now) {
        List<String> found = new ArrayList<>();
        catalog.find(name).ifPresent(database -> {
            pins.pin(database.id(), isPinned);
            found.add("database " + name);
        });
        now.groups().stream()
                .map(Group::id)
                .filter(id -> id.toString().equals(name))
                .forEach(id -> {
                    pins.pin(id, isPinned);
                    found.add("group " + name);
                });
        now.regionOf(name).ifPresent(_ -> {
            pins.pin(new NodeId(name), isPinned);
            found.add("node " + name);
        });
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    "there is no database, group or node '" + name + "': see 'admin databases' and 'admin topology'");
        }
        return String.join(" and ", found);
    }

    private static Outcome describe(Rebalancer.Preview preview) {
        RebalancePlan plan = preview.plan();
        Table table = new Table("node", "region", "memory", "working_set", "disk", "load");
        for (RebalancePlan.NodeUse node : plan.nodes()) {
            table.add(Stream.concat(
                            Stream.of(node.node(), node.region()),
                            Resource.ALL.stream().map(resource -> percent(node, resource)))
                    .toArray());
        }
        List<String> lines = new ArrayList<>();
        lines.add(preview.isOn() ? "the rebalancer is on" : "the rebalancer is off: 'admin rebalance' turns it on");
        preview.inProgress().ifPresent(change -> lines.add("in progress: " + change));
        preview.failure().ifPresent(failure -> lines.add("its last step " + failure));
        for (int i = 0; i < plan.steps().size(); i++) {
            Step step = plan.steps().get(i);
            lines.add((i + 1) + ". " + step.description() + ", because " + step.reason());
        }
        if (!plan.isComplete()) {
            lines.add("more steps may follow");
        } else if (plan.waitsFor().isPresent()) {
            lines.add("it waits, because " + plan.waitsFor().get());
        } else if (plan.steps().isEmpty()) {
            boolean isFull = plan.nodes().stream()
                    .map(RebalancePlan.NodeUse::now)
                    .anyMatch(use -> Math.max(use.memory(), Math.max(use.disk(), use.load())) > NEARLY_FULL);
            lines.add("no step would improve the balance" + (isFull ? ": add nodes, or use larger ones" : ""));
        }
        if (!preview.pinned().isEmpty()) {
            lines.add("pinned: " + String.join(", ", preview.pinned()));
        }
        return Outcome.done(String.join("\n", lines)).with(table);
    }

    private static String percent(RebalancePlan.NodeUse node, Resource resource) {
        long now = Math.round(100 * node.now().of(resource));
        long planned = Math.round(100 * node.planned().of(resource));
        return now + "%" + (planned == now ? "" : " -> " + planned + "%");
    }
}
