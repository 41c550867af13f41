// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.controller.AutomaticChanges;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.Relocation;
import io.meridian.proto.PlacementRecord;
import io.meridian.router.Router;
import io.meridian.router.route.Layouts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells where databases are, which may differ from their records: a change may be pending, or an operator may have
 * moved them. Thread-safe; it asks no other node and never blocks.
 */
public final class Locations {
    private final Supplier<Topology> topology;
    private final Layouts layouts;
    private final OnDemandGroups groups;

    /**
     * Where a database's main group is.
     *
     * @param readRegions the other regions that have replicas, sorted
     * @param modifyingState what a pending change of its placement is doing, for its owner; empty if there is none
     */
    public record Location(
            String home,
            List<String> readRegions,
            boolean isDedicated,
            boolean survivesRegion,
            String modifyingState) {}

    public Locations(Supplier<Topology> topology, Router router, OnDemandGroups groups) {
        this.topology = topology;
        this.layouts = router.layouts();
        this.groups = groups;
    }

    /** The location of a managed database, or of a configured one that is described as a record. */
    public Location of(DatabaseRecord record) {
        Topology now = topology.get();
        Group group = mainGroupOf(record, now).orElse(null);
        if (group == null) {
            // The record has arrived before the topology that has its group.
            PlacementRecord wanted = record.getPlacement();
            return new Location(
                    wanted.getHome(),
                    wanted.getReadRegionsList().stream().sorted().toList(),
                    wanted.getDedicated(),
                    wanted.getSurvivesRegion(),
                    "");
        }
        List<String> readRegions = now.regionsOf(group).stream()
                .filter(region -> !region.equals(group.home()))
                .map(RegionId::name)
                .toList();
        return new Location(
                group.home().name(),
                readRegions,
                group.isDedicated(),
                group.survivesRegion() && !group.isOnlyForMetadata(),
                stateOf(record, group, now));
    }

    /** How many groups are dedicated to a database, which need not exist. */
    public long countGroupsDedicatedTo(String uuid) {
        return topology.get().groups().stream()
                .filter(group -> group.tenancy().getDedicatedTo().equals(uuid))
                .count();
    }

    /** Whether a database can enter a group of this kind, so that none has to be added. */
    public boolean hasGroup(GroupSpec kind) {
        Topology now = topology.get();
        return now.groups().stream().anyMatch(group -> kind.matches(group, now));
    }

    /** Like {@link #hasGroup}, but a group that is closed for its removal counts too. */
    public boolean hasGroupOrRemoves(GroupSpec kind) {
        Topology now = topology.get();
        return now.groups().stream().anyMatch(group -> kind.describes(group, now));
    }

    private String stateOf(DatabaseRecord record, Group group, Topology now) {
        if (now.move().filter(move -> move.getDatabase() == record.getId()).isPresent()) {
            return "moving";
        }
        if (record.getRelocation() == Relocation.NONE) {
            return "";
        }
        GroupSpec wanted = wantedBy(record, group, now);
        if (AutomaticChanges.isPlacing(record.getName(), now) || wanted.matches(group, now)) {
            return "changing regions";
        }
        return canBePlaced(wanted, group, now) ? "queued" : "waiting for capacity";
    }

    private boolean canBePlaced(GroupSpec wanted, Group group, Topology now) {
        return keepsItsGroup(wanted, group) || groups.hasRoomFor(wanted, now);
    }

    /** Whether a database's placement is reached by changing its group, rather than by a move. */
    static boolean keepsItsGroup(GroupSpec wanted, Group group) {
        return group.isDedicated() && group.tenancy().getDedicatedTo().equals(wanted.dedicatedTo());
    }

