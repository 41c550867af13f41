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
import io.meridian.store.segment.Extents;
import io.meridian.store.segment.MissingSegmentException;
import io.meridian.store.segment.NodeSegments;
import io.meridian.store.segment.SegmentName;
import io.meridian.store.segment.SegmentSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Answers requests for a segment from any file on this node. After a move another group's replica may have it, and
 * after a failover one that was set aside.
 */
record LocalCopies(NodeSegments segments) {
    /** Only a single batch may be longer. 4 MiB per round trip of 70 ms is about the default rate of repairs. */
    static final int CHUNK_BYTES_MAX = 4 << 20;

    private static final Codec<Segment> SEGMENT = Codec.of(Segment.class);

    static final Codec<Extents> RANGES = Codec.of(Extents.class);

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
        List<SegmentSource> copies = new ArrayList<>(segments.foldersFor(location.group(), name));
        if (!request.getWantsRanges()) {
            Optional<SegmentChunk> usual = readFirst(copies, location, request, true);
            if (usual.isPresent()) {
                return usual.get();
            }
        }
        List<SegmentSource> setAside = segments.setAsideCopiesOf(name);
        copies.addAll(setAside);
        if (request.getWantsRanges()) {
            return rangesOf(copies, name, segment);
        }
        Optional<SegmentChunk> found = readFirst(setAside, location, request, true);
        if (found.isEmpty() && request.hasBytes()) {
            // A repair verifies raw bytes itself, and can use a shorter file, or the part that two histories share.
            found = readFirst(copies, location, request, false);
        }
        return found.orElse(SegmentChunk.getDefaultInstance());
    }

    private static Optional<SegmentChunk> readFirst(
            List<SegmentSource> copies, Location location, SegmentRequest request, boolean needsSameHistory)
            throws IOException {
        for (SegmentSource copy : copies) {
            try {
                SegmentChunk.Builder chunk = read(copy, location, request);
                if (!needsSameHistory || copy.sharesHistory(location.database(), location.segment())) {
                    return Optional.of(chunk.setIsFound(true).build());
                }
            } catch (MissingSegmentException _) {
                // The next copy may have it.
            }
        }
        return Optional.empty();
    }

    private static SegmentChunk rangesOf(List<SegmentSource> copies, SegmentName name, Segment segment)
            throws IOException {
        Extents ranges = Extents.NONE;
        for (SegmentSource copy : copies) {
            if (copy.sharesHistory(name.database(), segment)) {
                ranges = ranges.plus(copy.validRanges(name));
            }
        }
        return SegmentChunk.newBuilder()
                .setRanges(UnsafeByteOperations.unsafeWrap(RANGES.encode(ranges).toArray()))
                .build();
    }

    private static SegmentChunk.Builder read(SegmentSource folder, Location location, SegmentRequest request)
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

    private static Bytes readBatches(SegmentSource folder, Location location, SegmentRequest.Batches wanted)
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
