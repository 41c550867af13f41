// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Threshold;
import io.meridian.engine.database.RecordTable;
import io.meridian.store.files.FileErrors;
import io.meridian.store.log.Folders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's copy of the records on disk, so that the node can serve its databases after a restart although the
 * metadata group has no leader. It is only a cache: whatever is missing or damaged is fetched again. Not thread-safe.
 *
 * <pre>
 * file   = "MRC1" frame*                  the first frame has all records, and each later one the next changes
 * frame  = length:i32 crc32c:i32 update
 * update = incarnation:i64 epoch:varint revision:varint count:varint entry*
 * </pre>
 */
public final class RecordFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFile.class);

    public static final String NAME = "records";

    private static final int MAGIC = 0x4D524331;
    private static final int FRAME_HEAD_BYTES = 8;

    /** The file is rewritten once the appended frames exceed the first one by this much. */
    private static final Threshold SLACK_BYTES = new Threshold("record file slack bytes", 1 << 20, 256);

    private final Path directory;
    private final Path path;
    // Null unless the file is complete up to the last update.
    private @Nullable FileChannel channel;
    private long completeBytes;
    // The state in the first frame, which may be ahead of the next updates.
    private Timeline completeTimeline = Timeline.NONE;
    private long completeRevision;
    private boolean isUnsynced;
    private boolean hasFailed;

    RecordFile(Path directory) {
        this(directory, NAME);
    }

    RecordFile(Path directory, String name) {
        this.directory = directory;
        this.path = directory.resolve(name);
    }

    /** Reads the intact part of the file as one complete update; empty if there is none. */
    Optional<RecordCache.Update> read() {
        RecordCache.Update last = null;
        List<RecordTable.Entry> entries = new ArrayList<>();
        try {
            ByteReader in = new ByteReader(Bytes.of(Files.readAllBytes(path)));
            if (in.i32() != MAGIC) {
                throw new CorruptBytesException("unknown format");
            }
            while (!in.isAtEnd()) {
                last = readFrame(in);
                entries.addAll(last.entries());
            }
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | CorruptBytesException damaged) {
            LOG.warn("{} is incomplete, and the rest will be fetched again: {}", path, damaged.getMessage());
        }
        return Optional.ofNullable(last)
                .map(end -> new RecordCache.Update(end.timeline(), end.revision(), true, entries));
    }

    private static RecordCache.Update readFrame(ByteReader file) {
        int length = file.count(file.i32());
        int checksum = file.i32();
        int start = file.take(length);
        if (checksum != checksumOf(file.array(), start, length)) {
            throw new CorruptBytesException("a checksum is wrong");
        }
        ByteReader in = new ByteReader(Bytes.of(file.array(), start, length));
        Timeline timeline = Timeline.readFrom(in);
        long revision = in.varint();
        List<RecordTable.Entry> entries = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            entries.add(RecordTable.Entry.readFrom(in));
        }
        return new RecordCache.Update(timeline, revision, false, entries);
    }

    /** Writes an update that the copy has applied. A failure is logged, and {@link #sync} tries again. */
    void write(RecordCache.Update update, RecordCache cache) {
        try {
            FileChannel open = channel;
            if (open == null
                    || update.isComplete()
                    || !update.timeline().equals(completeTimeline)
                    || open.size() > 2 * completeBytes + SLACK_BYTES.get()) {
                // After a failure, rewrite once a second rather than for each change.
                if (!hasFailed) {
                    rewrite(cache);
                }
            } else if (update.revision() > completeRevision) {
                append(open, update, new ByteWriter(1_024));
                isUnsynced = true;
            }
        } catch (IOException failed) {
            fail(failed);
        }
    }

    /** Whether {@link #sync} has anything to do. */
    boolean needsSync() {
        return isUnsynced || hasFailed;
    }

    /** Makes the written updates survive a power loss. */
    void sync(RecordCache cache) {
        try {
            if (hasFailed) {
                rewrite(cache);
            } else if (isUnsynced && channel != null) {
                channel.force(false);
                isUnsynced = false;
            }
        } catch (IOException failed) {
            fail(failed);
        }
    }

    private void rewrite(RecordCache cache) throws IOException {
        close();
        if (cache.revision() == 0 && !Files.exists(path)) {
            hasFailed = false;
            return;
        }
        Path temporary = directory.resolve(path.getFileName() + ".new");
        try (FileChannel next = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteWriter out = new ByteWriter(1 << 16);
            out.i32(MAGIC);
            RecordCache.Update all = cache.complete();
            append(next, all, out);
            completeTimeline = all.timeline();
            completeRevision = all.revision();
            next.force(false);
            completeBytes = next.size();
        } catch (IOException failed) {
            Files.deleteIfExists(temporary);
            throw failed;
        }
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        Folders.sync(directory);
        channel = FileChannel.open(path, StandardOpenOption.APPEND);
        isUnsynced = false;
        hasFailed = false;
    }

    /** @param out holds the bytes that precede the frame */
    private static void append(FileChannel file, RecordCache.Update update, ByteWriter out) throws IOException {
        int head = out.length();
        out.i64(0);
        update.timeline().writeTo(out);
        out.varint(update.revision());
        out.varint(update.entries().size());
        update.entries().forEach(entry -> entry.writeTo(out));
        int length = out.length() - head - FRAME_HEAD_BYTES;
        out.i32At(head, length);
        out.i32At(head + Integer.BYTES, checksumOf(out.array(), head + FRAME_HEAD_BYTES, length));
        ByteBuffer bytes = ByteBuffer.wrap(out.array(), 0, out.length());
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    private static int checksumOf(byte[] array, int start, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(array, start, length);
        return (int) checksum.getValue();
    }

    private void fail(IOException failure) {
        if (!hasFailed) {
            LOG.warn("cannot write {}, and will keep trying: {}", path, FileErrors.text(failure));
        }
        hasFailed = true;
        close();
    }

    @Override
    public void close() {
        FileChannel open = channel;
        channel = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException failed) {
            LOG.warn("cannot close {}: {}", path, FileErrors.text(failed));
        }
    }
}
