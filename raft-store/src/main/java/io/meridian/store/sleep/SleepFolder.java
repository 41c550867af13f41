// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Threshold;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.log.Folders;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a running replica's state refers to, in its folder {@code sleeping}. Thread-safe.
 *
 * <p>A restart needs none of them: each snapshot has its own hard links, and the log has everything after it. A file
 * gets its name only once it is complete and synced, and never changes.
 */
public final class SleepFolder {
    private static final Logger LOG = LoggerFactory.getLogger(SleepFolder.class);

    /**
     * Limit (storage): Outdated files of sleeping databases, kept for lagging peers | {KEPT_SECONDS} | Deleted; sooner
     * if the disk is short of space
     *
     * <p>A peer may find its own copy damaged when it applies the same write.
     */
    private static final Threshold KEPT_SECONDS = new Threshold("outdated sleep file seconds", 60, 2);

    private static final Pattern DATABASE_OF_FILE = Pattern.compile("(?:db|tmp)-([0-9]{1,9})-.*");

    private final Path directory;
    private final IntFunction<@Nullable SleepingKeys> fileOf;
    private final NodeClock clock;
    private final AtomicLong temporaryFiles = new AtomicLong();
    private final Queue<Released> released = new ConcurrentLinkedQueue<>();
    private volatile boolean needsSweep = true;

    // The newest outdated file of each database, oldest first. Used by deleteUnused only.
    private final SequencedMap<Integer, Released> kept = new LinkedHashMap<>();

    // Guarded by the monitor: how many holds cover all files, and how many each database's.
    private int holdsOfAll;
    private final Map<Integer, Integer> holds = new HashMap<>();

    private record Released(SleepingKeys file, boolean isKept, long nanos) {}

    /** Keeps files from being deleted until it is closed, once. */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    /** @param fileOf the file that the state refers to for a database */
    SleepFolder(Path directory, IntFunction<@Nullable SleepingKeys> fileOf, NodeClock clock) {
        this.directory = directory;
        this.fileOf = fileOf;
        this.clock = clock;
    }

    public Path pathOf(String fileName) {
        return directory.resolve(fileName);
    }

    public InputStream open(SleepingKeys stub) throws IOException {
        return Files.newInputStream(pathOf(stub.fileName()));
    }

    /** What is wrong with a file that should hold these keys; empty if it is intact. Reads all of it. */
    public static Optional<String> problemWith(Path file, SleepingKeys stub) {
        try (InputStream in = Files.newInputStream(file)) {
            SleepFile.check(in, stub);
            return Optional.empty();
        } catch (IOException | UncheckedIOException | CorruptBytesException unusable) {
            return Optional.of(describe(unusable));
        }
    }

    Optional<String> problemWith(SleepingKeys stub) {
        return problemWith(pathOf(stub.fileName()), stub);
    }

    static String describe(Exception unusable) {
        return switch (unusable) {
            case NoSuchFileException _ -> "it is missing";
            case CorruptBytesException corrupt -> "it is damaged (" + corrupt.getMessage() + ")";
            default -> "it cannot be read (" + unusable.getClass().getSimpleName() + ")";
        };
    }

