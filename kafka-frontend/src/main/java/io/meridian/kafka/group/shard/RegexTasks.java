// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.coordinator.common.runtime.CoordinatorExecutor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * The shard's background tasks, which resolve a group's regular expressions to topics.
 *
 * <p>Only topics that a member may describe can match, and only the member's own node knows its rights. A task
 * therefore waits until that node, prompted by a heartbeat's response, has sent them.
 */
final class RegexTasks implements CoordinatorExecutor<CoordinatorRecord> {
    /** The shard's key of a task is its group's name and this. */
    private static final String KEY_SUFFIX = "-regex";

    private final Map<String, Supplier<CoordinatorResult<Void, CoordinatorRecord>>> waiting = new HashMap<>();
    private Set<String> allowed = Set.of();

    Authorizer authorizer() {
        return new TopicAuthorizer(topic -> allowed.contains(topic));
    }

    @Override
    public <R> boolean schedule(String key, TaskRunnable<R> task, TaskOperation<CoordinatorRecord, R> operation) {
        return waiting.putIfAbsent(key, () -> operation.onComplete(resultOf(task), null)) == null;
    }

    private static <R> R resultOf(TaskRunnable<R> task) {
        try {
            return task.run();
        } catch (Throwable failed) {
            throw new IllegalStateException("regular expressions cannot be resolved", failed);
        }
    }

    @Override
    public boolean isScheduled(String key) {
        return waiting.containsKey(key);
    }

    @Override
    public void cancel(String key) {
        waiting.remove(key);
    }

    boolean isWaiting(String group) {
        return isScheduled(group + KEY_SUFFIX);
    }

    void forget(String group) {
        cancel(group + KEY_SUFFIX);
    }

    /** Runs a group's task, unless a topic is newer than the rights. The next heartbeat then asks for them again. */
    Optional<CoordinatorResult<Void, CoordinatorRecord>> run(
            String group, ShardRequest.TopicAccess access, TopicsImage topics) {
        Set<String> decided = new HashSet<>(access.allowed());
        decided.addAll(access.denied());
        if (!decided.containsAll(topics.topicNames())) {
            return Optional.empty();
        }
        allowed = new HashSet<>(access.allowed());
        try {
            return Optional.ofNullable(waiting.remove(group + KEY_SUFFIX)).map(Supplier::get);
        } finally {
            allowed = Set.of();
        }
    }
}
