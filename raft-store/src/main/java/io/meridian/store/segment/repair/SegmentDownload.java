// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.proto.SegmentRequest;
import io.meridian.store.segment.DamageException;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.SegmentFolder;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the missing ranges of one segment, each chunk from the nearest node that has it. Not thread-safe.
 *
 * <p>It does not use {@code FileFetcher}, which reads from one peer: no single node may have all of a segment.
 */
final class SegmentDownload {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentDownload.class);

    private final Location location;
    private final SegmentPeers peers;
    private final SegmentFolder.Pace pace;
    private final Set<String> excluded = new HashSet<>();
    private final SequencedSet<String> senders = new LinkedHashSet<>();

    SegmentDownload(Location location, SegmentPeers peers, SegmentFolder.Pace pace) {
        this.location = location;
        this.peers = peers;
        this.pace = pace;
    }

    /** Throws {@link UnavailableSegmentException} if no node sends some of the bytes, after copying the others. */
    void into(SegmentFolder folder) throws IOException {
        try {
            into(folder, List.of());
        } catch (UnavailableSegmentException unavailable) {
            into(folder, peers.lostRanges(location));
            throw unavailable;
        }
    }

    private void into(SegmentFolder folder, List<Extent> lost) throws IOException {
        while (true) {
            senders.clear();
            try {
                folder.repair(location.database(), location.segment(), lost, this::read);
                return;
            } catch (DamageException wrongBytes) {
                if (senders.isEmpty()) {
                    throw wrongBytes;
                }
                // The hash does not tell which sender is at fault, so they are left out one by one.
                LOG.warn(
                        "group {}: the copy of a segment from {} is discarded: {}",
                        location.group(),
                        senders,
                        wrongBytes.getMessage());
                excluded.add(senders.getFirst());
            }
        }
    }

    private Bytes read(long position, int bytesMax) throws IOException {
        SegmentRequest.Builder request = LocalCopies.requestFor(location);
        request.getBytesBuilder().setPosition(position).setBytesMax(bytesMax);
        SegmentPeers.Found found =
                peers.find(request.build(), excluded).orElseThrow(() -> new UnavailableSegmentException(location));
        senders.add(found.node());
        pace.passed(found.chunk().getData().size());
        return Bytes.of(found.chunk().getData().toByteArray());
    }
}
