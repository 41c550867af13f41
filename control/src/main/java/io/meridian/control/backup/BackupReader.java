// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.common.ControlConfig;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Incarnations;
import io.meridian.store.backup.Inventory;
import io.meridian.store.backup.ProgressListener;
import io.meridian.store.backup.Recovery;
import io.meridian.store.backup.RestorePoint;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.StoreException;
import io.meridian.store.identity.ClusterIdentity;
import io.meridian.store.raft.RestoredReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lists, checks and restores backups offline, from a node's configuration alone: the cluster may no longer exist. */
public final class BackupReader implements AutoCloseable {
    private final ControlConfig config;
    private final Target target;
    private final String cluster;
    private final ProgressListener progress;

    /**
     * Selects what to check or restore.
     *
     * @param group its name in the backup; empty for all groups
     * @param region the name of the node's region in the cluster that made the backup; empty if it is unchanged
     */
    public record Selection(RestorePoint goal, Optional<String> group, Optional<String> region) {
        /** Whether it selects one point in time for all groups, and so covers every part of a moved database. */
        boolean isOfAllGroups() {
            return group.isEmpty() && goal.index().isEmpty() && goal.backup().isEmpty();
        }
    }

    private BackupReader(ControlConfig config, Target target, String cluster, ProgressListener progress) {
        this.config = config;
        this.target = target;
        this.cluster = cluster;
        this.progress = progress;
    }

    /**
     * Opens the configured backup target, runs the work on it, and closes it.
     *
     * @param cluster the cluster that made the backups; empty for the configured one
     */
    public static Outcome with(
            ControlConfig config,
            Optional<BackupSettings> settings,
            Optional<String> cluster,
            ProgressListener progress,
            Function<BackupReader, Outcome> work) {
        if (settings.isEmpty()) {
            return Outcome.refused(Targets.NOT_CONFIGURED);
        }
        try (BackupReader reader = new BackupReader(
                config, Targets.open(settings.get().location()), cluster.orElse(config.cluster()), progress)) {
            return work.apply(reader);
        }
    }

    public Outcome list() {
        return new BackupListing(target, cluster).read();
    }

    /** Recovers each group as a restore would, and discards the result. */
    public Outcome check(Selection selection) {
        Set<String> saved;
        try {
            saved = GroupFiles.groups(target, cluster);
            requireIncarnations(selection.goal(), saved);
        } catch (IOException failed) {
            return Outcome.refused(FileErrors.text(failed));
        }
        Collection<String> groups =
                selection.group().isPresent() ? List.of(selection.group().get()) : saved;
        if (groups.isEmpty()) {
            return new Outcome(Outcome.State.FAILED, target + " has no backup of cluster " + cluster);
        }
        MovedDatabases moved = new MovedDatabases(saved, group -> MovedDatabases.Summary.of(recover(group, selection)));
        return forEachGroup(groups, selection, "everything needed for a restore is intact", group -> {
            // This group's state is released before the next one is loaded.
            Row row = requireIntact(group, recover(group, selection), moved);
            if (selection.isOfAllGroups()) {
                for (Database database : config.databases().all()) {
                    var _ = moved.requireComplete(database, group);
                }
            }
            return row;
        });
    }

    /** Rejects an unknown incarnation id, so that a typo is not silently ignored. */
    private void requireIncarnations(RestorePoint goal, Set<String> groups) throws IOException {
        Set<Long> unknown = new TreeSet<>(goal.incarnations());
        for (String group : groups) {
            if (!unknown.isEmpty()) {
                unknown.removeIf(new Incarnations(Inventory.read(new GroupFiles(target, cluster, group)))::has);
            }
        }
        if (!unknown.isEmpty()) {
            throw new UnusableException(target + " has no incarnation "
                    + ClusterIdentity.format(unknown.iterator().next()) + " of cluster " + cluster
                    + ": see 'admin backups'");
        }
    }

    private static Row requireIntact(String group, Recovery.Recovered recovered, MovedDatabases moved)
            throws IOException {
        if (recovered.damage().isPresent()) {
            throw new UnusableException(recovered.damage().get());
        }
        moved.remember(group, recovered);
        return Row.of(recovered);
    }

