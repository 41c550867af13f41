// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.segment.Segment;
import io.meridian.store.backup.SharedSegments;
import io.meridian.store.backup.StoredSegment;
import io.meridian.store.backup.UnusableException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Turns the segments of a database's backup into the commands that load them. The records pass through the log, so
 * every replica writes them as it applies it, and the group's archive has them.
 */
final class SegmentCommands {
    private final SharedSegments shared;
    private final Map<Long, StoredSegment> storedById;
    private final Options options;
    private final BackupStorage.Commands commands;

    /**
     * @param salt differs between restores, and gives each segment a new id: a replica may still have a file with the
     *     old id and later batches
     * @param isWriter whether the backup is being written, so that a damaged piece can be uploaded again
     */
    record Options(long salt, boolean isWriter) {}

    SegmentCommands(
            SharedSegments shared, List<StoredSegment> stored, Options options, BackupStorage.Commands commands) {
        this.shared = shared;
        this.storedById =
                stored.stream().collect(Collectors.toMap(one -> one.segment().id(), one -> one));
        this.options = options;
        this.commands = commands;
    }

    /** Loads the row of a segment with its batches. */
    void load(Bytes key, Segment segment) throws IOException {
        long id = EntryContext.mix(segment.id() + EntryContext.mix(options.salt)) >>> 1;
        if (segment.length() > 0) {
            StoredSegment stored = storedById.get(segment.id());
            if (stored == null || !stored.holds(segment)) {
                throw new UnusableException("the backup names a segment whose records it lacks");
            }
            put(key, Segment.empty(id, segment.baseOffset(), segment.createdMillis()));
            loadBatches(key, stored);
        }
        put(key, segment.withId(id));
    }

    private void loadBatches(Bytes key, StoredSegment stored) throws IOException {
        try {
            shared.read(stored, batch -> commands.accept(RestoreCommands.BATCH_NUMBER, List.of(key, batch)));
        } catch (UnusableException damaged) {
            if (!options.isWriter) {
                throw damaged;
            }
            shared.deleteDamaged(stored);
            throw JobException.retryable("a file that the backup shares with earlier ones was damaged", damaged);
        }
    }

    private void put(Bytes key, Segment row) {
        commands.accept(
                HiddenKeyspace.NUMBER, List.of(key, Segment.TABLE.codec().encode(row)));
    }
}
