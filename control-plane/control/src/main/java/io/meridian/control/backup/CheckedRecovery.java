// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.common.ControlConfig;
import io.meridian.control.operation.Table;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.RegionId;
import io.meridian.proto.DatabaseRecord;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.ProgressListener;
import io.meridian.store.backup.RecoveredSegments;
import io.meridian.store.backup.RecoveredSleepers;
import io.meridian.store.backup.Recovery;
import io.meridian.store.backup.RestorePoint;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recovers a cluster's groups to one restore point, and checks that they fit each other and a configuration. It holds
 * one group's state at a time. Not thread-safe.
 */
final class CheckedRecovery {
    private final ControlConfig config;
    private final Target target;
    private final String cluster;
    private final BackupReader.Selection selection;
    private final ProgressListener progress;
    private final RecoveredSleepers.Scratch scratch;
    private final Set<String> allGroups;
    private final Set<String> saved = new TreeSet<>();
    private final MovedDatabases moved;
    private final Map<String, Optional<Recovery.Chosen>> chosen = new HashMap<>();
    private final Map<String, KnownMoves> knownMoves = new HashMap<>();

    /** Work on a recovered group, whose state is released afterwards. */
    @FunctionalInterface
    interface Work<T> {
        T on(Recovery.Recovered recovered) throws IOException, StoreException;
    }

    /** @param cluster the one that made the backups */
    CheckedRecovery(
            ControlConfig config,
            Target target,
            String cluster,
            BackupReader.Selection selection,
            ProgressListener progress,
            RecoveredSleepers.Scratch scratch)
            throws IOException {
        this.config = config;
        this.target = target;
        this.cluster = cluster;
        this.selection = selection;
        this.progress = progress;
        this.scratch = scratch;
        this.allGroups = GroupFiles.groups(target, cluster);
        for (String group : allGroups) {
            if (!Recovery.beginsAfter(filesOf(group), selection.goal())) {
                saved.add(group);
            }
        }
        this.moved = new MovedDatabases(saved, group -> {
            try (Recovery.Recovered recovered = recover(group)) {
                return MovedDatabases.Summary.of(recovered);
            }
        });
    }

    /** The groups that have backups, by their names in the backup. */
    Set<String> allGroups() {
        return allGroups;
    }

    /** Whether a group has backups, and already existed at the restore point. */
    boolean existed(String group) {
        return saved.contains(group);
    }

    private GroupFiles filesOf(String group) {
        return new GroupFiles(target, cluster, group);
    }

    ProgressListener progressOf(String group) {
        return (step, done, total) -> progress.report("group " + group + ": " + step, done, total);
    }

    private Recovery.Recovered recover(String group) throws IOException {
        return Recovery.recover(
                filesOf(group),
                selection.goal(),
                AllCommands.TABLE,
                progressOf(group),
                // Keys may have moved here during the gap. Only the source group's backup shows that, and only a
                // restore of all groups reads it.
                state -> selection.isOfAllGroups() && isUnused(state, newNameOf(group)),
                scratch);
    }

    /**
     * Adds the records of databases that have moved into a group since its backup, from the groups that they were in.
     * Each of those is loaded beside the recovered state, one at a time.
     */
    void addMovedSegments(Recovery.Recovered recovered) throws IOException {
        RecoveredSegments segments = recovered.segments();
        Set<Integer> incomplete = segments.incomplete(recovered.state());
        Set<String> sources = recovered.state().ownerships().entrySet().stream()
                .filter(ownership -> incomplete.contains(ownership.getKey()))
                .flatMap(ownership -> ownership.getValue().layout().fences().stream())
                .map(Layout.Fence::group)
                .filter(allGroups::contains)
                .collect(Collectors.toCollection(TreeSet::new));
        long sinceMillis = recovered.backup().millis();
        // A source may itself have received the database after its backup, so each round starts from earlier ones.
        for (int round = 0; round < sources.size(); round++) {
            long roundMillis = sinceMillis;
            for (String source : sources) {
                Set<Integer> lacking = segments.incomplete(recovered.state());
                if (lacking.isEmpty()) {
                    return;
                }
                Recovery.Moved wanted = new Recovery.Moved(
                        lacking,
                        roundMillis,
                        recovered.millis(),
                        selection.goal().incarnations());
                Optional<RecoveredSegments> found =
                        Recovery.movedSegments(filesOf(source), wanted, AllCommands.TABLE, progressOf(source), scratch);
                if (found.isPresent()) {
                    segments.add(found.get());
                    sinceMillis = Math.min(sinceMillis, found.get().backupMillis());
                }
            }
        }
    }

