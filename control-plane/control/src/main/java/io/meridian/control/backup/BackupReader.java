// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.common.ControlConfig;
import io.meridian.control.operation.Outcome;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Incarnations;
import io.meridian.store.backup.Inventory;
import io.meridian.store.backup.ProgressListener;
import io.meridian.store.backup.RecoveredSleepers;
import io.meridian.store.backup.RestorePoint;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import io.meridian.store.files.FileErrors;
import io.meridian.store.identity.ClusterIdentity;
import io.meridian.store.log.Folders;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Lists, checks and restores backups offline, from a node's configuration alone: the cluster may no longer exist. */
public final class BackupReader implements AutoCloseable {
    private final NodeClock clock;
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

    /**
     * What a restore, a dry run or a check may use.
     *
     * @param nodeBytesMax the node's {@code limits.maxmemory}
     * @param scratch the folder in which a dry run or a check writes its files, and deletes them again
     */
    public record Resources(long nodeBytesMax, Path scratch) {
        /** Half the heap, and the system's temporary folder. */
        public static Resources byDefault() {
            return new Resources(0, Path.of(System.getProperty("java.io.tmpdir")));
        }
    }

    private BackupReader(
            ControlConfig config, Target target, String cluster, ProgressListener progress, NodeClock clock) {
        this.clock = clock;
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
            Function<BackupReader, Outcome> work,
            NodeClock clock) {
        if (settings.isEmpty()) {
            return Outcome.refused(Targets.NOT_CONFIGURED);
        }
        try (BackupReader reader = new BackupReader(
                config,
                Targets.openToRead(settings.get().location(), settings.get().encryption()),
                cluster.orElse(config.cluster()),
                progress,
                clock)) {
            return work.apply(reader);
        }
    }

    public Outcome list() {
        return new BackupListing(target, cluster, clock).read();
    }

    /**
     * Restores each group of every region into a scratch folder, and discards the result. Unlike a dry run, it does not
     * require the configuration to suit a new cluster.
     */
    public Outcome check(Selection selection, Resources resources) {
        CheckedRecovery recovery;
        try {
            RecoveredSleepers.Scratch scratch =
                    RecoveredSleepers.Scratch.in(resources.scratch(), false, resources.nodeBytesMax());
            recovery = new CheckedRecovery(config, target, cluster, selection, progress, scratch, false);
            requireIncarnations(selection.goal(), recovery.allGroups());
        } catch (IOException failed) {
            return Outcome.refused(FileErrors.text(failed));
        }
        // A restore omits the groups that were added after its time. If that is all of them, each says so.
        List<String> existing =
                recovery.allGroups().stream().filter(recovery::existed).toList();
        Collection<String> groups = selection.group().isPresent()
                ? List.of(selection.group().get())
                : existing.isEmpty() ? recovery.allGroups() : existing;
        if (groups.isEmpty()) {
            return new Outcome(Outcome.State.FAILED, target + " has no backup of cluster " + cluster);
        }
        RegionRestore restore = new RegionRestore(config, recovery, selection, resources.scratch(), true);
        return GroupRows.forEach(groups, selection, "everything needed for a restore is intact", restore::check);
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
        boolean isUsed = RegionRestore.initialGroupsOf(config).anyMatch(own -> taken.contains(own.toString()));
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

    /**
     * Restores the groups of the node's region into its data directory.
     *
     * <p>Unless it is a dry run, the caller must hold the directory's lock. Call {@link #checkName} first: locking a
     * directory binds it to the cluster's name.
     *
     * @param store the directory of the node's store
     */
    public Outcome restore(Selection selection, Path store, boolean isDryRun) {
        return restore(selection, store, isDryRun, Resources.byDefault());
    }

    /** The same, with given resources. */
    public Outcome restore(Selection selection, Path store, boolean isDryRun, Resources resources) {
        try {
            RecoveredSleepers.Scratch scratch = RecoveredSleepers.Scratch.in(
                    isDryRun ? resources.scratch() : scratchIn(store), !isDryRun, resources.nodeBytesMax());
            CheckedRecovery recovery = new CheckedRecovery(config, target, cluster, selection, progress, scratch, true);
            requireIncarnations(selection.goal(), recovery.allGroups());
            return new RegionRestore(config, recovery, selection, store, isDryRun).run();
        } catch (IOException failed) {
            return Outcome.refused(FileErrors.text(failed));
        }
    }

    /** The data directory's disk has room for the data; a temporary folder may not, or may be in memory. */
    private static Path scratchIn(Path store) throws IOException {
        Path parent = store.resolve("recovering");
        // An interrupted restore may have left files.
        Folders.deleteAll(parent);
        return parent;
    }

    @Override
    public void close() {
        target.close();
    }
}
