// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.LostSegmentException;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.proto.SegmentChunk;
import io.meridian.proto.SegmentRequest;
import io.meridian.store.time.Throttle;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Reads what the node's own replica lacks from the nearest replica that has it. Thread-safe. */
final class RemoteReader implements SegmentReader {
    /**
     * Limit (segments): Reads from other nodes | {READS_MAX} per node and {STRIPE_READS_MAX} per database, each of
     * {LocalCopies.CHUNK_BYTES_MAX} or one batch. Databases whose ids are equal modulo {STRIPES} count as one | A read
     * waits {WAIT_SECONDS} for each limit, and then fails
     */
    private static final int READS_MAX = 16;

    /** Leaves room for other databases. Those whose ids fall into one stripe share this limit. */
    private static final int STRIPE_READS_MAX = 4;

    private static final int STRIPES = 64;
    private static final long WAIT_SECONDS = 5;

    /** The other replicas may not have applied the entry that the reader has seen. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final NodeClock clock;
    private final SegmentPeers peers;
    private final Semaphore reads = new Semaphore(READS_MAX, true);
    private final List<Semaphore> stripes = Stream.generate(() -> new Semaphore(STRIPE_READS_MAX, true))
            .limit(STRIPES)
            .toList();

    RemoteReader(SegmentPeers peers, NodeClock clock) {
        this.clock = clock;
        this.peers = peers;
    }

    @Override
    public Bytes read(Location location, Range range) throws IOException {
        SegmentRequest.Builder request = LocalCopies.requestFor(location);
        request.getBatchesBuilder()
                .setFromOffset(range.fromOffset())
                .setUntilOffset(range.untilOffset())
                .setBytesMax(range.bytesMax())
                .setNeedsOne(range.needsOne());
        return Bytes.of(readWithinLimits(location, request.build()).getData().toByteArray());
    }

    @Override
    public OptionalLong findByTime(Location location, long fromOffset, long millis) throws IOException {
        SegmentRequest.Builder request = LocalCopies.requestFor(location);
        request.getTimeBuilder().setFromOffset(fromOffset).setMillis(millis);
        SegmentChunk chunk = readWithinLimits(location, request.build());
        return chunk.hasOffset() ? OptionalLong.of(chunk.getOffset()) : OptionalLong.empty();
    }

    private SegmentChunk readWithinLimits(Location location, SegmentRequest request) throws IOException {
        Semaphore stripe = stripes.get(Math.floorMod(location.database(), STRIPES));
        acquire(stripe);
        try {
            Optional<SegmentPeers.Found> found = find(request);
            if (found.isEmpty()) {
                Throttle.pause(RETRY_NANOS, clock);
                found = find(request);
            }
            return found.orElseThrow(() -> peers.haveAllAnswered()
                            ? new LostSegmentException(UnavailableSegmentException.describe(location.segment()))
                            : new UnavailableSegmentException(location))
                    .chunk();
        } finally {
            stripe.release();
        }
    }

    private Optional<SegmentPeers.Found> find(SegmentRequest request) throws IOException {
        acquire(reads);
        try {
            return peers.find(request, Set.of());
        } finally {
            reads.release();
        }
    }

    private static void acquire(Semaphore permits) throws IOException {
        try {
            if (!permits.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("too many reads are waiting for segments from other nodes; try again");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting to read a segment from another node");
        }
    }
}