    /**
     * Writes and syncs a database's file. The caller must hold that database's files until the state refers to it.
     *
     * @param content passes on the file's bytes, and returns its stub; empty to abandon it
     */
    Optional<SleepingKeys> write(int database, Function<Consumer<Bytes>, Optional<SleepingKeys>> content)
            throws IOException {
        Path temporary = temporaryFile(database);
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            Optional<SleepingKeys> stub = content.apply(bytes -> append(file, bytes));
            if (stub.isPresent()) {
                file.force(true);
                Files.move(temporary, pathOf(stub.get().fileName()), StandardCopyOption.ATOMIC_MOVE);
            }
            return stub;
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private Path temporaryFile(int database) throws IOException {
        Path file =
                Files.createDirectories(directory).resolve("tmp-" + database + "-" + temporaryFiles.incrementAndGet());
        Files.deleteIfExists(file);
        return file;
    }

    private static void append(FileChannel file, Bytes block) {
        ByteBuffer bytes = ByteBuffer.wrap(block.array(), block.offset(), block.length());
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Makes a file from elsewhere the one with these keys, unless it is already. The caller must hold the files. */
    public void adopt(SleepingKeys stub, Path file) throws IOException {
        replaceWithLink(stub, pathOf(stub.fileName()), file);
    }

    /** Atomically replaces a file with a link to another one. */
    void replaceWithLink(SleepingKeys stub, Path link, Path existing) throws IOException {
        if (!isSameFile(link, existing)) {
            Path temporary = temporaryFile(stub.database());
            Folders.link(temporary, existing);
            Files.move(temporary, link, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static boolean isSameFile(Path one, Path other) throws IOException {
        try {
            return Files.isSameFile(one, other);
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Holds all files, for a snapshot that is being saved or loaded. */
    public synchronized Hold hold() {
        holdsOfAll++;
        return () -> {
            synchronized (this) {
                holdsOfAll--;
            }
        };
    }

    synchronized boolean isHeld() {
        return holdsOfAll > 0;
    }

    /** Holds the files of one database. */
    public synchronized Hold hold(int database) {
        holds.merge(database, 1, Integer::sum);
        return () -> {
            synchronized (this) {
                holds.computeIfPresent(database, (_, count) -> count > 1 ? count - 1 : null);
            }
        };
    }

    /**
     * Records that the state may no longer refer to a file. Never blocks.
     *
     * @param isKept whether a peer may still ask for it
     */
    void release(SleepingKeys file, boolean isKept) {
        released.add(new Released(file, isKept, clock.nanos()));
    }

    /** Has {@link #deleteUnused} examine every file, because the state was replaced. */
    public void sweepSoon() {
        needsSweep = true;
    }

    /**
     * Deletes the files that the state no longer refers to. Single-threaded.
     *
     * @param needsSpace whether to keep none for peers
     */
    void deleteUnused(boolean needsSpace) {
        for (int left = released.size(); left > 0; left--) {
            Released next = released.remove();
            Released older = kept.remove(next.file.database());
            if (older != null && !older.file.equals(next.file)) {
                deleteOrRetry(older.file);
            }
            if (next.isKept) {
                kept.put(next.file.database(), next);
            } else {
                deleteOrRetry(next.file);
            }
        }
        long keptNanos = TimeUnit.SECONDS.toNanos(KEPT_SECONDS.get());
        while (!kept.isEmpty()
                && (needsSpace || clock.nanos() - kept.firstEntry().getValue().nanos > keptNanos)) {
            deleteOrRetry(kept.pollFirstEntry().getValue().file);
        }
        if (needsSweep) {
            needsSweep = false;
            sweep();
        }
    }

    private void deleteOrRetry(SleepingKeys file) {
        if (!deleteIfUnused(file.database(), file.fileName())) {
            release(file, false);
        }
    }

    private void sweep() {
        String[] names = directory.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            Matcher matcher = DATABASE_OF_FILE.matcher(name);
            if (matcher.matches() && !deleteIfUnused(Integer.parseInt(matcher.group(1)), name)) {
                needsSweep = true;
            }
        }
    }

    /** Returns false if the file is held, so that it must be examined again. */
    private synchronized boolean deleteIfUnused(int database, String name) {
        SleepingKeys used = fileOf.apply(database);
        if (used != null && used.fileName().equals(name)) {
            return true;
        }
        if (holdsOfAll > 0 || holds.containsKey(database)) {
            return false;
        }
        try {
            Files.deleteIfExists(pathOf(name));
        } catch (IOException failed) {
            LOG.warn("{} cannot be deleted: {}", pathOf(name), failed.toString());
        }
        return true;
    }
}