    private Optional<Recovery.Chosen> chosenFor(String group) throws IOException {
        if (!chosen.containsKey(group)) {
            chosen.put(group, Recovery.chosenFor(filesOf(group), selection.goal()));
        }
        return Objects.requireNonNull(chosen.get(group));
    }

    private boolean wasMetadataGroup(String group) throws IOException {
        return selection.isOfAllGroups()
                && chosenFor(group).filter(Recovery.Chosen::isMetadataGroup).isPresent();
    }

    /** The name of the node's region in the backup. */
    String savedRegion() {
        return selection.region().orElse(config.region().name());
    }

    String newNameOfRegion(String region) {
        return region.equals(savedRegion()) ? config.region().name() : region;
    }

    GroupId newNameOf(String group) {
        GroupId id = GroupId.parse(group);
        return new GroupId(new RegionId(newNameOfRegion(id.home().name())), id.shard());
    }

    /** Whether a group has no keys, and no database lives in it or is moving to it. */
    private boolean isUnused(GroupState state, GroupId group) {
        // For a region that the configuration does not know by this name, the initial databases are unknown.
        if (state.size() > 0
                || config.topology().nodesOf(group.home()).isEmpty()
                || !ManagedContents.of(state).records().isEmpty()) {
            return false;
        }
        return config.databases().all().stream().noneMatch(database -> {
            KeyOwnership ownership = state.ownerships().get(database.id());
            return ownership == null
                    ? database.placement().group().equals(group)
                    : ownership.stage() == KeyOwnership.Stage.ARRIVING
                            || ownership.layout().has(ownership.group());
        });
    }

    /** Reads everything that a restore of a group needs, and throws if something is damaged or missing. */
    GroupRows.Row check(String group) throws IOException {
        // The group's state is released before those of other groups are loaded.
        Intact intact = requireIntact(group);
        if (selection.isOfAllGroups()) {
            for (Database database : config.databases().all()) {
                var _ = moved.requireComplete(MovedDatabases.Subject.of(database), group);
            }
            for (MovedDatabases.Subject database : intact.movedManaged()) {
                var _ = moved.requireComplete(database, group);
            }
        }
        if (!intact.row().problem().equals(Table.NONE)) {
            throw new UnusableException("backup " + intact.row().backup() + " can be restored, but "
                    + intact.row().problem());
        }
        return intact.row();
    }

    private record Intact(GroupRows.Row row, List<MovedDatabases.Subject> movedManaged) {}

    private Intact requireIntact(String group) throws IOException {
        try (Recovery.Recovered recovered = recover(group)) {
            if (recovered.damage().isPresent()) {
                throw new UnusableException(recovered.damage().get());
            }
            addMovedSegments(recovered);
            recovered.checkFiles(progressOf(group));
            moved.remember(group, recovered);
            if (wasMetadataGroup(group)) {
                SavedCatalog.of(recovered.state()).requireBackups(this::chosenFor);
            }
            return new Intact(GroupRows.Row.of(recovered), movedIn(ManagedContents.of(recovered.state())));
        }
    }

    private static List<MovedDatabases.Subject> movedIn(ManagedContents managed) {
        return managed.ownerships().entrySet().stream()
                .filter(own -> managed.isManaged(own.getKey()))
                .map(own -> {
                    DatabaseRecord record = managed.records().get(own.getKey());
                    return record == null
                            ? MovedDatabases.Subject.departed(own.getKey(), own.getValue())
                            : MovedDatabases.Subject.of(Database.of(record));
                })
                .toList();
    }

