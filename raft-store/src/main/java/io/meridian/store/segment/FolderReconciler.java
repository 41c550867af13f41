// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.segment.Segment;
import io.meridian.store.segment.SegmentOwner.Listing;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares a folder's files with the segments that the state names: finds the missing ones, and deletes the unused
 * ones. Thread-safe.
 *
 * <p>A deletion does not wait for a snapshot. Applying an entry reads no file, so a restart gets to the entry that
 * removed a segment without it, provided that the entry is on disk.
 *
 * <p>Until the log is replayed, a later entry may still name a file from before the restart, so those stay. But the
 * replay also writes segments again that were deleted long ago, and all of them together may not fit on the disk.
 */
final class FolderReconciler {
    /** How long an unused file stays, for readers here and on other nodes that have seen an earlier state. */
    static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final SegmentFiles files;
    private final SegmentAppender writer;
    private final SegmentOwner owner;
    private final NodeClock clock;

    // Written under the monitor.
    private volatile @Nullable Comparison latest;
    // Whether the maintenance has yet to act on the latest comparison, which another caller may have made.
    private volatile boolean isNew;
    // Guarded by the monitor.
    private int holds;

    /** What a comparison depends on. */
    private record Version(long state, long files, long skips, boolean isCaughtUp) {}

    /** When a file was first found to be unused. */
    private record Unused(long index, long nanos) {}

    private record Comparison(Version version, List<MissingSegment> missing, Map<SegmentFile, Unused> unused) {}

    FolderReconciler(SegmentFiles files, SegmentAppender writer, SegmentOwner owner, NodeClock clock) {
        this.files = files;
        this.writer = writer;
        this.owner = owner;
        this.clock = clock;
    }

    private Version version() {
        return new Version(owner.version(), files.version(), writer.skips(), owner.isCaughtUp());
    }

    /** Whether a comparison is due, or files wait for their deletion. Never blocks. */
    boolean hasWork() {
        Comparison known = latest;
        return known == null || isNew || !known.unused.isEmpty() || !known.version.equals(version());
    }

    /** Whether the last comparison still holds. Never blocks. */
    boolean isCurrent() {
        Comparison known = latest;
        return known != null && known.version.equals(version());
    }

    /** The result of the last comparison. Never blocks. */
    List<MissingSegment> lastMissing() {
        Comparison known = latest;
        return known == null ? List.of() : known.missing;
    }

    /** See {@link SegmentFolder#hasAllOf}. */
    boolean hasAllOf(int database) {
        Comparison known = latest;
        return known != null
                && known.version.skips == writer.skips()
                && known.version.state >= owner.arrivalVersion(database)
                && known.missing.stream().noneMatch(missing -> missing.name().database() == database);
    }

    /** See {@link SegmentFolder#missing}. */
    synchronized Optional<List<MissingSegment>> missing() throws IOException {
        return refresh().map(Comparison::missing);
    }

    private Optional<Comparison> refresh() throws IOException {
        Version version = version();
        Comparison known = latest;
        if (known != null && known.version.equals(version)) {
            return Optional.of(known);
        }
        // Copied first: a file that the applier creates later belongs to a segment that the listing may lack.
        List<SegmentFile> existing = List.copyOf(files.all());
        Listing listing = owner.list().orElse(null);
        if (listing == null) {
            return Optional.empty();
        }
        writer.awaitEntry();
        Set<SegmentName> named = new HashSet<>();
        List<MissingSegment> missing = new ArrayList<>();
        listing.byDatabase().forEach((database, segments) -> {
            for (Segment segment : segments) {
                named.add(new SegmentName(database, segment.id()));
                long bytes = files.gapsOf(database, segment).stream()
                        .mapToLong(Extent::bytes)
                        .sum();
                if (bytes > 0) {
                    missing.add(new MissingSegment(database, segment, bytes));
                }
            }
        });
        Map<SegmentFile, Unused> unused = new HashMap<>();
        Unused now = new Unused(listing.index(), clock.nanos());
        for (SegmentFile file : existing) {
            if ((version.isCaughtUp || file.isNew()) && !named.contains(file.name())) {
                unused.put(file, known == null ? now : known.unused.getOrDefault(file, now));
            }
        }
        Comparison result = new Comparison(version, List.copyOf(missing), unused);
        latest = result;
        isNew = true;
        return Optional.of(result);
    }

    /** Deletes the files that nothing needs any more, for as long as there is time. */
    synchronized void deleteUnused(BooleanSupplier hasTime) throws IOException {
        Map<SegmentFile, Unused> unused = refresh().map(Comparison::unused).orElse(Map.of());
        isNew = false;
        for (Map.Entry<SegmentFile, Unused> entry : unused.entrySet()) {
            if (holds > 0 || !hasTime.getAsBoolean()) {
                return;
            }
            boolean isOld = clock.nanos() - entry.getValue().nanos >= KEPT_NANOS
                    || owner.isShortOfSpace()
                    || !owner.isCaughtUp();
            if (isOld && owner.isOnDisk(entry.getValue().index)) {
                var _ = files.delete(entry.getKey());
            }
        }
    }

    /** See {@link SegmentFolder#drop}. */
    synchronized boolean deleteUnlessHeld(SegmentName name, long bytesMax) throws IOException {
        SegmentFile file = files.acquire(name);
        if (file == null) {
            return false;
        }
        synchronized (file) {
            file.release();
            return holds == 0 && file.size() <= bytesMax && files.delete(file);
        }
    }

    /** See {@link SegmentFolder#hold}. */
    synchronized SegmentFolder.Hold hold() {
        holds++;
        return () -> {
            synchronized (this) {
                holds--;
            }
        };
    }
}
