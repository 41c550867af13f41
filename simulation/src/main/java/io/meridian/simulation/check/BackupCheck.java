// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.control.backup.BackupReader;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.server.config.NodeConfig;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.store.backup.RestorePoint;
import io.meridian.time.NodeClock;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Restores every backup of a group that the target has, and its archive, into a scratch folder. {@link ReplicaWatch}
 * compares each result with what the replicas had at that index.
 *
 * @param expectsContinuity whether nothing has happened that may leave a gap in the archive, or confuse its times
 */
public record BackupCheck(Cluster cluster, boolean expectsContinuity, boolean hasMoves) {
    private record Listed(String group, String id, Instant from, long lastIndex, String problem) {}

    public void requireAll() {
        List<Listed> all = list();
        for (Listed backup : all) {
            // The archive after a later backup is a part of that after the oldest.
            boolean withArchive = backup.equals(ofGroup(all, backup.group()).getFirst());
            Outcome outcome = restore(backup, withArchive ? OptionalLong.of(backup.lastIndex()) : OptionalLong.empty());
            // The records that a move has brought are in another group's backups, which only the whole check reads.
            if (withArchive && hasMoves && outcome.text().contains("lack records")) {
                outcome = restore(backup, OptionalLong.empty());
            }
            // The retention may have deleted it meanwhile.
            if (outcome.state() != Outcome.State.DONE
                    && list().stream().anyMatch(now -> now.id().equals(backup.id()))) {
                throw Invariant.RESTORES.violated(backup + " cannot be restored: " + outcome.text());
            }
        }
        if (expectsContinuity) {
            requireRetention(all);
            if (hasMoves) {
                requireWhole();
            }
        }
    }

    private void requireWhole() {
        Outcome outcome = check(new BackupReader.Selection(RestorePoint.NEWEST, Optional.empty(), Optional.empty()));
        if (outcome.text().contains("lack records")) {
            throw Invariant.RESTORES.violated("the cluster cannot be restored: " + outcome.text());
        }
    }

    private static List<Listed> ofGroup(List<Listed> all, String group) {
        return all.stream().filter(backup -> backup.group().equals(group)).toList();
    }

    /** The first group has had backups since the cluster started. */
    private void requireRetention(List<Listed> all) {
        List<Listed> backups = ofGroup(all, cluster.regions().getFirst() + "/0");
        Instant horizon = Instant.now().minus(Configuration.RETENTION);
        if (cluster.configuration().hasShortRetention()
                && backups.stream().allMatch(backup -> backup.from().isAfter(horizon))) {
            throw Invariant.RESTORES.violated("no backup is from before " + horizon + ": " + backups);
        }
        if (backups.stream().anyMatch(backup -> backup.problem().contains("a gap follows"))) {
            throw Invariant.RESTORES.violated("the archive has a gap: " + backups);
        }
    }

    private List<Listed> list() {
        Outcome listing = read(BackupReader::list);
        Table table = listing.table().orElseThrow(() -> Invariant.RESTORES.violated(listing.text()));
        List<Listed> all = new ArrayList<>();
        for (int row = 0; row < table.column("group").size(); row++) {
            // A backup that has not completed has no time.
            if (table.column("from").get(row) instanceof Instant from) {
                all.add(new Listed(
                        table.column("group").get(row).toString(),
                        table.column("backup").get(row).toString(),
                        from,
                        (Long) table.column("last-index").get(row),
                        table.column("problem").get(row).toString()));
            }
        }
        return all;
    }

    private Outcome restore(Listed backup, OptionalLong index) {
        return check(new BackupReader.Selection(
                new RestorePoint(Optional.of(backup.id()), index, Optional.empty()),
                Optional.of(backup.group()),
                Optional.empty()));
    }

    private Outcome check(BackupReader.Selection selection) {
        Path scratch = cluster.backupTarget().folder().resolveSibling("scratch");
        return read(reader -> reader.check(selection, new BackupReader.Resources(0, scratch)));
    }

    private Outcome read(Function<BackupReader, Outcome> work) {
        NodeConfig config = cluster.configurationOf(cluster.initialMachines().getFirst());
        return BackupReader.with(
                config.control(), config.backup(), Optional.empty(), (_, _, _) -> {}, work, NodeClock.ofSystem());
    }
}
