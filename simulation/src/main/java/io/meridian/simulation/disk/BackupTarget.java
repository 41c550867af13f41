// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The folder that all nodes share for their backups. */
public final class BackupTarget {
    private final Path folder;
    private int outages;
    private int errors;

    BackupTarget(Path folder) {
        this.folder = folder;
    }

    public Path folder() {
        return folder;
    }

    public void beginOutage() {
        outages++;
    }

    public void endOutage() {
        outages--;
    }

    /** How many calls have failed so far. */
    public int errors() {
        return errors;
    }

    /** Deletes the keys in all backups of single databases. */
    public void loseDatabaseBackups() {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(this::isOfDatabase)
                    .toList()) {
                Files.delete(file);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    boolean isOfDatabase(Path file) {
        return file.toString().contains("_databases")
                && file.getFileName().toString().matches("[0-9a-f]{9,}-.*");
    }

    void requireAvailable() throws IOException {
        if (outages > 0) {
            errors++;
            throw new IOException("Stale file handle");
        }
    }
}
