// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.common.ControlConfig;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.segment.Segment;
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
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.nio.file.Path;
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
 * Recovers a cluster's groups to one restore point, and checks that they fit each other and a configuration. Not
 * thread-safe.
 *
 * <p>One group may need all of the heap, so no state is loaded while another is held. The checks therefore work on
 * {@link Contents}, and a group that they compare with others is loaded once for that, and once more for the work.
 */
final class CheckedRecovery {
    private final ControlConfig config;
    private final Target target;
    private final String cluster;
    private final BackupReader.Selection selection;
    private final ProgressListener progress;
    private final RecoveredSleepers.Scratch scratch;
    private final boolean checksConfiguration;
    private final Set<String> allGroups;
    private final Set<String> saved = new TreeSet<>();
    private final MovedDatabases moved;
    private final Map<String, Optional<Recovery.Chosen>> chosen = new HashMap<>();
    private final Map<String, KnownMoves> knownMoves = new HashMap<>();
    private final Map<String, Boolean> haveCatalog = new HashMap<>();
    private final Map<String, Contents> contents = new HashMap<>();

    /**
     * What the checks need of a recovered group.
     *
     * @param names see {@link Recovery.Recovered#databases}
     * @param withKeys the ids of the named databases that have keys
     * @param catalog empty unless it was the metadata group
     */
    private record Contents(
            MovedDatabases.Summary summary,
            ManagedContents managed,
            Map<Integer, String> names,
            Set<Integer> withKeys,
            Optional<SavedCatalog> catalog) {}

    /**
     * The segments of a recovered group, which outlive its state.
     *
     * @param needed see {@link RecoveredSegments#neededBy}
     * @param millis the time of that state
     */
    record Topics(
            RecoveredSegments segments,
            Map<Integer, List<Segment>> needed,
            Map<Integer, KeyOwnership> ownerships,
            long millis) {}

    /** Work on a recovered group, whose state is released afterwards. */
    @FunctionalInterface
    interface Work<T> {
        T on(Recovery.Recovered recovered) throws IOException, StoreException;
    }

    /**
     * @param cluster the one that made the backups
     * @param checksConfiguration whether the configuration is that of the cluster to be restored
     */
    CheckedRecovery(
            ControlConfig config,
            Target target,
            String cluster,
            BackupReader.Selection selection,
            ProgressListener progress,
            RecoveredSleepers.Scratch scratch,
            boolean checksConfiguration)
            throws IOException {
        this.config = config;
        this.target = target;
        this.cluster = cluster;
        this.selection = selection;
        this.progress = progress;
        this.scratch = scratch;
        this.checksConfiguration = checksConfiguration;
        this.allGroups = GroupFiles.groups(target, cluster);
        for (String group : allGroups) {
            if (!Recovery.beginsAfter(filesOf(group), selection.goal())) {
                saved.add(group);
            }
        }
        this.moved = new MovedDatabases(saved, group -> contentsOf(group).summary());
    }

    /** The groups that have backups, by their names in the backup. */
    Set<String> allGroups() {
        return allGroups;
    }

    /** Whether a group has backups, and already existed at the restore point. */
    boolean existed(String group) {
        return saved.contains(group);
    }

    /** Creates an empty folder for files that are not kept. The caller must delete it. */
    Path newScratchFolder() throws IOException {
        return scratch.newFolder();
    }

