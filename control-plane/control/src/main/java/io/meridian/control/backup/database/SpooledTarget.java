// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.store.backup.Target;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads each file of a target once, and afterwards from a local copy. Closing it leaves that target open. */
final class SpooledTarget implements Target {
    private static final Logger LOG = LoggerFactory.getLogger(SpooledTarget.class);

    private final Target target;
    private final FileChannel spool;
    // Guarded by the monitor.
    private final Map<String, Copy> copies = new HashMap<>();

    private record Copy(long position, int length) {}

    SpooledTarget(Target target, Path folder) throws IOException {
        this.target = target;
        // The file is unlinked at once, so a crash leaves nothing behind.
        this.spool = FileChannel.open(
                folder.resolve("restore-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    @Override
    public synchronized byte[] get(String name) throws IOException {
        Copy copy = copies.get(name);
        if (copy == null) {
            byte[] content = target.get(name);
            long position = spool.position();
            for (ByteBuffer rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
                spool.write(rest);
            }
            copies.put(name, new Copy(position, content.length));
            return content;
        }
        byte[] content = new byte[copy.length];
        for (ByteBuffer rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
            if (spool.read(rest, copy.position + rest.position()) < 0) {
                throw new EOFException("the local copy of " + name + " is incomplete");
            }
        }
        return content;
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return target.list(folder);
    }

    @Override
    public synchronized void put(String name, byte[] content) throws IOException {
        copies.remove(name);
        target.put(name, content);
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        copies.remove(name);
        target.delete(name);
    }

    @Override
    public void close() {
        try {
            spool.close();
        } catch (IOException failed) {
            LOG.warn("the local copy of a backup may take disk space until the node restarts: {}", failed.toString());
        }
    }
}
