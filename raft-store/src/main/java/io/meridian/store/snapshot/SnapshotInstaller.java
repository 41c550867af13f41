// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.snapshot.PartialSnapshot.Description;
import io.meridian.store.time.NodeClock;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs a snapshot from the leader (Raft's InstallSnapshot, receiving side), on its own thread.
 *
 * <p>JRaft's own copier requests one chunk at a time, which gives at most 7 MiB/s at 150 ms, and discards everything
 * when a transfer is interrupted. This class keeps as many chunks in flight as {@link TransferWindow} allows, and
 * leaves the received part in {@link SnapshotInbox} for the next transfer of the same snapshot.
 */
final class SnapshotInstaller extends SnapshotCopier {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);

    private static final int ANSWER_MILLIS_MAX = 30_000;
    private static final long PAUSE_MILLIS = 100;
    // After this silence the transfer fails. The leader starts a new one, which resumes where this one stopped.
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    private final ChecksummedSnapshots snapshots;
    private final NodeClock nodeClock;
    private final SnapshotInbox inbox;
    private final RaftOptions options;
    private final RaftClientService peers;
    private final Endpoint sender;
    private final long readerId;
    private final Thread thread;
    private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
    private volatile @Nullable SnapshotReader received;

    /** The outcome of a chunk request. */
    private record Answer(int chunk, long askedNanos, Status status, ByteString data) {}

    /** @param uri the snapshot's location as given by the leader: its node, and the id of an open reader there */
    SnapshotInstaller(
            ChecksummedSnapshots snapshots,
            SnapshotInbox inbox,
            RaftOptions options,
            RaftClientService peers,
            String uri) {
        String address = uri.substring(Snapshot.REMOTE_SNAPSHOT_URI_SCHEME.length());
        int port = address.indexOf(':');
        int reader = address.indexOf('/');
        this.snapshots = snapshots;
        this.inbox = inbox;
        this.options = options;
        this.peers = peers;
        this.sender = new Endpoint(address.substring(0, port), Integer.parseInt(address.substring(port + 1, reader)));
        this.readerId = Long.parseLong(address.substring(reader + 1));
        this.thread = new Thread(this::run, "meridian-snapshot-transfer");
        this.thread.setDaemon(true);
        this.nodeClock = inbox.clock();
    }

    @Override
    public void start() {
        thread.start();
    }

    /** Cancels the transfer. Its thread may run briefly afterwards; {@link #join} waits for it. */
    @Override
    public void cancel() {
        fail(RaftError.ECANCELED, "it was interrupted");
        thread.interrupt();
    }

    @Override
    public void join() throws InterruptedException {
        thread.join();
    }

    @Override
    public void close() {
        cancel();
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public @Nullable SnapshotReader getReader() {
        return received;
    }

    /** Records the first reason for failure. Never EIO, which would stop the replica permanently. */
    private synchronized void fail(RaftError kind, String reason) {
        if (isOk()) {
            setError(kind, "%s", reason);
        }
    }

    private void run() {
        try {
            received = snapshots.withoutReference(receive());
        } catch (InterruptedException | ClosedByInterruptException brokenOff) {
            fail(RaftError.ECANCELED, "it was interrupted");
        } catch (IOException | RuntimeException failed) {
            fail(RaftError.EINTERNAL, failed.toString());
            LOG.warn("the snapshot from {} was not received: {}", sender.getIp(), failed.toString());
        }
    }

    private SnapshotReader receive() throws IOException, InterruptedException {
        LocalSnapshotMetaTable table = requestMetadata();
        Description description = new Description(table.getMeta(), table.getFileMeta(SnapshotFiles.FILE));
        SnapshotReader present = snapshots.openIfPresent(description);
        if (present != null) {
            return present;
        }
        List<Path> sleepers = receiveSleepers(table);
        PartialSnapshot partial = inbox.partial(description);
        long started = nodeClock.nanos();
        long receivedBefore = partial.arrivedBytes();
        inbox.requireSpaceFor(partial.index(), partial.bytes() - receivedBefore);
        LOG.info(
                "{} sends a snapshot of {} bytes at index {}, of which {} are already here",
                sender.getIp(),
                partial.bytes(),
                partial.index(),
                receivedBefore);
        try (FileChannel file = partial.open()) {
            receive(partial, file);
            LOG.info(
                    "received the snapshot from {}: {} bytes in {} ms",
                    sender.getIp(),
                    partial.bytes() - receivedBefore,
                    (nodeClock.nanos() - started) / 1_000_000);
            file.force(true);
            inbox.requireIntact(partial, file);
        }
        SnapshotReader installed = snapshots.install(description, partial.path(), sleepers);
        inbox.clear();
        return installed;
    }

    private List<Path> receiveSleepers(LocalSnapshotMetaTable table) throws IOException, InterruptedException {
        Map<String, Long> files = new TreeMap<>();
        for (String name : table.listFiles()) {
            if (SleepingKeys.isFileName(name)) {
                files.put(name, Description.bytesOf(table.getFileMeta(name)));
            }
        }
        SleeperTransfer.Sender source = (file, offset, length) -> {
            CompletableFuture<SleeperTransfer.Answer> answer = new CompletableFuture<>();
            request(
                    file,
                    offset,
                    length,
                    (status, data) -> answer.complete(new SleeperTransfer.Answer(status, data, nodeClock.nanos())));
            return answer;
        };
        return files.isEmpty()
                ? List.of()
                : new SleeperTransfer(
                                inbox,
                                snapshots.sleeping(),
                                source,
                                table.getMeta().getLastIncludedIndex())
                        .receive(files);
    }

    private LocalSnapshotMetaTable requestMetadata() throws IOException, InterruptedException {
        request(-1, Snapshot.JRAFT_SNAPSHOT_META_FILE, 0, PartialSnapshot.CHUNK_BYTES);
        Answer answer = answers.take();
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(options);
        if (!answer.status().isOk()) {
            throw new IOException("its metadata: " + answer.status());
        }
        if (!table.loadFromIoBufferAsRemote(answer.data().asReadOnlyByteBuffer())
                || !table.hasMeta()
                || !table.listFiles().stream()
                        .filter(name -> !SleepingKeys.isFileName(name))
                        .toList()
                        .equals(List.of(SnapshotFiles.FILE))) {
            throw new IOException("its metadata does not describe a snapshot");
        }
        return table;
    }

    private void receive(PartialSnapshot partial, FileChannel file) throws IOException, InterruptedException {
        TransferWindow window = new TransferWindow();
        BitSet requested = new BitSet();
        int inFlight = 0;
        long lastNanos = nodeClock.nanos();
        while (true) {
            int next = nextToRequest(partial, requested);
            while (next >= 0 && inFlight < window.chunks()) {
                requested.set(next);
                request(next, SnapshotFiles.FILE, partial.offsetOf(next), partial.lengthOf(next));
                inFlight++;
                next = nextToRequest(partial, requested);
            }
            if (inFlight == 0) {
                return;
            }
            Answer answer = answers.take();
            inFlight--;
            int length = partial.lengthOf(answer.chunk());
            if (answer.status().isOk() && answer.data().size() >= length) {
                inbox.requireSpaceFor(partial.index(), length);
                partial.write(
                        file, answer.chunk(), answer.data().substring(0, length).asReadOnlyByteBuffer());
                lastNanos = nodeClock.nanos();
                window.arrived(lastNanos - answer.askedNanos());
                continue;
            }
            if (answer.status().getRaftError() == RaftError.ENOENT
                    || nodeClock.nanos() - lastNanos > SILENCE_NANOS_MAX) {
                throw new IOException("chunk " + answer.chunk() + ": " + answer.status());
            }
            window.lost();
            requested.clear(answer.chunk());
            if (inFlight == 0) {
                Thread.sleep(PAUSE_MILLIS); // no request is in flight to wait for, and the link may recover later
            }
        }
    }

    private static int nextToRequest(PartialSnapshot partial, BitSet requested) {
        int next = partial.missingFrom(0);
        while (next >= 0 && requested.get(next)) {
            next = partial.missingFrom(requested.nextClearBit(next));
        }
        return next;
    }

    private void request(int chunk, String file, long offset, int length) {
        long now = nodeClock.nanos();
        request(file, offset, length, (status, data) -> answers.add(new Answer(chunk, now, status, data)));
    }

    private void request(String file, long offset, int length, BiConsumer<Status, ByteString> then) {
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(readerId)
                .setFilename(file)
                .setOffset(offset)
                .setCount(length)
                .setReadPartly(true)
                .build();
        var _ = peers.getFile(sender, request, ANSWER_MILLIS_MAX, new RpcResponseClosureAdapter<GetFileResponse>() {
            @Override
            public void run(Status status) {
                then.accept(status, status.isOk() ? getResponse().getData() : ByteString.EMPTY);
            }
        });
    }
}