    /**
     * Recovers a group for the configured cluster, and passes it to the work. Rejects one whose keys would end up in a
     * different database or in none.
     */
    <T> T with(String group, Work<T> work) throws IOException, StoreException {
        GroupId own = newNameOf(group);
        Optional<SavedCatalog> inherited =
                own.equals(config.topology().metadataGroup().id()) ? catalogOutside(group) : Optional.empty();
        try (Recovery.Recovered recovered = recover(group)) {
            moved.remember(group, recovered);
            ManagedContents managed = ManagedContents.of(recovered.state());
            requireConfigured(recovered, managed, own);
            requireManaged(managed, own);
            if (wasMetadataGroup(group)) {
                SavedCatalog catalog = SavedCatalog.of(recovered.state());
                catalog.requireBackups(this::chosenFor);
                catalog.requireRegions(config, savedRegions(), savedRegion());
            }
            if (inherited.isPresent()) {
                inherited.get().copyRecordsTo(recovered.state());
            }
            return work.on(recovered);
        }
    }

    /**
     * The databases of a recovered group that another group may own after its own restore, each with those groups, by
     * their new names. Reads the end of every group's history.
     */
    Map<Integer, List<String>> contested(String group, Recovery.Recovered recovered) throws IOException {
        Map<Integer, List<String>> contested = new TreeMap<>();
        for (Map.Entry<Integer, Layout> served :
                layoutsServedBy(group, recovered.state(), recovered.millis()).entrySet()) {
            for (String other : allGroups) {
                if (!other.equals(group) && movesOf(other).mayHaveLater(served.getKey(), served.getValue())) {
                    contested
                            .computeIfAbsent(served.getKey(), _ -> new ArrayList<>())
                            .add(newNameOf(other).toString());
                }
            }
        }
        return contested;
    }

    /**
     * By database, after unfinished moves are rolled back. Includes those that were created in the group after this
     * state, because their records would open them there again, empty.
     */
    private Map<Integer, Layout> layoutsServedBy(String group, GroupState state, long millis) throws IOException {
        GroupId own = newNameOf(group);
        List<KnownMoves> histories = new ArrayList<>();
        for (String any : allGroups) {
            // A database may have been created and deleted since, and the catalog be restored to a time in between.
            boolean hasCatalog = Recovery.chosenFor(filesOf(any), RestorePoint.NEWEST)
                    .filter(Recovery.Chosen::isMetadataGroup)
                    .isPresent();
            histories.add(hasCatalog ? KnownMoves.read(filesOf(any), millis) : movesOf(any));
        }
        Set<Integer> created = KnownMoves.createdIn(group, histories);
        ManagedContents managed = ManagedContents.of(state);
        Map<Integer, Layout> layouts = new TreeMap<>();
        Stream.concat(
                        config.databases().all().stream()
                                .filter(database -> database.placement().group().equals(own))
                                .map(Database::id),
                        Stream.concat(managed.records().keySet().stream(), created.stream()))
                .filter(id -> !managed.dropped().get(id))
                .forEach(id -> layouts.put(id, Layout.first(own.toString())));
        state.ownerships().forEach((id, ownership) -> layouts.put(id, ownership.layout()));
        layouts.values().removeIf(layout -> !layout.has(own.toString()));
        return layouts;
    }

    private KnownMoves movesOf(String group) throws IOException {
        if (!knownMoves.containsKey(group)) {
            progressOf(group).report("looking for moves", 0, 0);
            knownMoves.put(group, KnownMoves.read(filesOf(group), Long.MAX_VALUE));
        }
        return Objects.requireNonNull(knownMoves.get(group));
    }

    private Set<String> savedRegions() {
        return saved.stream().map(group -> GroupId.parse(group).home().name()).collect(Collectors.toSet());
    }

