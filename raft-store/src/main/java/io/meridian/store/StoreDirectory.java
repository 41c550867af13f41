// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.store.common.StoreOptions;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ensures that a store's directory is used by one process at a time, and always by the same node. */
final class StoreDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

    private StoreDirectory() {}

    static FileChannel lock(Path directory) throws IOException, StoreException {
        FileChannel file =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            locked = file.tryLock() != null;
        } catch (OverlappingFileLockException sameProcess) {
            LOG.debug("{} is in use by this process", directory);
        } finally {
            if (!locked) {
                file.close();
            }
        }
        if (!locked) {
            throw new StoreException(directory + " is in use by another node or process");
        }
        return file;
    }

    static void claim(StoreOptions options) throws StoreException, IOException {
        IdentityFile file = new IdentityFile(options.directory(), "node");
        if (file.exists()) {
            Map<String, String> identity = file.read();
            file.require(identity, "cluster", options.cluster());
            file.require(identity, "node", options.node());
        } else {
            file.write(Map.of("cluster", options.cluster(), "node", options.node()));
        }
    }

    static void unlock(FileChannel file) {
        try {
            file.close();
        } catch (IOException failed) {
            LOG.warn("the lock of a store cannot be closed: {}", failed.toString());
        }
    }
}
