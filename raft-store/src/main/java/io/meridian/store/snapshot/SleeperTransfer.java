// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.error.RaftError;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.apply.SleepFile;
import io.meridian.store.cold.ColdFile;
import io.meridian.store.log.Folders;
import io.meridian.store.peer.FileFetcher;
import io.meridian.store.peer.FileFetcher.Range;
import io.meridian.store.snapshot.SnapshotSender.Answer;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the files of a snapshot's sleeping databases and cold values, except those that the receiver has. One thread
 * uses an instance once.
 *
 * <p>A database's file that is unusable on the sender is left out. Its stub remains, and the receiver then asks its
 * other peers.
 */
final class SleeperTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(SleeperTransfer.class);

    /** How often the sender must report that it cannot read a chunk before its file is left out. */
    private static final int READ_TRIES = 3;

    private static final long READ_PAUSE_MILLIS = 100;

    private final SnapshotInbox inbox;
    private final Function<String, Path> ownFiles;
    private final long index;
    // How many bytes have yet to arrive, by file.
    private final Map<String, Long> missingBytes = new HashMap<>();
    private final Map<Range, Integer> failedReads = new HashMap<>();

    /**
     * @param ownFiles where the receiver would have a file, by name
     * @param index the snapshot's index
     */
    SleeperTransfer(SnapshotInbox inbox, Function<String, Path> ownFiles, long index) {
        this.inbox = inbox;
        this.ownFiles = ownFiles;
        this.index = index;
    }

    /**
     * Returns the intact files, which are in the inbox. Those of an interrupted transfer are not fetched again.
     *
     * @param files the length of each, by name
     */
    List<Path> receive(Map<String, Long> files, FileFetcher<Answer> fetcher) throws IOException, InterruptedException {
        Path folder = inbox.sleepers(files.keySet());
        List<Range> missing = new ArrayList<>();
        for (Map.Entry<String, Long> file : files.entrySet()) {
            Path target = folder.resolve(file.getKey());
            if (!Files.exists(target) && !takeOwn(target, file.getValue())) {
                missing.add(new Range(file.getKey(), 0, file.getValue()));
                missingBytes.put(file.getKey(), file.getValue());
            }
        }
        long bytes = missing.stream().mapToLong(Range::length).sum();
        inbox.requireSpaceFor(index, bytes);
        LOG.info(
                "the snapshot links {} files, of which {} with {} bytes are not here yet",
                files.size(),
                missing.size(),
                bytes);
        fetcher.fetch(missing, (chunk, answer) -> store(folder.resolve(chunk.file()), chunk, answer));
        List<Path> received = new ArrayList<>();
        for (String name : files.keySet()) {
            if (Files.exists(folder.resolve(name))) {
                received.add(folder.resolve(name));
            } else if (ColdFile.isName(name)) {
                throw inbox.lacks(name);
            } else {
                LOG.error(
                        "the sender's file {} is unusable; the database stays asleep until a peer sends a copy", name);
            }
        }
        return received;
    }

    private boolean takeOwn(Path target, long length) throws IOException {
        Path own = ownFiles.apply(target.getFileName().toString());
        try {
            if (isCold(target) && Files.size(own) != length) {
                return false;
            }
            Folders.link(partOf(target), own);
        } catch (NoSuchFileException _) {
            return false;
        }
        return keepIfIntact(target);
    }

    private static boolean isCold(Path target) {
        return ColdFile.isName(target.getFileName().toString());
    }

    /** Writes a chunk; returns false if the sender cannot read it. */
    private boolean store(Path target, Range chunk, Answer answer) throws IOException, InterruptedException {
        if (answer.status().getRaftError() != RaftError.EIO) {
            answer.requireOk(chunk);
        } else if (failedReads.merge(chunk, 1, Integer::sum) < READ_TRIES) {
            inbox.clock().sleep(READ_PAUSE_MILLIS);
            answer.requireOk(chunk);
        }
        if (answer.data().size() < chunk.length()) {
            Files.deleteIfExists(partOf(target));
            return false;
        }
        inbox.requireSpaceFor(index, chunk.length());
        boolean isLast = missingBytes.merge(chunk.file(), -chunk.length(), Long::sum) == 0;
        try (FileChannel file = FileChannel.open(partOf(target), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = answer.data().substring(0, (int) chunk.length()).asReadOnlyByteBuffer();
            for (file.position(chunk.offset()); bytes.hasRemaining(); ) {
                file.write(bytes);
            }
            if (isLast) {
                file.force(true);
            }
        }
        return !isLast || keepIfIntact(target);
    }

    /** Where a file is until it is known to be intact. The inbox deletes those of an earlier transfer. */
    private static Path partOf(Path target) {
        return target.resolveSibling(target.getFileName() + ".part");
    }

    private static boolean keepIfIntact(Path target) throws IOException {
        Path part = partOf(target);
        boolean isIntact;
        try (InputStream in = Files.newInputStream(part)) {
            isIntact = isCold(target)
                    ? ColdFile.problemWith(part, Files.size(part)).isEmpty()
                    : target.endsWith(SleepFile.stubOf(in).fileName());
        } catch (CorruptBytesException | UncheckedIOException _) {
            isIntact = false;
        }
        if (isIntact) {
            Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
        } else {
            // It may be a link to one of the receiver's own files, which no chunk must be written into.
            Files.delete(part);
        }
        return isIntact;
    }
}