    /** The old cluster's catalog, if another group had it: the metadata group is the first initial group by name. */
    private Optional<SavedCatalog> catalogOutside(String group) throws IOException {
        if (wasMetadataGroup(group)) {
            return Optional.empty();
        }
        for (String other : saved) {
            if (wasMetadataGroup(other)) {
                try (Recovery.Recovered recovered = recover(other)) {
                    moved.remember(other, recovered);
                    return Optional.of(SavedCatalog.of(recovered.state()));
                }
            }
        }
        return Optional.empty();
    }

    private void requireConfigured(Recovery.Recovered recovered, ManagedContents managed, GroupId own)
            throws IOException, StoreException {
        GroupState state = recovered.state();
        for (Map.Entry<Integer, String> named : recovered.databases().entrySet()) {
            int id = named.getKey();
            if (managed.isManaged(id)) {
                continue;
            }
            KeyOwnership ownership = state.ownerships().get(id);
            Optional<Database> here = config.databases()
                    .find(id)
                    .filter(database ->
                            ownership != null || database.placement().group().equals(own));
            boolean hasKeys = state.memoryBytes(id) > 0;
            // A database without keys may still have users.
            if ((hasKeys || here.isPresent()) && !here.map(Database::name).equals(Optional.of(named.getValue()))) {
                throw new StoreException("in the backup, id " + id + " belongs to database '" + named.getValue()
                        + "': the configuration must have that database too, with this id"
                        + (hasKeys && ownership == null
                                ? " and the home " + own.home() + ", in group " + own.shard()
                                : ""));
            }
            if (ownership != null && here.isPresent()) {
                requireGroups(MovedDatabases.Subject.of(here.get()), ownership, own);
            }
        }
    }

    /** Requires the new cluster to have a region for each group of a configured database that has moved. */
    private void requireGroups(MovedDatabases.Subject database, KeyOwnership ownership, GroupId own)
            throws IOException, StoreException {
        String name = "database '" + database.name() + "'";
        Layout holding = layoutAfterRestore(database, ownership, own);
        if (holding.generation() == 0 && !holding.hasSamePlacement(database.first())) {
            throw new StoreException(name + " must start in group " + holding.main() + ", as in the backup");
        }
        for (String group : holding.groups()) {
            GroupId id = GroupId.parse(group);
            if (config.topology().nodesOf(id.home()).isEmpty() && !moved.isManagedIn(group, database.id())) {
                throw new StoreException(name + " has keys in group " + group
                        + ", which the configuration lacks: it needs the region " + id.home());
            }
        }
    }

    private Layout layoutAfterRestore(MovedDatabases.Subject database, KeyOwnership ownership, GroupId own)
            throws IOException, StoreException {
        if (!ownership.group().equals(own.toString())) {
            throw new StoreException(
                    "database '" + database.name() + "' took part in a move, so its groups must keep their names: "
                            + ownership.group() + " cannot become " + own);
        }
        return selection.isOfAllGroups() ? moved.requireComplete(database, ownership.group()) : ownership.layout();
    }

    private void requireManaged(ManagedContents managed, GroupId own) throws IOException, StoreException {
        Map<String, Integer> idsByName =
                config.databases().all().stream().collect(Collectors.toMap(Database::name, Database::id));
        for (DatabaseRecord record : managed.records().values()) {
            if (idsByName.getOrDefault(record.getName(), record.getId()) != record.getId()
                    || config.databases()
                            .find(record.getId())
                            .filter(other -> !other.name().equals(record.getName()))
                            .isPresent()) {
                throw new StoreException("in the backup, id " + record.getId() + " belongs to the managed database '"
                        + record.getName() + "': the configuration must not give its id or its name to another");
            }
        }
        for (MovedDatabases.Subject database : movedIn(managed)) {
            var _ = layoutAfterRestore(
                    database, Objects.requireNonNull(managed.ownerships().get(database.id())), own);
        }
    }
}
