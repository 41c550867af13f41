// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.identity;

import io.meridian.store.files.FileErrors;
import io.meridian.store.log.Folders;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file outside the data directory that says that a cluster has started, so that a node with an empty directory does
 * not bootstrap it again. It holds the cluster's name, because a restore starts a new cluster under another.
 */
public final class BootstrapMarker {
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapMarker.class);

    private final Path file;
    private final String cluster;
    private boolean wasTried;

    public BootstrapMarker(Path file, String cluster) {
        this.file = file.toAbsolutePath();
        this.cluster = cluster;
    }

    public boolean exists() throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            return cluster.equals(lines.readLine());
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Writes it at the first call, unless it exists. Not thread-safe. */
    public void write() {
        if (wasTried) {
            return;
        }
        wasTried = true;
        try {
            if (!exists()) {
                Files.writeString(
                        file,
                        cluster + "\n",
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.SYNC);
                Folders.sync(Objects.requireNonNull(file.getParent()));
            }
        } catch (IOException failed) {
            LOG.warn(
                    "'bootstrap.marker-file' cannot be written, so set 'initial-cluster-state: existing': {}",
                    FileErrors.text(failed));
        }
    }
}
