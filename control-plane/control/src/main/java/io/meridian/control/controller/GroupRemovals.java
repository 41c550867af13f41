// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.common.GroupCalls;
import io.meridian.control.operation.Outcome;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.OnDemandEdits;
import io.meridian.metadata.Tombstones;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.UnknownName;
import io.meridian.router.Router;
import io.meridian.router.route.Layouts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Removes groups, but never one that has a database or is about to get one (ADR 0080). Thread-safe; its methods block
 * for a few seconds at most.
 *
 * <p>A group is first closed in the topology, then found empty by a linearizable read of the catalog, and then removed
 * by the very next topology version. A create checks after writing its record that its group is still open. Both go
 * through the metadata group's log, so one of them sees the other.
 */
public final class GroupRemovals {
    private static final int CLOSE_ATTEMPTS = 3;

    private final MetadataLoader loader;
    private final Router router;
    private final Layouts layouts;
    private final DatabaseSource source;

    /** Lists the databases that need a group. */
    public interface DatabaseSource {
        /** All configured and managed databases as of now, including those being created, but not deleted. */
        List<Database> current() throws RefusedException;

        /** Whether a group does not answer, or lists a database: a failover may have lost its record. */
        boolean mayHaveOpenDatabases(GroupId group);
    }

    /** An edit that removes groups. */
    interface Removal {
        /** Edits the topology; {@code contents} describes the databases or keys in a group, if it has any. */
        void make(TopologyEdit edit, Function<Group, Optional<String>> contents) throws RefusedException;
    }

    public GroupRemovals(MetadataLoader loader, Router router, DatabaseSource source) {
        this.loader = loader;
        this.router = router;
        this.layouts = router.layouts();
        this.source = source;
    }

    /** Whether all nodes understand the topology's fields for managed databases. */
    static boolean supportsManagedDatabases(Topology topology, Router router) {
        String metadataGroup = topology.metadataGroup().id().toString();
        return router.views().stream()
                .anyMatch(view -> view.group().equals(metadataGroup) && GroupCalls.hasLevel(view));
    }

    /** Starts an operator's removal unless it has already started, and reports its progress. */
    Outcome make(TopologyChanges.ChangeRequest request, Removal removal) {
        List<Topology> closing = new ArrayList<>();
        TopologyChanges.Edit checked = (edit, reports) -> {
            Topology now = reports.topology();
            removal.make(edit, contents(edit, reports));
            Topology next = edit.now();
            reports.requireAllRespondIfGroupsRemoved(next);
            List<Group> removed = now.groups().stream()
                    .filter(group -> next.findGroup(group.id()).isEmpty())
                    .toList();
            removed.stream().filter(group -> isKnownToBeEmpty(group, reports)).forEach(edit::markEmpty);
            List<GroupId> open = removed.stream()
                    .filter(group -> !group.tenancy().getIsClosed())
                    .map(Group::id)
                    .toList();
            if (!open.isEmpty() && !request.isDryRun() && supportsManagedDatabases(now, router)) {
                closing.add(OnDemandEdits.closed(now, open, true));
                boolean hasLeader = propose(closing.getLast(), reports);
                throw new RefusedException(
                        hasLeader
                                ? "the topology has just changed: try again"
                                : "the metadata group " + now.metadataGroup().id()
                                        + " has no leader; restore that group first");
            }
        };
        TopologyChanges changes = new TopologyChanges(loader);
        Outcome outcome = changes.make(request, checked);
        // Closing fails if another version comes first.
        for (int attempts = 1; closing.size() == attempts && attempts <= CLOSE_ATTEMPTS; attempts++) {
            outcome = changes.make(request, checked);
        }
        return outcome;
    }

    /**
     * Takes the next step towards removing a group that was added on demand: closes it, or removes it if it is closed.
     *
     * @throws RefusedException if the group is in use, or cannot be removed now
     */
    public void closeOrRemove(GroupId id) throws RefusedException {
        ReplicaReports reports = loader.collectReports(false);
        Topology now = reports.topology();
        Group group = now.findGroup(id)
                .filter(found -> found.tenancy().getIsOnDemand())
                .orElse(null);
        if (group == null) {
            return;
        }
        TopologyEdit edit = new TopologyEdit(now);
        edit.removeGroup(id, contents(edit, reports));
        if (!group.isStarting()) {
            reports.requireAllRespondIfGroupsRemoved(edit.now());
            if (reports.leaderOf(group).isEmpty() || hasOldKeys(group)) {
                throw new RefusedException("group " + id + " has no leader, or still has old keys");
            }
        }
        if (group.tenancy().getIsClosed()) {
            Topology next = OnDemandEdits.removed(withLayoutsOf(edit.now(), now), id);
            var _ = propose(isKnownToBeEmpty(group, reports) ? Tombstones.withEmptyGroup(next, group) : next, reports);
        } else {
            var _ = propose(OnDemandEdits.closed(now, List.of(id), true), reports);
        }
    }

    /** Only a leader can tell. Even a starting group may have begun, in versions that a failover has lost. */
    private static boolean isKnownToBeEmpty(Group group, ReplicaReports reports) {
        return group.isStarting()
                ? reports.topology().metadataEpoch() == 0
                : reports.leaderOf(group).isPresent();
    }

    /** A database without keys still has users, which a failover may need to fall back to. */
    private boolean hasOldKeys(Group group) {
        return router.views().stream()
                .filter(view -> view.group().equals(group.id().toString()))
                .flatMap(view -> view.ownerships().entrySet().stream())
                // A restore also contests databases that may turn out not to exist.
                .filter(own -> !own.getValue().isContested()
                        || router.catalog().find(own.getKey()).isPresent())
                .anyMatch(own -> own.getValue().stage() != KeyOwnership.Stage.SETTLED
                        && !router.catalog().isDeleted(own.getKey()));
    }

    private static Topology withLayoutsOf(Topology source, Topology topology) {
        return new Topology(topology.record().toBuilder()
                .clearLayouts()
                .addAllLayouts(source.record().getLayoutsList())
                .build());
    }

    private boolean propose(Topology next, ReplicaReports reports) {
        var leader = reports.leaderOf(reports.topology().metadataGroup());
        leader.ifPresent(node -> loader.send(node, next));
        return leader.isPresent();
    }

    /**
     * Describes a group's contents: its databases, or keys of a database that this node's configuration lacks. First
     * records in the edit any moves that only the groups know of, as after a restore.
     */
    private Function<Group, Optional<String>> contents(TopologyEdit edit, ReplicaReports reports)
            throws RefusedException {
        Topology before = reports.topology();
        List<Database> databases = source.current();
        databases.forEach(database -> edit.recordLayout(database, layouts.newestRouted(database, before)));
        Topology now = edit.now();
        return group -> {
            List<Database> held = databases.stream()
                    .filter(database -> now.layoutOf(database).has(group.id().toString()))
                    .toList();
            if (!held.isEmpty()) {
                return Optional.of("databases (" + UnknownName.firstNames(held) + ")");
            }
            if (now.isInMove(group.id())) {
                return Optional.of("keys that are being moved");
            }
            if (reports.hasKeys(group)) {
                return Optional.of("keys");
            }
            return !group.isStarting() && reports.leaderOf(group).isPresent() && source.mayHaveOpenDatabases(group.id())
                    ? Optional.of("databases that are being deleted, moved or recovered")
                    : Optional.empty();
        };
    }
}
