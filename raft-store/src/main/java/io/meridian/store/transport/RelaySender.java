// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;
import io.meridian.proto.RaftMessageKind;
import io.meridian.proto.RelayBatch;
import io.meridian.store.peer.TransportThreads;
import io.meridian.store.timer.CoarseTimer;
import io.meridian.store.wire.Compressor;
import io.meridian.store.wire.RaftMessages;
import io.meridian.time.NodeClock;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Packs, compresses and sends the relay batches for one remote node, in the order in which they were added.
 *
 * <p>It has its own thread, because its callers hold locks that heartbeats need, or apply entries. A small batch with
 * nothing queued before it is sent by the caller, which takes no longer than waking the thread.
 */
final class RelaySender implements AutoCloseable {
    private static final int HEAP_DIVISOR = 32;

    /** The size of the relay's cache; small compared with a heap like this node's. */
    private static final long CACHE_BYTES =
            Math.min(RelayCache.BYTES_MAX, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);

    /**
     * A relay that was sent no entries for this long is told to clear its cache, since this node may never lead again.
     */
    private static final long IDLE_MILLIS = 5_000;

    private static final int SHORT_BYTES = 1_024;

    private final NodeClock clock;
    private final PeerLink link;
    private final PeerRegions regions;
    private final ExecutorService thread;
    // The relay batches queued for the thread and not yet sent.
    private final AtomicInteger queued = new AtomicInteger();
    private volatile long heardNanos;

    // Guards all fields below.
    private final Lock packing = new ReentrantLock();
    private final RelayPacker packer = new RelayPacker(CACHE_BYTES);
    private final Compressor compressor = new Compressor();
    // The stream that has received everything that the packer and compressor rely on; null if there is none.
    private @Nullable OutboundStream continued;
    private boolean isWatched;
    private boolean hasPacked; // since the last idle check

    /** @param link the link that carries entries */
    RelaySender(PeerLink link, PeerRegions regions, NodeClock clock) {
        this(link, regions, TransportThreads.single("meridian-wan-" + link.peer()), clock);
    }

    /** @param thread runs tasks in order; shut down together with this sender */
    RelaySender(PeerLink link, PeerRegions regions, ExecutorService thread, NodeClock clock) {
        this.clock = clock;
        this.heardNanos = clock.nanos();
        this.link = link;
        this.regions = regions;
        this.thread = thread;
    }

    PeerLink link() {
        return link;
    }

    /** When the node last replied to a relay batch, whether its own or a forwarded one. */
    long heardNanos() {
        return heardNanos;
    }

    boolean isCached(DetachedEntries.EntryId name) {
        return packer.isCached(name);
    }

    /** See {@link RelayPacker#wasEvicted}. */
    boolean isPast(DetachedEntries.EntryId name) {
        return packer.wasEvicted(name);
    }

    /**
     * Queues a relay batch for sending; does not block.
     *
     * @param header the batch without its contents
     * @param contents null for a trial
     * @param callback runs once, on any thread, and must not block; null if no reply is wanted
     * @throws RemotingException if the batch was not accepted; the callback then never runs
     */
    void add(
            RelayBatch.Builder header,
            @Nullable DetachedEntries contents,
            @Nullable InvokeCallback callback,
            long timeoutMillis)
            throws RemotingException {
        boolean isShort = contents != null
                && contents.head().getSerializedSize() + contents.data().size() <= SHORT_BYTES;
        // If this fails, the thread retries, because the callback must not run under the caller's locks.
        if (isShort
                && queued.get() == 0
                && packing.tryLock()
                && sendAndUnlock(header.clone(), contents, callback, timeoutMillis) == null) {
            return;
        }
        queued.incrementAndGet();
        try {
            thread.execute(() -> {
                packing.lock();
                Exception notSent = sendAndUnlock(header, contents, callback, timeoutMillis);
                queued.decrementAndGet();
                // A batch without a callback is a commit index, which the next heartbeat also carries.
                if (notSent != null && callback != null) {
                    callback.complete(null, notSent);
                }
            });
        } catch (RejectedExecutionException full) {
            queued.decrementAndGet();
            throw new RemotingException("too many relay batches are queued for " + link.peer(), full);
        } catch (OutOfMemoryError noThread) {
            queued.decrementAndGet();
            // Raft retries after a failed call, but never after an Error.
            throw new RemotingException("no thread can be started for " + link.peer(), noThread);
        }
    }

    /** Returns why the batch was not sent; null if it was. */
    private @Nullable Exception sendAndUnlock(
            RelayBatch.Builder relayBatch,
            @Nullable DetachedEntries contents,
            @Nullable InvokeCallback callback,
            long timeoutMillis) {
        try {
            send(relayBatch, contents, callback, timeoutMillis);
            return null;
        } catch (RemotingException | RuntimeException notSent) {
            continued = null;
            return notSent;
        } finally {
            packing.unlock();
        }
    }

    private void send(
            RelayBatch.Builder relayBatch,
            @Nullable DetachedEntries contents,
            @Nullable InvokeCallback callback,
            long timeoutMillis)
            throws RemotingException {
        OutboundStream stream = link.usable();
        if (!stream.takesRelayBatches()) {
            throw new RemotingException(link.peer() + " runs a version that does not accept relay batches");
        }
        if (!stream.equals(continued)) {
            packer.reset();
            compressor.reset();
            continued = stream;
        }
        if (contents != null) {
            PeerRegions.RemoteRegion region = regions.of(link.peer());
            packer.pack(contents, region != null && equals(region.relay.get()), relayBatch);
            hasPacked = true;
            watch();
        }
        // A commit index is not compressed: it is a few bytes, and readers are waiting for it.
        Message message = callback == null ? relayBatch.build() : compressor.compress(relayBatch.build());
        RaftMessageKind kind = RaftMessages.kindOf(message);
        if (callback != null) {
            InvokeCallback recording = (reply, error) -> {
                if (error == null) {
                    heardNanos = clock.nanos();
                }
                callback.complete(reply, error);
            };
            stream.call(kind, message, recording, timeoutMillis);
        } else if (!stream.sendOneWay(kind, message)) {
            throw new RemotingException("the stream to " + link.peer() + " accepts nothing");
        }
        regions.sent(link.peer(), message);
    }

    private void watch() {
        if (!isWatched && !packer.isEmpty()) {
            isWatched = true;
            scheduleIdleCheck();
        }
    }

    private void scheduleIdleCheck() {
        CoarseTimer.runAfter(IDLE_MILLIS, () -> {
            try {
                thread.execute(this::checkIdle);
            } catch (RejectedExecutionException | OutOfMemoryError fullOrClosedOrNoThread) {
                if (!thread.isShutdown()) {
                    scheduleIdleCheck();
                }
            }
        });
    }

    private void checkIdle() {
        packing.lock();
        try {
            clearIfIdle();
        } finally {
            packing.unlock();
        }
    }

    private void clearIfIdle() {
        if (!hasPacked) {
            RelayBatch empty = RelayBatch.newBuilder()
                    .setTarget(link.peer())
                    .setKeepFrom(packer.reset())
                    .build();
            // If it is not accepted, the cache is cleared when the stream closes or by its next batch.
            if (continued != null && continued.sendOneWay(RaftMessageKind.RELAY_BATCH, empty)) {
                regions.sent(link.peer(), empty);
            }
        }
        hasPacked = false;
        isWatched = false;
        watch();
    }

    /** Stops accepting batches. Queued ones fail once the link is closed. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
