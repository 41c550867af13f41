// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import io.grpc.ManagedChannel;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.proto.SnapshotChunk;
import io.meridian.proto.SnapshotRequest;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.rpc.Broadcast;
import io.meridian.store.cold.ColdFile;
import io.meridian.store.common.StoreContext;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.Folders;
import io.meridian.store.peer.FileFetcher;
import io.meridian.store.peer.FileFetcher.Range;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepFileSource;
import io.meridian.store.sleep.SleepFolder;
import io.meridian.store.snapshot.SnapshotFiles;
import io.meridian.store.state.AppliedState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a peer's snapshot when a committed entry needs a sleeping database whose file is lost here, and outdated on
 * all peers, or when a cold value is unreadable. The applier continues from that state, and skips the entries that it
 * covers.
 *
 * <p>Raft takes no part: the replica's log, vote and snapshot stay as they are until it saves its next snapshot, and
 * after a crash before that it recovers again. Applier thread only.
 */
public final class SnapshotRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRecovery.class);

    /** A peer may have to save a snapshot before it sends the first chunk. */
    static final long ANSWER_SECONDS = 120;

    /** The peers may not have applied the entry yet, or may have to elect a leader first. */
    private static final long AWAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final StoreContext context;
    private final String group;
    private final ReplicaFolder folder;
    private final long epochAtStart;
    private final Path directory;
    private final RaftMember raft;
    private final AppliedState state;
    private final ReplicaSleep sleep;
    private final SnapshotSchedule snapshots;
    private final Runnable resign;
    private @Nullable Received received;

    /** A complete snapshot. The files of its sleeping databases are in the replica's own folder, and held. */
    record Received(Path directory, long index, SleepFolder.Hold files) {}

    /** @param resign hands the leadership over if this replica has it */
    public SnapshotRecovery(
            StoreContext context,
            ReplicaFolder folder,
            RaftMember raft,
            AppliedState state,
            ReplicaSleep sleep,
            SnapshotSchedule snapshots,
            Runnable resign) {
        this.context = context;
        this.group = raft.configuration().desired().group();
        this.folder = folder;
        this.epochAtStart = raft.configuration().desired().epoch().getNumber();
        this.directory = folder.directory().resolve("recovery");
        this.raft = raft;
        this.state = state;
        this.sleep = sleep;
        this.snapshots = snapshots;
        this.resign = resign;
        deleteFiles();
    }

    /** Asks each peer once for a snapshot that covers the current entry, unless one has been received. Blocks. */
    Optional<Received> fetch() {
        for (String peer : raft.configuration().desired().nodes()) {
            if (received == null && !peer.equals(context.node()) && !sleep.isStopped()) {
                resign.run();
                fetchFrom(peer);
            }
        }
        return Optional.ofNullable(received);
    }

    /**
     * Whether the group has been failed over since this replica was opened, and the replica has not followed. Waiting
     * for a snapshot is then in vain: the peers have left this log's history, and the replica cannot follow them while
     * its applier waits. Any thread.
     */
    boolean isLeftBehind() {
        return raft.configuration().desired().epoch().getNumber() > Math.max(epochAtStart, folder.epoch());
    }

    /** Repeats {@link #fetch} for a while if there are peers, and returns whether it has succeeded. */
    boolean await() {
        long startedNanos = context.clock().nanos();
        while (fetch().isEmpty()) {
            if (sleep.isStopped()
                    || isLeftBehind()
                    || raft.configuration().desired().nodes().size() == 1
                    || context.clock().nanos() - startedNanos > AWAIT_NANOS) {
                return false;
            }
            snapshots.setApplierWaiting(true);
            context.clock().park(RETRY_NANOS);
            snapshots.setApplierWaiting(false);
        }
        return true;
    }

    private void fetchFrom(String peer) {
        ManagedChannel channel = context.channels()
                .open(peer, 2 * SleepFileSource.CHUNK_BYTES.standard())
                .orElse(null);
        if (channel == null) {
            return;
        }
        SleepFolder.Hold files = sleep.folder().hold();
        snapshots.setApplierWaiting(true);
        try {
            Path file = Files.createDirectories(directory).resolve(SnapshotFiles.FILE);
            long index = download(peer, channel, file);
            if (SnapshotFiles.incarnation(file, context.commands()) != state.incarnation()) {
                throw new IOException("it belongs to another incarnation of the group");
            }
            for (SleepingKeys stub : SnapshotFiles.sleepers(file, context.commands())) {
                sleep.repair().obtain(stub);
            }
            LOG.warn(
                    "group {}: entry {} needs a file that is lost, so this replica continues from the snapshot of node {} at index {}",
                    group,
                    state.visibleIndex(),
                    peer,
                    index);
            received = new Received(directory, index, files);
        } catch (IOException | CorruptBytesException failed) {
            LOG.warn("group {}: no snapshot was received from node {}: {}", group, peer, failed.getMessage());
        } finally {
            snapshots.setApplierWaiting(false);
            channel.shutdownNow();
            if (received == null) {
                files.close();
                deleteFiles();
            }
        }
    }

    /** Writes a peer's keyspace file and its cold files, and returns its index. */
    private long download(String peer, ManagedChannel channel, Path file) throws IOException {
        SnapshotRequest.Builder request = SnapshotRequest.newBuilder()
                .setHello(context.transport().self().helloTo(peer))
                .setGroup(group)
                .setMinIndex(state.visibleIndex());
        FileFetcher<SnapshotChunk> fetcher = FileFetcher.sequential(
                context.clock(),
                SleepFileSource.CHUNK_BYTES.get(),
                sleep::isStopped,
                chunk -> Broadcast.unary(reply -> StorePeerGrpc.newStub(channel)
                        .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                        .readSnapshot(
                                request.setOffset(chunk.offset())
                                        .setColdFile(ColdFile.isName(chunk.file()) ? chunk.file() : "")
                                        .build(),
                                reply)));
        SnapshotChunk.Builder first = SnapshotChunk.newBuilder();
        CRC32C checksum = new CRC32C();
        try (OutputStream out = new CheckedOutputStream(Files.newOutputStream(file), checksum)) {
            fetcher.fetch(List.of(Range.untilEnd(SnapshotFiles.FILE)), (chunk, answer) -> {
                if (chunk.offset() == 0) {
                    requireContinuesLog(answer, request.getMinIndex());
                    first.mergeFrom(answer);
                }
                long left = first.getLength() - chunk.offset();
                return store(answer, first.getIndex(), chunk, left, out);
            });
            for (Map.Entry<String, Long> cold : new TreeMap<>(first.getColdFilesMap()).entrySet()) {
                downloadCold(fetcher, first.getIndex(), cold.getKey(), cold.getValue());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
        if (!HexFormat.of().toHexDigits((int) checksum.getValue()).equals(first.getChecksum())) {
            throw new IOException("its checksum is wrong");
        }
        return first.getIndex();
    }

    private void downloadCold(FileFetcher<SnapshotChunk> fetcher, long index, String name, long length)
            throws IOException, InterruptedException {
        if (!ColdFile.isName(name)) {
            throw new IOException("it offers an unknown kind of file");
        }
        try (FileChannel file =
                FileChannel.open(directory.resolve(name), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            OutputStream out = Channels.newOutputStream(file);
            fetcher.fetch(
                    List.of(Range.untilEnd(name)),
                    (chunk, answer) -> store(answer, index, chunk, length - chunk.offset(), out));
            // The replica's next snapshot links it as it is.
            file.force(true);
        }
        Optional<String> problem = ColdFile.problemWith(directory.resolve(name), length);
        if (problem.isPresent()) {
            throw new IOException("its file " + name + " is unusable: " + problem.get());
        }
    }

    /** Writes a chunk, and returns whether more follow. */
    private boolean store(SnapshotChunk answer, long index, Range chunk, long leftBytes, OutputStream out)
            throws IOException {
        if (answer.getIndex() != index || answer.getData().size() < Math.min(leftBytes, chunk.length())) {
            throw new IOException("it has stopped sending");
        }
        if (!context.disk().hasSpaceToReceive(leftBytes, raft.configuration().shouldVote())) {
            throw new IOException("too little space is left on the disk");
        }
        answer.getData().writeTo(out);
        return leftBytes > chunk.length();
    }

    private void requireContinuesLog(SnapshotChunk offered, long minIndex) throws IOException {
        if (offered.getIndex() < minIndex) {
            throw new IOException("it has none that covers entry " + minIndex);
        }
        // Either condition makes this log and the snapshot parts of one history (Raft's log matching property).
        if (raft.termAt(offered.getIndex()) != offered.getTerm()
                && raft.lastEntry().getTerm() != offered.getTerm()) {
            throw new IOException("this replica's log has no entry of its term yet");
        }
    }

    /** Discards the received snapshot after its use, and has the replica replace its own, which has the damage. */
    void finish(Received used) {
        received = null;
        used.files.close();
        deleteFiles();
        sleep.unsavedBytes().incrementAndGet();
        snapshots.saveSleepersSoon();
    }

    private void deleteFiles() {
        try {
            Folders.deleteAll(directory);
        } catch (IOException | UncheckedIOException failed) {
            LOG.warn("{} cannot be deleted: {}", directory, failed.toString());
        }
    }
}
