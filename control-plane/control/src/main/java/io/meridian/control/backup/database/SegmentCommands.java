// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.segment.Segment;
import io.meridian.store.backup.SharedFiles;
import io.meridian.store.backup.StoredSegment;
import io.meridian.store.backup.UnusableException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Turns the segments of a database's backup into the commands that load them. The records pass through the log, so
 * every replica writes them as it applies it, and the group's archive has them. A segment's row skips the batches that
 * the backup lacks, so they are missing again, and no consumer passes them unnoticed.
 */
final class SegmentCommands {
    private final SharedFiles<StoredSegment> shared;
    private final Map<Long, StoredSegment> storedById;
    private final boolean mayLackSegments;
    private final Options options;
    private final BackupStorage.Commands commands;

    /**
     * @param salt differs between restores, and gives each segment a new id: a replica may still have a file with the
     *     old id and later batches
     * @param isWriter whether the backup is being written, so that a damaged piece can be uploaded again
     */
    record Options(long salt, boolean isWriter) {}

    /** @param mayLackSegments whether the backup is known to lack records, and so may list no part of a segment */
    SegmentCommands(
            SharedFiles<StoredSegment> shared,
            List<StoredSegment> stored,
            boolean mayLackSegments,
            Options options,
            BackupStorage.Commands commands) {
        this.shared = shared;
        this.storedById =
                stored.stream().collect(Collectors.toMap(one -> one.segment().id(), one -> one));
        this.mayLackSegments = mayLackSegments;
        this.options = options;
        this.commands = commands;
    }

    /** Loads the row of a segment with its batches. */
    void load(Bytes key, Segment segment) throws IOException {
        StoredSegment stored = storedById.get(segment.id());
        boolean isAbsent = stored == null && segment.length() > 0;
        if (isAbsent ? !mayLackSegments : stored != null && !stored.holds(segment)) {
            throw new UnusableException("the backup names a segment whose records it lacks");
        }
        long id = Segment.restoredId(
                EntryContext.mix(segment.id() + EntryContext.mix(options.salt)),
                stored == null ? isAbsent : stored.hasHoles());
        if (stored != null) {
            put(key, Segment.empty(id, segment.baseOffset(), segment.createdMillis()));
            loadBatches(key, id, stored);
        } else if (isAbsent) {
            commands.lacks(key, segment.baseOffset(), segment.endOffset());
        }
        put(key, segment.withId(id));
    }

    private void loadBatches(Bytes key, long id, StoredSegment stored) throws IOException {
        try {
            stored.read(
                    shared,
                    batch -> commands.accept(RestoreCommands.BATCH_NUMBER, List.of(key, batch)),
                    (before, after) -> {
                        commands.lacks(key, before.endOffset(), after.endOffset());
                        put(key, after.withId(id));
                    });
        } catch (UnusableException damaged) {
            if (!options.isWriter) {
                throw damaged;
            }
            stored.deleteDamaged(shared);
            throw JobException.retryable("a file that the backup shares with earlier ones was damaged", damaged);
        }
    }

    private void put(Bytes key, Segment row) {
        commands.accept(
                HiddenKeyspace.NUMBER, List.of(key, Segment.TABLE.codec().encode(row)));
    }
}