    IndexBackups indexesOf(String group) {
        return new IndexBackups(target, cluster, group);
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
     * It loads those, so the group's own state must have been released.
     */
    void addMovedSegments(Topics topics) throws IOException {
        RecoveredSegments segments = topics.segments();
        Set<Integer> incomplete = segments.incomplete(topics.needed());
        Set<String> sources = topics.ownerships().entrySet().stream()
                .filter(ownership -> incomplete.contains(ownership.getKey()))
                .flatMap(ownership -> ownership.getValue().layout().fences().stream())
                .map(Layout.Fence::group)
                .filter(allGroups::contains)
                .collect(Collectors.toCollection(TreeSet::new));
        long sinceMillis = segments.backupMillis();
        // A source may itself have received the database after its backup, so each round starts from earlier ones.
        for (int round = 0; round < sources.size(); round++) {
            long roundMillis = sinceMillis;
            for (String source : sources) {
                Set<Integer> lacking = segments.incomplete(topics.needed());
                if (lacking.isEmpty()) {
                    return;
                }
                Recovery.Moved wanted = new Recovery.Moved(
                        lacking, roundMillis, topics.millis(), selection.goal().incarnations());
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

    /** Loads a group unless it has been loaded before. No state may be held. */
    private Contents contentsOf(String group) throws IOException {
        Contents known = contents.get(group);
        if (known != null) {
            return known;
        }
        try (Recovery.Recovered recovered = recover(group)) {
            return remember(group, recovered);
        }
    }

    private Contents remember(String group, Recovery.Recovered recovered) throws IOException {
        GroupState state = recovered.state();
        Contents found = new Contents(
                MovedDatabases.Summary.of(recovered),
                ManagedContents.of(state),
                recovered.databases(),
                recovered.databases().keySet().stream()
                        .filter(id -> state.memoryBytes(id) > 0)
                        .collect(Collectors.toSet()),
                wasMetadataGroup(group) ? Optional.of(SavedCatalog.of(state)) : Optional.empty());
        contents.put(group, found);
        moved.remember(group, found.summary());
        return found;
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
        boolean becomesMetadataGroup = checksConfiguration
                && newNameOf(group).equals(config.topology().metadataGroup().id());
        Optional<SavedCatalog> inherited = becomesMetadataGroup ? catalogOutside(group) : Optional.empty();
        Work<T> whole = recovered -> {
            if (inherited.isPresent()) {
                inherited.get().copyRecordsTo(recovered.state());
            }
            return work.on(recovered);
        };
        Optional<T> result = contents.containsKey(group) ? Optional.empty() : tryAlone(group, whole);
        if (result.isPresent()) {
            return result.get();
        }
        requireFit(group, contentsOf(group));
        try (Recovery.Recovered recovered = recover(group)) {
            return whole.on(recovered);
        }
    }

    /** Checks a group and runs the work in one load; empty if the checks need other groups. */
    private <T> Optional<T> tryAlone(String group, Work<T> work) throws IOException, StoreException {
        try (Recovery.Recovered recovered = recover(group)) {
            Contents found = remember(group, recovered);
            if (selection.isOfAllGroups() && !found.managed().ownerships().isEmpty()) {
                return Optional.empty();
            }
            requireFit(group, found);
            return Optional.of(work.on(recovered));
        }
    }

    /** Loads the other groups of the databases that have moved. */
    private void requireFit(String group, Contents found) throws IOException, StoreException {
        if (checksConfiguration) {
            requireConfigured(found, newNameOf(group));
            requireManaged(found.managed(), newNameOf(group));
        }
        if (selection.isOfAllGroups()) {
            for (Database database : config.databases().all()) {
                if (found.managed().ownerships().containsKey(database.id())) {
                    var _ = moved.requireComplete(MovedDatabases.Subject.of(database), group);
                }
            }
            for (MovedDatabases.Subject database : movedIn(found.managed())) {
                var _ = moved.requireComplete(database, group);
            }
        }
        if (found.catalog().isPresent()) {
            found.catalog().get().requireBackups(this::chosenFor);
            if (checksConfiguration) {
                found.catalog().get().requireRegions(config, savedRegions(), savedRegion());
            }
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
            histories.add(hasCatalog(any) ? KnownMoves.read(filesOf(any), millis) : movesOf(any));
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

    private boolean hasCatalog(String group) throws IOException {
        if (!haveCatalog.containsKey(group)) {
            haveCatalog.put(
                    group,
                    Recovery.chosenFor(filesOf(group), RestorePoint.NEWEST)
                            .filter(Recovery.Chosen::isMetadataGroup)
                            .isPresent());
        }
        return Objects.requireNonNull(haveCatalog.get(group));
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
                return contentsOf(other).catalog();
            }
        }
        return Optional.empty();
    }

    private void requireConfigured(Contents found, GroupId own) throws IOException, StoreException {
        ManagedContents managed = found.managed();
        for (Map.Entry<Integer, String> named : found.names().entrySet()) {
            int id = named.getKey();
            if (managed.isManaged(id)) {
                continue;
            }
            KeyOwnership ownership = managed.ownerships().get(id);
            Optional<Database> here = config.databases()
                    .find(id)
                    .filter(database ->
                            ownership != null || database.placement().group().equals(own));
            boolean hasKeys = found.withKeys().contains(id);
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
