// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** The storage for backups: named files, each written atomically. Thread-safe; calls may block. */
public interface Target extends Closeable {
    /** Stores a file durably, replacing any of the same name. The parts of a name are separated by slashes. */
    void put(String name, byte[] content) throws IOException;

    /** A file's content; throws {@link NoSuchFileException} if it does not exist. */
    byte[] get(String name) throws IOException;

    /** Whether a file is encrypted with the key that {@link #put} uses. Always true if that uses none. */
    default boolean hasCurrentKey(String name) throws IOException {
        return true;
    }

    /**
     * The names of all files in and below a folder, relative to it, in no particular order.
     *
     * @param folder ends with a slash
     */
    List<String> list(String folder) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    @Override
    void close();
}
