// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.SegmentName;
import io.meridian.store.segment.SegmentOwner.Listing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes segment files of a learner whose node refuses entries for lack of space, because one of those entries may be
 * the deletion that frees it. The segments are missing afterwards, like skipped ones. Not thread-safe.
 *
 * <p>A file goes only if a majority of the voters has applied what the learner has, and lacks no segment of the
 * database, and one of them has deleted it by a later entry. Any other file may be needed after a failover.
 */
final class SegmentShedding {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentShedding.class);

    private final ReplicaRepair.Owner owner;
    private final SegmentFolder folder;
    private final NodeRepair node;
    private final ReplicaRepair.Shared shared;

    /** @param voter had all segments of the database */
    private record Candidate(Location location, String voter) {}

    SegmentShedding(ReplicaRepair.Owner owner, SegmentFolder folder, NodeRepair node, ReplicaRepair.Shared shared) {
        this.owner = owner;
        this.folder = folder;
        this.node = node;
        this.shared = shared;
    }

    /** Whether the node lacks the space for its learners' entries. Never blocks. */
    boolean isDue() {
        return shared.disk().bytesMissingAsLearner(node.refusedBytes()) > 0;
    }

    /** Deletes files that the voters have deleted, until there is space. */
    void run() throws IOException {
        // Fewer copies are worth it only if the learners can follow afterwards.
        if (owner.voters().includesSelf()
                || shared.disk().bytesMissingAsLearner(node.refusedBytes()) > node.sheddableBytes()) {
            return;
        }
        Listing listing = folder.listing().orElse(null);
        if (listing == null) {
            return;
        }
        long wantedBytes = node.refusedBytes() + shared.disk().learnerMarginBytes();
        for (Candidate candidate : candidatesIn(listing)) {
            if (shared.disk().hasSpaceToReceive(wantedBytes, false)) {
                return;
            }
            if (shared.peers().readFrom(candidate.voter, candidate.location, 0, 1) == 0) {
                drop(candidate, listing.index());
            }
        }
    }

    private List<Candidate> candidatesIn(Listing listing) {
        Set<SegmentName> files = Set.copyOf(folder.names());
        List<Candidate> candidates = new ArrayList<>();
        for (Map.Entry<Integer, List<Segment>> entry : listing.byDatabase().entrySet()) {
            int database = entry.getKey();
            List<Segment> stored = entry.getValue().stream()
                    .filter(segment -> files.contains(new SegmentName(database, segment.id())))
                    .toList();
            // The voters may have swapped in the staged segment, while this state still names its sources.
            if (!stored.isEmpty() && !folder.isCompacting(database)) {
                completeMajority(database, listing.index()).stream()
                        .findAny()
                        .ifPresent(voter -> stored.forEach(segment ->
                                candidates.add(new Candidate(new Location(owner.group(), database, segment), voter))));
            }
        }
        candidates.sort(Comparator.comparingLong(one -> one.location.segment().createdMillis()));
        return candidates;
    }

    /** The voters that have applied an index, and lack none of a database's segments; empty unless a majority. */
    private Set<String> completeMajority(int database, long index) {
        Set<String> complete = node.copies(
                        owner.group(),
                        owner.epoch().getAsLong(),
                        OptionalInt.of(database),
                        owner.voters().others())
                .join()
                .completeAt(index);
        return owner.voters().isMajority(complete) ? complete : Set.of();
    }

    private void drop(Candidate candidate, long index) throws IOException {
        Location location = candidate.location;
        // Asked again: a voter also sends nothing of a segment that it has just found damaged.
        if (completeMajority(location.database(), index).contains(candidate.voter)
                && !owner.voters().includesSelf()
                && folder.drop(location.database(), location.segment())) {
            LOG.info(
                    "group {}: this node has deleted its copy of {} to free disk space; the voters have deleted theirs",
                    owner.group(),
                    new SegmentName(location.database(), location.segment().id()).fileName());
        }
    }
}
