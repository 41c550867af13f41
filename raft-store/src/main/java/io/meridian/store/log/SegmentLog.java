// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import io.meridian.engine.Threshold;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write-ahead log: entries with consecutive indexes, in segment files; see ADR 0048.
 *
 * <p>Every change is durable when its method returns. After a crash, a compaction or truncation has happened completely
 * or not at all, and an append has left a prefix of its entries. No entry is ever overwritten with different bytes:
 * removing entries at either end replaces the {@link Manifest}, and after that or a restart the next entry starts a new
 * {@link LogSegment}.
 *
 * <p>Thread-safe: changes are serialized, and reads never wait for them. Once a change has failed, all later ones fail.
 */
public final class SegmentLog implements Closeable {
    /** The name of a file that exists in every log's folder from its first start on. */
    public static final String MANIFEST = Manifest.NAME;

    /**
     * Limit (storage): Open log files | One per segment of {SEGMENT_BYTES}, so bounded by the log's length | If clients
     * use up all file descriptors, the replica stops at its next segment. Set {@code ulimit -n} a few thousand above
     * twice {@code limits.connections}
     *
     * <p>Space is reclaimed in whole segments, and a new one costs four syncs.
     */
    private static final Threshold SEGMENT_BYTES = new Threshold("log segment bytes", 16 << 20, 16 << 10);

    private static final Logger LOG = LoggerFactory.getLogger(SegmentLog.class);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final LogDisk disk;
    private final int segmentBytes;
    private final Executor remover;
    private volatile Contents contents;
    // As it is on disk.
    private volatile Manifest manifest;
    // The small entries read last; a replica that is catching up asks for their neighbours next.
    private volatile @Nullable Loaded lastLoaded;
    // These fields are guarded by the monitor.
    private @Nullable SegmentWriter writer;
    private ByteBuffer buffer = SegmentWriter.firstBuffer();
    private CompletableFuture<?> removals = CompletableFuture.completedFuture(true);
    private boolean isWritable = true;

    /** @param segments in order; only the last one can be empty */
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

    private SegmentLog(LogDisk disk, int segmentBytes, Executor remover, Contents contents, Manifest manifest) {
        this.manifest = manifest;
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.remover = remover;
        this.contents = contents;
    }

    /**
     * Opens the log in a folder and reads all of it, or creates an empty one that starts at index 1. Opening an
     * existing log needs no disk space.
     *
     * @param onRaftEntry receives each of the log's internal Raft entries, in order
     * @throws IOException with a message for the operator, also if a file is missing or damaged
     */
    public static SegmentLog open(Path folder, Consumer<LogRecord> onRaftEntry) throws IOException {
        return open(folder, _ -> false, onRaftEntry);
    }

    /** Like {@link #open(Path, Consumer)}, but repeats a failed write while the predicate, which may block, holds. */
    public static SegmentLog open(Path folder, Predicate<IOException> shouldRetry, Consumer<LogRecord> onRaftEntry)
            throws IOException {
        // Deleting gigabytes is slow, and appends must not wait for it.
        Executor remover =
                task -> Thread.ofPlatform().daemon().name("meridian-store-log").start(task);
        LogDisk disk = LogFolder.open(folder, shouldRetry);
        try {
            return open(disk, SEGMENT_BYTES.get(), remover, onRaftEntry);
        } catch (IOException unusable) {
            disk.close();
            throw unusable;
        }
    }

    static SegmentLog open(LogDisk disk, int segmentBytes, Executor remover, Consumer<LogRecord> onRaftEntry)
            throws IOException {
        // A killed process may have left directory changes that a power loss would still undo.
        disk.syncNames();
        List<String> names = disk.names();
        Set<String> unlisted = new HashSet<>(names);
        unlisted.removeIf(name -> !name.endsWith(LogSegment.SUFFIX));
        if (!names.contains(MANIFEST)) {
            if (!unlisted.isEmpty()) {
                throw new IOException(disk.path(MANIFEST) + " is missing, which lists the log's segments");
            }
            new Manifest(1, List.of()).write(disk);
        }
        Manifest manifest = Manifest.read(disk);
        List<LogSegment> segments = new ArrayList<>();
        for (Manifest.Listed listed : manifest.segments()) {
            LogSegment segment = SegmentScan.read(disk, listed, manifest.firstIndex(), onRaftEntry);
            if (listed.lastIndex() == Manifest.OPEN) {
                disk.sync(segment.name());
            }
            segments.add(segment);
            unlisted.remove(segment.name());
        }
        for (String name : unlisted) {
            disk.delete(name);
        }
        return new SegmentLog(
                disk, segmentBytes, remover, new Contents(manifest.firstIndex(), List.copyOf(segments)), manifest);
    }