    /**
     * Refuses to restore into a cluster whose name has been used before.
     *
     * <p>Nodes distinguish clusters only by name. A returning node of the old cluster would be admitted, and its
     * topology would cause the restored replicas to be set aside.
     */
    public Outcome checkName() {
        Set<String> taken;
        try {
            taken = GroupFiles.groups(target, config.cluster());
        } catch (IOException failed) {
            return Outcome.refused(FileErrors.text(failed));
        }
        String newName = "a restore creates a new cluster, which needs an unused name so that no old node can join "
                + "it: set 'cluster' to something other than '" + config.cluster() + "' on all nodes";
        // Checks only this region's groups: other regions of the new cluster may already be running.
        boolean isUsed = ownGroups().anyMatch(own -> taken.contains(own.toString()));
        if (!cluster.equals(config.cluster())) {
            return isUsed
                    ? Outcome.refused("cluster '" + config.cluster() + "' has already run: " + target
                            + " has backups of it; " + newName)
                    : Outcome.done("");
        }
        if (isUsed) {
            return Outcome.refused(newName + ", and name the old one with --from-cluster");
        }
        return Outcome.refused("name the cluster that made the backups with --from-cluster: " + target + " has none of "
                + (taken.isEmpty() ? "" : "region " + config.region() + " in ") + "cluster '" + cluster + "'");
    }

    /** The initial groups of the node's region. */
    private Stream<GroupId> ownGroups() {
        return config.topology().groups().stream()
                .map(Group::id)
                .filter(group -> group.home().equals(config.region()));
    }

    private boolean isFirstOfDatabase(GroupId group) {
        return config.databases().all().stream()
                .anyMatch(database -> database.placement().group().equals(group));
    }

    /**
     * Restores the groups of the node's region into its data directory.
     *
     * <p>Unless it is a dry run, the caller must hold the directory's lock. Call {@link #checkName} first: locking a
     * directory binds it to the cluster's name.
     *
     * @param store the directory of the node's store
     */
    public Outcome restore(Selection selection, Path store, boolean isDryRun) {
        Set<String> others;
        Set<String> saved;
        try {
            others = GroupFiles.groups(target, cluster);
            requireIncarnations(selection.goal(), others);
            saved = existingAt(selection.goal(), others);
        } catch (IOException failed) {
            return Outcome.refused(FileErrors.text(failed));
        }
        // Keyed by the group's name in the backup. Keys may have moved to a group that is no database's initial group.
        Map<String, GroupId> groups = new TreeMap<>();
        for (GroupId own : ownGroups().toList()) {
            String name = savedRegion(selection) + "/" + own.shard();
            if (selection.group().map(name::equals).orElse(true) && (isFirstOfDatabase(own) || saved.contains(name))) {
                groups.put(name, own);
            }
        }
        if (groups.isEmpty()) {
            return Outcome.refused("no database"
                    + selection.group().map(group -> " of group " + group).orElse("")
                    + " has its home in region " + config.region() + ": node " + config.node()
                    + " gets its replicas from the other regions");
        }
        try {
            for (GroupId own : groups.values()) {
                new RestoredReplica(store, own.toString()).requireNoReplica();
            }
        } catch (StoreException taken) {
            return Outcome.refused(String.valueOf(taken.getMessage()));
        }
        CheckedRecovery fit = new CheckedRecovery(
                selection, new MovedDatabases(saved, group -> MovedDatabases.Summary.of(recover(group, selection))));
        // Checked before anything is written; otherwise repeating a restore with another time would mix the two states.
        Map<String, Row> alreadyRestored = new TreeMap<>();
        Optional<Outcome> mismatch = checkRestored(groups, selection, fit, store, alreadyRestored);
        if (mismatch.isPresent()) {
            return mismatch.get();
        }
        others.removeAll(groups.keySet());
        if (selection.isOfAllGroups()) {
            String prefix = savedRegion(selection) + "/";
            List<String> unused = others.stream()
                    .filter(group -> group.startsWith(prefix) && saved.contains(group))
                    .toList();
            Optional<Outcome> degradation = keysLeftIn(unused, selection, fit);
            if (degradation.isPresent()) {
                return degradation.get();
            }
            others.removeAll(unused);
        }
        String done = isDryRun
                ? "this would be restored into " + config.data()
                : "restored into " + config.data() + ": do the same on every other node of region " + config.region()
                        + ", then start them";
        if (!others.isEmpty()) {
            done += "\nnot restored here: " + String.join(", ", others)
                    + ". Restore each group in the region that it is named after, even if its home has "
                    + "changed since";
        }
        return forEachGroup(groups.keySet(), selection, done, group -> {
            Row there = alreadyRestored.get(group);
            if (there != null) {
                return there;
            }
            GroupId own = Objects.requireNonNull(groups.get(group));
            return isDryRun ? Row.of(fit.recovered(group, own)) : restore(group, fit, own, store);
        });
    }

