// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import com.google.protobuf.ByteString;
import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Region;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.UnknownName;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.MoveRecord;
import io.meridian.router.Router;
import io.meridian.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The operations that list databases and move them or their prefixes; see docs/operations/moves.md.
 *
 * <p>Limit (moves): Concurrent moves, per cluster | One | An operator's is refused, or waits for an automatic one.
 * Changes of placement are queued, one per database
 */
public final class MoveOperations {
    static final int PAUSE_MILLIS_DEFAULT = 1_000;
    private static final int PAUSE_MILLIS_MIN = 100;
    private static final int PAUSE_MILLIS_MAX = 60_000;
    private static final int PREFIX_BYTES_MAX = 256;

    private final Catalog catalog;
    private final LocationListing listing;
    private final MetadataLoader loader;
    private final Store store;
    private final Router router;
    private final TopologyChanges changes;
    private final OnDemandGroups onDemand;

    public MoveOperations(
            MetadataLoader loader, Store store, Router router, DatabaseRecords records, OnDemandGroups onDemand) {
        this.onDemand = onDemand;
        this.catalog = router.catalog();
        this.loader = loader;
        this.store = store;
        this.router = router;
        this.listing = new LocationListing(catalog, records, router.layouts(), store, loader::topology);
        this.changes = new TopologyChanges(loader);
    }

    public void addTo(OperationRegistry operations) {
        operations.add("databases", Operation.Role.READ, listing);
        operations.add("move-database", Operation.Role.ADMIN, request -> move(request, ""));
        operations.add("place-prefix", Operation.Role.ADMIN, this::placePrefix);
        operations.add("cancel-move", Operation.Role.ADMIN, this::cancel);
    }

    private Outcome placePrefix(Operation.Request request) {
        String prefix = request.required("prefix");
        if (prefix.isEmpty() || Bytes.of(prefix).length() > PREFIX_BYTES_MAX) {
            throw new IllegalArgumentException("a prefix must have 1 to " + PREFIX_BYTES_MAX + " bytes");
        }
        if (prefix.endsWith("*")) {
            throw new IllegalArgumentException("a prefix is not a pattern: omit the '*'");
        }
        return move(request, prefix);
    }

    /** @param prefix empty for the keys without a placed prefix */
    private Outcome move(Operation.Request request, String prefix) {
        Database database = database(catalog, request.required("name"));
        String to = request.required("to");
        int pauseMillis = pauseMillis(request);
        ChangeKey key = prefix.isEmpty()
                ? ChangeKind.MOVE_DATABASE.of(database.name(), to)
                : ChangeKind.MOVE_PREFIX.of(prefix, database.name(), to);
        Optional<GroupSpec> missing = missingTarget(to, database, Bytes.of(prefix));
        if (missing.isPresent()) {
            return request.isDryRun()
                    ? Outcome.done("this would add a group to " + to + ", and " + key.description())
                    : addTarget(missing.get());
        }
        StringBuilder plan = new StringBuilder();
        Function<Topology, AffectedKeys> keys = AffectedKeys.finder(database, Bytes.of(prefix), router);
        Outcome outcome = changes.make(TopologyOperations.changeRequest(request, key), keys, (edit, replicaReports) -> {
            Layout from = router.layouts().newestRouted(database, replicaReports.topology());
            String source = from.groupOf(Bytes.of(prefix));
            String target = targetOf(to, database, source, from, replicaReports);
            if (!target.equals(source)) {
                Layout next = from.moved(Bytes.of(prefix), target);
                if (next.prefixes().size() > Layout.PREFIXES_MAX) {
                    throw new RefusedException(
                            "a database may have " + Layout.PREFIXES_MAX + " placed prefixes at most");
                }
                Topology now = replicaReports.topology();
                MoveRecord move = recordOf(database, from, next, Bytes.of(prefix), key)
                        .setPauseMillis(pauseMillis)
                        .setIsPushed(replicaReports.shouldPush(
                                now.group(GroupId.parse(source)),
                                now.group(GroupId.parse(target)),
                                loader.memoryBytesMax()))
                        .build();
                plan.append(planOf(move, prefix.isEmpty() && !from.isSplit(), replicaReports));
                plan.append(prefix.isEmpty() ? planOfTopics(database, source) : "");
                edit.move(move);
            }
        });
        if (request.isDryRun() && outcome.state() == Outcome.State.DONE) {
            return Outcome.done(outcome.message() + plan);
        }
        return withDetails(outcome, List.of(database));
    }

