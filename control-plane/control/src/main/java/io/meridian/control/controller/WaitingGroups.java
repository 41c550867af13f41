// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.proto.RestoredGroup;
import io.meridian.store.files.StoreException;
import io.meridian.store.membership.RestoredGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups that this node has restored although its configuration lacks them, until they have started (ADR 0084).
 * Thread-safe.
 */
public final class WaitingGroups {
    private final RestoredGroups folder;
    private final Map<GroupId, RestoredGroup> waiting = new ConcurrentHashMap<>();
    private Optional<String> unreadable = Optional.empty();

    WaitingGroups(RestoredGroups folder) {
        this.folder = folder;
        try {
            folder.list().forEach(group -> waiting.put(GroupId.parse(group.getId()), group));
        } catch (StoreException damaged) {
            unreadable = Optional.of("cannot use its restored groups: " + damaged.getMessage());
        }
    }

    /** The waiting groups whose names a topology does not have, largest first, and then by name. */
    public List<RestoredGroup> missingFrom(Topology topology) {
        return waiting.entrySet().stream()
                .filter(group -> topology.findGroup(group.getKey()).isEmpty())
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .sorted(Comparator.comparingLong(RestoredGroup::getMemoryBytes).reversed())
                .toList();
    }

    /** The memory that a group will need once it has started; 0 unless it is waiting. */
    long memoryBytesOf(GroupId id) {
        return waiting.getOrDefault(id, RestoredGroup.getDefaultInstance()).getMemoryBytes();
    }

    /** Deletes this node's copies of the restored groups that have started. Blocks on the disk. */
    void discardStarted(Topology topology) {
        for (GroupId id : List.copyOf(waiting.keySet())) {
            if (topology.findGroup(id)
                    .filter(group -> group.isRestored() && !group.isStarting())
                    .isPresent()) {
                folder.discard(id.toString());
                waiting.remove(id);
            }
        }
    }

    /** Why the node is not ready; empty once all its restored groups have started. */
    public Optional<String> notReadyReason() {
        return unreadable.or(() -> waiting.keySet().stream()
                .sorted()
                .findFirst()
                .map(id -> "is waiting for the restored group " + id + " to start: most nodes of region " + id.home()
                        + " must have restored the same state, and the metadata group must run, as must all others in a"
                        + " region of more than three nodes until 'admin rebalance --off'. If the cluster no longer"
                        + " needs that state, stop this node and remove " + folder.folderOf(id.toString())));
    }
}
