// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.cold.ColdFile;
import io.meridian.store.peer.FileFetcher;
import io.meridian.store.peer.FileFetcher.ChunkLostException;
import io.meridian.store.peer.FileFetcher.Range;
import io.meridian.store.snapshot.PartialSnapshot.Description;
import io.meridian.store.snapshot.SnapshotSender.Answer;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs a snapshot from the leader (Raft's InstallSnapshot, receiving side), on its own thread.
 *
 * <p>JRaft's own copier requests one chunk at a time, which gives at most 7 MiB/s at 150 ms, and discards everything
 * when a transfer is interrupted. This class pipelines its requests with a {@link FileFetcher}, and leaves the received
 * part in {@link SnapshotInbox}. After a failure the leader starts a new transfer, which resumes from there.
 */
final class SnapshotInstaller extends SnapshotCopier {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);

    private final ChecksummedSnapshots snapshots;
    private final NodeClock nodeClock;
    private final SnapshotInbox inbox;
    private final RaftOptions options;
    private final SnapshotSender sender;
    private final Thread thread;
    private volatile @Nullable SnapshotReader received;

    SnapshotInstaller(ChecksummedSnapshots snapshots, SnapshotInbox inbox, RaftOptions options, SnapshotSender sender) {
        this.snapshots = snapshots;
        this.inbox = inbox;
        this.options = options;
        this.sender = sender;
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
            LOG.warn("the snapshot from {} was not received: {}", sender.node(), failed.toString());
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
                sender.node(),
                partial.bytes(),
                partial.index(),
                receivedBefore);
        try (FileChannel file = partial.open()) {
            receive(partial, file);
            LOG.info(
                    "received the snapshot from {}: {} bytes in {} ms",
                    sender.node(),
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
            if (isLinked(name)) {
                files.put(name, Description.bytesOf(table.getFileMeta(name)));
            }
        }
        long index = table.getMeta().getLastIncludedIndex();
        return files.isEmpty()
                ? List.of()
                : new SleeperTransfer(inbox, snapshots::ownFile, index).receive(files, newFetcher());
    }

    private static boolean isLinked(String name) {
        return SleepingKeys.isFileName(name) || ColdFile.isName(name);
    }

    private FileFetcher<Answer> newFetcher() {
        return FileFetcher.pipelined(nodeClock, PartialSnapshot.CHUNK_BYTES.get(), sender::request);
    }

    private LocalSnapshotMetaTable requestMetadata() throws IOException, InterruptedException {
        Answer answer;
        try {
            // The metadata must arrive in one chunk.
            Range all = new Range(Snapshot.JRAFT_SNAPSHOT_META_FILE, 0, PartialSnapshot.CHUNK_BYTES.standard());
            answer = sender.request(all).get();
        } catch (ExecutionException failed) {
            throw new IOException(failed);
        }
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(options);
        if (!answer.status().isOk()) {
            throw new IOException("its metadata: " + answer.status());
        }
        if (!table.loadFromIoBufferAsRemote(answer.data().asReadOnlyByteBuffer())
                || !table.hasMeta()
                || !table.listFiles().stream()
                        .filter(name -> !isLinked(name))
                        .toList()
                        .equals(List.of(SnapshotFiles.FILE))) {
            throw new IOException("its metadata does not describe a snapshot");
        }
        return table;
    }

    private void receive(PartialSnapshot partial, FileChannel file) throws IOException, InterruptedException {
        newFetcher().fetch(partial.missing(), (chunk, answer) -> {
            answer.requireOk(chunk);
            if (answer.data().size() < chunk.length()) {
                throw new ChunkLostException("the chunk at byte " + chunk.offset() + " is too short");
            }
            inbox.requireSpaceFor(partial.index(), chunk.length());
            partial.write(
                    file,
                    chunk.offset(),
                    answer.data().substring(0, (int) chunk.length()).asReadOnlyByteBuffer());
            return true;
        });
    }
}
