// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The undo log of one file since its last sync. It keeps the file open, so that it follows renames. */
final class UnsyncedWrites implements Closeable {
    private static final int SECTOR_BYTES = 512;

    private final RandomAccessFile file;
    private final Optional<Consumer<String>> observer;
    private final List<Write> writes = new ArrayList<>();
    // The writes that a truncation has taken out of the undo log. They still need a sync.
    private final List<Write> beforeTruncation = new ArrayList<>();
    private long synced;
    private boolean isOpen = true;

    /** @param overwritten shorter than the write if that extends the file */
    private record Write(long position, long length, ByteBuffer overwritten, long oldSize, long nanos, Thread thread) {}

    /** @param observer gets the content of each range that becomes durable, in ISO 8859-1 */
    UnsyncedWrites(Path path, Optional<Consumer<String>> observer) throws IOException {
        this.observer = observer;
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Returns by how much the write extends the file. A negative position stands for the end of the file. */
    long add(long position, long length, long nanos) throws IOException {
        long size = file.length();
        long start = position < 0 ? size : position;
        byte[] overwritten = new byte[(int) Math.clamp(size - start, 0, length)];
        if (overwritten.length > 0) {
            file.seek(start);
            file.readFully(overwritten);
        }
        writes.add(new Write(start, length, ByteBuffer.wrap(overwritten), size, nanos, Thread.currentThread()));
        return Math.max(0, start + length - size);
    }

    /** Whether a thread whose name begins like this has made an unsynced write before this time. */
    boolean hasWrite(String threads, long beforeNanos) {
        return Stream.concat(beforeTruncation.stream(), writes.stream())
                .anyMatch(write ->
                        write.nanos() < beforeNanos && write.thread().getName().startsWith(threads));
    }

    /** The present content of the range that these writes cover, without zeros at its end. */
    private String textOf(List<Write> first) throws IOException {
        long start = first.stream().mapToLong(Write::position).min().orElse(0);
        long end = first.stream()
                .mapToLong(write -> write.position() + write.length())
                .max()
                .orElse(0);
        byte[] bytes = new byte[(int) (end - start)];
        file.seek(start);
        file.read(bytes);
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        return new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    }

    /** The number of writes so far, synced or not. */
    long count() {
        return synced + writes.size();
    }

    /** Makes the file's first writes durable. */
    void syncUpTo(long count) throws IOException {
        beforeTruncation.clear();
        if (count > synced) {
            List<Write> first = writes.subList(0, (int) (count - synced));
            if (observer.isPresent() && isOpen) {
                observer.get().accept(textOf(first));
            }
            first.clear();
            synced = count;
        }
    }

    /** Call it before the file is truncated, which cannot be undone. */
    void truncating() throws IOException {
        List<Write> unsynced =
                Stream.concat(beforeTruncation.stream(), writes.stream()).toList();
        syncUpTo(count());
        beforeTruncation.addAll(unsynced);
    }

    /** Keeps a random prefix of the unsynced writes, which may end at a sector boundary within one. */
    void lose(RandomGenerator random) throws IOException {
        int kept = random.nextBoolean() ? 0 : random.nextInt(writes.size() + 1);
        for (int i = writes.size() - 1; i >= kept; i--) {
            Write write = writes.get(i);
            long tear = i == kept && random.nextBoolean() ? write.position() + random.nextLong(write.length() + 1) : 0;
            undoFrom(write, Math.max(write.position(), tear / SECTOR_BYTES * SECTOR_BYTES));
        }
        syncUpTo(count());
    }

    private void undoFrom(Write write, long from) throws IOException {
        byte[] old = write.overwritten().array();
        int skipped = (int) Math.min(from - write.position(), old.length);
        file.seek(from);
        file.write(old, skipped, old.length - skipped);
        file.setLength(from > write.position() ? Math.max(write.oldSize(), from) : write.oldSize());
    }

    boolean isOpen() {
        return isOpen;
    }

    @Override
    public void close() throws IOException {
        isOpen = false;
        file.close();
    }
}
