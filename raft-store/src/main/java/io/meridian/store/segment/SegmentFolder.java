// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.Segment;
import io.meridian.store.segment.LocalReads.Run;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One replica's segment files. It reads only those, and throws {@link MissingSegmentException} for what they lack.
 *
 * <p>Thread-safe. Methods block on the disk unless they say otherwise, and must be called without the group's lock.
 */
public final class SegmentFolder implements SegmentSource {
    private final SegmentOwner owner;
    private final SegmentFiles files;
    private final SegmentAppender writer;
    private final LocalReads reads;
    private final FileChecks checks;
    private final GapFiller gaps;
    private final FolderReconciler reconciler;
    private final FolderMaintenance maintenance;

    /** Provides the bytes of a segment from elsewhere. */
    public interface Source {
        /** Returns from one to {@code bytesMax} bytes that start at a position of the file. */
        Bytes read(long position, int bytesMax) throws IOException;
    }

    /** Is told of each chunk that {@link #verify} has read, and may delay the next one. */
    public interface Pace {
        void passed(int bytes) throws IOException;
    }

    /** Keeps files from being deleted until it is closed, once. */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    /** @param nodeCheckpoints counts the checkpoints in all indexes of the node */
    SegmentFolder(SegmentDisk disk, SegmentOwner owner, AtomicLong nodeCheckpoints, NodeClock clock) {
        this.owner = owner;
        this.files = new SegmentFiles(disk, nodeCheckpoints, owner::stop);
        this.writer = new SegmentAppender(files, owner, clock);
        this.reads = new LocalReads(files);
        this.checks = new FileChecks(files);
        this.gaps = new GapFiller(files);
        this.reconciler = new FolderReconciler(files, writer, owner, clock);
        this.maintenance = new FolderMaintenance(files, reconciler, gaps, clock);
    }

    /** Finds the existing files. Call it before the first entry is applied. */
    void open() throws IOException {
        files.open();
    }

    public SegmentAppender writer() {
        return writer;
    }

    /** Makes the batches of all applied entries durable, so that a snapshot may replace those entries. */
    public void sync() throws IOException {
        files.sync();
    }

    /** Records that the state now comes from a snapshot. Never blocks. */
    public void stateReplaced() {
        files.changed();
        // The log that had the latest batches may be gone.
        maintenance.syncSoon();
    }

    @Override
    public Bytes read(Location location, Range range) throws IOException {
        return read(location, new BatchQuery.ByOffset(range)).batches();
    }

    @Override
    public OptionalLong findByTime(Location location, long fromOffset, long millis) throws IOException {
        return read(location, new BatchQuery.ByTime(fromOffset, millis)).baseOffset();
    }

    private Run read(Location location, BatchQuery query) throws IOException {
        Segment segment = location.segment();
        if (query.skipsAllBefore(Checkpoint.endOf(segment))) {
            return new Run(segment.length(), Bytes.EMPTY);
        }
        SegmentName name = new SegmentName(location.database(), segment.id());
        if (!files.gapsOf(location.database(), segment).isEmpty()) {
            writer.awaitEntry();
            gaps.recover(location.database(), segment);
        }
        return reads.read(name, segment.length(), query).orElseThrow(() -> missing(name));
    }

    @Override
    public Bytes readBytes(int database, long id, long position, int bytesMax) throws IOException {
        if (position < 0 || bytesMax < 1) {
            throw new IllegalArgumentException("cannot read " + bytesMax + " bytes at " + position);
        }
        SegmentName name = new SegmentName(database, id);
        BatchQuery query = new BatchQuery.ByPosition(position, bytesMax);
        Optional<Run> found = reads.read(name, Long.MAX_VALUE, query);
        if (found.isEmpty()) {
            writer.awaitEntry();
            found = reads.read(name, Long.MAX_VALUE, query);
        }
        return found.orElseThrow(() -> missing(name)).bytesAt(position, bytesMax);
    }

    @Override
    public Extents validRanges(SegmentName name) {
        return files.validOf(name);
    }

    @Override
    public boolean sharesHistory(int database, Segment segment) throws IOException {
        SegmentName name = new SegmentName(database, segment.id());
        Checkpoint end = Checkpoint.endOf(segment);
        return checks.passesThrough(name, end)
                || lastMissing().stream()
                        .anyMatch(missing ->
                                missing.name().equals(name) && end.matches(Checkpoint.endOf(missing.segment())));
    }

