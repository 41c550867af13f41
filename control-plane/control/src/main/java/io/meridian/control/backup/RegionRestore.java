// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.common.ControlConfig;
import io.meridian.control.operation.Outcome;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.segment.Segment;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.VoterSpread;
import io.meridian.proto.DatabaseRecord;
import io.meridian.store.backup.RecoveredSegments;
import io.meridian.store.backup.Recovery;
import io.meridian.store.backup.UnusableException;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.Folders;
import io.meridian.store.membership.RestoredGroups;
import io.meridian.store.raft.RestoredReplica;
import io.meridian.store.segment.LostSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the groups that are named after a node's region into its data directory. Runs once.
 *
 * <p>A group that the configuration has becomes a replica at the node's first start. Any other one that has
 * databases waits in {@link RestoredGroups} until the running cluster has added it.
 *
 * <p>A dry run and a check run the same steps, but write each group into a scratch folder, and delete it again.
 */
final class RegionRestore {
    private static final Logger LOG = LoggerFactory.getLogger(RegionRestore.class);

    private final ControlConfig config;
    private final CheckedRecovery recovery;
    private final BackupReader.Selection selection;
    private final Path store;
    private final boolean isDryRun;
    private final Map<String, Integer> pausedQueues = new TreeMap<>();
    private final Set<String> contestedNotes = new TreeSet<>();
    // Moved databases whose configuration does not say what they survive. A backup does not record its group's voters.
    private final Set<String> withoutSurvival = new TreeSet<>();

    /** The summary of a written state. The state itself must be released before any is loaded again. */
    private record Unverified(GroupRows.Row row, RestoredReplica.Written written, CheckedRecovery.Topics topics) {}

    RegionRestore(
            ControlConfig config,
            CheckedRecovery recovery,
            BackupReader.Selection selection,
            Path store,
            boolean isDryRun) {
        this.config = config;
        this.recovery = recovery;
        this.selection = selection;
        this.store = store;
        this.isDryRun = isDryRun;
    }

    /** The groups that a configuration gives to its node's region. */
    static Stream<GroupId> initialGroupsOf(ControlConfig config) {
        return config.topology().groups().stream()
                .map(Group::id)
                .filter(group -> group.home().equals(config.region()));
    }

    Outcome run() {
        // All of these are names in the backup.
        Set<String> groups = listedGroups();
        List<String> others = unlistedGroups();
        try {
            for (String group : groups) {
                replicaOf(group).requireNoReplica();
            }
        } catch (StoreException taken) {
            return Outcome.refused(String.valueOf(taken.getMessage()));
        }
        // Everything is checked before anything is written; otherwise a repeated restore could mix two states.
        Map<String, GroupRows.Row> alreadyRestored = new TreeMap<>();
        Optional<Outcome> refusal =
                checkRestored(groups, alreadyRestored).or(() -> addNeeded(others, groups, alreadyRestored));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        if (groups.isEmpty()) {
            return Outcome.refused("no database"
                    + selection.group().map(group -> " of group " + group).orElse("")
                    + " has its home in region " + config.region() + ": node " + config.node()
                    + " gets its replicas from the other regions");
        }
        Set<String> left = new TreeSet<>(recovery.allGroups());
        left.removeAll(groups);
        others.forEach(left::remove);
        Outcome outcome = GroupRows.forEach(groups, selection, summary(left), group -> {
            GroupRows.Row there = alreadyRestored.get(group);
            return there != null ? there : isDryRun ? rehearse(group) : restore(group, store);
        });
        if (outcome.state() == Outcome.State.DONE && !isDryRun) {
            // Last, so that they never take disk space that the keys need.
            groups.forEach(this::restoreIndexes);
        }
        return outcome.state() == Outcome.State.DONE
                ? new Outcome(outcome.state(), outcome.message() + notes(), outcome.table(), 0, 0)
                : outcome;
    }

    /** Rehearses the restore of a group of any region, and throws if anything is damaged or missing. */
    GroupRows.Row check(String group) throws IOException, StoreException {
        GroupRows.Row row = rehearse(group);
        recovery.progressOf(group).report("checking index files", 0, 0);
        for (String problem : recovery.indexesOf(group).check()) {
            row = row.with(problem);
        }
        if (row.hasProblem()) {
            throw new UnusableException("backup " + row.backup() + " can be restored, but " + row.problem());
        }
        return row;
    }