    /**
     * Checks that the groups finished by an earlier restore match this one; empty if they do.
     *
     * @param rows receives a row for each such group
     */
    private static Optional<Outcome> checkRestored(
            Map<String, GroupId> groups, Selection selection, CheckedRecovery fit, Path store, Map<String, Row> rows) {
        Function<String, GroupId> ownOf = group -> Objects.requireNonNull(groups.get(group));
        List<String> restored = groups.keySet().stream()
                .filter(group -> new RestoredReplica(store, ownOf.apply(group).toString()).exists())
                .toList();
        if (restored.isEmpty()) {
            return Optional.empty();
        }
        Outcome checked = forEachGroup(restored, selection, "", group -> {
            GroupId own = ownOf.apply(group);
            Recovery.Recovered recovered = fit.recovered(group, own);
            Row row = Row.of(recovered);
            new RestoredReplica(store, own.toString()).requireSame(recovered.state());
            rows.put(group, row);
            return row;
        });
        return checked.state() == Outcome.State.DONE ? Optional.empty() : Optional.of(checked);
    }

    /** Returns the groups that already existed at the goal's time. */
    private Set<String> existingAt(RestorePoint goal, Set<String> groups) throws IOException {
        Set<String> saved = new TreeSet<>();
        for (String group : groups) {
            if (!Recovery.beginsAfter(new GroupFiles(target, cluster, group), goal)) {
                saved.add(group);
            }
        }
        return saved;
    }

    /** Refuses to skip groups of this region that have keys but are missing from the configuration. */
    private Optional<Outcome> keysLeftIn(List<String> unused, Selection selection, CheckedRecovery fit) {
        if (unused.isEmpty()) {
            return Optional.empty();
        }
        Outcome checked =
                forEachGroup(unused, selection, "", group -> Row.of(fit.recovered(group, newNameOf(group, selection))));
        return checked.state() == Outcome.State.DONE
                ? Optional.empty()
                : Optional.of(new Outcome(
                        checked.state(),
                        "nothing was restored: the configuration lacks these groups. Set the "
                                + "region's 'groups', or restore the others one by one with --group",
                        checked.table(),
                        0,
                        0));
    }

    private Row restore(String group, CheckedRecovery fit, GroupId own, Path store) throws IOException, StoreException {
        RestoredReplica replica = new RestoredReplica(store, own.toString());
        Unverified unchecked = write(fit.recovered(group, own), group, replica);
        progress.report("group " + group + ": verifying what was written", 0, 0);
        replica.finish(unchecked.written(), AllCommands.TABLE);
        return unchecked.row();
    }

    /** The summary of a written state. The state itself must be released before it is loaded again for verification. */
    private record Unverified(Row row, RestoredReplica.Written written) {}

    private Unverified write(Recovery.Recovered recovered, String group, RestoredReplica replica)
            throws IOException, StoreException {
        progress.report("group " + group + ": writing the state", 0, 0);
        return new Unverified(Row.of(recovered), replica.write(recovered.state()));
    }

    private Recovery.Recovered recover(String group, Selection selection) throws IOException {
        return Recovery.recover(
                new GroupFiles(target, cluster, group),
                selection.goal(),
                AllCommands.TABLE,
                (step, done, total) -> progress.report("group " + group + ": " + step, done, total),
                // Keys may have moved here during the gap. Only the source group's backup shows that, and only a
                // restore of all groups reads it.
                state -> selection.isOfAllGroups() && isUnused(state, newNameOf(group, selection)));
    }

    /** The name of the node's region in the backup. */
    private String savedRegion(Selection selection) {
        return selection.region().orElse(config.region().name());
    }

    private GroupId newNameOf(String group, Selection selection) {
        GroupId saved = GroupId.parse(group);
        return saved.home().name().equals(savedRegion(selection)) ? new GroupId(config.region(), saved.shard()) : saved;
    }

