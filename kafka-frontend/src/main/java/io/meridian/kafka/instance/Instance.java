// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.CommandException;
import io.meridian.engine.topic.ReadBounds;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.instance.ConsumerInstance;
import io.meridian.engine.topic.instance.InstanceOperations;
import io.meridian.engine.topic.instance.InstanceOperations.ReadInstance;
import io.meridian.engine.topic.instance.InstanceOperations.RemoveInstance;
import io.meridian.engine.topic.instance.InstanceOperations.SaveInstance;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.instance.InstanceCalls.Advance;
import io.meridian.kafka.leader.Leadership;
import io.meridian.time.NodeClock;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;

/**
 * One consumer instance on the leader: its membership, its positions and its commits. For one thread at a time; blocks.
 *
 * <p>A position only passes records whose response has been sent, and only positions are committed automatically. If
 * positions are lost, the instance continues from the committed offsets, and so returns records again but skips none.
 */
final class Instance {
    private static final long HEARTBEAT_MILLIS = 5_000;

    /** A client that is consuming learns of new partitions sooner. */
    private static final long POLL_HEARTBEAT_MILLIS = 1_000;

    private static final long REBALANCE_HEARTBEAT_MILLIS = 150;

    /** How long a revoked partition is kept for a client that commits explicitly and has not done so yet. */
    private static final long COMMIT_GRACE_MILLIS = 10_000;

    private static final long POLL_CLAIM_WAIT_MILLIS = 1_000;
    private static final long SAVE_MILLIS_MAX = InstanceOperations.EXPIRY_MILLIS / 4;

    /** Estimates of the heap for an instance with its thread, and for a topic or a partition of it. */
    private static final long INSTANCE_BYTES = 8 << 10;

    private static final long ITEM_BYTES = 512;

    private final NodeClock clock;
    private final Leadership leadership;
    private final ConsumerInstance.Name name;
    private final ConsumerInstance.Settings settings;
    private final GroupMember member;
    private final PendingClaim claim;
    private final Host host;
    private final Positions positions;
    private final StartOffsets startOffsets;

    /** Partitions that the group wants back. No more records are returned from them. */
    private Set<PartitionRef> revoked = Set.of();

    private List<String> topics;
    private ConsumerInstance saved;

    /** A partition that cannot be read, because it has no valid offset and the policy forbids a reset. */
    private Optional<PartitionOffset> withoutOffset = Optional.empty();

    /** The database's leader epoch when it was last read, or -1. */
    private int leaderEpoch = -1;

    private boolean wantsMembership = true;

    private boolean isHeartbeatDue = true;
    private boolean hasEnded;

    /** When these things last happened, by {@link #nowMillis}. */
    private long calledMillis;

    private long autoCommittedMillis = calledMillis;
    private long savedMillis = calledMillis - SAVE_MILLIS_MAX;
    private long heartbeatMillis = calledMillis - HEARTBEAT_MILLIS;
    private long revokedMillis;

    /** What an instance needs of the node. */
    interface Host {
        /** Throws POLICY_VIOLATION if the instance may not grow to this size. */
        void resize(long heapBytes);

        void onGroupChanged();
    }