    private void restoreIndexes(String group) {
        recovery.progressOf(group).report("writing index files", 0, 0);
        try {
            recovery.indexesOf(group).restore(IndexBackups.rootIn(config.data()));
        } catch (IOException failed) {
            LOG.warn("the indexes of group {} will be built from the keys: {}", group, FileErrors.text(failed));
        }
    }

    private String notes() {
        int paused = pausedQueues.values().stream().mapToInt(Integer::intValue).sum();
        return String.join("", contestedNotes)
                + (withoutSurvival.isEmpty() || config.topology().regions().size() < VoterSpread.REGIONS
                        ? ""
                        : "\nthese moved databases will survive only a node; add 'survive: region' for any that should survive more: "
                                + String.join(", ", withoutSurvival))
                + (paused == 0
                        ? ""
                        : "\ndatabases whose queue starts paused: " + paused
                                + ". They accept messages, but deliver none until their owners resume them");
    }

    /** Turns a recovered state into the one that the new group starts with. */
    private void prepare(String group, Recovery.Recovered recovered) throws IOException {
        noteSurvival(recovered);
        pausedQueues.put(
                group, recovered.prepareRestore(recovery.newNameOf(group).toString(), contested(group, recovered)));
    }

    private void noteSurvival(Recovery.Recovered recovered) {
        ManagedContents.of(recovered.state()).movedIn(config.databases()).stream()
                .filter(database -> database.placement().survival().isEmpty())
                .map(Database::name)
                .forEach(withoutSurvival::add);
    }

    /** See {@link CheckedRecovery#contested}; also notes the databases for the operator. */
    private Map<Integer, List<String>> contested(String group, Recovery.Recovered recovered) throws IOException {
        Map<Integer, List<String>> contested = recovery.contested(group, recovered);
        Map<Integer, DatabaseRecord> records =
                ManagedContents.of(recovered.state()).records();
        contested.forEach((id, contenders) -> Optional.ofNullable(records.get(id))
                .map(DatabaseRecord::getName)
                .or(() -> config.databases().find(id).map(Database::name))
                .ifPresent(name -> contestedNotes.add("\ndatabase " + name + " may be restored in " + contenders
                        + " too, after a later move, and is not served until those groups run. To continue without"
                        + " them, run 'admin recover-keys " + name + " --dry-run', and confirm with --accept-loss")));
        return contested;
    }

