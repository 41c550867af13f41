// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.topic.group.CoordinatorOperations.Commit;
import io.meridian.engine.topic.group.CoordinatorOperations.Deletion;
import io.meridian.engine.topic.group.CoordinatorOperations.GroupRecords;
import io.meridian.engine.topic.group.CoordinatorOperations.WriteGroups;
import io.meridian.engine.topic.group.GroupRecord;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.api.KafkaErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** The changes of one round of a shard, and the responses that wait until they are stored. */
final class Round {
    private final Map<String, List<GroupRecord>> records = new LinkedHashMap<>();
    private final List<Commit> commits = new ArrayList<>();
    private final List<Consumer<Errors>> commitResults = new ArrayList<>();
    private final List<Deletion> deletedOffsets = new ArrayList<>();
    private final List<String> deletedGroups = new ArrayList<>();
    private final Queue<Runnable> whenStored = new ArrayDeque<>();

    void store(String group, GroupRecord record) {
        records.computeIfAbsent(group, _ -> new ArrayList<>()).add(record);
    }

    /** @param result receives the engine's verdict, before the responses are sent */
    void commit(Commit commit, Consumer<Errors> result) {
        commits.add(commit);
        commitResults.add(result);
    }

    void deleteOffset(Deletion deletion) {
        deletedOffsets.add(deletion);
    }

    void deleteGroup(String group) {
        deletedGroups.add(group);
    }

    /** Adds a task for {@link #finish}. It may add further ones. */
    void whenStored(Runnable task) {
        whenStored.add(task);
    }

    boolean hasChanges() {
        return !records.isEmpty() || !commits.isEmpty() || !deletedOffsets.isEmpty() || !deletedGroups.isEmpty();
    }

    WriteGroups toWrite(long fence) {
        List<GroupRecords> byGroup = records.entrySet().stream()
                .map(group -> new GroupRecords(group.getKey(), group.getValue()))
                .toList();
        return new WriteGroups(fence, byGroup, commits, deletedOffsets, deletedGroups);
    }

    void recordResults(List<TopicError> commitErrors) {
        for (int i = 0; i < commitErrors.size(); i++) {
            commitResults.get(i).accept(KafkaErrors.of(commitErrors.get(i)));
        }
    }

    void finish() {
        while (!whenStored.isEmpty()) {
            whenStored.remove().run();
        }
    }
}
