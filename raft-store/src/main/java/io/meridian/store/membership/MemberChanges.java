// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.proto.JoinRequest;
import io.meridian.proto.JoinResponse.MemberStatus;
import io.meridian.store.common.Membership;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.transport.PeerRegions;
import io.meridian.store.transport.PeerTransport;
import io.meridian.time.NodeClock;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a group towards its desired members on the leader, one {@link MemberStep} at a time.
 *
 * <p>Any leader resumes from the log and the topology, so a leader change only delays the process. Thread-safe.
 */
public final class MemberChanges {
    private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);
    /** A replica that has sent no join request for this long is either down or has joined. */
    private static final long ASKED_NANOS = 5_000_000_000L;
    /** The delay after a failed step. */
    private static final long PAUSE_NANOS = 1_000_000_000;

    /** A replica that has sent a join request. */
    private record Requester(PeerId replica, long epoch, long askedNanos) {}

    private final String group;
    private final NodeClock nodeClock;
    private final RaftMember raft;
    private final RaftConfiguration configuration;
    private final ReplicaFolder folder;
    private final BooleanSupplier isLeading;
    private final BooleanSupplier hasDamagedValues;
    private final Predicate<String> isNeededByQuorum;
    private final IntSupplier featureLevel;
    private final Predicate<String> transferLeadership;
    private final Runnable proposeNoop;
    private final SegmentGuard segments;
    private final PeerRegions regions;
    private final Map<String, Requester> requesters = new ConcurrentHashMap<>();
    private final AtomicBoolean isChanging = new AtomicBoolean();
    // The replicas being added. They are not voters yet, although JRaft lists them immediately; if this leader dies, no
    // one else may know of them. They therefore stay here after a failed change, for as long as this node believes that
    // it leads.
    private volatile List<PeerId> joining = List.of();
    private volatile long failedNanos;

    /**
     * @param hasDamagedValues whether damaged cold values keep new replicas from joining
     * @param transferLeadership transfers leadership to the named node and returns whether it succeeded; may block for
     *     seconds
     * @param proposeNoop appends a harmless entry to the log
     */
    MemberChanges(
            RaftMember raft,
            ReplicaFolder folder,
            BooleanSupplier isLeading,
            BooleanSupplier hasDamagedValues,
            Predicate<String> isNeededByQuorum,
            IntSupplier featureLevel,
            Predicate<String> transferLeadership,
            Runnable proposeNoop,
            SegmentGuard segments,
            PeerRegions regions,
            NodeClock nodeClock) {
        this.regions = regions;
        this.segments = segments;
        this.proposeNoop = proposeNoop;
        this.group = raft.configuration().desired().group();
        this.raft = raft;
        this.configuration = raft.configuration();
        this.folder = folder;
        this.isLeading = isLeading;
        this.hasDamagedValues = hasDamagedValues;
        this.isNeededByQuorum = isNeededByQuorum;
        this.featureLevel = featureLevel;
        this.transferLeadership = transferLeadership;
        this.nodeClock = nodeClock;
        this.failedNanos = nodeClock.nanos() - PAUSE_NANOS;
    }

    /** Records the directory id in a join request, and returns the replica's membership status. */
    public MemberStatus statusOf(JoinRequest request) {
        Membership wanted = configuration.desired();
        if (request.getEpoch() != folder.epoch() || request.getVersion() > wanted.version()) {
            return MemberStatus.MEMBER_UNKNOWN;
        }
        String node = request.getHello().getFromNode();
        PeerId replica = PeerTransport.peerId(node, request.getDirectoryId());
        requesters.put(node, new Requester(replica, request.getEpoch(), nodeClock.nanos()));
        raft.heardJoinRequest(replica);
        if (!isLeading.getAsBoolean()) {
            return MemberStatus.MEMBER_UNKNOWN;
        }
        if (!wanted.voters().contains(node)) {
            return configuration.learners().contains(replica)
                    ? MemberStatus.MEMBER_JOINED
                    : MemberStatus.MEMBER_JOINING;
        }
        Optional<PeerId> voter = configuration.voterOn(node);
        if (joining.contains(replica) || voter.isEmpty()) {
            return request.getDirectoryId() == 0 ? MemberStatus.MEMBER_NEEDS_DIRECTORY_ID : MemberStatus.MEMBER_JOINING;
        }
        return voter.get().equals(replica) ? MemberStatus.MEMBER_JOINED : MemberStatus.MEMBER_LOST;
    }

    /** Whether a replica is being added: Raft already lists it as a voter, but the next leader may not. */
    boolean isJoining(PeerId replica) {
        return isChanging.get() && joining.contains(replica);
    }

    /** The replica on a node that has recently sent a join request. */
    Optional<PeerId> requesterOn(String node) {
        return Optional.ofNullable(requesters.get(node))
                .filter(one -> one.epoch() == folder.epoch() && nodeClock.nanos() - one.askedNanos() < ASKED_NANOS)
                .map(Requester::replica);
    }

    /**
     * Starts the next step unless one is in progress. Call it on every tick, after refreshing the Raft configuration.
     */
    void tick() {
        List<PeerId> newcomers = joining;
        Optional<PeerId> unwanted = newcomers.stream()
                .filter(newcomer -> !configuration.desired().voters().contains(newcomer.getIp()))
                .findFirst();
        if (!isChanging.get()) {
            raft.shun(null);
        }
        if (!isLeading.getAsBoolean()) {
            joining = List.of();
        } else if (isChanging.get() && unwanted.isPresent()) {
            // JRaft waits for a voter to catch up for as long as it responds, even with a full disk.
            raft.shun(unwanted.get());
        } else if (isChanging.get()
                && !newcomers.isEmpty()
                && newcomers.stream().allMatch(raft::hasAllEntries)) {
            // JRaft notices a catch-up only on a reply to entries, and misses a reply that arrives before it starts
            // waiting.
            proposeNoop.run();
        } else if (!isChanging.get() && nodeClock.nanos() - failedNanos > PAUSE_NANOS) {
            requesters.keySet().removeIf(node -> requesterOn(node).isEmpty());
            // Keeps the answers current for the next report.
            var _ = segments.awaitedForDeparture();
            if (!requesters.isEmpty() || !matchesDesired()) {
                start(next());
            }
        }
    }

    private boolean matchesDesired() {
        Membership wanted = configuration.desired();
        return configuration.voters().size() == wanted.voters().size()
                && configuration.voters().stream()
                        .allMatch(voter -> wanted.voters().contains(voter.getIp()))
                && configuration.learners().stream().allMatch(learner -> wanted.includes(learner.getIp()));
    }

    /** Once a node has departed, the rest of its region may be too few to close their quorum. */
    private Optional<String> awaitedQuorum() {
        return configuration.desired().departing().stream()
                .filter(isNeededByQuorum)
                .findFirst()
                .map(node -> "waiting until the quorum of its region goes on without node " + node);
    }

    private MemberStep next() {
        Map<String, PeerId> request = new HashMap<>();
        requesters.keySet().forEach(node -> requesterOn(node).ifPresent(replica -> request.put(node, replica)));
        try {
            MemberStep step = MemberStep.next(
                    configuration.desired(),
                    new MemberStep.LeaderView(
                            raft.self(),
                            configuration.voters(),
                            configuration.learners(),
                            request,
                            raft.get().listAlivePeers(),
                            segments::awaitedForRemoval,
                            regions::areTogether,
                            featureLevel.getAsInt()));
            return step instanceof MemberStep.None
                            || step instanceof MemberStep.Wait
                            || !hasDamagedValues.getAsBoolean()
                    ? step
                    : new MemberStep.Wait("waiting until its damaged cold values are overwritten, deleted or declared "
                            + "lost, which needs all new nodes to be up");
        } catch (IllegalStateException noAnswer) {
            return new MemberStep.Wait("waiting for a leader that answers");
        }
    }

    /** What keeps the group from reaching its desired members, for the operator; empty if nothing does. */
    String pendingReason() {
        // Read before the members: JRaft lists the new ones while the change can still fail.
        boolean wasChanging = isChanging.get();
        List<PeerId> newcomers = joining;
        if (wasChanging && !newcomers.isEmpty()) {
            return newcomers.stream().map(this::progress).collect(Collectors.joining("; "));
        }
        return switch (next()) {
            case MemberStep.Wait wait -> wait.reason();
            case MemberStep.None _
            when !wasChanging && !isChanging.get() && raft.hasCommittedVoters() ->
                segments.awaitedForDeparture().or(this::awaitedQuorum).orElse("");
            default -> "changing its members";
        };
    }

    /** How much of the log a joining voter has, for the operator. */
    String progress(PeerId newcomer) {
        long held = raft.acknowledgedIndex(newcomer);
        return held == 0
                ? "node " + newcomer.getIp() + " is receiving a copy"
                : "node " + newcomer.getIp() + " has " + held + " of " + Math.max(held, raft.committedIndex())
                        + " entries";
    }

    /** Starts a step unless another is in progress; JRaft allows one at a time. */
    void start(MemberStep step) {
        Node node = raft.get();
        switch (step) {
            case MemberStep.AddLearners(List<PeerId> replicas) ->
                change("adds the learners " + replicas, () -> node.addLearners(replicas, this::changed));
            case MemberStep.RemoveLearners(List<PeerId> replicas) ->
                change("removes the learners " + replicas, () -> node.removeLearners(replicas, this::changed));
            case MemberStep.ChangeVoters voters ->
                change(voters.describe(), () -> {
                    joining = voters.newcomers();
                    raft.changeVoters(voters.newcomers(), voters.leaving(), this::changed);
                });
            case MemberStep.TransferLeadership(List<String> nodes) -> transferLeadership(nodes);
            case MemberStep.Wait _, MemberStep.None _ -> {}
        }
    }

    private void transferLeadership(List<String> nodes) {
        String next = Collections.max(
                nodes, Comparator.comparingLong(node -> raft.acknowledgedIndex(configuration.replicaOn(node))));
        change(
                "transfers leadership to node " + next + ", which remains a voter",
                () -> Thread.ofPlatform()
                        .daemon()
                        .name("meridian-store-transfer")
                        .start(() -> {
                            Status status = new Status(-1, "node %s has not taken over", next);
                            try {
                                status = transferLeadership.test(next) ? Status.OK() : status;
                            } finally {
                                changed(status);
                            }
                        }));
    }

    private void change(String what, Runnable begin) {
        if (!isChanging.compareAndSet(false, true)) {
            return;
        }
        joining = List.of();
        configuration.changeBegins();
        LOG.info("group {} {}", group, what);
        try {
            begin.run();
        } catch (IllegalArgumentException | IllegalStateException changedMeanwhile) {
            changed(new Status(-1, "%s", String.valueOf(changedMeanwhile.getMessage())));
        }
    }

    private void changed(Status status) {
        if (status.isOk()) {
            var _ = raft.refreshConfiguration();
            joining = List.of();
        } else {
            failedNanos = nodeClock.nanos();
            LOG.warn("group {} keeps its members for now: {}", group, status.getErrorMsg());
        }
        configuration.changeEnded(raft.lastEntry().getIndex());
        isChanging.set(false);
    }
}
