// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.TopicError.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a group coordinator reads and writes.
 *
 * <p>A coordinator first claims the groups, and then loads them. Each of its later operations carries the fencing token
 * of that claim, and fails with NOT_COORDINATOR after another claim. The token is a row like any other, so this also
 * holds after a move, a failover or a restore.
 */
public final class CoordinatorOperations {
    private static final int PAGE_BYTES = 256 << 10;

    private CoordinatorOperations() {}

    /**
     * Fences all earlier coordinators, and returns the new one's token. In a new leader epoch it removes all members:
     * one that has read lost records would commit its position, and its group would skip the records at those offsets.
     */
    @Replay.As(Replay.IGNORED)
    public record ClaimGroups() implements TopicOperation.Removal<Long> {
        @Override
        public Long run(TopicState state) {
            if (isInNewEpoch(state)) {
                removeMembers(state);
                state.tables().put(GroupTables.MEMBERS_EPOCH, Key.ROOT, (long)
                        state.totals().epoch());
            }
            long fence = state.nonceOf(state.nextNumber());
            new ConsumerGroups(state)
                    .changeTotals(totals -> totals.withFence(fence).writtenAt(state.nowMillis()));
            return fence;
        }
    }

    private static boolean isInNewEpoch(TopicState state) {
        return state.featureLevel() >= FeatureLevels.LEVEL_4
                && state.totals().epoch()
                        > state.tables()
                                .find(GroupTables.MEMBERS_EPOCH, Key.ROOT)
                                .orElse(0L);
    }

    /** Removes the members of all groups, which must then join again, and fetch their committed offsets. */
    public static void removeMembers(TopicState state) {
        ConsumerGroups groups = new ConsumerGroups(state);
        groups.from("")
                .filter(group -> group.value().members() > 0)
                .map(group -> group.key().firstText())
                .toList()
                .forEach(groups::removeRecords);
    }

    /** Records of one group, in the order in which they are replayed. */
    public record GroupRecords(String group, List<GroupRecord> records) {}

    /** Some groups, and the name with which the next page starts. */
    public record Page(List<GroupRecords> groups, Optional<String> next) {}

    /** Reads the groups from a name on. */
    public record LoadGroups(long fence, String from) implements TopicOperation.Read<Page> {
        @Override
        public Page run(TopicState state) {
            ConsumerGroups groups = fenced(state, fence);
            List<GroupRecords> page = new ArrayList<>();
            long bytes = 0;
            for (var each = groups.from(from).iterator(); each.hasNext(); ) {
                String name = each.next().key().firstText();
                if (bytes >= PAGE_BYTES) {
                    return new Page(page, Optional.of(name));
                }
                List<GroupRecord> records = groups.recordsOf(name).toList();
                page.add(new GroupRecords(name, records));
                bytes += name.length()
                        + records.stream().mapToLong(GroupRecord::bytes).sum();
            }
            return new Page(page, Optional.empty());
        }
    }

    /** Changes whenever a topic is created, grown or deleted: between two deletions, partitions are only added. */
    public record TopicsVersion(long deletedTopics, int partitions) {}

    /** Checks that a coordinator is still the current one. */
    public record ConfirmClaim(long fence) implements TopicOperation.Read<TopicsVersion> {
        @Override
        public TopicsVersion run(TopicState state) {
            return new TopicsVersion(
                    fenced(state, fence).totals().deletedTopics(),
                    state.totals().partitions());
        }
    }

    /** Asks for room for a new member in each of these groups, and creates those that do not exist. */
    @Replay.As(Replay.IGNORED)
    public record AdmitMembers(long fence, List<String> groups)
            implements TopicOperation.Removal<List<Optional<Refusal>>> {
        @Override
        public List<Optional<Refusal>> run(TopicState state) {
            ConsumerGroups all = fenced(state, fence);
            return groups.stream()
                    .map(group -> refusalOf(state, () -> all.admit(group)))
                    .toList();
        }
    }

    /** An offset that the coordinator has accepted from a member, or from the producer of a transaction. */
    public record Commit(
            String group,
            String topic,
            int partition,
            CommittedOffset offset,
            Optional<PendingOffsets.Transaction> transaction) {
        private void apply(TopicState state) {
            Topic found = state.topics().require(Topic.Ref.of(topic));
            var _ = state.log(found, partition);
            CommittedOffsets offsets = new CommittedOffsets(state);
            offsets.admit(group, found, partition, offset);
            if (transaction.isEmpty()) {
                offsets.commit(group, found, partition, offset);
            } else {
                PendingOffsets.of(state)
                        .orElseThrow(() -> TopicError.INVALID_PRODUCER_ID_MAPPING.because("unknown transactional id"))
                        .add(state, transaction.get(), group, found, partition, offset);
            }
        }
    }

    /** A committed offset that is to be deleted. */
    public record Deletion(String group, String topic, int partition) {
        private void apply(TopicState state) {
            state.topics()
                    .find(topic)
                    .ifPresent(found -> new CommittedOffsets(state).removeAll(group, found.keyOf(partition)));
        }
    }

    /** Stores a coordinator's changes, in the order of these components. The result has an error for each commit. */
    @Replay.As(Replay.IGNORED)
    public record WriteGroups(
            long fence,
            List<GroupRecords> records,
            List<Commit> commits,
            List<Deletion> deletedOffsets,
            List<String> deletedGroups)
            implements TopicOperation.Removal<List<TopicError>> {
        @Override
        public List<TopicError> run(TopicState state) {
            ConsumerGroups groups = fenced(state, fence);
            long recordBytes = groups.totals().recordBytes();
            groups.changeTotals(totals -> totals.writtenAt(state.nowMillis()));
            records.forEach(some -> some.records().forEach(record -> groups.store(some.group(), record)));
            if (groups.totals().recordBytes() > recordBytes) {
                groups.requireRecordBytesBelow(2 * ConsumerGroups.RECORD_BYTES_MAX);
            }
            List<TopicError> errors = commits.stream()
                    .map(commit -> refusalOf(state, () -> commit.apply(state))
                            .map(Refusal::error)
                            .orElse(TopicError.NONE))
                    .toList();
            deletedOffsets.forEach(deletion -> deletion.apply(state));
            deletedGroups.forEach(groups::delete);
            return errors;
        }
    }

    private static ConsumerGroups fenced(TopicState state, long fence) {
        ConsumerGroups groups = new ConsumerGroups(state);
        if (groups.totals().fence() != fence || isInNewEpoch(state)) {
            throw TopicError.NOT_COORDINATOR.because("the consumer groups have changed since they were loaded");
        }
        return groups;
    }

    private static Optional<Refusal> refusalOf(TopicState state, Runnable part) {
        return state.attempt(
                () -> {
                    part.run();
                    return Optional.<Refusal>empty();
                },
                Optional::of);
    }
}