    /**
     * The group that a move to a region must add first: one that survives a region, which {@code add-group} cannot
     * create, or an ordinary one if the region's own group holds only metadata.
     */
    private Optional<GroupSpec> missingTarget(String to, Database database, Bytes prefix) {
        Topology now = loader.topology();
        Group source = now.findGroup(GroupId.parse(
                        router.layouts().newestRouted(database, now).groupOf(prefix)))
                .orElse(null);
        Group metadata = now.metadataGroup();
        if (source == null || now.groups().stream().anyMatch(group -> canTake(group, to, database, source, now))) {
            return Optional.empty();
        }
        boolean survivesRegion = database.placement().survivesRegionIn(source);
        return now.regions().stream()
                .map(Region::id)
                .filter(region -> region.name().equals(to))
                .filter(region -> survivesRegion
                        || (metadata.isOnlyForMetadata() && metadata.home().equals(region)))
                .findFirst()
                .map(region -> GroupSpec.like(source, region, survivesRegion, now));
    }

    private Outcome addTarget(GroupSpec spec) {
        try {
            return Outcome.inProgress("added group " + onDemand.obtain(spec, _ -> 0));
        } catch (RefusedException | TimeoutException failed) {
            return Outcome.refused(String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Outcome.refused("the node is stopping");
        }
    }

    /** Whether a group is the one that an operator has named, or a suitable one in the named region. */
    private static boolean canTake(Group group, String named, Database database, Group source, Topology now) {
        boolean isNamed = group.id().toString().equals(named);
        if (!isNamed && !group.home().name().equals(named)) {
            return false;
        }
        boolean isAlike = now.regionsOf(source).stream().allMatch(group::covers)
                && group.survivesRegion() == database.placement().survivesRegionIn(source);
        return group.equals(source)
                || (group.admits(database.record().map(DatabaseRecord::getUuid).orElse(""))
                        && !group.isStarting()
                        && (isNamed ? database.placement().fits(group) : isAlike));
    }

    static MoveRecord.Builder recordOf(Database database, Layout from, Layout to, Bytes prefix, ChangeKey key) {
        return MoveRecord.newBuilder()
                .setDatabase(database.id())
                .setSource(from.groupOf(prefix))
                .setTarget(to.groupOf(prefix))
                .setFrom(ByteString.copyFrom(from.encoded()))
                .setTo(ByteString.copyFrom(to.encoded()))
                .setDescription(key.description());
    }

    private String planOf(MoveRecord move, boolean isEntireDatabase, ReplicaReports replicaReports) {
        String source = move.getSource();
        String target = move.getTarget();
        Group left = replicaReports.topology().group(GroupId.parse(source));
        Optional<Long> own =
                store.replica(source).map(replica -> replica.moveSource().memoryBytes(move.getDatabase()));
        List<NodeId> lacking = replicaReports.topology().group(GroupId.parse(target)).voters().stream()
                .filter(voter -> !left.isOn(voter))
                .toList();
        return "\n" + (isEntireDatabase && own.isPresent() ? "" : "up to ")
                + own.orElseGet(() -> replicaReports.memoryBytes(left))
                + " bytes would be copied from group " + source + " to " + target
                + "; each node needs that much free memory during the move"
                + (lacking.isEmpty() || move.getIsPushed()
                        ? ""
                        : ", and " + lacking + " another " + replicaReports.memoryBytes(left)
                                + " bytes for a replica of " + source);
    }

    private String planOfTopics(Database database, String source) {
        return store.replica(source)
                .map(replica -> replica.moveSource().topics(database.id()).diskBytes())
                .filter(bytes -> bytes > 0)
                .map(bytes -> "\n" + bytes
                        + " bytes of topics would be copied too; each node needs that much free disk space")
                .orElse("");
    }

    private static int pauseMillis(Operation.Request request) {
        int millis = request.optional("pause-ms").map(Integer::parseInt).orElse(PAUSE_MILLIS_DEFAULT);
        if (millis < PAUSE_MILLIS_MIN || millis > PAUSE_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "'pause-ms' must be from " + PAUSE_MILLIS_MIN + " to " + PAUSE_MILLIS_MAX);
        }
        return millis;
    }

