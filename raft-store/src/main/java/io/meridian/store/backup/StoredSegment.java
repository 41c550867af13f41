// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.segment.Segment;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.Extents;
import io.meridian.store.segment.SegmentName;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A segment's file in a backup target. A segment that was backed up while it was open consists of several uploads.
 *
 * @param uploads at least one; each continues where the previous one ends
 */
public record StoredSegment(int database, List<Upload> uploads) {
    /** Matches a piece, or the leftover of an interrupted write, and captures the name of its upload. */
    private static final Pattern PIECE =
            Pattern.compile("(db-\\d+-[0-9a-f]{16}-[0-9a-f]{16}\\.[0-9a-f]{16})-\\d+(\\..*)?");

    /**
     * The bytes that one backup has added.
     *
     * @param uploader random, so that a name which retention has found unused is never written again
     * @param upTo the segment as that backup has seen it
     */
    public record Upload(long uploader, Segment upTo) {
        private static final long NOBODY = 0;

        /** Stands for bytes that no node had, and has no pieces. From feature level 4. */
        static Upload holeUpTo(Segment upTo) {
            return new Upload(NOBODY, upTo);
        }

        static long newUploader() {
            return ThreadLocalRandom.current().nextLong() | 1;
        }

        boolean isHole() {
            return uploader == NOBODY;
        }
    }

    /** One file in the target, and the bytes of the segment that it holds. */
    record Piece(String name, long position, int length) {}

    /** The segment as of the last upload. */
    public Segment segment() {
        return uploads.getLast().upTo;
    }

    SegmentName name() {
        return new SegmentName(database, segment().id());
    }

    /** Whether these are exactly a segment's bytes. */
    public boolean holds(Segment other) {
        return segment().length() == other.length() && segment().hash() == other.hash();
    }

    public boolean hasHoles() {
        return uploads.stream().anyMatch(Upload::isHole);
    }

    /** The segment before one of the uploads. */
    Segment before(int upload) {
        Segment last = segment();
        return upload == 0
                ? Segment.empty(last.id(), last.baseOffset(), last.createdMillis())
                : uploads.get(upload - 1).upTo;
    }

    /** The ranges that are not holes. */
    Extents ranges() {
        Extents ranges = Extents.NONE;
        for (int upload = 0; upload < uploads.size(); upload++) {
            if (!uploads.get(upload).isHole()) {
                ranges = ranges.plus(Extent.between(before(upload), uploads.get(upload).upTo));
            }
        }
        return ranges;
    }

    List<Piece> pieces() {
        List<Piece> all = new ArrayList<>();
        for (int upload = 0; upload < uploads.size(); upload++) {
            all.addAll(piecesOf(upload));
        }
        return all;
    }

    List<Piece> piecesOf(int upload) {
        List<Piece> pieces = new ArrayList<>();
        String name = nameOf(uploads.get(upload));
        long end = uploads.get(upload).isHole() ? 0 : uploads.get(upload).upTo.length();
        for (long at = before(upload).length(); at < end; at += GroupFiles.FILE_BYTES) {
            pieces.add(new Piece(name + "-" + pieces.size(), at, (int) Math.min(GroupFiles.FILE_BYTES, end - at)));
        }
        return pieces;
    }

    /** What the names of all pieces of an upload start with. */
    String nameOf(Upload upload) {
        HexFormat hex = HexFormat.of();
        return "db-" + database + "-" + hex.toHexDigits(upload.upTo.id()) + "-" + hex.toHexDigits(upload.upTo.hash())
                + "." + hex.toHexDigits(upload.uploader);
    }

    /** The {@linkplain #nameOf name of the upload} that a piece belongs to; empty for a file that no backup wrote. */
    static Optional<String> uploadOf(String piece) {
        Matcher parts = PIECE.matcher(piece);
        return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
    }
}
