// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file operations on a replica's folder of segments; tests substitute a disk that loses power. Thread-safe, but a
 * file must not be renamed or deleted during another operation on it.
 *
 * <p>A write is durable only after {@link #sync}, and a file's creation, rename or deletion only after
 * {@link #syncNames}. Until then a power loss may leave anything in the part of a file that has grown.
 */
public interface SegmentDisk {
    /** A file is gone, too short, or on a bad sector. Other failures of a read say nothing about the file. */
    final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1L;

        public UnreadableException(String message) {
            super(message);
        }
    }

    List<String> names() throws IOException;

    long size(String name) throws IOException;

    /** Reads exactly this many bytes into the start of the array. */
    void read(String name, long position, byte[] into, int length) throws IOException;

    /** Writes the remaining bytes of a buffer, at any position. Creates the file if necessary. */
    void write(String name, long position, ByteBuffer bytes) throws IOException;

    /** Throws SyncFailedException if earlier writes may be lost, which a later sync would not report again. */
    void sync(String name) throws IOException;

    /** How many files are worth syncing at once. */
    default int concurrentSyncs() {
        return 1;
    }

    /** Renames atomically, replacing any file with the new name. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    void syncNames() throws IOException;

    /** Makes all later operations fail. */
    void close();

    /** A file's path, for messages. */
    String path(String name);
}