    /** Whether a group has no keys, and no database lives in it or is moving to it. */
    private boolean isUnused(GroupState state, GroupId group) {
        // For a region that the configuration does not know by this name, the initial databases are unknown.
        if (state.size() > 0 || config.topology().nodesOf(group.home()).isEmpty()) {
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

    /** Recovers groups, and rejects one whose keys would end up in a different database or in none. */
    private final class CheckedRecovery {
        private final Selection selection;
        private final MovedDatabases moved;

        CheckedRecovery(Selection selection, MovedDatabases moved) {
            this.selection = selection;
            this.moved = moved;
        }

        /** Recovers the backed-up {@code group}, which becomes {@code own} in the new cluster. */
        Recovery.Recovered recovered(String group, GroupId own) throws IOException, StoreException {
            Recovery.Recovered recovered = recover(group, selection);
            moved.remember(group, recovered);
            GroupState state = recovered.state();
            for (Map.Entry<Integer, String> saved : recovered.databases().entrySet()) {
                int id = saved.getKey();
                KeyOwnership ownership = state.ownerships().get(id);
                Optional<Database> here = config.databases()
                        .find(id)
                        .filter(database -> ownership != null
                                || database.placement().group().equals(own));
                boolean hasKeys = state.memoryBytes(id) > 0;
                // A database without keys may still have users.
                if ((hasKeys || here.isPresent()) && !here.map(Database::name).equals(Optional.of(saved.getValue()))) {
                    throw new StoreException("in the backup, id " + id + " belongs to database '" + saved.getValue()
                            + "': the configuration must have that database too, with this id"
                            + (hasKeys && ownership == null
                                    ? " and the home " + own.home() + ", in group " + own.shard()
                                    : ""));
                }
                if (ownership != null && here.isPresent()) {
                    requireGroups(here.get(), ownership, own);
                }
            }
            return recovered;
        }

        /** Requires the new cluster to have every group of a database that has moved or was moving. */
        private void requireGroups(Database database, KeyOwnership ownership, GroupId own)
                throws IOException, StoreException {
            String name = "database '" + database.name() + "'";
            if (!ownership.group().equals(own.toString())) {
                throw new StoreException(name + " took part in a move, so its groups must keep their names: "
                        + ownership.group() + " cannot become " + own);
            }
            Layout holding =
                    selection.isOfAllGroups() ? moved.requireComplete(database, ownership.group()) : ownership.layout();
            if (holding.generation() == 0 && !holding.hasSamePlacement(database.firstLayout())) {
                throw new StoreException(name + " must start in group " + holding.main() + ", as in the backup");
            }
            for (String group : holding.groups()) {
                GroupId id = GroupId.parse(group);
                if (config.topology().findGroup(id).isEmpty()) {
                    throw new StoreException(name + " has keys in group " + group + ", which the configuration lacks:"
                            + " it needs the region " + id.home() + " with 'groups: " + (id.shard() + 1)
                            + "' or more, and each database's original 'group'");
                }
            }
        }
    }

    /** The summary of a recovered state. */
    private record Row(String backup, long index, Instant time, long keys, String digest, String problem) {
        static Row of(Recovery.Recovered recovered) {
            return new Row(
                    recovered.backup().id(),
                    recovered.index(),
                    Instant.ofEpochMilli(recovered.millis()),
                    recovered.state().size(),
                    recovered.digest(),
                    recovered.damage().orElse(Table.NONE));
        }
    }

    @FunctionalInterface
    private interface GroupWork {
        Row on(String group) throws IOException, StoreException;
    }

    /** Runs the work for each group in turn, continuing after failures. */
    private static Outcome forEachGroup(Collection<String> groups, Selection selection, String done, GroupWork work) {
        if (groups.size() > 1
                && (selection.goal().index().isPresent()
                        || selection.goal().backup().isPresent())) {
            return Outcome.refused(
                    "an index or a backup id applies to one group: choose one of " + groups + " with --group");
        }
        Table table = new Table("group", "backup", "index", "time", "keys", "digest", "problem");
        Set<Outcome.State> states = EnumSet.noneOf(Outcome.State.class);
        for (String group : groups) {
            try {
                Row row = work.on(group);
                table.add(group, row.backup(), row.index(), row.time(), row.keys(), row.digest(), row.problem());
                states.add(Outcome.State.DONE);
            } catch (IOException | StoreException failed) {
                String problem = failed instanceof IOException ofFiles ? FileErrors.text(ofFiles) : failed.getMessage();
                table.add(group, Table.NONE, Table.NONE, Table.NONE, Table.NONE, Table.NONE, String.valueOf(problem));
                states.add(failed instanceof UnusableException ? Outcome.State.FAILED : Outcome.State.INCOMPLETE);
            }
        }
        Outcome.State worst = Collections.max(states);
        return new Outcome(worst, worst == Outcome.State.DONE ? done : "").with(table);
    }

    @Override
    public void close() {
        target.close();
    }
}
