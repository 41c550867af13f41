// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.store.backup.StoredSegment.Piece;
import io.meridian.store.segment.Checkpoint;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.Extents;
import io.meridian.store.segment.LostSegments;
import io.meridian.store.segment.OfflineFolder;
import io.meridian.store.segment.SegmentName;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The segment files of a state that is being recovered: the pieces of its backup, followed by the batches of the
 * replayed entries. Not thread-safe.
 *
 * <p>A move passes only the rows of segments through its target's log. Until that group's next backup, their bytes must
 * be {@linkplain #add added} from a recovery of the source group.
 */
public final class RecoveredSegments implements Closeable {
    private final Backup backup;
    private final SharedFiles<StoredSegment> shared;
    private final Map<SegmentName, StoredSegment> stored = new HashMap<>();
    private final Set<SegmentName> leftOut;
    private final ReplayedBatches replayed;
    private final Set<Integer> moved;
    private final boolean keepsRecords;
    // This recovery, and then those that were added.
    private final List<RecoveredSegments> sources = new ArrayList<>();
    private int owners = 1;
    private long prunedVersion = -1;
    private @Nullable Piece lastPiece;
    private Bytes lastContent = Bytes.EMPTY;

    /** @param moved if not empty, only these databases' batches are kept, and also after they have left the group */
    RecoveredSegments(GroupFiles files, Backup backup, RecoveredSleepers.Scratch scratch, Set<Integer> moved)
            throws IOException {
        this.backup = backup;
        this.shared = StoredSegment.ofGroup(files, backup.incarnation());
        this.replayed = new ReplayedBatches(scratch);
        this.leftOut = backup.lostSegments().all().stream()
                .map(LostSegments.Lost::name)
                .collect(Collectors.toSet());
        this.moved = moved;
        this.keepsRecords = scratch.keepsRecords();
        sources.add(this);
        if (backup.segmentBytes() > 0) {
            shared.readList(backup.names().segments()).forEach(segment -> stored.put(segment.name(), segment));
        }
    }

    /**
     * The segments that a restore of a state needs, by database: not those of a copy that a move is bringing in or has
     * left behind. A live state needs its shared lock.
     */
    public static Map<Integer, List<Segment>> neededBy(GroupState state) {
        Map<Integer, List<Segment>> needed = new TreeMap<>(state.topics().segments());
        Map<Integer, KeyOwnership> ownerships = needed.isEmpty() ? Map.of() : state.ownerships();
        ownerships.forEach((database, ownership) -> {
            if (!ownership.layout().main().equals(ownership.group())) {
                needed.remove(database);
            }
        });
        return needed;
    }

    private static Map<SegmentName, Segment> byName(Map<Integer, List<Segment>> byDatabase) {
        Map<SegmentName, Segment> all = new LinkedHashMap<>();
        byDatabase.forEach((database, segments) ->
                segments.forEach(segment -> all.put(new SegmentName(database, segment.id()), segment)));
        return all;
    }

    /** The time of the backup that the recovery has started from. */
    public long backupMillis() {
        return backup.millis();
    }

    /** Call after each entry. */
    void afterEntry(GroupState state) throws IOException {
        for (SegmentAppend append : state.effects().takeAppends()) {
            if (moved.isEmpty() || moved.contains(append.database())) {
                replayed.add(append);
            }
        }
    }

    /** Deletes the replayed batches of segments that the state no longer names. */
    void prune(GroupState state) throws IOException {
        long version = state.topics().segmentsVersion();
        if (moved.isEmpty() && !replayed.isEmpty() && version != prunedVersion) {
            prunedVersion = version;
            replayed.retain(byName(state.topics().segments())::containsKey);
        }
    }

    /** Makes the bytes of another recovery available, and takes over the duty to close it. */
    public void add(RecoveredSegments other) {
        sources.add(other);
    }

    /** Lets this outlive its recovered state: it must be closed once more. It does not refer to that state. */
    public RecoveredSegments retain() {
        owners++;
        return this;
    }

    /**
     * The ranges of segments that a backup has left out. A restore writes the rest of their files.
     *
     * @param byDatabase see {@link #neededBy}
     */
    public LostSegments lost(Map<Integer, List<Segment>> byDatabase) {
        List<LostSegments.Lost> lost = new ArrayList<>();
        byName(byDatabase).forEach((name, segment) -> {
            if (isLeftOut(name)) {
                gapsOf(name, segment).forEach(gap -> lost.add(LostSegments.Lost.of(name.database(), segment, gap)));
            }
        });
        return new LostSegments(lost);
    }

    private boolean isLeftOut(SegmentName name) {
        return Segment.isRestoredWithHoles(name.id())
                || sources.stream().anyMatch(source -> source.leftOut.contains(name));
    }

    /** The databases of which some records are not available, although they are not {@linkplain #lost lost}. */
    public Set<Integer> incomplete(Map<Integer, List<Segment>> byDatabase) {
        return byName(byDatabase).entrySet().stream()
                .filter(needed -> !isLeftOut(needed.getKey())
                        && !gapsOf(needed.getKey(), needed.getValue()).isEmpty())
                .map(needed -> needed.getKey().database())
                .collect(Collectors.toSet());
    }

    /** The ranges of a segment that no source has. */
    private List<Extent> gapsOf(SegmentName name, Segment segment) {
        return sources.stream()
                .map(source -> source.rangesOf(name))
                .reduce(Extents.NONE, Extents::plus)
                .gapsBefore(Checkpoint.endOf(segment));
    }

    private RecoveredSegments sourceOf(SegmentName name, long position) {
        return sources.stream()
                .filter(source -> source.rangesOf(name).endFrom(position) > position)
                .findFirst()
                .orElseThrow();
    }

    /** The ranges that this recovery has itself. */
    private Extents rangesOf(SegmentName name) {
        StoredSegment start = stored.get(name);
        return replayed.rangesOf(name).plus(start == null ? Extents.NONE : start.ranges());
    }

    /**
     * Writes the segments' files into a new folder, and verifies and syncs them. Runs once. Throws
     * {@link UnusableException} if any bytes are damaged or missing.
     */
    public void writeTo(Path folder, Map<Integer, List<Segment>> byDatabase, ProgressListener progressListener)
            throws IOException {
        Optional<Integer> lacking = incomplete(byDatabase).stream().min(Integer::compare);
        if (lacking.isPresent()) {
            throw new UnusableException("backup " + backup.id() + " and its archive lack records of database "
                    + lacking.get() + ". If it has moved since that backup, restore a --time before the move");
        }
        Map<SegmentName, Segment> needed = byName(byDatabase);
        long total = needed.values().stream().mapToLong(Segment::length).sum();
        long done = 0;
        try (OfflineFolder files = new OfflineFolder(folder)) {
            for (Map.Entry<SegmentName, Segment> next : needed.entrySet()) {
                SegmentName name = next.getKey();
                progressListener.report("writing segments", done, total);
                files.add(
                        name.database(),
                        next.getValue(),
                        gapsOf(name, next.getValue()),
                        (position, bytesMax) -> sourceOf(name, position).read(name, position, bytesMax));
                replayed.remove(name);
                if (!keepsRecords) {
                    Files.deleteIfExists(folder.resolve(name.fileName()));
                }
                done += next.getValue().length();
            }
            if (keepsRecords) {
                files.finish();
            }
        }
    }

    private Bytes read(SegmentName name, long position, int bytesMax) throws IOException {
        StoredSegment start = stored.get(name);
        if (start == null || start.ranges().endFrom(position) == position) {
            return replayed.read(name, position, bytesMax);
        }
        Piece piece = start.pieces().stream()
                .filter(candidate -> position < candidate.position() + candidate.length())
                .findFirst()
                .orElseThrow();
        if (!piece.equals(lastPiece)) {
            lastContent = piece.read(shared);
            lastPiece = piece;
        }
        int from = (int) (position - piece.position());
        return lastContent.slice(from, from + Math.min(bytesMax, piece.length() - from));
    }

    @Override
    public void close() throws IOException {
        if (--owners == 0) {
            for (RecoveredSegments source : sources) {
                source.replayed.close();
            }
        }
    }
}
