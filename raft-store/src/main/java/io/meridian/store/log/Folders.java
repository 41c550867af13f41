// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** Directory operations that the JDK lacks. */
public final class Folders {
    private Folders() {}

    /** Syncs a folder, making file creations, renames and deletions in it durable. */
    public static void sync(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Creates a hard link, or a synced copy on a file system without them. */
    public static void link(Path link, Path existing) throws IOException {
        try {
            Files.createLink(link, existing);
        } catch (NoSuchFileException missing) {
            throw missing;
        } catch (UnsupportedOperationException | FileSystemException _) {
            Files.copy(existing, link);
            try (FileChannel copy = FileChannel.open(link, StandardOpenOption.WRITE)) {
                copy.force(true);
            }
        }
    }

    /** Deletes a folder with everything in it, if it exists. */
    public static void deleteAll(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
