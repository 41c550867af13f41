// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's bounded cache of idle file channels. Thread-safe.
 *
 * <p>A thread takes a channel out while it uses it. An interrupt closes a channel, so sharing one would let a cancelled
 * read fail the applier's write.
 */
final class OpenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);

    private final int idleMax;

    // Least recently used first. Guarded by the monitor.
    private final SequencedMap<Path, FileChannel> idle = new LinkedHashMap<>();

    OpenFiles(int idleMax) {
        this.idleMax = idleMax;
    }

    /** Removes and returns a file's idle channel, if it has one. */
    synchronized @Nullable FileChannel take(Path file) {
        return idle.remove(file);
    }

    void giveBack(Path file, FileChannel channel) {
        if (channel.isOpen()) {
            close(keep(file, channel));
        }
    }

    /** Returns the channel that has to make room, if any. */
    private synchronized @Nullable FileChannel keep(Path file, FileChannel channel) {
        FileChannel replaced = idle.putLast(file, channel);
        return idle.size() > idleMax ? idle.pollFirstEntry().getValue() : replaced;
    }

    void close(Path file) {
        close(take(file));
    }

    void closeAllIn(Path folder) {
        List<Path> files;
        synchronized (this) {
            files = new ArrayList<>(idle.keySet());
        }
        files.stream().filter(file -> file.startsWith(folder)).forEach(this::close);
    }

    private static void close(@Nullable FileChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException failed) {
            LOG.warn("a segment file cannot be closed: {}", failed.toString());
        }
    }
}
