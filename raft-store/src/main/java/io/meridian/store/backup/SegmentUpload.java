// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.LostSegmentException;
import io.meridian.engine.segment.Segment;
import io.meridian.store.backup.StoredSegment.Piece;
import io.meridian.store.backup.StoredSegment.Upload;
import io.meridian.store.segment.Checkpoint;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.Extents;
import io.meridian.store.segment.LostSegments;
import io.meridian.store.segment.SegmentName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the segments of one backup, and sends only the bytes that the target lacks. Runs once.
 *
 * <p>The last piece of an upload is written only after its batches have matched the segment's hash. An upload whose
 * pieces all exist can therefore be reused even if its backup failed, so that the next attempt resumes.
 *
 * <p>Limit (backups): Records in memory during a backup or restore | One piece of {GroupFiles.FILE_BYTES}, and
 * {ReplicaHeldSegments.READ_BYTES} or one batch | The rest is read afterwards
 */
public final class SegmentUpload {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentUpload.class);

    /**
     * Limit (backups): Uploads of one open segment | {UPLOADS_MAX} | The next backup sends the whole segment
     *
     * <p>This bounds the size of a list.
     */
    private static final int UPLOADS_MAX = 32;

    private static final int CLAIM_ATTEMPTS = 3;

    private final SharedFiles<StoredSegment> shared;
    private final HeldSegments source;
    private final ProgressListener progressListener;
    private long uploader = Upload.newUploader();
    // The start of each segment that earlier backups have.
    private Map<SegmentName, StoredSegment> reusable = Map.of();
    // The earlier backups' copies that continue after a hole, by segment and list.
    private final Map<SegmentName, Map<String, StoredSegment>> withHoles = new HashMap<>();
    // The earlier backups' copies that have another key, and so are not reused.
    private final Set<StoredSegment> withOtherKey = new HashSet<>();
    // Such copies under the current key. The list names them until its last version, so that no node prunes them.
    private List<StoredSegment> copies = List.of();
    private long sentBytes;
    private long totalBytes;

    /**
     * What a run has stored.
     *
     * @param bytes the total length of the listed pieces. If it is 0, there may be no list
     * @param lost the ranges that are left out
     */
    public record Result(long bytes, LostSegments lost) {}

    /** The listener is called before each piece, and may throw to end the upload. */
    public SegmentUpload(SharedFiles<StoredSegment> shared, HeldSegments source, ProgressListener progressListener) {
        this.shared = shared;
        this.source = source;
        this.progressListener = progressListener;
    }

    /**
     * Stores the segments and their list. It leaves out ranges that are lost, and throws if one is only unavailable.
     *
     * @param list its name, which ends with {@link StoredSegment#LIST}
     */
    public Result run(String list, Map<Integer, List<Segment>> byDatabase) throws IOException {
        Map<SegmentName, Segment> wanted = new LinkedHashMap<>();
        byDatabase.forEach((database, segments) -> segments.stream()
                .filter(segment -> segment.length() > 0)
                .forEach(segment -> wanted.put(new SegmentName(database, segment.id()), segment)));
        if (wanted.isEmpty()) {
            return new Result(0, LostSegments.NONE);
        }
        Result result = store(list, wanted);
        Set<String> present = withOtherKey.isEmpty() ? Set.of() : shared.names();
        List<StoredSegment> lastCopies = new ArrayList<>();
        for (SegmentName name : result.lost().all().stream()
                .map(LostSegments.Lost::name)
                .distinct()
                .toList()) {
            fullestWithOtherKey(name, Objects.requireNonNull(wanted.get(name)), present)
                    .ifPresent(lastCopies::add);
        }
        if (lastCopies.isEmpty()) {
            return result;
        }
        copyToCurrentKey(list, lastCopies);
        uploader = Upload.newUploader();
        return store(list, wanted);
    }

    /** Of the copies that have another key, and of their starts, the one with most of the segment's lost bytes. */
    private Optional<StoredSegment> fullestWithOtherKey(SegmentName name, Segment segment, Set<String> present)
            throws IOException {
        List<Extent> lost =
                source.lostRanges(name.database(), segment).orElse(Extents.NONE.gapsBefore(Checkpoint.endOf(segment)));
        StoredSegment fullest = null;
        long mostBytes = 0;
        for (StoredSegment old : withOtherKey) {
            for (int count = old.name().equals(name) ? old.uploads().size() : 0; count > 0; count--) {
                StoredSegment start =
                        new StoredSegment(old.database(), old.uploads().subList(0, count));
                long bytes = bytesWithin(lost, start);
                if (bytes > mostBytes
                        && start.segment().length() <= segment.length()
                        && start.pieces().stream().map(Piece::name).allMatch(present::contains)
                        && isStartOf(segment, start)) {
                    fullest = start;
                    mostBytes = bytes;
                }
            }
        }
        return Optional.ofNullable(fullest);
    }

    /** Adds copies of segments that have an earlier key to the list, so that a rotation loses no record. */
    private void copyToCurrentKey(String list, List<StoredSegment> originals) throws IOException {
        long copier = Upload.newUploader();
        copies = originals.stream()
                .map(old -> new StoredSegment(
                        old.database(),
                        old.uploads().stream()
                                .map(upload -> upload.isHole() ? upload : new Upload(copier, upload.upTo()))
                                .toList()))
                .toList();
        shared.writeList(list, withCopies(shared.readList(list)));
        for (int i = 0; i < copies.size(); i++) {
            List<Piece> from = originals.get(i).pieces();
            List<Piece> to = copies.get(i).pieces();
            try {
                for (int piece = 0; piece < from.size(); piece++) {
                    progressListener.report("encrypting lost segments again", piece, from.size());
                    shared.put(to.get(piece).name(), from.get(piece).read(shared));
                }
            } catch (UnusableException unusable) {
                LOG.warn("an earlier backup's copy of a lost segment cannot be kept: {}", unusable.getMessage());
            }
        }
    }

    private List<StoredSegment> withCopies(Collection<StoredSegment> listed) {
        return Stream.concat(listed.stream(), copies.stream()).toList();
    }

    private Result store(String list, Map<SegmentName, Segment> wanted) throws IOException {
        progressListener.report("comparing segments", 0, 0);
        Map<SegmentName, StoredSegment> listed = new LinkedHashMap<>();
        claim(list, wanted).forEach(stored -> listed.put(stored.name(), stored));
        List<StoredSegment> own = listed.values().stream()
                .filter(stored -> stored.uploads().getLast().uploader() == uploader)
                .toList();
        totalBytes = own.stream()
                .flatMap(stored -> stored.piecesOf(stored.uploads().size() - 1).stream())
                .mapToLong(Piece::length)
                .sum();
        for (StoredSegment stored : own) {
            try {
                send(stored, stored.uploads().size() - 1);
            } catch (LostSegmentException _) {
                sendIntactRanges(list, listed, stored);
            }
        }
        if (!copies.isEmpty()) {
            shared.writeList(list, List.copyOf(listed.values()));
        }
        List<LostSegments.Lost> lost = new ArrayList<>();
        wanted.forEach((name, segment) -> {
            StoredSegment stored = listed.get(name);
            (stored == null ? Extents.NONE : stored.ranges())
                    .gapsBefore(Checkpoint.endOf(segment))
                    .forEach(range -> lost.add(LostSegments.Lost.of(name.database(), segment, range)));
        });
        long bytes = listed.values().stream()
                .flatMap(stored -> stored.pieces().stream())
                .mapToLong(Piece::length)
                .sum();
        return new Result(bytes, new LostSegments(lost));
    }

    /** Replaces a segment in the list by one with holes, and sends the rest. Reading that may reveal more damage. */
    private void sendIntactRanges(String list, Map<SegmentName, StoredSegment> listed, StoredSegment whole)
            throws IOException {
        StoredSegment start = reusable.get(whole.name());
        List<Extent> tried = null;
        while (true) {
            List<Extent> lost =
                    source.lostRanges(whole.database(), whole.segment()).orElse(null);
            if (lost == null) {
                listed.remove(whole.name());
                shared.writeList(list, withCopies(listed.values()));
                return;
            }
            var rescue = fullestCopy(whole, lost, start);
            StoredSegment reused = rescue.map(Map.Entry::getValue).orElse(start);
            List<Upload> known = reused == null ? List.of() : reused.uploads();
            StoredSegment partial = new StoredSegment(whole.database(), around(lost, known, whole.segment()));
            listed.put(whole.name(), partial);
            Set<String> reusedLists = rescue.map(copy -> Set.of(copy.getKey())).orElse(Set.of());
            if (!shared.claim(list, withCopies(listed.values()), reusedLists)) {
                throw new IOException("a backup whose segments this one would reuse has been deleted");
            }
            try {
                for (int upload = known.size(); upload < partial.uploads().size(); upload++) {
                    send(partial, upload);
                }
                return;
            } catch (LostSegmentException more) {
                if (lost.equals(tried)) {
                    throw new IOException("a node lists records that it does not send: " + more.getMessage(), more);
                }
                tried = lost;
            }
        }
    }

    /** The copy with holes that has the most lost bytes, and its list; empty unless it has more than the start. */
    private Optional<Map.Entry<String, StoredSegment>> fullestCopy(
            StoredSegment whole, List<Extent> lost, @Nullable StoredSegment start) throws IOException {
        Map.Entry<String, StoredSegment> fullest = null;
        long mostBytes = start == null ? 0 : bytesWithin(lost, start);
        for (var copy : withHoles.getOrDefault(whole.name(), Map.of()).entrySet()) {
            long bytes = bytesWithin(lost, copy.getValue());
            if (bytes > mostBytes && isStartOf(whole.segment(), copy.getValue())) {
                fullest = copy;
                mostBytes = bytes;
            }
        }
        return Optional.ofNullable(fullest);
    }

    private static long bytesWithin(List<Extent> ranges, StoredSegment copy) {
        long bytes = 0;
        for (Extent stored : copy.ranges().all()) {
            for (Extent range : ranges) {
                long from = Math.max(stored.start().position(), range.start().position());
                bytes += Math.max(
                        0, Math.min(stored.end().position(), range.end().position()) - from);
            }
        }
        return bytes;
    }

    /** Continues the known uploads to the end of a segment, with a hole for each lost range. */
    private static List<Upload> around(List<Extent> lost, List<Upload> known, Segment segment) {
        // A new uploader, because the pieces of an abandoned upload may end with the same hash.
        long sender = Upload.newUploader();
        List<Upload> uploads = new ArrayList<>(known);
        long reached = known.isEmpty() ? 0 : known.getLast().upTo().length();
        for (Extent range : lost) {
            if (range.start().position() > reached) {
                uploads.add(new Upload(sender, range.start().prefixOf(segment)));
            }
            if (range.end().position() > reached) {
                uploads.add(Upload.holeUpTo(range.end().prefixOf(segment)));
                reached = range.end().position();
            }
        }
        if (reached < segment.length()) {
            uploads.add(new Upload(sender, segment));
        }
        return uploads;
    }

    /** Whether any piece has been stored, in which case the list is worth keeping after a failure. */
    boolean hasSent() {
        return sentBytes > 0;
    }

    /** Stores the list; see {@link SharedFiles} for the order of the steps. */
    private List<StoredSegment> claim(String list, Map<SegmentName, Segment> wanted) throws IOException {
        for (int attempt = 0; attempt < CLAIM_ATTEMPTS; attempt++) {
            Set<String> others = new HashSet<>(shared.lists());
            if (copies.isEmpty()) {
                others.remove(list);
            }
            reusable = reusableFrom(others, wanted);
            List<StoredSegment> claimed = new ArrayList<>();
            wanted.forEach((name, segment) -> {
                StoredSegment known = reusable.get(name);
                claimed.add(completed(name.database(), known == null ? List.of() : known.uploads(), segment));
            });
            if (shared.claim(list, withCopies(claimed), others)) {
                return claimed;
            }
        }
        throw new IOException("the backups whose segments this one would reuse keep being deleted");
    }

    private StoredSegment completed(int database, List<Upload> known, Segment segment) {
        if (!known.isEmpty() && known.getLast().upTo().length() == segment.length()) {
            return new StoredSegment(database, known);
        }
        List<Upload> uploads = new ArrayList<>(known.size() < UPLOADS_MAX ? known : List.of());
        uploads.add(new Upload(uploader, segment));
        return new StoredSegment(database, uploads);
    }

    /** The longest start of each segment that the target has. It also collects the copies with holes. */
    private Map<SegmentName, StoredSegment> reusableFrom(Set<String> lists, Map<SegmentName, Segment> wanted)
            throws IOException {
        Set<String> present = shared.names();
        Map<SegmentName, StoredSegment> longest = new HashMap<>();
        withHoles.clear();
        for (String list : lists) {
            for (StoredSegment stored : readIfUsable(list)) {
                Segment segment = wanted.get(stored.name());
                if (segment != null
                        && stored.hasHoles()
                        && stored.segment().length() <= segment.length()
                        && stored.pieces().stream().map(Piece::name).allMatch(present::contains)) {
                    withHoles
                            .computeIfAbsent(stored.name(), _ -> new HashMap<>())
                            .put(list, stored);
                }
                StoredSegment best = longest.get(stored.name());
                long bestLength = best == null ? 0 : best.segment().length();
                if (segment == null || stored.segment().length() <= bestLength) {
                    continue;
                }
                StoredSegment start = presentStart(stored, present, segment.length());
                if (!start.uploads().isEmpty() && start.segment().length() > bestLength && isStartOf(segment, start)) {
                    longest.put(stored.name(), start);
                }
            }
        }
        return longest;
    }

    private List<StoredSegment> readIfUsable(String list) throws IOException {
        try {
            List<StoredSegment> all = shared.readList(list);
            if (shared.hasCurrentKey(list)) {
                return all;
            }
            withOtherKey.addAll(all);
            return List.of();
        } catch (UnusableException unusable) {
            LOG.info("the segments of an earlier backup are not reused: {}", unusable.getMessage());
            return List.of();
        }
    }

    /** The first uploads whose pieces all exist, and that end within a length. There may be none. */
    private static StoredSegment presentStart(StoredSegment stored, Set<String> present, long length) {
        int count = 0;
        while (count < stored.uploads().size()
                && !stored.uploads().get(count).isHole()
                && stored.uploads().get(count).upTo().length() <= length
                && stored.piecesOf(count).stream().map(Piece::name).allMatch(present::contains)) {
            count++;
        }
        return new StoredSegment(stored.database(), stored.uploads().subList(0, count));
    }

    /** After a failover, a segment may have continued with other batches than those in the target. */
    private boolean isStartOf(Segment segment, StoredSegment start) throws IOException {
        return start.segment().length() == segment.length()
                ? start.holds(segment)
                : source.startsWith(start.database(), start.segment());
    }

    /** Writes the pieces of one upload. */
    private void send(StoredSegment stored, int upload) throws IOException {
        Segment end = stored.uploads().get(upload).upTo();
        Segment seen = stored.before(upload);
        Bytes unsent = Bytes.EMPTY;
        for (Piece piece : stored.piecesOf(upload)) {
            progressListener.report("sending segments", sentBytes, totalBytes);
            byte[] content = new byte[piece.length()];
            for (int filled = 0; filled < content.length; ) {
                if (unsent.isEmpty()) {
                    unsent = source.read(stored.database(), end, seen.endOffset());
                    seen = after(seen, unsent, end, stored.name());
                }
                int count = Math.min(unsent.length(), content.length - filled);
                unsent.slice(0, count).copyTo(content, filled);
                unsent = unsent.slice(count, unsent.length());
                filled += count;
            }
            shared.put(piece.name(), Bytes.of(content));
            sentBytes += content.length;
        }
    }

    /** Follows the hash through some batches. Throws if there are none, or if they end with another hash. */
    private static Segment after(Segment before, Bytes batches, Segment end, SegmentName name) throws IOException {
        Segment seen = before;
        while (seen.length() - before.length() < batches.length()) {
            seen = seen.with(BatchHeader.of(batches.slice((int) (seen.length() - before.length()), batches.length())));
        }
        if (batches.isEmpty() || (seen.length() >= end.length() && seen.hash() != end.hash())) {
            throw new IOException("the batches of " + name.fileName() + " do not match the segment's hash");
        }
        return seen;
    }
}
