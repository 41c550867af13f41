// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the files that are not needed to restore any time within the retention period. */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    /** A backup that another node is writing is left alone for this long, however short the retention. */
    private static final Duration UNFINISHED = Duration.ofDays(1);

    private Retention() {}

    /**
     * @param newest the backup just made, which is always kept
     * @param removed pruned to the same horizon. The last backup of each is kept, because it tells a restore where
     *     the keys went
     */
    static void enforce(GroupFiles files, Backup newest, BackupPolicy policy, GroupBackups.Removed removed)
            throws IOException {
        Inventory found = Inventory.read(files);
        long horizon =
                trustedMillis(found, newest, policy.interval()) - policy.keep().toMillis();
        if (newest.lostCount() > 0) {
            // The last complete backup and the archive after it may be the last copy of these databases or keys.
            horizon = Math.min(
                    horizon,
                    found.best(reach -> reach.backup().incarnation() == newest.incarnation()
                                    && reach.backup().lostCount() == 0)
                            .map(reach -> reach.backup().millis())
                            .orElse(horizon));
        }
        prune(files, found, newest.incarnation(), horizon, newest.millis());
        List<UnusableException> missingKeys = new ArrayList<>();
        for (GroupFiles other : removed.groups()) {
            try {
                Inventory left = Inventory.read(other);
                left.missingKey(_ -> true).ifPresent(missingKeys::add);
                Optional<Inventory.Coverage> last = left.best(_ -> true);
                if (last.isPresent()) {
                    prune(other, left, last.get().backup().incarnation(), horizon, newest.millis());
                }
            } catch (IOException failed) {
                LOG.warn("old backups stay in {} for now: {}", other, FileErrors.text(failed));
            }
        }
        if (!missingKeys.isEmpty()) {
            throw missingKeys.getFirst();
        }
    }

    private static void prune(GroupFiles files, Inventory found, long lastIncarnation, long horizon, long nowMillis)
            throws IOException {
        // Such a backup would count as a leftover, although it may be the last copy of another incarnation.
        Optional<UnusableException> missingKey = found.missingKey(_ -> true);
        if (missingKey.isPresent()) {
            throw missingKey.get();
        }
        for (long incarnation : found.incarnations()) {
            if (incarnation == lastIncarnation) {
                // Restoring the start of the retention period needs a backup from before it.
                Optional<Backup> first = found.best(reach -> reach.backup().incarnation() == incarnation
                                && reach.backup().millis() <= horizon)
                        .map(Inventory.Coverage::backup);
                delete(files, found, incarnation, new Kept(horizon, nowMillis, first));
                List<EpochMarker> markers = found.markers(incarnation);
                for (EpochMarker marker : markers) {
                    if (markers.stream().anyMatch(marker::isOutdatedBy)) {
                        files.delete(marker.name());
                    }
                }
            } else if (found.lastMillis(incarnation) <= horizon && !isRival(found, incarnation, lastIncarnation)) {
                delete(files, found, incarnation, new Kept(horizon, nowMillis, Optional.empty()));
                for (EpochMarker marker : found.markers(incarnation)) {
                    files.delete(marker.name());
                }
                for (Origin origin : found.origin(incarnation)) {
                    files.delete(origin.nameFor(incarnation));
                }
            }
        }
        for (Map.Entry<String, Long> leftover : found.leftovers().entrySet()) {
            if (leftover.getValue() < Math.min(horizon, nowMillis - UNFINISHED.toMillis())) {
                files.delete(leftover.getKey());
            }
        }
        // If another node is changing the lists, the shared files wait for the next backup.
        for (long incarnation : found.incarnationsWithSleepers()) {
            var _ = SleeperFile.ofGroup(files, incarnation).deleteUnused();
        }
        for (long incarnation : found.incarnationsWithPieces()) {
            var _ = StoredSegment.ofGroup(files, incarnation).deleteUnused();
        }
    }

    /** The backups of another bootstrap may be the last copy of the real data, so only an operator deletes them. */
    private static boolean isRival(Inventory found, long incarnation, long own) {
        return !found.backups(incarnation).isEmpty() && new Incarnations(found).areRivals(incarnation, own);
    }

    /**
     * The time used as now: the newest backup's, but at most one interval after the previous backup. A clock that jumps
     * ahead thus deletes no more than usual, unless it is still wrong at the next backup.
     */
    private static long trustedMillis(Inventory found, Backup newest, Duration interval) {
        // The previous backup by log position, if there is one; the previous by date may stem from an earlier clock
        // jump.
        long beforeMillis = found.incarnations().stream()
                .flatMap(incarnation -> found.backups(incarnation).stream())
                .filter(backup -> !backup.id().equals(newest.id()))
                .max(Comparator.comparing((Backup backup) -> backup.incarnation() == newest.incarnation())
                        .thenComparing(Backup::position)
                        .thenComparingLong(Backup::millis))
                .map(Backup::millis)
                .orElse(newest.millis());
        return Math.min(newest.millis(), beforeMillis + interval.toMillis());
    }

    /**
     * The retention period.
     *
     * @param first the backup from before the horizon that is needed to restore the period's start
     */
    private record Kept(long horizon, long nowMillis, Optional<Backup> first) {
        /** A file that a wrong clock dated in the future is aged by its log position instead. */
        boolean includes(long millis, long index) {
            boolean isMisdated = millis > nowMillis
                    && first.filter(backup -> index <= backup.position().index())
                            .isPresent();
            return millis > horizon && !isMisdated;
        }
    }

    private static void delete(GroupFiles files, Inventory found, long incarnation, Kept kept) throws IOException {
        long neededAfter = Long.MAX_VALUE;
        for (Backup backup : found.backups(incarnation)) {
            if (kept.includes(backup.millis(), backup.position().index())
                    || kept.first().equals(Optional.of(backup))) {
                neededAfter = Math.min(neededAfter, backup.position().index());
            } else {
                for (String name : backup.files()) {
                    files.delete(name);
                }
            }
        }
        for (ArchiveSegment segment : found.segments(incarnation)) {
            if (segment.last().index() <= neededAfter
                    && !kept.includes(segment.lastMillis(), segment.last().index())) {
                files.delete(segment.name());
            }
        }
        for (ArchiveSegment end : found.ends(incarnation)) {
            // Normally the archiver deletes each marker once it has written the next.
            if (end.last().index() <= neededAfter
                    && !kept.includes(end.lastMillis(), end.last().index())) {
                files.delete(end.markerName());
            }
        }
    }
}
