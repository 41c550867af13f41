// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.segment.LostSegmentException;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.proto.SegmentStatus;
import io.meridian.store.backup.HeldSegments;
import io.meridian.store.common.StoreContext;
import io.meridian.store.files.FileErrors;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.MissingSegmentException;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.repair.SegmentCopies;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads a replica's segments for a backup as a consumer would, so that other nodes provide the missing ones. */
final class ReplicaHeldSegments implements HeldSegments {
    private static final int READ_BYTES = 4 << 20;

    /** A read cannot tell that a segment is lost if it coincides with a write to any other one. */
    private static final int READ_ATTEMPTS = 5;

    private final Replica replica;
    private final SegmentFolder folder;
    private final StoreContext context;
    private final long startIndex;
    private final SegmentFolder.Hold hold;
    private boolean isHeld = true;

    ReplicaHeldSegments(Replica replica, SegmentFolder folder, StoreContext context) {
        this.replica = replica;
        this.folder = folder;
        this.context = context;
        this.startIndex = replica.appliedIndex();
        this.hold = folder.hold();
    }

    @Override
    public Bytes read(int database, Segment segment, long fromOffset) throws IOException {
        if (context.disk().isShort()) {
            // The backup may then lose a segment and fail, but its next attempt resumes.
            close();
        }
        try {
            return readAnywhere(database, segment, fromOffset);
        } catch (LostSegmentException _) {
            requireAllReplicasLackSegments(database);
            // A replica may have started since it was asked for the segment.
            return readAnywhere(database, segment, fromOffset);
        }
    }

    private Bytes readAnywhere(int database, Segment segment, long fromOffset) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return context.segments()
                        .read(
                                new SegmentReader.Location(replica.group(), database, segment),
                                new SegmentReader.Range(fromOffset, Long.MAX_VALUE, READ_BYTES, true));
            } catch (LostSegmentException lost) {
                throw lost;
            } catch (IOException failed) {
                if (!(failed instanceof MissingSegmentException) || attempt == READ_ATTEMPTS) {
                    throw new IOException(unreadable(database, FileErrors.text(failed)), failed);
                }
            }
        }
    }

    /** A node also answers that it lacks a segment while its replica is closed, or is replaying its log. */
    private void requireAllReplicasLackSegments(int database) throws IOException {
        List<String> nodes = replica.membership().nodes();
        SegmentCopies copies = context.repair()
                .copies(replica.group(), replica.epoch(), OptionalInt.of(database), nodes)
                .join();
        for (String node : nodes) {
            SegmentStatus status = copies.byNode().get(node);
            if (status == null || status.getAppliedIndex() < startIndex || status.getMissingSegments() == 0) {
                throw new IOException(unreadable(database, "node " + node + " may have it, but does not send it yet"));
            }
        }
    }

    private static String unreadable(int database, String reason) {
        return "a segment of database " + database + " cannot be read: " + reason;
    }

    @Override
    public Optional<List<Extent>> lostRanges(int database, Segment segment) throws IOException {
        return replica.featureLevel() < FeatureLevels.LEVEL_4
                ? Optional.empty()
                : Optional.of(
                        context.repair().lostRanges(new SegmentReader.Location(replica.group(), database, segment)));
    }

    @Override
    public boolean startsWith(int database, Segment earlier) throws IOException {
        return folder.sharesHistory(database, earlier);
    }

    @Override
    public void close() {
        if (isHeld) {
            isHeld = false;
            hold.close();
        }
    }
}
