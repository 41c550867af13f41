// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The folder of a log, as far as the log needs it: tests put one in its place that loses power. Safe for any thread.
 *
 * <p>Of a write that a loss of power interrupts, each sector is expected to be either as it was or as it was to be. A
 * name that was made, changed or deleted lasts only after {@link #syncNames}.
 */
interface LogDisk extends Closeable {
    /** Writes begin at a multiple of this, in memory as in the file, and are a multiple of it long. */
    int BLOCK_BYTES = 4_096;

    /** A file that is being written, by one thread at a time. */
    interface Output extends Closeable {
        /** Writes all that remains of a direct buffer, and returns when that is on the disk. */
        void write(ByteBuffer blocks, long position) throws IOException;
    }

    List<String> names() throws IOException;

    long size(String name) throws IOException;

    /** Reads so many bytes to the beginning of the array; fails where the file is shorter. */
    void read(String name, long position, byte[] into, int length) throws IOException;

    /** Makes an empty file, in the place of any that has this name. */
    Output create(String name) throws IOException;

    /** Makes durable what can be read of a file: a process that was killed may have left more than the disk has. */
    void sync(String name) throws IOException;

    /** In one step, and in the place of any file that has the new name. */
    void rename(String from, String to) throws IOException;

    /** Does nothing where there is no such file. */
    void delete(String name) throws IOException;

    void syncNames() throws IOException;

    /** Closes the files that it keeps open. They can still be read. */
    @Override
    void close() throws IOException;

    /** How an operator knows a file. */
    String path(String name);

    /** Rounds up to whole blocks. */
    static int wholeBlocks(int bytes) {
        return (bytes + BLOCK_BYTES - 1) & -BLOCK_BYTES;
    }

    /** Zeros that can be written; the size is a multiple of a block. */
    static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes + BLOCK_BYTES)
                .alignedSlice(BLOCK_BYTES)
                .slice(0, bytes);
    }
}
