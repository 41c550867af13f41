// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.doctor.Finding.Severity;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.segment.MissingSegment;
import io.meridian.store.segment.repair.RepairStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Reports the segments that the node's replicas lack or cannot write, and names those that no node sends. */
public final class SegmentCheck {
    private static final int NAMED_PER_GROUP_MAX = 5;

    private SegmentCheck() {}

    public static List<Finding> findings(Store store, Catalog catalog) {
        List<Finding> findings = new ArrayList<>();
        store.segments().stallReason().map(SegmentCheck::stalled).ifPresent(findings::add);
        for (Replica replica : store.replicas()) {
            RepairStatus status = store.repair().status(replica.group());
            if (status.missingSegments() > 0) {
                findings.add(missing(status).inGroup(replica.group()));
            }
            status.unavailable().stream()
                    .limit(NAMED_PER_GROUP_MAX)
                    .forEach(lost ->
                            findings.add(unavailable(lost, replica, catalog).inGroup(replica.group())));
        }
        return findings;
    }

    private static Finding stalled(String reason) {
        return new Finding(
                Severity.CRITICAL,
                "segments-unwritable",
                reason,
                "Delete other programs' files, enlarge the volume or repair the disk, and the replica continues.");
    }

    private static Finding missing(RepairStatus status) {
        return new Finding(
                Severity.WARNING,
                "segments-missing",
                "it lacks %d segments of topics (%d MiB)%s"
                        .formatted(
                                status.missingSegments(),
                                Math.ceilDiv(status.missingBytes(), 1 << 20),
                                status.problem().isEmpty() ? "" : ", and cannot store them: " + status.problem()),
                (status.problem().isEmpty()
                                ? "The node fetches them"
                                : "Enlarge or repair its disk. It then fetches them")
                        + ", and reads them from other nodes meanwhile. Wipe no other node, and delete no set-aside "
                        + "folder, until it has finished. See docs/runbooks.md#missing-segments.");
    }

    private static Finding unavailable(MissingSegment lost, Replica replica, Catalog catalog) {
        Segment segment = lost.segment();
        return new Finding(
                Severity.CRITICAL,
                "segment-unavailable",
                "no reachable node has all records from offset %d to %d of %s of database %s (%s)"
                        .formatted(
                                segment.baseOffset(),
                                segment.endOffset() - 1,
                                partitionOf(lost, replica),
                                catalog.find(lost.database())
                                        .map(Database::name)
                                        .orElse("#" + lost.database()),
                                lost.name().fileName()),
                "Start the nodes that are down, and reconnect their region: the file is then repaired by itself. "
                        + "Keep all data directories, set-aside folders and backups until it is, because one of them "
                        + "may have the last copy. To take it from a backup or a removed node, see "
                        + "docs/runbooks.md#if-no-node-has-a-segment.");
    }

    /** Wakes no database, so the partition of a sleeping one stays unknown. */
    private static String partitionOf(MissingSegment lost, Replica replica) {
        Command.Query query = keys ->
                new Reply.Bulk(Bytes.of(partitionOf(lost.segment(), TopicCommands.stateOf(keys, TopicLimits.DEFAULT))
                        .orElse("a deleted topic")));
        try {
            return replica.read(lost.database(), 0, query) instanceof Reply.Bulk(Bytes text)
                    ? text.toString()
                    : "a partition";
        } catch (CommandException _) {
            // The group does not serve the database, as during a move.
            return "a partition";
        }
    }

    private static Optional<String> partitionOf(Segment segment, TopicState state) {
        return state.topics()
                .all()
                .flatMap(topic -> IntStream.range(0, topic.partitions()).mapToObj(index -> state.log(topic, index)))
                .filter(log ->
                        log.segmentsFrom(segment.baseOffset()).limit(1).anyMatch(found -> found.id() == segment.id()))
                .findFirst()
                .map(log ->
                        "partition " + log.index() + " of topic " + log.topic().name());
    }
}
