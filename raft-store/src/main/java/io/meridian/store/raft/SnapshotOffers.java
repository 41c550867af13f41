// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.google.protobuf.ByteString;
import io.meridian.proto.SnapshotChunk;
import io.meridian.proto.SnapshotRequest;
import io.meridian.store.cold.HeldColdFiles;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.StoreContext;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepFileSource;
import io.meridian.store.sleep.SleepFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this replica's snapshot to peers that cannot apply an entry; see {@link SnapshotRecovery}. Thread-safe. */
public final class SnapshotOffers {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotOffers.class);

    /**
     * Limit (storage): Snapshots held open for peers that have lost a sleeping database's file | One per peer and
     * group, for at most {OPEN_SECONDS * 2} after its last request | Closed
     *
     * <p>The peer fetches the files of sleeping databases meanwhile.
     */
    private static final long OPEN_SECONDS = 60;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final StoreContext context;
    private final ReplicaFolder folder;
    private final ReplicaSleep sleep;
    private final SnapshotSchedule snapshots;
    private final LongSupplier appliedIndex;
    // By the peer's node.
    private final Map<String, Offer> offers = new ConcurrentHashMap<>();

    /** An open snapshot, which stays readable after a newer one has replaced it. */
    private static final class Offer {
        final SnapshotChunk header;
        final FileChannel file;
        final SleepFolder.Hold sleepers;
        final HeldColdFiles cold;
        volatile boolean wasRead;

        Offer(SnapshotChunk header, FileChannel file, SleepFolder.Hold sleepers, HeldColdFiles cold) {
            this.cold = cold;
            this.header = header;
            this.file = file;
            this.sleepers = sleepers;
        }
    }

    /** @param appliedIndex 0 while the replica can save no snapshot */
    public SnapshotOffers(
            StoreContext context,
            ReplicaFolder folder,
            ReplicaSleep sleep,
            SnapshotSchedule snapshots,
            LongSupplier appliedIndex) {
        this.context = context;
        this.folder = folder;
        this.sleep = sleep;
        this.snapshots = snapshots;
        this.appliedIndex = appliedIndex;
    }

    /** Answers a peer's request, on another thread. A peer sends one at a time. */
    public void serve(SnapshotRequest request, Consumer<SnapshotChunk> answer) {
        var _ = Thread.ofPlatform().daemon().name("meridian-snapshot-send").start(() -> {
            SnapshotChunk chunk = SnapshotChunk.getDefaultInstance();
            try {
                chunk = read(request);
            } catch (IOException | RuntimeException failed) {
                LOG.warn("group {}: a snapshot cannot be sent: {}", request.getGroup(), failed.toString());
            }
            SnapshotChunk result = chunk;
            Callbacks.run(() -> answer.accept(result));
        });
    }

    private SnapshotChunk read(SnapshotRequest request) throws IOException {
        String node = request.getHello().getFromNode();
        boolean isFirst = request.getOffset() == 0 && request.getColdFile().isEmpty();
        if (isFirst) {
            if (!hasSnapshotOf(request.getMinIndex())) {
                return SnapshotChunk.getDefaultInstance();
            }
            open(node);
        }
        Offer offer = offers.get(node);
        if (offer == null) {
            return SnapshotChunk.getDefaultInstance();
        }
        offer.wasRead = true;
        SnapshotChunk.Builder answer =
                offer.header.toBuilder().putAllColdFiles(isFirst ? offer.cold.lengths() : Map.of());
        if (request.getColdFile().isEmpty()) {
            return answer.setData(chunkOf(offer.file, request.getOffset())).build();
        }
        try (FileChannel file = offer.cold.open(request.getColdFile())) {
            return answer.setData(chunkOf(file, request.getOffset())).build();
        }
    }

    private static ByteString chunkOf(FileChannel file, long offset) throws IOException {
        ByteBuffer data = ByteBuffer.allocate(Math.clamp(file.size() - offset, 0, SleepFileSource.CHUNK_BYTES.get()));
        while (data.hasRemaining()) {
            if (file.read(data, offset + data.position()) < 0) {
                throw new IOException("its file has become shorter");
            }
        }
        return ByteString.copyFrom(data.flip());
    }

    /** Saves a snapshot that covers an entry, unless there is one, and returns whether there is one now. */
    private boolean hasSnapshotOf(long index) {
        if (folder.newestSnapshot() < index && appliedIndex.getAsLong() >= index) {
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            snapshots.saveUpTo(index, saved::complete);
            var _ = saved.completeOnTimeout(false, SnapshotRecovery.ANSWER_SECONDS, TimeUnit.SECONDS);
            // Two replicas that ask each other would otherwise both wait for the timeout.
            while (!saved.isDone() && !snapshots.isApplierWaiting()) {
                context.clock().park(POLL_NANOS);
            }
        }
        return folder.newestSnapshot() >= Math.max(1, index);
    }

    private void open(String node) throws IOException {
        long index = folder.newestSnapshot();
        OfflineSnapshot snapshot = OfflineSnapshot.at(folder.snapshot(), index);
        SnapshotChunk header = SnapshotChunk.newBuilder()
                .setIndex(index)
                .setTerm(snapshot.meta().getLastIncludedTerm())
                .setChecksum(snapshot.checksum())
                .setLength(Files.size(snapshot.file()))
                .build();
        FileChannel file = FileChannel.open(snapshot.file());
        HeldColdFiles cold;
        try {
            cold = sleep.cold()
                    .folder()
                    .hold(snapshot.folder(), context.commands().values());
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
        Offer offer = new Offer(header, file, sleep.folder().hold(), cold);
        Offer earlier = offers.put(node, offer);
        if (earlier != null) {
            close(earlier);
        }
        closeWhenIdle(node, offer);
    }

    private void closeWhenIdle(String node, Offer offer) {
        Runnable check = () -> {
            if (offer.wasRead) {
                offer.wasRead = false;
                closeWhenIdle(node, offer);
            } else if (offers.remove(node, offer)) {
                // Closing the last link to a large file blocks on the disk.
                context.background().execute(() -> close(offer));
            }
        };
        var _ = context.timers().schedule(check, OPEN_SECONDS, TimeUnit.SECONDS);
    }

    private static void close(Offer offer) {
        offer.sleepers.close();
        try (offer.cold) {
            offer.file.close();
        } catch (IOException failed) {
            LOG.warn("a snapshot that was sent cannot be closed: {}", failed.toString());
        }
    }
}
