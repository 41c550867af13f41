// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log of entries with consecutive indexes, in files; see ADR 0048.
 *
 * <p>Each change is on the disk when its method returns. Of one that a crash interrupts, a cut has happened wholly or
 * not at all, and an append has left its first entries or none. No entry is written over with other bytes: a cut, at
 * either end, replaces the {@link Manifest}, and after a cut or a start the next entry begins a new {@link LogSegment}.
 *
 * <p>Safe for any thread; changes take turns, and reads wait for none. Once a change has failed, all later ones do.
 */
public final class SegmentLog implements Closeable {
    /** The name of a file that each log has in its folder from its first start on. */
    public static final String MANIFEST = Manifest.NAME;

    /** A segment ends once it has so much. Space is given back by whole segments; a new one costs four syncs. */
    private static final int SEGMENT_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentLog.class);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final LogDisk disk;
    private final int segmentBytes;
    private final Executor remover;
    private volatile Contents contents;
    // Short entries that were read last: a replica that catches up asks for their neighbours next.
    private volatile @Nullable Loaded lastLoaded;
    // These are guarded by this.
    private @Nullable SegmentWriter writer;
    private ByteBuffer buffer = SegmentWriter.firstBuffer();
    private CompletableFuture<?> removals = CompletableFuture.completedFuture(true);
    private boolean takesChanges = true;

    /** @param segments in their order; only the last one can be empty */
    private record Contents(long firstIndex, List<LogSegment> segments) {
        long lastIndex() {
            return segments.isEmpty() ? firstIndex - 1 : segments.getLast().lastIndex();
        }

        @Nullable
        LogSegment segmentOf(long index) {
            if (index < firstIndex || index > lastIndex()) {
                return null;
            }
            int low = 0;
            int high = segments.size() - 1;
            while (low < high) {
                int middle = (low + high + 1) >>> 1;
                if (segments.get(middle).firstIndex() <= index) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return segments.get(low);
        }
    }

    private record Loaded(LogSegment.Span span, ByteBuffer bytes) {}

    private interface Change {
        void make() throws IOException;
    }

    private SegmentLog(LogDisk disk, int segmentBytes, Executor remover, Contents contents) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.remover = remover;
        this.contents = contents;
    }

    /**
     * Opens the log in a folder, and reads all of it; where there is none, makes an empty one that begins at index 1.
     * One that is there needs no space on the disk to be opened.
     *
     * @param ofRaft is told each of Raft's own entries that the log has, in their order
     * @throws IOException in words for an operator, also where a file is missing or damaged
     */
    public static SegmentLog open(Path folder, Consumer<LogRecord> ofRaft) throws IOException {
        // Deleting gigabytes takes a while, and appends must not wait for it.
        Executor remover =
                task -> Thread.ofPlatform().daemon().name("meridian-store-log").start(task);
        LogDisk disk = LogFolder.open(folder);
        try {
            return open(disk, SEGMENT_BYTES, remover, ofRaft);
        } catch (IOException unusable) {
            disk.close();
            throw unusable;
        }
    }

    static SegmentLog open(LogDisk disk, int segmentBytes, Executor remover, Consumer<LogRecord> ofRaft)
            throws IOException {
        // A process that was killed may have left names that a loss of power would still take back.
        disk.syncNames();
        List<String> names = disk.names();
        Set<String> unlisted = new HashSet<>(names);
        unlisted.removeIf(name -> !name.endsWith(LogSegment.SUFFIX));
        if (!names.contains(MANIFEST)) {
            if (!unlisted.isEmpty()) {
                throw new IOException(disk.path(MANIFEST) + " is missing, which says what of the log counts");
            }
            new Manifest(1, List.of()).write(disk);
        }
        Manifest manifest = Manifest.read(disk);
        List<LogSegment> segments = new ArrayList<>();
        for (Manifest.Listed listed : manifest.segments()) {
            LogSegment segment = SegmentScan.read(disk, listed, manifest.firstIndex(), ofRaft);
            if (listed.lastIndex() == Manifest.OPEN) {
                disk.sync(segment.name());
            }
            segments.add(segment);
            unlisted.remove(segment.name());
        }
        for (String name : unlisted) {
            disk.delete(name);
        }
        return new SegmentLog(disk, segmentBytes, remover, new Contents(manifest.firstIndex(), List.copyOf(segments)));
    }

    /** Whether a file of this name in a log's folder is one of the log's own. */
    public static boolean isOwnFile(String name) {
        return name.startsWith(MANIFEST) || name.endsWith(LogSegment.SUFFIX);
    }

    /** The index of the first entry; in an empty log, that of the next one. */
    public long firstIndex() {
        return contents.firstIndex;
    }

    /** One below the first index in an empty log. */
    public long lastIndex() {
        return contents.lastIndex();
    }

    /**
     * The entry at an index; empty where the log does not have it. One that is cut off meanwhile may still be given.
     *
     * @throws IOException also where it is not as it was written
     */
    public Optional<LogRecord> read(long index) throws IOException {
        LogSegment segment = contents.segmentOf(index);
        if (segment == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(find(index, load(segment.spanOf(index))));
        } catch (IOException failed) {
            if (segment.equals(contents.segmentOf(index))) {
                throw failed;
            }
            return read(index); // It was cut off, and its file deleted.
        }
    }

    private Loaded load(LogSegment.Span span) throws IOException {
        Loaded last = lastLoaded;
        if (last != null && last.span.equals(span)) {
            return last;
        }
        byte[] bytes = new byte[span.length()];
        disk.read(span.segment().name(), span.offset(), bytes, bytes.length);
        Loaded loaded = new Loaded(span, ByteBuffer.wrap(bytes));
        if (bytes.length <= LogDisk.BLOCK_BYTES) {
            lastLoaded = loaded;
        }
        return loaded;
    }

    private LogRecord find(long index, Loaded loaded) throws IOException {
        LogSegment segment = loaded.span.segment();
        ByteBuffer bytes = loaded.bytes;
        int at = 0;
        while (at + RecordHeader.BYTES <= bytes.limit()) {
            int start = at + RecordHeader.BYTES;
            int length = RecordHeader.lengthAt(bytes, at);
            if (length < 0 || length > bytes.limit() - start) {
                break;
            }
            if (RecordHeader.indexAt(bytes, at) == index
                    && RecordHeader.isWhole(bytes, at, segment.salt(), loaded.span.offset() + at)) {
                RecordHeader header = RecordHeader.read(bytes, at);
                ByteBuffer content = bytes.slice(start, length);
                if (RecordHeader.checksumOf(content) == header.checksum()) {
                    return new LogRecord(index, header.term(), header.isOfRaft(), content);
                }
            }
            at = start + length;
        }
        throw new IOException(disk.path(segment.name()) + " is damaged: entry " + index + " is not as it was written");
    }

    /**
     * Appends entries, of less than 1 GiB together.
     *
     * @throws IllegalArgumentException where their indexes do not continue the log; nothing is written then
     */
    public synchronized void append(List<LogRecord> records) throws IOException {
        long next = lastIndex() + 1;
        for (LogRecord record : records) {
            if (record.index() != next) {
                throw new IllegalArgumentException("entry " + record.index() + " comes in the place of " + next);
            }
            next++;
        }
        if (!records.isEmpty()) {
            change(() -> writerWithRoom().append(records));
        }
    }

    private SegmentWriter writerWithRoom() throws IOException {
        SegmentWriter open = writer;
        if (open != null && open.segment().bytes() < segmentBytes) {
            return open;
        }
        endSegment();
        LogSegment segment = new LogSegment(lastIndex() + 1, RANDOM.nextLong());
        open = new SegmentWriter(segment, disk.create(segment.name()), buffer);
        writer = open;
        disk.syncNames();
        keep(firstIndex(), lastIndex(), segment);
        return open;
    }

    /** Drops the entries before an index. Where none is left, that index is the next one. */
    public synchronized void cutBefore(long index) throws IOException {
        if (index > firstIndex()) {
            cut(index, lastIndex());
        }
    }

    /** Drops the entries after an index. */
    public synchronized void cutAfter(long index) throws IOException {
        if (index < lastIndex()) {
            cut(firstIndex(), index);
        }
    }

    /** Drops all entries; the next one has this index. */
    public synchronized void reset(long nextIndex) throws IOException {
        cut(nextIndex, nextIndex - 1);
    }

    private void cut(long firstIndex, long lastIndex) throws IOException {
        change(() -> {
            endSegment();
            keep(firstIndex, lastIndex, null);
        });
    }

    /** Keeps only the entries from the first index to the last, and lists a new segment behind them if one is given. */
    private void keep(long firstIndex, long lastIndex, @Nullable LogSegment open) throws IOException {
        List<LogSegment> kept = new ArrayList<>();
        List<Manifest.Listed> listed = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        for (LogSegment segment : contents.segments) {
            long last = Math.min(segment.lastIndex(), lastIndex);
            if (last >= Math.max(segment.firstIndex(), firstIndex)) {
                kept.add(segment);
                listed.add(new Manifest.Listed(segment.firstIndex(), last, segment.salt()));
            } else {
                dropped.add(segment.name());
            }
        }
        if (open != null) {
            kept.add(open);
            listed.add(new Manifest.Listed(open.firstIndex(), Manifest.OPEN, open.salt()));
        }
        new Manifest(firstIndex, listed).write(disk);
        if (open == null && !kept.isEmpty()) {
            kept.getLast().cutAfter(lastIndex);
        }
        contents = new Contents(firstIndex, List.copyOf(kept));
        if (!dropped.isEmpty()) {
            removals = removals.thenRunAsync(() -> dropped.forEach(this::remove), remover);
        }
    }

    private void remove(String name) {
        try {
            disk.delete(name);
        } catch (IOException failed) {
            LOG.warn("{} cannot be deleted before the next start: {}", disk.path(name), failed.toString());
        }
    }

    private void change(Change change) throws IOException {
        if (!takesChanges) {
            throw new IOException("the log in " + disk.path("") + " is closed, or a write to it has failed");
        }
        // Stays so if it fails: nobody knows then what the disk has.
        takesChanges = false;
        change.make();
        takesChanges = true;
    }

    private void endSegment() throws IOException {
        SegmentWriter open = writer;
        if (open != null) {
            writer = null;
            buffer = open.buffer();
            open.close();
        }
    }

    /** Writes nothing, but waits until the files are deleted that were cut off. Entries can still be read. */
    @Override
    public synchronized void close() throws IOException {
        takesChanges = false;
        endSegment();
        removals.join();
        disk.close();
    }
}
