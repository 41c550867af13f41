// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.proto.SegmentStatus;
import io.meridian.proto.SegmentStatusRequest;
import io.meridian.rpc.Broadcast;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.NodeSegments;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.time.Throttle;
import io.meridian.store.timer.IdlePools;
import io.meridian.store.transport.PeerTransport;
import io.meridian.time.NodeClock;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A node's part in the exchange of segments: it serves its files to peers, reads from theirs, and runs the repairs of
 * its replicas. Its threads and connections exist only while they are used. Thread-safe.
 */
public final class NodeRepair implements AutoCloseable {
    private static final long DEFAULT_BYTES_PER_SECOND = 64L << 20;

    private static final long SCRUB_BYTES_PER_SECOND = 256L << 20;
    /**
     * Limit (segments): Repairs, per node | {REPAIR_THREADS} segments at a time, at {raft.repair-bytes-per-second};
     * they leave {ReplicaRepair.SPARE_BYTES} more disk space than learners need | They wait
     */
    private static final int REPAIR_THREADS = 2;

    private final String self;
    private final SegmentServer server;
    private final ReplicaRepair.Shared shared;
    private final Throttle scrubThrottle;
    // Each replica queues at most one scrub and one round of repairs.
    private final ExecutorService scrubber = IdlePools.of("meridian-segment-scrub", 1, Integer.MAX_VALUE);
    private final Map<String, ReplicaRepair> replicas = new ConcurrentHashMap<>();

    /** Also makes the node's segments fall back on its peers. */
    public NodeRepair(
            NodeSegments segments, PeerTransport transport, PeerChannels channels, DiskSpace disk, NodeClock clock) {
        this.self = transport.self().node();
        this.server = new SegmentServer(segments, group -> Optional.ofNullable(replicas.get(group)));
        this.shared = new ReplicaRepair.Shared(
                new SegmentPeers(new LocalCopies(segments), transport, channels, clock),
                new Throttle(clock, DEFAULT_BYTES_PER_SECOND),
                disk,
                IdlePools.of("meridian-segment-repair", REPAIR_THREADS, Integer.MAX_VALUE),
                clock);
        this.scrubThrottle = new Throttle(clock, SCRUB_BYTES_PER_SECOND);
        segments.fallBackOn(new RemoteReader(shared.peers(), clock));
    }

    /** Sets the rate at which all replicas of the node together fetch missing segments. */
    public void limitRate(long bytesPerSecond) {
        shared.throttle().limit(bytesPerSecond);
    }

    /** Creates a replica's repair, which must be {@linkplain #open opened} together with its folder. */
    public ReplicaRepair newRepair(ReplicaRepair.Owner owner, SegmentFolder folder) {
        return new ReplicaRepair(owner, folder, this, shared);
    }

    public SegmentScrub newScrub(SegmentFolder folder, ReplicaRepair repair) {
        return new SegmentScrub(folder, repair, scrubThrottle, scrubber, shared.clock());
    }

    public void open(String group, ReplicaRepair repair) {
        replicas.put(group, repair);
    }

    /** Stops a replica's repair, and waits for it. Call it before the replica's folder is closed. */
    public void close(String group, ReplicaRepair repair) {
        replicas.remove(group, repair);
        repair.close();
    }

    /** What the node's replica of a group lacks; nothing if there is none. Never blocks. */
    public RepairStatus status(String group) {
        ReplicaRepair repair = replicas.get(group);
        return repair == null ? RepairStatus.COMPLETE : repair.status();
    }

    /**
     * Asks nodes, which may include this one, what their replicas of a group lack. Does not block. The future never
     * fails, and completes within seconds, possibly on an event loop.
     *
     * @param epoch the number of the group's epoch; replicas of another one do not count
     * @param database empty for all databases of the group
     */
    public CompletableFuture<SegmentCopies> copies(
            String group, long epoch, OptionalInt database, Collection<String> nodes) {
        SegmentStatusRequest.Builder builder =
                SegmentStatusRequest.newBuilder().setGroup(group).setEpoch(epoch);
        database.ifPresent(builder::setDatabase);
        return ask(builder.build(), nodes);
    }

    /** Like {@link #copies}, but leaves out replicas that are short of space for records, or cannot write them. */
    public CompletableFuture<SegmentCopies> copiesOfWriters(String group, long epoch, Collection<String> nodes) {
        return ask(
                SegmentStatusRequest.newBuilder()
                        .setGroup(group)
                        .setEpoch(epoch)
                        .setNeedsWriter(true)
                        .build(),
                nodes);
    }

    private CompletableFuture<SegmentCopies> ask(SegmentStatusRequest request, Collection<String> nodes) {
        return Broadcast.send(
                        nodes,
                        node -> node.equals(self)
                                ? server.answer(request).orTimeout(SegmentPeers.STATUS_SECONDS, TimeUnit.SECONDS)
                                : shared.peers().askStatus(node, request))
                .until(_ -> false)
                .thenApply(results -> {
                    Map<String, SegmentStatus> known = new HashMap<>(results.replies());
                    known.values().removeIf(status -> !status.getIsKnown());
                    return new SegmentCopies(known);
                });
    }

    /** The size of the largest entries or snapshot that a learner is refusing for lack of space. Never blocks. */
    long refusedBytes() {
        return replicas.values().stream()
                .mapToLong(ReplicaRepair::refusedBytes)
                .max()
                .orElse(0);
    }

    /** The size of all learners' segment files. */
    long sheddableBytes() {
        return replicas.values().stream()
                .mapToLong(ReplicaRepair::sheddableBytes)
                .sum();
    }

    /** The ranges of a segment that no responsive node has. Blocks. */
    public List<Extent> lostRanges(Location location) throws InterruptedIOException {
        return shared.peers().lostRanges(location);
    }

    public SegmentServer server() {
        return server;
    }

    /** Call it after the replicas have been closed. */
    @Override
    public void close() {
        shared.threads().shutdownNow();
        server.close();
        // Queued scrubs still run, because verifications wait for them. They fail at once on the closed folders.
        scrubber.shutdown();
        shared.peers().close();
    }
}
