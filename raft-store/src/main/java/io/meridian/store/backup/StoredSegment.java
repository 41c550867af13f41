// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.Extents;
import io.meridian.store.segment.SegmentName;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A segment's file in a backup target. A segment that was backed up while it was open consists of several uploads.
 *
 * @param uploads at least one; each continues where the previous one ends
 */
public record StoredSegment(int database, List<Upload> uploads) {
    /** What the name of each list of segments ends with. */
    public static final String LIST = "segments";

    static final String FOLDER = "segments/";

    private static final Codec<Listed> LISTED = Codec.of(Listed.class);

    private static final SharedFiles.Format<StoredSegment> FORMAT = new SharedFiles.Format<>(
            Pattern.compile("(db-\\d+-[0-9a-f]{16}-[0-9a-f]{16}\\.[0-9a-f]{16})-\\d+(\\..*)?"),
            name -> name.endsWith(LIST),
            segments -> LISTED.encode(new Listed(segments)),
            list -> LISTED.decode(list).segments(),
            stored -> stored.uploads.stream().map(stored::nameOf).toList());

    record Listed(List<StoredSegment> segments) {}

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
    record Piece(String name, long position, int length) {
        Bytes read(SharedFiles<StoredSegment> shared) throws IOException {
            try {
                Bytes content = shared.get(name);
                if (content.length() != length) {
                    throw new UnusableException(shared.pathOf(name) + " has the wrong length");
                }
                return content;
            } catch (UnusableException unusable) {
                if (unusable.lacksKey()) {
                    throw unusable;
                }
                throw new UnusableException(unusable.getMessage()
                        + ". It holds records of a topic, and later backups reuse it until it is deleted");
            }
        }
    }

    static SharedFiles<StoredSegment> ofGroup(GroupFiles files, long incarnation) {
        String folder = GroupFiles.folderOf(incarnation);
        return new SharedFiles<>(files, folder + FOLDER, folder + "backups/", FORMAT);
    }

    /** Takes the folder that has a subfolder for each of a database's backups. */
    public static SharedFiles<StoredSegment> ofDatabase(GroupFiles files) {
        return new SharedFiles<>(files, FOLDER, "", FORMAT);
    }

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
        for (long at = before(upload).length(); at < end; at += GroupFiles.FILE_BYTES.get()) {
            pieces.add(
                    new Piece(name + "-" + pieces.size(), at, (int) Math.min(GroupFiles.FILE_BYTES.get(), end - at)));
        }
        return pieces;
    }

    /** What the names of all pieces of an upload start with. */
    String nameOf(Upload upload) {
        HexFormat hex = HexFormat.of();
        return "db-" + database + "-" + hex.toHexDigits(upload.upTo.id()) + "-" + hex.toHexDigits(upload.upTo.hash())
                + "." + hex.toHexDigits(upload.uploader);
    }

    /**
     * Passes on the batches and holes, and throws {@link UnusableException} unless all batches are intact. The
     * hash is compared only at the end of each upload.
     *
     * @param holes receives the segment before and after each hole
     */
    public void read(SharedFiles<StoredSegment> shared, Consumer<Bytes> batches, BiConsumer<Segment, Segment> holes)
            throws IOException {
        List<Piece> pieces = pieces();
        InputStream in =
                new PartsStream(pieces.size(), number -> pieces.get(number).read(shared));
        Segment seen = before(0);
        try {
            for (Upload upload : uploads) {
                Segment end = upload.upTo();
                while (!upload.isHole() && seen.length() < end.length()) {
                    Bytes batch = nextBatch(in, end.length() - seen.length());
                    batches.accept(batch);
                    seen = seen.with(BatchHeader.of(batch));
                }
                if (upload.isHole()) {
                    holes.accept(seen, end);
                } else if (seen.hash() != end.hash()) {
                    throw new CorruptBytesException("its batches do not match their hash");
                }
                seen = end;
            }
        } catch (CorruptBytesException corrupt) {
            throw new UnusableException("the segment that ends with " + shared.pathOf(pieces.getLast().name)
                    + " is damaged: " + corrupt.getMessage());
        }
    }

    private static Bytes nextBatch(InputStream in, long leftBytes) throws IOException {
        BatchHeader header = BatchHeader.of(Bytes.of(in.readNBytes(BatchHeader.BYTES)));
        if (header.totalBytes() > leftBytes) {
            throw new CorruptBytesException("a batch is longer than the segment");
        }
        byte[] batch = new byte[header.totalBytes()];
        header.bytes().copyTo(batch, 0);
        int length = in.readNBytes(batch, BatchHeader.BYTES, batch.length - BatchHeader.BYTES);
        if (!header.matches(Bytes.of(batch, BatchHeader.BYTES, length))) {
            throw new CorruptBytesException("a batch does not match its checksum");
        }
        return Bytes.of(batch);
    }

    /** Deletes the unreadable pieces, so that the next backup uploads their bytes again. */
    public void deleteDamaged(SharedFiles<StoredSegment> shared) throws IOException {
        for (Piece piece : pieces()) {
            try {
                var _ = piece.read(shared);
            } catch (UnusableException unusable) {
                if (unusable.lacksKey()) {
                    throw unusable;
                }
                shared.delete(piece.name);
            }
        }
    }
}
