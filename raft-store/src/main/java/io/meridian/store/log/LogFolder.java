// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import static java.nio.file.StandardOpenOption.CREATE;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log's folder on a real disk.
 *
 * <p>On Linux, writes bypass the page cache ({@code O_DIRECT}) if the file system allows it. Each is followed by an
 * explicit sync: with {@code O_DSYNC} instead, ext4 before Linux 6.7 can lose the end of a file that has grown. Reads
 * use the page cache, whose read-ahead helps a replica that is catching up; Linux invalidates the pages that a write
 * changes.
 *
 * <p>A failed sync is never repeated on its own, because Linux may have dropped the data. The write before it is
 * repeated too, and it holds every byte of the file that was not synced yet.
 */
final class LogFolder implements LogDisk {
    private static final Logger LOG = LoggerFactory.getLogger(LogFolder.class);

    private final Path folder;
    private final Optional<OpenOption> direct;
    private final Predicate<IOException> shouldRetry;
    // Kept open, so that reads work even when clients have used up the process's file descriptors. Not channels, which
    // close for all threads when one is interrupted.
    private final Map<String, RandomAccessFile> readers = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    private LogFolder(Path folder, Optional<OpenOption> direct, Predicate<IOException> shouldRetry) {
        this.folder = folder;
        this.direct = direct;
        this.shouldRetry = shouldRetry;
    }

    private interface Attempt<T> {
        T make() throws IOException;
    }

    /** Opens the folder, creating it if necessary. */
    static LogFolder open(Path folder) throws IOException {
        return open(folder, _ -> false);
    }

    /** @param shouldRetry whether to repeat a failed creation, write or rename of a file; may block */
    static LogFolder open(Path folder, Predicate<IOException> shouldRetry) throws IOException {
        Files.createDirectories(folder);
        Folders.sync(folder.toAbsolutePath().resolve(".."));
        boolean isDirect = System.getProperty("os.name").equals("Linux")
                && BLOCK_BYTES % Files.getFileStore(folder).getBlockSize() == 0;
        return new LogFolder(folder, isDirect ? directOption() : Optional.empty(), shouldRetry);
    }

    /** Opens the folder as on a system without direct I/O. */
    static LogFolder throughPageCache(Path folder) {
        return new LogFolder(folder, Optional.empty(), _ -> false);
    }

    /** Looked up by name: it lives in a JDK module that the compiler warns about, and that a runtime may lack. */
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
        if (!isClosed) {
            try {
                read(reader(name), position, into, length);
                return;
            } catch (IOException failed) {
                if (!isClosed) {
                    throw failed;
                }
            } finally {
                if (isClosed) {
                    forget(name);
                }
            }
        }
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve(name).toFile(), "r")) {
            read(file, position, into, length);
        }
    }

    private static void read(RandomAccessFile file, long position, byte[] into, int length) throws IOException {
        synchronized (file) {
            file.seek(position);
            file.readFully(into, 0, length);
        }
    }

    private RandomAccessFile reader(String name) throws IOException {
        RandomAccessFile known = readers.get(name);
        if (known != null) {
            return known;
        }
        RandomAccessFile opened = new RandomAccessFile(folder.resolve(name).toFile(), "r");
        known = readers.putIfAbsent(name, opened);
        if (known == null) {
            return opened;
        }
        opened.close();
        return known;
    }

    private void forget(String name) throws IOException {
        RandomAccessFile file = readers.remove(name);
        if (file != null) {
            synchronized (file) {
                file.close();
            }
        }
    }

    @Override
    public Output create(String name) throws IOException {
        FileChannel channel = retrying(() -> openToWrite(folder.resolve(name)));
        try {
            var _ = reader(name);
        } catch (IOException failed) {
            channel.close();
            throw failed;
        }
        return new Synced(folder.resolve(name), channel);
    }

    private FileChannel openToWrite(Path file) throws IOException {
        if (direct.isPresent()) {
            try {
                return FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE, direct.get());
            } catch (IOException | UnsupportedOperationException refused) {
                // If the cause is not O_DIRECT, the plain open below fails too.
                LOG.debug("{} cannot be written directly: {}", file, refused.toString());
            }
        }
        return FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE);
    }

    private <T> T retrying(Attempt<T> attempt) throws IOException {
        while (true) {
            try {
                return attempt.make();
            } catch (IOException failed) {
                if (!shouldRetry.test(failed)) {
                    throw failed;
                }
            }
        }
    }

    private final class Synced implements Output {
        private final Path path;
        private final FileChannel file;

        Synced(Path path, FileChannel file) {
            this.path = path;
            this.file = file;
        }

        @Override
        public void write(ByteBuffer blocks, long position) throws IOException {
            int start = blocks.position();
            var _ = retrying(() -> {
                blocks.position(start);
                long at = position;
                try {
                    while (blocks.hasRemaining()) {
                        at += file.write(blocks, at);
                    }
                } catch (IOException failed) {
                    extendTo(position + blocks.limit() - start, failed);
                    throw failed;
                }
                file.force(false);
                return true;
            });
        }

        /**
         * Gives the file the length that a failed write would have, or the next start would take it for one that was
         * cut short. The added zeros are a hole, which needs no space.
         */
        private void extendTo(long length, IOException failed) {
            try (RandomAccessFile sparse = new RandomAccessFile(path.toFile(), "rw")) {
                if (sparse.length() < length) {
                    sparse.setLength(length);
                }
            } catch (IOException alsoFailed) {
                failed.addSuppressed(alsoFailed);
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Override
    public void sync(String name) throws IOException {
        try (FileChannel file = FileChannel.open(folder.resolve(name), READ)) {
            file.force(false);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        var _ = retrying(() -> Files.move(folder.resolve(from), folder.resolve(to), StandardCopyOption.ATOMIC_MOVE));
        forget(from);
        forget(to);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
        forget(name);
    }

    @Override
    public void syncNames() throws IOException {
        Folders.sync(folder);
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        for (String name : readers.keySet()) {
            forget(name);
        }
    }

    @Override
    public String path(String name) {
        return folder.resolve(name).toString();
    }
}
