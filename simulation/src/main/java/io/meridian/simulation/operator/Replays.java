// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import io.meridian.simulation.check.LostWrites;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The runbook "Replay the lost writes". It decides against every write that is held back. */
public final class Replays {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Cluster cluster;
    private final Admin admin;

    public Replays(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /** Replays at each node that has lost writes, beginning with the one that has the most. Returns the replies. */
    public List<Admin.Reply> replay() {
        List<Machine> nodes = new ArrayList<>(cluster.serving());
        nodes.removeIf(node -> LostWrites.foldersOf(node).isEmpty());
        if (nodes.size() > 1) {
            Map<String, Long> writes = nodes.stream().collect(Collectors.toMap(Machine::name, this::countWrites));
            nodes.sort(Comparator.comparingLong(node -> -writes.getOrDefault(node.name(), 0L)));
        }
        return nodes.stream()
                .map(node -> admin.run(node, "replay-lost", PATIENCE))
                .toList();
    }

    private long countWrites(Machine node) {
        return admin.run(node, "replay-lost dry-run", PATIENCE).rows().stream()
                .mapToLong(row -> row.path("writes").asLong())
                .sum();
    }

    /** Replays in a cluster that has recovered, and exports the kept replicas. */
    public LostWrites replayAll() {
        List<Admin.Reply> replies = replay();
        // Writes that were pending behind those of another folder follow in the second round.
        if (!replies.stream().allMatch(Admin.Reply::isDone)) {
            replies = replay();
        }
        for (Machine node : cluster.serving()) {
            for (Path folder : LostWrites.foldersOf(node)) {
                if (folder.getName(folder.getNameCount() - 2).toString().equals("kept")) {
                    var _ = admin.run(node, "replay-lost folder=" + folder.getFileName(), PATIENCE);
                }
            }
        }
        Set<String> held = replies.stream()
                .flatMap(reply -> reply.rows().stream())
                .filter(row -> row.path("held").asLong() > 0)
                .map(row -> row.path("database").asText())
                .collect(Collectors.toSet());
        return LostWrites.read(cluster.machines(), held);
    }
}