    /**
     * The extent of an intact log.
     *
     * @param lastTerm 0 if it is empty
     * @param lastFile the file that ends it
     */
    public record Extent(long firstIndex, long lastIndex, long lastTerm, Path lastFile) {}

    /**
     * Reads all of the log in a folder, and changes nothing.
     *
     * @throws IOException a {@link DamagedFileException} or a NoSuchFileException if a file is at fault
     */
    public static Extent verify(Path folder) throws IOException {
        LogDisk disk = LogFolder.throughPageCache(folder);
        try {
            Manifest manifest = Manifest.read(disk);
            List<LogSegment> segments = new ArrayList<>();
            for (Manifest.Listed listed : manifest.segments()) {
                segments.add(SegmentScan.read(disk, listed, manifest.firstIndex(), _ -> {}));
            }
            SegmentLog log = new SegmentLog(
                    disk, SEGMENT_BYTES.get(), Runnable::run, new Contents(manifest.firstIndex(), segments), manifest);
            return new Extent(
                    log.firstIndex(),
                    log.lastIndex(),
                    log.read(log.lastIndex()).map(LogRecord::term).orElse(0L),
                    folder.resolve(
                            segments.isEmpty() ? MANIFEST : segments.getLast().name()));
        } finally {
            disk.close();
        }
    }

