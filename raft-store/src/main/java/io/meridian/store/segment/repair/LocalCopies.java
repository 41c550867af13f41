// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.proto.SegmentChunk;
import io.meridian.proto.SegmentRequest;
import io.meridian.store.segment.MissingSegmentException;
import io.meridian.store.segment.NodeSegments;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.SegmentName;
import java.io.IOException;

/** Answers requests for a segment from any replica of this node: after a move, another group's may have the file. */
record LocalCopies(NodeSegments segments) {
    /** Only a single batch may be longer. 4 MiB per round trip of 70 ms is about the default rate of repairs. */
    static final int CHUNK_BYTES_MAX = 4 << 20;

    private static final Codec<Segment> SEGMENT = Codec.of(Segment.class);

    /** A request that still lacks its query. */
    static SegmentRequest.Builder requestFor(Location location) {
        return SegmentRequest.newBuilder()
                .setGroup(location.group())
                .setDatabase(location.database())
                .setSegment(UnsafeByteOperations.unsafeWrap(
                        SEGMENT.encode(location.segment()).toArray()));
    }

    /** Blocks on the disk. */
    SegmentChunk read(SegmentRequest request) throws IOException {
        Segment segment = SEGMENT.decode(Bytes.of(request.getSegment().toByteArray()));
        Location location = new Location(request.getGroup(), request.getDatabase(), segment);
        SegmentName name = new SegmentName(location.database(), segment.id());
        for (SegmentFolder folder : segments.foldersFor(location.group(), name)) {
            try {
                SegmentChunk.Builder chunk = read(folder, location, request);
                // A repair verifies raw bytes itself, and can use the part that two histories have in common.
                if (request.hasBytes() || folder.sharesHistory(location.database(), segment)) {
                    return chunk.setIsFound(true).build();
                }
            } catch (MissingSegmentException _) {
                // The next folder may have it.
            }
        }
        return SegmentChunk.getDefaultInstance();
    }

    private static SegmentChunk.Builder read(SegmentFolder folder, Location location, SegmentRequest request)
            throws IOException {
        return switch (request.getQueryCase()) {
            case BYTES ->
                chunkOf(folder.readBytes(
                        location.database(),
                        location.segment().id(),
                        request.getBytes().getPosition(),
                        Math.min(request.getBytes().getBytesMax(), CHUNK_BYTES_MAX)));
            case BATCHES -> chunkOf(readBatches(folder, location, request.getBatches()));
            case TIME -> {
                SegmentChunk.Builder chunk = SegmentChunk.newBuilder();
                SegmentRequest.Time time = request.getTime();
                folder.findByTime(location, time.getFromOffset(), time.getMillis())
                        .ifPresent(chunk::setOffset);
                yield chunk;
            }
            case QUERY_NOT_SET -> throw new IllegalArgumentException("the request has no known query");
        };
    }

    private static Bytes readBatches(SegmentFolder folder, Location location, SegmentRequest.Batches wanted)
            throws IOException {
        // The limit of a chunk must not withhold a first batch that the reader has room for.
        boolean isCut = wanted.getBytesMax() > CHUNK_BYTES_MAX;
        Range range = new Range(
                wanted.getFromOffset(),
                wanted.getUntilOffset(),
                Math.min(wanted.getBytesMax(), CHUNK_BYTES_MAX),
                wanted.getNeedsOne() || isCut);
        Bytes batches = folder.read(location, range);
        return batches.length() <= wanted.getBytesMax() || wanted.getNeedsOne() ? batches : Bytes.EMPTY;
    }

    private static SegmentChunk.Builder chunkOf(Bytes data) {
        return SegmentChunk.newBuilder()
                .setData(UnsafeByteOperations.unsafeWrap(data.array(), data.offset(), data.length()));
    }
}