    /** Reads all valid ranges of a file, if it still exists. Damage that it finds becomes missing. */
    public void verify(SegmentName name, Pace pace) throws IOException {
        checks.verify(name, pace);
    }

    /** The segments that have a file here. Never blocks. */
    public List<SegmentName> names() {
        return files.all().stream().map(SegmentFile::name).toList();
    }

    String pathOf(SegmentName name) {
        return files.disk().path(name.fileName());
    }

    boolean hasFile(SegmentName name) {
        return files.contains(name);
    }

    private MissingSegmentException missing(SegmentName name) {
        return new MissingSegmentException(
                "the requested records are missing from " + files.disk().path(name.fileName()));
    }

    /** Whether the replica has a state, and that state does not name a segment. It reads all rows of segments. */
    boolean isRemoved(Location location) {
        return owner.list()
                .map(listing -> listing.byDatabase().getOrDefault(location.database(), List.of()).stream()
                        .noneMatch(segment -> segment.id() == location.segment().id()))
                .orElse(false);
    }

    /**
     * The segments that the applied state names and this replica lacks; empty while there is no consistent state. It
     * is cheap unless the segments or the files have changed.
     */
    public Optional<List<MissingSegment>> missing() throws IOException {
        return reconciler.missing();
    }

    /** Like {@link #missing}, but about a second old. Never blocks. */
    public List<MissingSegment> lastMissing() {
        return reconciler.lastMissing();
    }

    /**
     * Whether {@link #lastMissing} has no segment of a database, and since then nothing was skipped, and no snapshot or
     * move has brought in its segments. Never blocks.
     */
    public boolean hasAllOf(int database) {
        return reconciler.hasAllOf(database);
    }

    /** See {@link SegmentOwner#isCompacting}. */
    public boolean isCompacting(int database) {
        return owner.isCompacting(database);
    }

    /** Whether the state certainly names no segment. Never blocks. */
    public boolean isKnownEmpty() {
        return reconciler.isCurrent() && lastMissing().isEmpty() && files.all().isEmpty();
    }

    /**
     * Copies the missing ranges of a segment from a source, verifies and syncs them. If this throws, the ranges that
     * were not finished stay missing. One thread at a time for each segment.
     */
    public void repair(int database, Segment segment, Source source) throws IOException {
        repair(database, segment, List.of(), source);
    }

    /** Repairs all but the ranges that the source lacks too. */
    public void repair(int database, Segment segment, List<Extent> lost, Source source) throws IOException {
        writer.awaitEntry();
        gaps.fill(database, segment, lost, source);
    }

    /** The segments that the state names; empty while there is no consistent state. */
    public Optional<SegmentOwner.Listing> listing() {
        return owner.list();
    }

    /**
     * Deletes a segment's file, which makes the segment missing. Returns false if the file is in use or held, or has
     * later batches than this segment.
     */
    public boolean drop(int database, Segment segment) throws IOException {
        boolean isDeleted = reconciler.deleteUnlessHeld(new SegmentName(database, segment.id()), segment.length());
        // At once: the next append creates the file again, without the listed content.
        files.saveListIfStale();
        return isDeleted;
    }

    /** Keeps all files, also those that the state ceases to name, for a backup or a move. */
    public Hold hold() {
        return reconciler.hold();
    }

    /** The figures for missing segments are about a second old. Never blocks on the disk. */
    public SegmentStats stats() {
        List<MissingSegment> missing = reconciler.lastMissing();
        return new SegmentStats(
                files.all().size(),
                files.all().stream().mapToLong(SegmentFile::size).sum(),
                missing.size(),
                missing.stream().mapToLong(MissingSegment::bytes).sum(),
                files.damagedRanges());
    }

    Collection<SegmentFile> files() {
        return files.all();
    }

    /** Starts the background work, if there is any. Never blocks. */
    void tick(Executor background) {
        maintenance.tick(background);
    }

    /** Waits for the background work; the folder may then be moved or deleted. */
    void close() {
        maintenance.close();
        files.close();
    }
}
