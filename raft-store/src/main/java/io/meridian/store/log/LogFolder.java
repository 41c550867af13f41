// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log's folder on a real disk.
 *
 * <p>On Linux a write is one system call that goes past the page cache and returns when the disk has it ({@code
 * O_DIRECT | O_DSYNC}). Elsewhere, and on file systems that refuse this, it is a write and a sync. Reads go through the
 * page cache, which reads ahead for a replica that catches up; Linux drops from it what a direct write changes.
 */
final class LogFolder implements LogDisk {
    private static final Logger LOG = LoggerFactory.getLogger(LogFolder.class);

    private final Path folder;
    private final Optional<OpenOption> direct;

    private LogFolder(Path folder, Optional<OpenOption> direct) {
        this.folder = folder;
        this.direct = direct;
    }

    /** Makes the folder where there is none. */
    static LogFolder open(Path folder) throws IOException {
        Files.createDirectories(folder);
        force(folder.toAbsolutePath().resolve(".."));
        // On macOS O_DSYNC leaves a write in the drive's cache.
        boolean isDirect = System.getProperty("os.name").equals("Linux")
                && BLOCK_BYTES % Files.getFileStore(folder).getBlockSize() == 0;
        return new LogFolder(folder, isDirect ? directOption() : Optional.empty());
    }

    /** As on a system that has no direct writes. */
    static LogFolder throughPageCache(Path folder) {
        return new LogFolder(folder, Optional.empty());
    }

    /** By its name: the JDK has it in a module of which the compiler warns, and which a runtime may lack. */
    private static Optional<OpenOption> directOption() {
        try {
            return Arrays.stream(
                            Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants())
                    .filter(option -> option.toString().equals("DIRECT"))
                    .map(OpenOption.class::cast)
                    .findFirst();
        } catch (ClassNotFoundException lacking) {
            return Optional.empty();
        }
    }

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public long size(String name) throws IOException {
        return Files.size(folder.resolve(name));
    }

    @Override
    public void read(String name, long position, byte[] into, int length) throws IOException {
        // Not by a channel, whose read fails in a thread that is interrupted.
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve(name).toFile(), "r")) {
            file.seek(position);
            file.readFully(into, 0, length);
        }
    }

    @Override
    public Output create(String name) throws IOException {
        Path file = folder.resolve(name);
        if (direct.isPresent()) {
            try {
                return new Synced(FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE, DSYNC, direct.get()), false);
            } catch (IOException | UnsupportedOperationException refused) {
                // For any other reason than that, the next try fails as well.
                LOG.debug("{} cannot be written directly: {}", file, refused.toString());
            }
        }
        return new Synced(FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE), true);
    }

    private record Synced(FileChannel file, boolean needsSync) implements Output {
        @Override
        public void write(ByteBuffer blocks, long position) throws IOException {
            long at = position;
            while (blocks.hasRemaining()) {
                at += file.write(blocks, at);
            }
            if (needsSync) {
                file.force(false);
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Override
    public void sync(String name) throws IOException {
        force(folder.resolve(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(folder.resolve(from), folder.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
    }

    @Override
    public void syncNames() throws IOException {
        force(folder);
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, READ)) {
            channel.force(true);
        }
    }

    @Override
    public String path(String name) {
        return folder.resolve(name).toString();
    }
}
