// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.grpc.StatusRuntimeException;
import io.meridian.engine.Bytes;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.proto.SegmentChunk;
import io.meridian.proto.SegmentRequest;
import io.meridian.proto.SegmentStatus;
import io.meridian.proto.SegmentStatusRequest;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.rpc.Broadcast;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PersistentChannels;
import io.meridian.store.segment.Checkpoint;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.Extents;
import io.meridian.store.transport.PeerTransport;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests about segments to the nodes of the cluster, over connections of their own. Thread-safe. */
final class SegmentPeers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPeers.class);

    /** More than any batch, which must fit into a log entry. */
    private static final int ANSWER_BYTES_MAX = 128 << 20;

    private static final long READ_SECONDS = 10;
    static final long STATUS_SECONDS = 3;

    /** For this long a node that has failed is asked last, and one that had a group's segment first in its region. */
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String self;
    private final LocalCopies local;
    private final PeerTransport transport;
    private final PeerChannels peers;
    private final PersistentChannels channels;
    private final NodeClock clock;
    private final Map<String, Long> shortestCallNanos = new ConcurrentHashMap<>();
    private final Map<String, Long> failedNanos = new ConcurrentHashMap<>();
    private final Map<String, Holder> holdersByGroup = new ConcurrentHashMap<>();

    /** A chunk, and the node that has sent it. */
    record Found(String node, SegmentChunk chunk) {}

    private record Holder(String node, long sinceNanos) {}

    /** A node's place in the order of requests, copied so that it cannot change during a sort. */
    private record Candidate(String node, boolean hasFailed, boolean isRemote, boolean isHolder, long callNanos) {
        static final Comparator<Candidate> BEST_FIRST = Comparator.comparing(Candidate::hasFailed)
                .thenComparing(Candidate::isRemote)
                .thenComparing(Candidate::isHolder, Comparator.reverseOrder())
                .thenComparingLong(Candidate::callNanos)
                .thenComparing(Candidate::node);
    }

    SegmentPeers(LocalCopies local, PeerTransport transport, PeerChannels peers, NodeClock clock) {
        this.self = transport.self().node();
        this.local = local;
        this.transport = transport;
        this.peers = peers;
        this.channels = new PersistentChannels(peers, ANSWER_BYTES_MAX);
        this.clock = clock;
    }

    /** Asks this node and then the others, nearest first, until one has the bytes. Blocks. */
    Optional<Found> find(SegmentRequest request, Set<String> excluded) throws InterruptedIOException {
        for (String node : nearestFirst(request.getGroup())) {
            SegmentChunk chunk = excluded.contains(node) ? SegmentChunk.getDefaultInstance() : read(node, request);
            if (chunk.getIsFound()) {
                if (!isHolder(node, request.getGroup())) {
                    holdersByGroup.put(request.getGroup(), new Holder(node, clock.nanos()));
                }
                return Optional.of(new Found(node, chunk));
            }
        }
        return Optional.empty();
    }

    /** The ranges of a segment that none of the responsive nodes has, this one included. Blocks. */
    List<Extent> lostRanges(Location location) throws InterruptedIOException {
        SegmentRequest.Builder request = LocalCopies.requestFor(location).setWantsRanges(true);
        request.getBytesBuilder().setBytesMax(1);
        Extents found = Extents.NONE;
        for (String node : nearestFirst(location.group())) {
            SegmentChunk chunk = hasFailed(node) ? SegmentChunk.getDefaultInstance() : read(node, request.build());
            if (chunk.hasRanges()) {
                found = found.plus(
                        LocalCopies.RANGES.decode(Bytes.of(chunk.getRanges().toByteArray())));
            }
        }
        return found.gapsBefore(Checkpoint.endOf(location.segment()));
    }

    /** Has one node send verified bytes of a segment, and returns their number; 0 if it lacks them. Blocks. */
    int readFrom(String node, Location location, long position, int bytesMax) throws IOException {
        SegmentRequest.Builder request = LocalCopies.requestFor(location);
        request.getBytesBuilder().setPosition(position).setBytesMax(bytesMax);
        try {
            return call(node, request.build()).getData().size();
        } catch (StatusRuntimeException failed) {
            throw new IOException("node " + node + " does not send a segment: " + failed.getMessage(), failed);
        }
    }

    private List<String> nearestFirst(String group) {
        Stream<String> others = peers.nodes().stream()
                .filter(node -> !node.equals(self))
                .map(node -> new Candidate(
                        node,
                        hasFailed(node),
                        transport.regions().isRemote(node),
                        isHolder(node, group),
                        shortestCallNanos.getOrDefault(node, 0L)))
                .sorted(Candidate.BEST_FIRST)
                .map(Candidate::node);
        return Stream.concat(Stream.of(self), others).toList();
    }

    /** Whether no request to any node has failed lately. */
    boolean haveAllAnswered() {
        return failedNanos.keySet().stream().noneMatch(this::hasFailed);
    }

    private boolean hasFailed(String node) {
        Long failed = failedNanos.get(node);
        return failed != null && clock.nanos() - failed < REMEMBERED_NANOS;
    }

    private boolean isHolder(String node, String group) {
        Holder holder = holdersByGroup.get(group);
        return holder != null && holder.node.equals(node) && clock.nanos() - holder.sinceNanos < REMEMBERED_NANOS;
    }

    private SegmentChunk read(String node, SegmentRequest request) throws InterruptedIOException {
        long startedNanos = clock.nanos();
        try {
            SegmentChunk chunk = node.equals(self) ? local.read(request) : call(node, request);
            shortestCallNanos.merge(node, clock.nanos() - startedNanos, Math::min);
            return chunk;
        } catch (IOException | StatusRuntimeException failed) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while reading a segment from node " + node);
            }
            LOG.debug("group {}: node {} does not send a segment: {}", request.getGroup(), node, failed.toString());
            failedNanos.put(node, clock.nanos());
            return SegmentChunk.getDefaultInstance();
        }
    }

    private SegmentChunk call(String node, SegmentRequest request) {
        return StorePeerGrpc.newBlockingStub(channels.to(node))
                .withDeadlineAfter(READ_SECONDS, TimeUnit.SECONDS)
                .readSegment(request.toBuilder()
                        .setHello(transport.self().helloTo(node))
                        .build());
    }

    /** Asks another node what its replica lacks. Does not block. */
    CompletableFuture<SegmentStatus> askStatus(String node, SegmentStatusRequest request) {
        return Broadcast.unary(reply -> StorePeerGrpc.newStub(channels.to(node))
                .withDeadlineAfter(STATUS_SECONDS, TimeUnit.SECONDS)
                .readSegmentStatus(
                        request.toBuilder()
                                .setHello(transport.self().helloTo(node))
                                .build(),
                        reply));
    }

    @Override
    public void close() {
        channels.close();
    }
}
