// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.topic.instance.ConsumerInstance;
import io.meridian.engine.topic.instance.ConsumerInstance.Name;
import io.meridian.engine.topic.instance.ConsumerInstance.Settings;
import java.util.List;
import java.util.Optional;

/**
 * What the node that serves a client asks of the leader.
 *
 * <p>To consume, it calls {@link Poll} for the positions, reads records from its own replica, and calls {@link Claim},
 * so that no concurrent call returns the same records. It then responds, and reports with {@link Settle} whether the
 * response was sent. Only that moves the positions, so whatever fails before it, the records are returned again. If
 * the connection is then reset, {@link Rewind} moves them back.
 *
 * <p>A response can also be lost unnoticed. For a client that asks for it, the node therefore claims and settles no
 * records, and only the client's commits move the positions past them.
 */
public final class InstanceCalls {
    private InstanceCalls() {}

    /** The records of a partition from a position up to the offset that follows them, as read in a leader epoch. */
    public record Advance(PartitionOffset from, long nextOffset, int leaderEpoch) {}

    /**
     * Creates an instance unless it exists, and returns the positions from which it may read now.
     *
     * @param hasBadPosition whether the last read has found a position out of range, or its topic deleted
     * @param followsCommits whether positions that are behind the group's committed offsets move up to them
     */
    public record Poll(
            Name name, Settings settings, List<String> topics, boolean hasBadPosition, boolean followsCommits)
            implements InstanceCall<List<PartitionOffset>> {
        @Override
        public List<PartitionOffset> run(DatabaseInstances instances) {
            return instances
                    .open(name, settings)
                    .call(instance -> instance.poll(topics, hasBadPosition, followsCommits));
        }
    }

    /** Reserves records for one response. Fails if a position has moved or another response is being sent. */
    public record Claim(Name name, long id, List<Advance> advances) implements InstanceCall<Boolean> {
        @Override
        public Boolean run(DatabaseInstances instances) {
            return instances
                    .find(name)
                    .map(found -> found.call(instance -> instance.claim(id, advances)))
                    .orElse(false);
        }
    }

    /**
     * Ends a claim. It needs no memory of the claim, so a new leader accepts it too.
     *
     * @param delivered empty if the response was not sent
     */
    public record Settle(Name name, long id, List<Advance> delivered) implements InstanceCall<Boolean> {
        @Override
        public Boolean run(DatabaseInstances instances) {
            return instances
                    .find(name)
                    .map(found -> found.call(instance -> instance.settle(id, delivered)))
                    .orElse(false);
        }
    }

    /** Moves the positions back to the records of a settled response that has probably not arrived. */
    public record Rewind(Name name, List<Advance> lost) implements InstanceCall<Boolean> {
        @Override
        public Boolean run(DatabaseInstances instances) {
            instances.find(name).ifPresent(found -> found.run(instance -> instance.rewind(lost)));
            return true;
        }
    }

    /** Returns the positions after all that the instance has returned. */
    public record ReadPositions(Name name) implements InstanceCall<List<PartitionOffset>> {
        @Override
        public List<PartitionOffset> run(DatabaseInstances instances) {
            return instances.require(name).call(Instance::settledPositions);
        }
    }

    /**
     * Commits offsets, or returns false if they would skip the records of a lost response. As in Kafka, an instance
     * that does not exist may commit only while its group has no members.
     */
    public record Commit(Name name, List<PartitionOffset> offsets) implements InstanceCall<Boolean> {
        @Override
        public Boolean run(DatabaseInstances instances) {
            Optional<InstanceRunner> found = instances.find(name);
            if (found.isPresent()) {
                return found.get().call(instance -> instance.commit(offsets));
            }
            instances.memberFor(name).commitAsNonMember(offsets);
            return true;
        }
    }

    /** Makes an instance leave its group. */
    public record Delete(Name name) implements InstanceCall<Boolean> {
        @Override
        public Boolean run(DatabaseInstances instances) {
            instances.require(name).run(Instance::delete);
            return true;
        }
    }

    /** Lists the instances. */
    public record ListAll() implements InstanceCall<List<ConsumerInstance>> {
        @Override
        public List<ConsumerInstance> run(DatabaseInstances instances) {
            return instances.list();
        }
    }
}