    /** Looks up a database by name; throws IllegalArgumentException if there is none. */
    public static Database database(Catalog catalog, String name) {
        // It may have just been created through another node.
        return catalog.find(name)
                .or(() -> catalog.refresh().join() ? catalog.find(name) : Optional.empty())
                .orElseThrow(() -> new IllegalArgumentException(UnknownName.database(name, catalog)));
    }

    /**
     * Resolves a group or region name to a target group. Within a region it prefers the group that already has the
     * keys, then one with other keys of the database (so that one command can use both), then the one with the fewest
     * regions, then the one with the least data. It never picks a group that lacks one of the source's regions.
     */
    private static String targetOf(
            String named, Database database, String source, Layout from, ReplicaReports replicaReports)
            throws RefusedException {
        Topology now = replicaReports.topology();
        Group left = now.group(GroupId.parse(source));
        List<Group> groups = now.groups().stream()
                .filter(group -> group.id().toString().equals(named)
                        || group.home().name().equals(named))
                .toList();
        if (groups.isEmpty()) {
            throw new RefusedException(
                    "there is no group named " + named + ", and no group has its home there: see 'admin topology'");
        }
        return groups.stream()
                .filter(group -> canTake(group, named, database, left, now))
                .min(Comparator.<Group, Boolean>comparing(
                                group -> !group.id().toString().equals(source))
                        .thenComparing(group -> !from.has(group.id().toString()))
                        .thenComparingInt(group -> now.regionsOf(group).size())
                        .thenComparingLong(replicaReports::memoryBytes))
                .map(group -> group.id().toString())
                .orElseThrow(() -> new RefusedException("no group in " + named + " can take database " + database.name()
                        + ": each is dedicated to another database or to metadata, is being added or removed,"
                        + " differs in what it survives, or lacks one of the regions " + now.regionsOf(left)
                        + (database.placement().survivesRegionIn(left)
                                ? ". Name a region, or first let the database survive only a node"
                                : ". Name a group, or see 'admin add-group'")));
    }

    private Outcome cancel(Operation.Request request) {
        ChangeKey key = ChangeKind.CANCEL_MOVE.of();
        TopologyChanges.ChangeRequest changeRequest =
                new TopologyChanges.ChangeRequest(key, request.optional("run").orElse(""), request.isDryRun(), true);
        return withDetails(
                changes.make(
                        changeRequest,
                        (edit, replicaReports) -> replicaReports
                                .topology()
                                .move()
                                .ifPresent(move -> edit.move(move.toBuilder()
                                        .setIsCancelled(true)
                                        .setDescription(key.description())
                                        .build()))),
                catalog.configured());
    }

    /** Adds the mover's progress to an outcome, or the databases' final locations once the move is done. */
    private Outcome withDetails(Outcome outcome, List<Database> databases) {
        Topology now = loader.topology();
        if (outcome.state() != Outcome.State.UNDER_WAY) {
            return outcome.table().isPresent() ? outcome.with(listing.locationsOf(databases, now)) : outcome;
        }
        return now.move()
                .flatMap(loader.moves()::progressOf)
                .map(progress ->
                        Outcome.inProgress(progress.getText()).withProgress(progress.getDone(), progress.getTotal()))
                .orElse(outcome);
    }
}
