// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Deletes what is not needed to restore any moment of the time that is kept. */
final class Retention {
    /** A backup that another node is writing is left alone for so long, however little is kept. */
    private static final Duration UNFINISHED = Duration.ofDays(1);

    private Retention() {}

    /** @param newest a backup that has just been made; it stays, and its time counts as now */
    static void enforce(GroupFiles files, Backup newest, Duration keep) throws IOException {
        Inventory found = Inventory.read(files);
        long horizon = newest.millis() - keep.toMillis();
        for (long incarnation : found.incarnations()) {
            if (incarnation == newest.incarnation()) {
                // The first moment that is kept needs a backup from before it.
                Optional<Backup> first = found.best(reach -> reach.backup().incarnation() == incarnation
                                && reach.backup().millis() <= horizon)
                        .map(Inventory.Reach::backup);
                delete(files, found, incarnation, horizon, first);
                List<EpochNote> notes = found.notes(incarnation);
                for (EpochNote note : notes) {
                    if (notes.stream().anyMatch(note::isOutdatedBy)) {
                        files.delete(note.name());
                    }
                }
            } else if (found.lastMillis(incarnation) <= horizon) {
                delete(files, found, incarnation, horizon, Optional.empty());
                for (EpochNote note : found.notes(incarnation)) {
                    files.delete(note.name());
                }
            }
        }
        for (Map.Entry<String, Long> leftover : found.leftovers().entrySet()) {
            if (leftover.getValue() < Math.min(horizon, newest.millis() - UNFINISHED.toMillis())) {
                files.delete(leftover.getKey());
            }
        }
    }

    private static void delete(
            GroupFiles files, Inventory found, long incarnation, long horizon, Optional<Backup> spared)
            throws IOException {
        long neededAfter = Long.MAX_VALUE;
        for (Backup backup : found.backups(incarnation)) {
            if (backup.millis() > horizon || spared.equals(Optional.of(backup))) {
                neededAfter = Math.min(neededAfter, backup.position().index());
            } else {
                for (String name : backup.files()) {
                    files.delete(name);
                }
            }
        }
        for (Piece piece : found.pieces(incarnation)) {
            if (piece.last().index() <= neededAfter && piece.lastMillis() <= horizon) {
                files.delete(piece.name());
            }
        }
    }
}