    /** Whether a file of this name in a log's folder belongs to the log. */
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
     * The highest index that a log which has just been opened may have had beyond its last intact entry. It is 0 if the
     * log ends cleanly, and {@link Long#MAX_VALUE} if its file may have been cut short.
     */
    public long brokenUpTo() {
        List<LogSegment> segments = contents.segments;
        return segments.isEmpty() ? 0 : segments.getLast().brokenUpTo();
    }

    /** The size of the entries after an index, to within one block. */
    public long bytesAfter(long index) {
        long bytes = 0;
        for (LogSegment segment : contents.segments) {
            if (segment.lastIndex() > index) {
                bytes += segment.bytes()
                        - (index < segment.firstIndex()
                                ? 0
                                : segment.spanOf(index + 1).offset());
            }
        }
        return bytes;
    }

    /**
     * The entry at an index; empty if the log lacks it. An entry that is removed concurrently may still be returned.
     *
     * @throws IOException also if the entry is damaged
     */
    public Optional<LogRecord> read(long index) throws IOException {
        Amendment amendment = manifest.amendments().get(index);
        return amendment == null ? readOriginal(index) : readOriginal(index).map(amendment::applyTo);
    }

    private Optional<LogRecord> readOriginal(long index) throws IOException {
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
            return readOriginal(index); // It was removed and its file deleted.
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
                    && RecordHeader.isIntact(bytes, at, segment.salt(), loaded.span.offset() + at)) {
                RecordHeader header = RecordHeader.read(bytes, at);
                ByteBuffer content = bytes.slice(start, length);
                if (RecordHeader.checksumOf(content) == header.checksum()) {
                    return new LogRecord(index, header.term(), header.isRaftInternal(), content);
                }
            }
            at = start + length;
        }
        throw new DamagedFileException(
                Path.of(disk.path(segment.name())), "entry " + index + " differs from what was written");
    }

    /**
     * Appends entries, less than 1 GiB in total.
     *
     * @throws IllegalArgumentException if their indexes do not continue the log; nothing is written then
     */
    public synchronized void append(List<LogRecord> records) throws IOException {
        long next = lastIndex() + 1;
        for (LogRecord record : records) {
            if (record.index() != next) {
                throw new IllegalArgumentException("entry " + record.index() + " was appended instead of " + next);
            }
            next++;
        }
        if (!records.isEmpty()) {
            change(() -> writerWithSpace().append(records));
            assert lastIndex() == records.getLast().index() : "the log does not end with what was appended";
        }
    }

    /**
     * Gives an entry a content that differs only in its first bytes, and may be longer. The manifest holds the
     * difference, so each call rewrites all amendments of the log.
     */
    public synchronized void amend(long index, ByteBuffer content) throws IOException {
        LogRecord original = readOriginal(index).orElseThrow(() -> new IOException("the log lacks entry " + index));
        Map<Long, Amendment> amendments = new TreeMap<>(manifest.amendments());
        amendments.put(index, Amendment.between(original.content(), content));
        change(() -> replace(new Manifest(manifest.firstIndex(), manifest.segments(), amendments)));
    }

    private SegmentWriter writerWithSpace() throws IOException {
        SegmentWriter open = writer;
        assert open == null || open.segment().lastIndex() == lastIndex() : "the writer is not at the log's end";
        if (open != null && open.segment().bytes() < segmentBytes) {
            return open;
        }
        closeSegment();
        LogSegment segment = new LogSegment(lastIndex() + 1, RANDOM.nextLong());
        open = new SegmentWriter(segment, disk.create(segment.name()), buffer);
        writer = open;
        disk.syncNames();
        keep(firstIndex(), lastIndex(), segment);
        return open;
    }

    /** Compacts the log by dropping the entries before an index. If none remain, that index is the next one. */
    public synchronized void compactBefore(long index) throws IOException {
        if (index > firstIndex()) {
            trim(index, lastIndex());
        }
    }

    /** Truncates the log by dropping the entries after an index. */
    public synchronized void truncateAfter(long index) throws IOException {
        if (index < lastIndex()) {
            trim(firstIndex(), index);
            assert lastIndex() == Math.max(index, firstIndex() - 1) : "the log was truncated elsewhere";
        }
    }

    /**
     * Records where the log ends, so that damage to its last append cannot pass for a torn write when it is opened
     * again.
     */
    public synchronized void seal() throws IOException {
        if (writer != null) {
            trim(firstIndex(), lastIndex());
        }
    }

    /** Drops all entries; the next one has this index. */
    public synchronized void reset(long nextIndex) throws IOException {
        trim(nextIndex, nextIndex - 1);
    }

    private void trim(long firstIndex, long lastIndex) throws IOException {
        change(() -> {
            closeSegment();
            keep(firstIndex, lastIndex, null);
        });
    }

    /**
     * Keeps only the entries from the first index to the last, and appends the new segment to the manifest if one is
     * given.
     */
    private void keep(long firstIndex, long lastIndex, @Nullable LogSegment open) throws IOException {
        List<LogSegment> kept = new ArrayList<>();
        List<Manifest.Listed> listed = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        for (LogSegment segment : contents.segments) {
            long last = Math.min(segment.lastIndex(), lastIndex);
            if (last >= Math.max(segment.firstIndex(), firstIndex)) {
                assert listed.isEmpty() || listed.getLast().lastIndex() + 1 == segment.firstIndex()
                        : "a gap in the log";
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
        Map<Long, Amendment> amendments = new TreeMap<>(manifest.amendments());
        amendments.keySet().removeIf(index -> index < firstIndex || index > lastIndex);
        replace(new Manifest(firstIndex, listed, amendments));
        if (open == null && !kept.isEmpty()) {
            kept.getLast().truncateAfter(lastIndex);
        }
        contents = new Contents(firstIndex, List.copyOf(kept));
        if (!dropped.isEmpty()) {
            removals = removals.thenRunAsync(() -> dropped.forEach(this::remove), remover);
        }
    }

    private void replace(Manifest next) throws IOException {
        next.write(disk);
        manifest = next;
    }

    private void remove(String name) {
        try {
            disk.delete(name);
        } catch (IOException failed) {
            LOG.warn("{} cannot be deleted before the next start: {}", disk.path(name), failed.toString());
        }
    }

    private void change(Change change) throws IOException {
        if (!isWritable) {
            throw new IOException("the log in " + disk.path("") + " is closed, or a write to it has failed");
        }
        // Stays false on failure, because the state on disk is then unknown.
        isWritable = false;
        change.make();
        isWritable = true;
    }

    private void closeSegment() throws IOException {
        SegmentWriter open = writer;
        if (open != null) {
            writer = null;
            buffer = open.buffer();
            open.close();
        }
    }

    /** Writes nothing, but waits until removed segments are deleted. Entries can still be read afterwards. */
    @Override
    public synchronized void close() throws IOException {
        isWritable = false;
        closeSegment();
        removals.join();
        disk.close();
    }
}
