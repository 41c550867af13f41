// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.google.protobuf.ByteString;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.apply.SleepFile;
import io.meridian.store.sleep.SleepFolder;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the files of a snapshot's sleeping databases, except those that the receiver has. Requests are pipelined
 * across files, because there may be thousands of small ones. One thread uses an instance once.
 *
 * <p>A file that is unusable on the sender is left out. Its stub remains, and the receiver then asks its other peers.
 */
final class SleeperTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(SleeperTransfer.class);

    private static final int REQUESTS_MAX = 64;
    private static final long PAUSE_MILLIS = 100;
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    /** How often the sender must report that it cannot read a chunk before its file is left out. */
    private static final int READ_TRIES = 3;

    private static final String PART = "part";

    /** Requests part of a file from the sender. */
    interface Sender {
        CompletableFuture<Answer> request(String file, long offset, int length);
    }

    /** @param nanos when it arrived */
    record Answer(Status status, ByteString data, long nanos) {}

    private record Chunk(String file, long offset, int length) {}

    private record Request(Chunk chunk, long askedNanos, CompletableFuture<Answer> answer) {}

    private final SnapshotInbox inbox;
    private final Path ownFiles;
    private final Sender sender;
    private final long index;
    private final TransferWindow window = new TransferWindow();
    private final Deque<Chunk> wanted = new ArrayDeque<>();
    private final Deque<Request> inFlight = new ArrayDeque<>();
    private long inFlightBytes;

    /**
     * @param ownFiles the receiver's folder of sleeping databases
     * @param index the snapshot's index
     */
    SleeperTransfer(SnapshotInbox inbox, Path ownFiles, Sender sender, long index) {
        this.inbox = inbox;
        this.ownFiles = ownFiles;
        this.sender = sender;
        this.index = index;
    }

    /**
     * Returns the intact files, which are in the inbox. Those of an interrupted transfer are not fetched again.
     *
     * @param files the length of each, by name
     */
    List<Path> receive(Map<String, Long> files) throws IOException, InterruptedException {
        Path folder = inbox.sleepers(files.keySet());
        List<Path> received = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        long missingBytes = 0;
        for (Map.Entry<String, Long> file : files.entrySet()) {
            String name = file.getKey();
            if (Files.exists(folder.resolve(name)) || takeOwn(name, folder)) {
                received.add(folder.resolve(name));
                continue;
            }
            missing.add(name);
            missingBytes += file.getValue();
            for (long offset = 0; offset < file.getValue(); offset += PartialSnapshot.CHUNK_BYTES) {
                wanted.add(
                        new Chunk(name, offset, (int) Math.min(PartialSnapshot.CHUNK_BYTES, file.getValue() - offset)));
            }
        }
        inbox.requireSpaceFor(index, missingBytes);
        LOG.info(
                "the snapshot has {} sleeping databases, of which {} with {} bytes are not here yet",
                files.size(),
                missing.size(),
                missingBytes);
        for (String name : missing) {
            if (fetch(name, folder.resolve(PART)) && keepIfIntact(name, folder)) {
                received.add(folder.resolve(name));
            } else {
                LOG.error(
                        "the sender's file {} is unusable; the database stays asleep until a peer sends a copy", name);
            }
        }
        return received;
    }

    private boolean takeOwn(String name, Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve(PART));
        try {
            SleepFolder.link(folder.resolve(PART), ownFiles.resolve(name));
        } catch (NoSuchFileException _) {
            return false;
        }
        return keepIfIntact(name, folder);
    }

    private static boolean keepIfIntact(String name, Path folder) throws IOException {
        Path part = folder.resolve(PART);
        boolean isIntact;
        try (InputStream in = Files.newInputStream(part)) {
            isIntact = SleepFile.stubOf(in).fileName().equals(name);
        } catch (CorruptBytesException | UncheckedIOException _) {
            isIntact = false;
        }
        if (isIntact) {
            Files.move(part, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        return isIntact;
    }

    /** Writes the next file; returns false if the sender cannot read it. */
    private boolean fetch(String name, Path into) throws IOException, InterruptedException {
        // It may be a link to a file that must not change.
        Files.deleteIfExists(into);
        boolean isComplete = true;
        try (FileChannel file = FileChannel.open(into, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (fill(); !inFlight.isEmpty() && inFlight.getFirst().chunk.file.equals(name); fill()) {
                Request next = inFlight.removeFirst();
                inFlightBytes -= next.chunk.length;
                ByteString data = isComplete ? await(next) : ByteString.EMPTY;
                isComplete = data.size() >= next.chunk.length;
                if (isComplete) {
                    inbox.requireSpaceFor(index, next.chunk.length);
                    ByteBuffer bytes = data.substring(0, next.chunk.length).asReadOnlyByteBuffer();
                    while (bytes.hasRemaining()) {
                        file.write(bytes);
                    }
                }
            }
            file.force(true);
        }
        return isComplete;
    }

    private void fill() {
        while (!wanted.isEmpty()
                && inFlight.size() < REQUESTS_MAX
                && inFlightBytes < (long) window.chunks() * PartialSnapshot.CHUNK_BYTES) {
            Request request = send(wanted.removeFirst());
            inFlight.add(request);
            inFlightBytes += request.chunk.length;
        }
    }

    private Request send(Chunk chunk) {
        return new Request(chunk, inbox.clock().nanos(), sender.request(chunk.file, chunk.offset, chunk.length));
    }

    /** A chunk's bytes, after as many requests as it takes; fewer if the sender cannot read them. */
    private ByteString await(Request first) throws IOException, InterruptedException {
        int unreadable = 0;
        for (Request request = first; ; request = send(first.chunk)) {
            Answer answer;
            try {
                answer = request.answer.get();
            } catch (ExecutionException failed) {
                throw new IOException(failed);
            }
            RaftError error = answer.status.getRaftError();
            if (answer.status.isOk()) {
                window.arrived(answer.nanos - request.askedNanos);
                return answer.data;
            }
            if (error == RaftError.EIO && ++unreadable == READ_TRIES) {
                return ByteString.EMPTY;
            }
            if (error == RaftError.ENOENT || inbox.clock().nanos() - first.askedNanos > SILENCE_NANOS_MAX) {
                throw new IOException(first.chunk.file + ": " + answer.status);
            }
            window.lost();
            Thread.sleep(PAUSE_MILLIS); // the link may recover later
        }
    }
}
