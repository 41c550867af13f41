// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.store.backup.StoredSegment.Piece;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The segments that the backups of one group or one database share. Each backup has a list of its
 * {@link StoredSegment}s, and a piece stays for as long as a list names it. Thread-safe.
 *
 * <p>Two nodes may write and prune at once, and the target has no locks. A writer stores its list before it uploads
 * anything, and then checks that the lists whose pieces it reuses still exist. A pruner deletes lists before it reads
 * the remaining ones, and lists the pieces before that. So either the pruner sees a list with the piece, or the writer
 * sees that a list is gone.
 */
public final class SharedSegments {
    /** What the name of each list ends with. */
    public static final String LIST = "segments";

    static final String FOLDER = "segments/";

    private static final Codec<Listed> LISTED = Codec.of(Listed.class);

    private final GroupFiles files;
    private final String pieceFolder;
    private final String listFolder;

    record Listed(List<StoredSegment> segments) {}

    private SharedSegments(GroupFiles files, String pieceFolder, String listFolder) {
        this.files = files;
        this.pieceFolder = pieceFolder;
        this.listFolder = listFolder;
    }

    static SharedSegments ofGroup(GroupFiles files, long incarnation) {
        String folder = GroupFiles.folderOf(incarnation);
        return new SharedSegments(files, folder + FOLDER, folder + "backups/");
    }

    /** Takes the folder that has a subfolder for each of a database's backups. */
    public static SharedSegments ofDatabase(GroupFiles files) {
        return new SharedSegments(files, FOLDER, "");
    }

    /** The names of all lists, including those of unfinished backups. */
    Set<String> lists() throws IOException {
        return files.list(listFolder).stream()
                .filter(name -> name.endsWith(LIST))
                .map(name -> listFolder + name)
                .collect(Collectors.toSet());
    }

    public List<StoredSegment> readList(String name) throws IOException {
        try {
            return LISTED.decode(files.get(name)).segments();
        } catch (CorruptBytesException corrupt) {
            throw new UnusableException(name + " cannot be used: " + corrupt.getMessage());
        }
    }

    void writeList(String name, List<StoredSegment> segments) throws IOException {
        files.put(name, LISTED.encode(new Listed(segments)));
    }

    Set<String> pieceNames() throws IOException {
        return Set.copyOf(files.list(pieceFolder));
    }

    /** A piece's name among the {@link GroupFiles}. */
    String pathOf(Piece piece) {
        return pieceFolder + piece.name();
    }

    void put(Piece piece, Bytes content) throws IOException {
        files.put(pathOf(piece), content);
    }

    Bytes get(Piece piece) throws IOException {
        try {
            Bytes content = files.get(pathOf(piece));
            if (content.length() != piece.length()) {
                throw new UnusableException(pathOf(piece) + " has the wrong length");
            }
            return content;
        } catch (UnusableException unusable) {
            throw new UnusableException(unusable.getMessage()
                    + ". It holds records of a topic, and later backups reuse it until it is deleted");
        }
    }

    /**
     * Passes on a segment's batches and holes, and throws {@link UnusableException} unless all batches are intact. The
     * hash is compared only at the end of each upload.
     *
     * @param holes receives the segment before and after each hole
     */
    public void read(StoredSegment stored, Consumer<Bytes> batches, BiConsumer<Segment, Segment> holes)
            throws IOException {
        List<Piece> pieces = stored.pieces();
        InputStream in = new PartsStream(pieces.size(), number -> get(pieces.get(number)));
        Segment seen = stored.before(0);
        try {
            for (StoredSegment.Upload upload : stored.uploads()) {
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
            throw new UnusableException(
                    "the segment that ends with " + pathOf(pieces.getLast()) + " is damaged: " + corrupt.getMessage());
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

    /** Deletes the unreadable pieces of a segment, so that the next backup uploads their bytes again. */
    public void deleteDamaged(StoredSegment stored) throws IOException {
        for (Piece piece : stored.pieces()) {
            try {
                var _ = get(piece);
            } catch (UnusableException _) {
                files.delete(pathOf(piece));
            }
        }
    }

    /** Deletes the pieces that no list names. Returns false, and deletes nothing, if the lists are changing. */
    public boolean deleteUnused() throws IOException {
        Set<String> candidates = pieceNames();
        if (candidates.isEmpty()) {
            return true;
        }
        Set<String> lists = lists();
        Set<String> used = new HashSet<>();
        for (String list : lists) {
            readList(list).forEach(stored -> stored.uploads().forEach(upload -> used.add(stored.nameOf(upload))));
        }
        // A listing is not atomic: it can miss both a list that is being deleted and the one that succeeds it.
        if (!lists.equals(lists())) {
            return false;
        }
        for (String piece : candidates) {
            if (StoredSegment.uploadOf(piece)
                    .filter(upload -> !used.contains(upload))
                    .isPresent()) {
                files.delete(pieceFolder + piece);
            }
        }
        return true;
    }
}
