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
    // This recovery, and then those that were added.
    private final List<RecoveredSegments> sources = new ArrayList<>();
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

    /** The ranges of a state's segments that a backup has left out. A restore writes the rest of their files. */
    public LostSegments lost(GroupState state) {
        List<LostSegments.Lost> lost = new ArrayList<>();
        byName(neededBy(state)).forEach((name, segment) -> {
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
    public Set<Integer> incomplete(GroupState state) {
        return byName(neededBy(state)).entrySet().stream()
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

    /** Reads all pieces that a state needs; throws {@link UnusableException} if any bytes are damaged or missing. */
    public void checkAll(GroupState state, ProgressListener progressListener) throws IOException {
        forEachNeeded(state, "checking segments", progressListener, (name, _) -> {
            for (RecoveredSegments source : sources) {
                StoredSegment start = source.stored.get(name);
                if (start != null) {
                    start.read(source.shared, _ -> {}, (_, _) -> {});
                }
            }
        });
    }

    /** Writes the files that a state needs into a new folder, and verifies and syncs them. Runs once. */
    public void writeTo(Path folder, GroupState state, ProgressListener progressListener) throws IOException {
        try (OfflineFolder files = new OfflineFolder(folder)) {
            forEachNeeded(state, "writing segments", progressListener, (name, segment) -> {
                files.add(
                        name.database(),
                        segment,
                        gapsOf(name, segment),
                        (position, bytesMax) -> sourceOf(name, position).read(name, position, bytesMax));
                replayed.remove(name);
            });
            files.finish();
        }
    }

    private interface Step {
        void run(SegmentName name, Segment segment) throws IOException;
    }

    private void forEachNeeded(GroupState state, String text, ProgressListener progressListener, Step step)
            throws IOException {
        Optional<Integer> lacking = incomplete(state).stream().min(Integer::compare);
        if (lacking.isPresent()) {
            throw new UnusableException("backup " + backup.id() + " and its archive lack records of database "
                    + lacking.get() + ". If it has moved since that backup, restore a --time before the move");
        }
        Map<SegmentName, Segment> needed = byName(neededBy(state));
        long total = needed.values().stream().mapToLong(Segment::length).sum();
        long done = 0;
        for (Map.Entry<SegmentName, Segment> next : needed.entrySet()) {
            progressListener.report(text, done, total);
            step.run(next.getKey(), next.getValue());
            done += next.getValue().length();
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
        for (RecoveredSegments source : sources) {
            source.replayed.close();
        }
    }
}