    Instance(Leadership leadership, ConsumerInstance saved, GroupMember member, PendingClaim claim, Host host) {
        this.clock = leadership.clock();
        this.calledMillis = nowMillis();
        this.leadership = leadership;
        this.name = saved.name();
        this.settings = saved.settings();
        this.member = member;
        this.claim = claim;
        this.host = host;
        this.positions = new Positions(saved.assigned());
        this.startOffsets = new StartOffsets(leadership, name.group(), settings.offsetReset());
        this.topics = saved.topics();
        this.saved = saved;
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos());
    }

    long heapBytes() {
        return heapBytesOf(topics.size() + positions.partitions().size());
    }

    private static long heapBytesOf(int items) {
        return INSTANCE_BYTES + items * ITEM_BYTES;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void onCall() {
        calledMillis = nowMillis();
    }

    // ---------------------------------------------------------------- calls

    /** See {@link InstanceCalls.Poll}. */
    List<PartitionOffset> poll(List<String> wanted, boolean hasBadPosition, boolean followsCommits) {
        awaitClaim(POLL_CLAIM_WAIT_MILLIS);
        if (claim.isPending()) {
            return List.of();
        }
        try {
            subscribe(wanted);
            boolean isWaiting = positions.known().isEmpty() || hasBadPosition;
            if (isHeartbeatDue
                    || !member.hasJoined()
                    || !revoked.isEmpty()
                    || nowMillis() - heartbeatMillis
                            >= (isWaiting ? REBALANCE_HEARTBEAT_MILLIS : POLL_HEARTBEAT_MILLIS)) {
                reconcile(true);
            }
        } catch (ApiException | CommandException refused) {
            if (saved.topics().isEmpty() && !member.hasJoined()) {
                // A refused first call must not leave an instance behind.
                hasEnded = true;
            }
            throw refused;
        }
        if (followsCommits) {
            // Never back: a position is ahead of the commits once it has passed aborted records.
            startOffsets.committedOr(positions.known()).stream()
                    .filter(positions::isBefore)
                    .forEach(positions::seek);
        }
        if (hasBadPosition) {
            seek(startOffsets.inRange(positions.known()));
            save();
        }
        if (settings.isAutoCommit() && nowMillis() - autoCommittedMillis >= settings.autoCommitMillis()) {
            autoCommit();
        }
        withoutOffset.ifPresent(bad -> {
            isHeartbeatDue = true;
            throw Errors.OFFSET_OUT_OF_RANGE.exception("the group has no valid offset for partition " + bad.partition()
                    + " of topic " + bad.topic().name() + ", and Kafka-Auto-Offset-Reset is none");
        });
        Set<String> subscribed = Set.copyOf(topics);
        return positions.known().stream()
                .filter(position -> subscribed.contains(position.topic().name()) && !revoked.contains(position.ref()))
                .toList();
    }

    private void subscribe(List<String> wanted) {
        if (!wanted.equals(topics)) {
            host.resize(heapBytesOf(wanted.size() + positions.partitions().size()));
            topics = wanted;
            isHeartbeatDue = true;
        }
    }

    boolean claim(long id, List<Advance> advances) {
        return advances.stream()
                        .allMatch(advance -> positions.isAt(advance.from())
                                && !revoked.contains(advance.from().ref()))
                && advances.stream().allMatch(this::isOfCurrentEpoch)
                && claim.tryBegin(id);
    }

    boolean settle(long id, List<Advance> delivered) {
        delivered.stream().filter(this::isOfCurrentEpoch).forEach(positions::advance);
        claim.end(id);
        save();
        return true;
    }

    /** Records of another leader epoch may come from a copy that has diverged, and must not move a position. */
    private boolean isOfCurrentEpoch(Advance advance) {
        if (advance.leaderEpoch() != leaderEpoch) {
            ReadBounds.Wanted partition = new ReadBounds.Wanted(
                    advance.from().topic().name(), advance.from().partition());
            leaderEpoch = leadership
                    .run(new ReadBounds(List.of(partition)))
                    .getFirst()
                    .epoch();
        }
        return advance.leaderEpoch() == leaderEpoch;
    }

    void rewind(List<Advance> lost) {
        positions.rewind(lost);
        save();
    }

    List<PartitionOffset> settledPositions() {
        awaitClaim(PendingClaim.EXPIRY_MILLIS);
        requireMembership();
        return positions.known();
    }

    /** See {@link InstanceCalls.Commit}. The client may also name partitions that the instance does not have. */
    boolean commit(List<PartitionOffset> offsets) {
        awaitClaim(POLL_CLAIM_WAIT_MILLIS);
        requireMembership();
        if (positions.skipsLostRecords(offsets)) {
            return false;
        }
        commitAsMember(offsets);
        return true;
    }

    private void requireMembership() {
        if (!member.hasJoined()) {
            reconcile(true);
        }
    }

    void delete() {
        awaitClaim(PendingClaim.EXPIRY_MILLIS);
        boolean mustCommit = settings.isAutoCommit() && !positions.uncommitted().isEmpty();
        if (mustCommit && !member.hasJoined()) {
            reconcile(false);
        }
        if (mustCommit && member.hasJoined()) {
            autoCommit();
        }
        member.leave();
        var _ = leadership.run(new RemoveInstance(name));
        hasEnded = true;
        host.onGroupChanged();
    }

    private void awaitClaim(long timeoutMillis) {
        claim.await(timeoutMillis);
        requireCurrent();
    }

    /**
     * Ends the instance unless its row is as this node has left it. Another node may have led the database for a
     * moment, or a restore or a failover may have replaced the row. The repeated call then loads it again.
     */
    private void requireCurrent() {
        boolean isNew = saved.topics().isEmpty();
        hasEnded = hasEnded
                || !leadership.isCurrent()
                || !leadership.run(new ReadInstance(name)).map(saved::equals).orElse(isNew);
        if (hasEnded) {
            throw Errors.NOT_COORDINATOR.exception("the consumer instance has stopped on this node");
        }
    }

    /** Does what is due without a call, and returns whether a rebalance is in progress. */
    boolean tick(boolean hasGroupChanged) {
        isHeartbeatDue |= hasGroupChanged;
        if (nowMillis() - calledMillis >= settings.sessionMillis() && !claim.isPending()) {
            delete();
            return false;
        }
        boolean isRebalancing = wantsMembership && (isHeartbeatDue || !revoked.isEmpty());
        if (wantsMembership
                && nowMillis() - heartbeatMillis >= (isRebalancing ? REBALANCE_HEARTBEAT_MILLIS : HEARTBEAT_MILLIS)) {
            requireCurrent();
            reconcile(false);
        }
        return isRebalancing;
    }

    // ---------------------------------------------------------------- membership

    /**
     * Sends a heartbeat, and adopts the assignment.
     *
     * @param isCalled whether a call waits for it, so that the client is done with the records that it has
     */
    private void reconcile(boolean isCalled) {
        heartbeatMillis = nowMillis();
        isHeartbeatDue = false;
        int epoch = member.epoch();
        boolean hasReleased = false;
        while (member.hasJoined() || prepareJoin(isCalled)) {
            Optional<Map<Topic.Id, List<Integer>>> assignment = member.heartbeat(topics, positions.partitions());
            if (assignment.isEmpty()) {
                continue;
            }
            adopt(assignment.get());
            boolean mustAcknowledge = releaseRevoked(isCalled);
            seek(startOffsets.ofNew(positions.unknown()));
            // Before the next heartbeat gives partitions up, so that the next leader does not read from them.
            save();
            if (!mustAcknowledge) {
                break;
            }
            hasReleased = true;
        }
        if (hasReleased || member.epoch() != epoch) {
            host.onGroupChanged();
        }
    }

    /** Returns whether to join. An instance that its group has dropped takes no partitions until it is called. */
    private boolean prepareJoin(boolean isCalled) {
        boolean isMember = member.takeOver();
        if (!isMember) {
            // Other members may have consumed the partitions since.
            positions.partitions().clear();
            revoked = Set.of();
            // Before the join, or the next leader would trust the old positions.
            if (!saved.assigned().isEmpty()) {
                save();
            }
        }
        wantsMembership = isMember || isCalled;
        return wantsMembership;
    }

    private void adopt(Map<Topic.Id, List<Integer>> assignment) {
        Map<Topic.Id, Topic.Ref> refs = new HashMap<>();
        positions.partitions().forEach(partition -> refs.put(partition.topic().id(), partition.topic()));
        if (!refs.keySet().containsAll(assignment.keySet())) {
            existing(assignment.keySet().stream().map(Topic.Ref::of).toList())
                    .forEach(topic -> refs.put(topic.id(), topic));
        }
        Set<PartitionRef> assigned = new LinkedHashSet<>();
        refs.forEach((id, topic) -> assignment
                .getOrDefault(id, List.of())
                .forEach(partition -> assigned.add(new PartitionRef(topic, partition))));
        if (revoked.isEmpty()) {
            revokedMillis = nowMillis();
        }
        revoked = positions.partitions().stream()
                .filter(partition -> !assigned.contains(partition))
                .collect(Collectors.toSet());
        try {
            host.resize(heapBytesOf(topics.size() + assigned.size() + revoked.size()));
        } catch (PolicyViolationException tooLarge) {
            // The group must not wait for partitions that nobody reads.
            wantsMembership = false;
            member.leave();
            throw tooLarge;
        }
        assigned.forEach(positions::add);
    }

    /** Gives up the revoked partitions if that duplicates no work, and returns whether it did. */
    private boolean releaseRevoked(boolean isCalled) {
        if (revoked.isEmpty() || claim.isPending()) {
            return false;
        }
        if (settings.isAutoCommit()) {
            autoCommit();
        } else if (!isCalled
                && nowMillis() - revokedMillis < COMMIT_GRACE_MILLIS
                && positions.uncommitted().stream().anyMatch(position -> revoked.contains(position.ref()))) {
            return false;
        }
        positions.partitions().removeAll(revoked);
        revoked = Set.of();
        return true;
    }

    // ---------------------------------------------------------------- positions

    private void seek(StartOffsets.Found found) {
        commitAsMember(found.latest());
        Stream.concat(found.others().stream(), found.latest().stream())
                .filter(position -> !positions.isAt(position))
                .forEach(positions::seek);
        found.refused().forEach(position -> positions.seek(position.at(ConsumerInstance.Position.UNKNOWN)));
        withoutOffset = found.refused().stream().findFirst();
    }

    private void autoCommit() {
        try {
            commitAsMember(positions.uncommitted());
        } catch (PolicyViolationException _) {
            // The database has no room for more offsets. That must neither stop the consumer nor block a rebalance.
        }
        autoCommittedMillis = nowMillis();
    }

    private void commitAsMember(List<PartitionOffset> offsets) {
        // A commit names its topic, which may have been deleted and created again.
        Set<Topic.Ref> existing = existing(offsets.stream()
                .map(PartitionOffset::topic)
                .filter(Topic.Ref::hasId)
                .distinct()
                .toList());
        List<PartitionOffset> current = offsets.stream()
                .filter(each -> !each.topic().hasId() || existing.contains(each.topic()))
                .toList();
        if (!current.isEmpty()) {
            member.commit(current);
            positions.onCommitted(current);
        }
    }

    /** Those of the topics that exist, with name and id. */
    private Set<Topic.Ref> existing(List<Topic.Ref> wanted) {
        return wanted.isEmpty()
                ? Set.of()
                : leadership.run(new ReadTopics(Optional.of(wanted))).topics().stream()
                        .map(topic -> new Topic.Ref(topic.name(), topic.id()))
                        .collect(Collectors.toSet());
    }

    /** Stores the instance if it has changed, and often enough that it does not expire. */
    private void save() {
        ConsumerInstance current = new ConsumerInstance(name, settings, topics, positions.toAssigned());
        if (!current.equals(saved) || nowMillis() - savedMillis >= SAVE_MILLIS_MAX) {
            var _ = leadership.run(new SaveInstance(current));
            saved = current;
            savedMillis = nowMillis();
        }
    }
}
