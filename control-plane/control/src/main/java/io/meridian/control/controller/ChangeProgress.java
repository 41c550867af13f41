// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.SharedRun;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.MoveProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reports the progress of a move or topology change. It asks other nodes only while one runs. Thread-safe. */
public final class ChangeProgress {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final MetadataLoader loader;
    private final SharedRun<Progress> progress = new SharedRun<>(this::collect);

    /**
     * The progress of a topology's running move and change.
     *
     * @param move empty if there is no move, or no responding node is carrying it out
     * @param awaited what the topology change still waits for, one line each
     * @param steps how many conditions the change has in all
     * @param unresponsive the nodes that did not answer
     */
    public record Progress(
            Topology topology,
            Optional<MoveProgress> move,
            List<String> awaited,
            int steps,
            List<String> unresponsive) {}

    public ChangeProgress(MetadataLoader loader) {
        this.loader = loader;
    }

    /** Blocks for a few seconds at most. Concurrent callers share one round of requests. */
    public Progress progress() {
        return progress.get();
    }

    private Progress collect() {
        Topology before = loader.topology();
        if (!before.isChanging() && before.move().isEmpty()) {
            return new Progress(before, Optional.empty(), List.of(), 0, List.of());
        }
        List<NodeId> nodes = before.nodes().stream().map(NodeAddress::id).toList();
        try {
            ReplicaReports reports = loader.collectReports(nodes, TIMEOUT);
            Topology now = reports.topology();
            return new Progress(
                    now,
                    now.move().flatMap(loader.moves()::progressOf),
                    now.isChanging() ? reports.awaited() : List.of(),
                    reports.steps(),
                    nodes.stream()
                            .filter(node -> !reports.responds(node))
                            .map(NodeId::name)
                            .toList());
        } catch (InterruptedException _) {
            throw ControlException.interrupted(ControlException.Kind.UNAVAILABLE);
        }
    }
}
