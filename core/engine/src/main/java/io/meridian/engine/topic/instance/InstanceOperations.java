// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.instance;

import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes {@link ConsumerInstance}s. They need no fence against a deposed leader: its late write can only move
 * a position back, and the consumer group decides whether an instance still has a partition.
 */
public final class InstanceOperations {
    /** An instance is removed if it has not been saved for this long. Changing it needs a feature level. */
    public static final long EXPIRY_MILLIS = 3_600_000;

    private InstanceOperations() {}

    /** Creates or replaces an instance. As for committed offsets, only growth can be refused. */
    @Replay.As(Replay.IGNORED)
    public record SaveInstance(ConsumerInstance instance) implements TopicOperation.Removal<Boolean> {
        @Override
        public Boolean run(TopicState state) {
            Optional<ConsumerInstance> old = new ReadInstance(instance.name()).run(state);
            if (state.isOverdrawn()
                    && sizeOf(instance) > old.map(SaveInstance::sizeOf).orElse(0)) {
                throw TopicError.POLICY_VIOLATION.because("the database has no memory for consumer instances");
            }
            state.tables()
                    .put(
                            RestTables.INSTANCES,
                            instance.name().key(),
                            new ConsumerInstance.Stored(instance, state.nowMillis()));
            RestExpiry.schedule(state);
            return old.isEmpty();
        }

        private static int sizeOf(ConsumerInstance instance) {
            return 1 + instance.topics().size() + instance.partitions();
        }
    }

    /** Removes an instance, and returns whether it existed. */
    @Replay.As(Replay.IGNORED)
    public record RemoveInstance(ConsumerInstance.Name name) implements TopicOperation.Removal<Boolean> {
        @Override
        public Boolean run(TopicState state) {
            return state.tables().remove(RestTables.INSTANCES, name.key());
        }
    }

    /** Reads one instance. */
    public record ReadInstance(ConsumerInstance.Name name) implements TopicOperation.Read<Optional<ConsumerInstance>> {
        @Override
        public Optional<ConsumerInstance> run(TopicState state) {
            return state.tables().find(RestTables.INSTANCES, name.key()).map(ConsumerInstance.Stored::instance);
        }
    }

    /** Reads all instances, ordered by group and name. The leader bounds their total size. */
    public record ReadInstances() implements TopicOperation.Read<List<ConsumerInstance>> {
        @Override
        public List<ConsumerInstance> run(TopicState state) {
            return state.tables()
                    .rows(RestTables.INSTANCES, Key.ROOT)
                    .map(row -> row.value().instance())
                    .toList();
        }
    }
}
