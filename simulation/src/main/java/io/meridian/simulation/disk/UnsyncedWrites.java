// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The undo log of one file since its last sync. It keeps the file open, so that it follows renames. */
final class UnsyncedWrites implements Closeable {
    private static final int SECTOR_BYTES = 512;

    private final RandomAccessFile file;
    private final List<Write> writes = new ArrayList<>();
    private long synced;

    /** @param overwritten shorter than the write if that extends the file */
    private record Write(long position, long length, ByteBuffer overwritten, long oldSize) {}

    UnsyncedWrites(Path path) throws IOException {
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** A negative position stands for the end of the file. */
    void add(long position, long length) throws IOException {
        long size = file.length();
        long start = position < 0 ? size : position;
        byte[] overwritten = new byte[(int) Math.clamp(size - start, 0, length)];
        file.seek(start);
        file.readFully(overwritten);
        writes.add(new Write(start, length, ByteBuffer.wrap(overwritten), size));
    }

    /** The number of writes so far, synced or not. */
    long count() {
        return synced + writes.size();
    }

    /** Makes the file's first writes durable. */
    void syncUpTo(long count) {
        if (count > synced) {
            writes.subList(0, (int) (count - synced)).clear();
            synced = count;
        }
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

    @Override
    public void close() throws IOException {
        file.close();
    }
}