    /**
     * The selected groups that the configuration has. Keys may have moved to one that is no database's initial group.
     */
    private Set<String> listedGroups() {
        return initialGroupsOf(config)
                .filter(own -> isFirstOfDatabase(own) || recovery.existed(savedNameOf(own)))
                .map(this::savedNameOf)
                .filter(name -> selection.group().map(name::equals).orElse(true))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private String savedNameOf(GroupId own) {
        return recovery.savedRegion() + "/" + own.shard();
    }

    private boolean isFirstOfDatabase(GroupId group) {
        return config.databases().all().stream()
                .anyMatch(database -> database.placement().group().equals(group));
    }

    private boolean isListed(String group) {
        return config.topology().findGroup(recovery.newNameOf(group)).isPresent();
    }

    /** The selected groups of this region that the configuration lacks. */
    private List<String> unlistedGroups() {
        return recovery.allGroups().stream()
                .filter(group ->
                        group.startsWith(recovery.savedRegion() + "/") && recovery.existed(group) && !isListed(group))
                .filter(group -> selection.group().map(group::equals).orElseGet(selection::isOfAllGroups))
                .toList();
    }

    private RestoredReplica replicaOf(String group) {
        return replicaIn(store, group);
    }

    private RestoredReplica replicaIn(Path folder, String group) {
        String own = recovery.newNameOf(group).toString();
        return isListed(group)
                ? new RestoredReplica(folder, own)
                : new RestoredReplica(new RestoredGroups(folder).stateOf(own));
    }

    /**
     * Checks that the groups finished by an earlier restore match this one; empty if they do.
     *
     * @param rows receives a row for each such group
     */
    private Optional<Outcome> checkRestored(Set<String> groups, Map<String, GroupRows.Row> rows) {
        return failureAmong(
                groups.stream().filter(group -> replicaOf(group).exists()).toList(),
                group -> recovery.with(group, recovered -> requireSame(group, recovered, rows)));
    }

    private GroupRows.Row requireSame(String group, Recovery.Recovered recovered, Map<String, GroupRows.Row> rows)
            throws IOException, StoreException {
        GroupRows.Row row = GroupRows.Row.of(recovered);
        if (replicaOf(group).exists()) {
            prepare(group, recovered);
            replicaOf(group).requireSame(recovered.state());
            rows.put(group, withLost(row, recovered.segments().lost(RecoveredSegments.neededBy(recovered.state()))));
        }
        return row;
    }

    /** Adds those of the unlisted groups that have databases to the groups to restore. */
    private Optional<Outcome> addNeeded(List<String> others, Set<String> groups, Map<String, GroupRows.Row> rows) {
        return failureAmong(
                        others,
                        group -> recovery.with(group, recovered -> {
                            ManagedContents contents = ManagedContents.of(recovered.state());
                            if (!contents.served().isEmpty()
                                    || !contents.movedIn(config.databases()).isEmpty()) {
                                groups.add(group);
                            }
                            return requireSame(group, recovered, rows);
                        }))
                .map(failed -> new Outcome(
                        failed.state(),
                        "nothing was restored: the configuration lacks these groups. Set the region's 'groups' if they"
                                + " have configured databases, or restore the others one by one with --group",
                        failed.table(),
                        0,
                        0));
    }

    private Optional<Outcome> failureAmong(List<String> groups, GroupRows.GroupWork work) {
        return groups.isEmpty()
                ? Optional.empty()
                : Optional.of(GroupRows.forEach(groups, selection, "", work))
                        .filter(checked -> checked.state() != Outcome.State.DONE);
    }

    private String summary(Set<String> left) {
        String done = isDryRun
                ? "this would be restored into " + config.data()
                : "restored into " + config.data() + ": do the same on every other node of region " + config.region()
                        + ", then start them";
        return left.isEmpty()
                ? done
                : done + "\nnot restored here: " + String.join(", ", left)
                        + ". Restore each group in the region that it is named after, even if its home has changed since";
    }

    private GroupRows.Row rehearse(String group) throws IOException, StoreException {
        Path folder = recovery.newScratchFolder();
        try {
            return restore(group, folder);
        } finally {
            Folders.deleteAll(folder);
        }
    }

    private GroupRows.Row restore(String group, Path folder) throws IOException, StoreException {
        Unverified unverified = recovery.with(group, recovered -> write(group, recovered, folder));
        CheckedRecovery.Topics topics = unverified.topics();
        LostSegments lost;
        try (RecoveredSegments segments = topics.segments()) {
            recovery.addMovedSegments(topics);
            lost = segments.lost(topics.needed());
            segments.writeTo(unverified.written().segments(), topics.needed(), recovery.progressOf(group));
        }
        recovery.progressOf(group).report("verifying what was written", 0, 0);
        replicaIn(folder, group).finish(unverified.written(), AllCommands.TABLE);
        return withLost(unverified.row(), lost);
    }

    private static GroupRows.Row withLost(GroupRows.Row row, LostSegments lost) {
        return lost.isEmpty() ? row : row.with(lost.describe());
    }

    private Unverified write(String group, Recovery.Recovered recovered, Path folder)
            throws IOException, StoreException {
        recovery.progressOf(group).report("writing the state", 0, 0);
        GroupRows.Row row = GroupRows.Row.of(recovered);
        Map<Integer, KeyOwnership> ownerships = recovered.state().ownerships();
        prepare(group, recovered);
        recovered.sleepers().sleepAgain(recovered.state());
        RestoredReplica.Written written =
                replicaIn(folder, group).write(recovered.state(), recovered.sleepers(), recovered.sleepers()::isLost);
        if (!isListed(group)) {
            new RestoredGroups(folder)
                    .describe(
                            written.file(),
                            ManagedContents.of(recovered.state())
                                    .describe(recovery.newNameOf(group), recovery::newNameOfRegion, config.databases())
                                    .setDigest(written.digest())
                                    .setMemoryBytes(recovered.state().residentBytes())
                                    .build());
        }
        Map<Integer, List<Segment>> needed = RecoveredSegments.neededBy(recovered.state());
        return new Unverified(
                row,
                written,
                new CheckedRecovery.Topics(recovered.segments().retain(), needed, ownerships, recovered.millis()));
    }
}
