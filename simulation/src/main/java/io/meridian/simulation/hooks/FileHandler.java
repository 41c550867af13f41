// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.hooks;

import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.jspecify.annotations.Nullable;

/** The simulator's side of the hooks for files. Only simulated threads call it. */
public interface FileHandler {
    /** A file that a simulated process has open. */
    interface Opened {
        /** Announces a write. A negative position stands for the end of the file. */
        void beforeWrite(long position, long length) throws IOException;

        void beforeTruncate();

        /** Replaces the real sync. */
        void sync() throws IOException;
    }

    /** Returns null for a file that is not part of the simulation, such as a jar. */
    @Nullable
    Opened opened(String path, FileDescriptor descriptor, Closeable owner, boolean isWritable, boolean syncsEachWrite)
            throws IOException;

    /** Announces a new directory, link or copy. */
    void beforeCreation(Path path);

    void beforeRename(Path from, Path to);

    void beforeDeletion(Path path);

    /** The space that is left on the calling process's disk. */
    long freeBytes();

    FileTime lastModified(Path file) throws IOException;
}
