// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.proto.SegmentStatus;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What some replicas of a group have said about their segments.
 *
 * @param byNode lacks the nodes that did not answer, have no state, or are in another epoch
 */
public record SegmentCopies(Map<String, SegmentStatus> byNode) {
    /** What an operator can do about segments that no node sends. */
    public static final String REMEDY = "start the nodes that are down, or take the files from a backup;"
            + " see 'admin doctor' and docs/runbooks.md#if-no-node-has-a-segment";

    public static final SegmentCopies NONE = new SegmentCopies(Map.of());

    /** The nodes that have applied an index, and lack none of the segments that their state names. */
    public Set<String> completeAt(long index) {
        return byNode.entrySet().stream()
                .filter(node -> node.getValue().getAppliedIndex() >= index
                        && node.getValue().getMissingSegments() == 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Why a node is not complete, for the operator. */
    public String shortfallOf(String node) {
        SegmentStatus status = byNode.get(node);
        if (status == null) {
            return "node " + node + " does not report on its segments";
        }
        if (status.getMissingSegments() == 0) {
            return "node " + node + " is catching up";
        }
        String text = "node " + node + " lacks " + status.getMissingSegments() + " segments ("
                + Math.ceilDiv(status.getMissingBytes(), 1 << 20) + " MiB)";
        if (status.getUnavailableSegments() > 0) {
            return text + ", of which no reachable node has " + status.getUnavailableSegments() + ": " + REMEDY;
        }
        return status.getProblem().isEmpty() ? text : text + ", but " + status.getProblem();
    }
}