    /**
     * Returns a record that asks for these read regions beside the home that the database has now, for
     * {@code ManagedDatabases.update}. Throws ControlException if that needs a group that may not be added.
     */
    public DatabaseRecord withReadRegions(DatabaseRecord record, List<String> readRegions) {
        Topology now = topology.get();
        Group group = mainGroupOf(record, now).orElse(null);
        requireLevelFor(record.getPlacement());
        DatabaseRecord.Builder next = record.toBuilder();
        next.getPlacementBuilder().clearReadRegions().addAllReadRegions(readRegions);
        if (group == null) {
            return next.build();
        }

        if (record.getRelocation() != Relocation.NEW_HOME) {
            next.getPlacementBuilder().setHome(group.home().name());
        }
        // An unknown or repeated region is left to the update, which refuses it.
        GroupSpec wanted = wantedBy(next.build(), group, now);
        if (!wanted.matches(group, now)) {
            if (!canBePlaced(wanted, group, now)) {
                throw Kind.CONFLICT.error("nothing was changed: " + groups.limitReached());
            }
            // The record may name these regions already, although the database is elsewhere.
            if (record.getRelocation() == Relocation.NONE) {
                next.setRelocation(Relocation.KEEP_HOME);
            }
        }
        return next.build();
    }

    /** Throws ControlException if some node may not understand a placement. */
    public void requireLevelFor(PlacementRecord placement) {
        if (placement.getSurvivesRegion() && !groups.supportsSurvival()) {
            throw Kind.CONFLICT.error("nothing was changed: " + OnDemandGroups.NEEDS_LEVEL_4);
        }
    }

    /** The groups that have a database's keys, its main group first. One that the cluster lacks is left out. */
    public List<Group> groupsOf(Database database, Topology now) {
        return layouts.newestRouted(database, now).groups().stream()
                .flatMap(name -> now.findGroup(GroupId.parse(name)).stream())
                .toList();
    }

    /**
     * Keys that must move, or whose group must change.
     *
     * @param prefix empty for the keys without a placed prefix
     */
    record Misplaced(Bytes prefix, Group group, GroupSpec wanted) {}

    /**
     * The first of a database's keys that are not where a pending change wants them, or whose group does not
     * {@linkplain Placement#fits fit}. Otherwise an operator's move is never undone.
     */
    Optional<Misplaced> misplaced(Database database, Topology now) {
        Layout layout = layouts.newestRouted(database, now);
        return Stream.concat(Stream.of(Bytes.EMPTY), layout.prefixes().stream().map(Layout.Prefix::start))
                .flatMap(prefix -> now
                        .findGroup(GroupId.parse(layout.groupOf(prefix)))
                        .flatMap(group -> wantedFor(database, prefix, group, now)
                                .filter(wanted -> !wanted.matches(group, now))
                                .map(wanted -> new Misplaced(prefix, group, wanted)))
                        .stream())
                .findFirst();
    }

    private static Optional<GroupSpec> wantedFor(Database database, Bytes prefix, Group group, Topology now) {
        DatabaseRecord record = database.record().orElse(null);
        if (record != null && record.getRelocation() != Relocation.NONE && prefix.isEmpty()) {
            return Optional.of(wantedBy(record, group, now));
        }
        if (database.placement().fits(group)) {
            return Optional.empty();
        }
        boolean survivesRegion = database.placement().survivesRegionIn(group);
        // A group that survives only a node may have too few regions.
        return Optional.of(
                record != null && group.isRestricted()
                        ? new GroupSpec(
                                group.home(),
                                wantedBy(record, group, now).regions(),
                                prefix.isEmpty() ? group.tenancy().getDedicatedTo() : "",
                                survivesRegion,
                                false)
                        : GroupSpec.like(group, group.home(), survivesRegion, now));
    }

    Optional<Group> mainGroupOf(DatabaseRecord record, Topology now) {
        return now.findGroup(
                GroupId.parse(layouts.newestRouted(Database.of(record), now).main()));
    }

    /**
     * The kind of group that a record asks for. Unless its owner has asked for another home, the database keeps the one
     * that it has, so that no failover, switchover or move of an operator is undone. Removed regions are ignored.
     */
    static GroupSpec wantedBy(DatabaseRecord record, Group group, Topology now) {
        PlacementRecord placement = record.getPlacement();
        Set<RegionId> regions = now.regions().stream()
                .map(Region::id)
                .filter(region -> region.name().equals(placement.getHome())
                        || placement.getReadRegionsList().contains(region.name()))
                .collect(Collectors.toSet());
        RegionId home = regions.stream()
                .filter(region -> record.getRelocation() == Relocation.NEW_HOME
                        && region.name().equals(placement.getHome()))
                .findFirst()
                .orElse(group.home());
        return new GroupSpec(
                home, regions, placement.getDedicated() ? record.getUuid() : "", placement.getSurvivesRegion(), false);
    }
}
