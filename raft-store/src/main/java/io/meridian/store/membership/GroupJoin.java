// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.meridian.proto.JoinRequest;
import io.meridian.proto.JoinResponse;
import io.meridian.proto.JoinResponse.MemberStatus;
import io.meridian.store.common.Membership;
import io.meridian.store.common.StoreContext;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.transport.PeerRegions;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a replica to its group: as an initial voter through {@link Bootstrap}, otherwise by asking the leader.
 *
 * <p>A voter that lost its disk returns with a different replica id, and a node that remembers the old one reports
 * that. The voter may have forgotten a vote or an acknowledged entry, so the group must not count on it (Raft §5.4). It
 * takes a new directory id and keeps asking the leader to admit it, until an operator replaces the lost voter; see
 * {@link Replacements}.
 *
 * <p>Any other replica whose role differs from the topology's asks the leader in the same way.
 */
public final class GroupJoin {
    private static final Logger LOG = LoggerFactory.getLogger(GroupJoin.class);
    /** A replica that is staler than this may not be receiving entries at all. */
    private static final long STALE_NANOS = 3_000_000_000L;

    private final PeerIdentity self;
    private final PeerRegions regions;
    private final JoinClient joinClient;
    private final Bootstrap bootstrap;
    private final String group;
    private final RaftConfiguration configuration;
    private final Freshness freshness;
    private final ReplicaFolder folder;
    private final Consumer<String> whenReplaced;
    // The last answer of each node.
    private final Map<String, JoinResponse> answers = new ConcurrentHashMap<>();
    private volatile boolean hasJoined;
    private volatile boolean isLockedOut;
    private volatile boolean mustTakeDirectoryId;
    private volatile String leader = "";
    // Round-robin position among the nodes that should not vote. Tick thread only.
    private int nextNode;

    /**
     * @param whenReplaced receives a message for the operator when the group has replaced this replica with another
     *     on this node
     */
    GroupJoin(
            StoreContext context,
            RaftConfiguration configuration,
            Freshness freshness,
            ReplicaFolder folder,
            LearnerCopies copies,
            Consumer<String> whenReplaced) {
        this.self = context.transport().self();
        this.regions = context.transport().regions();
        this.joinClient =
                new JoinClient(self, context.channels(), context.polls(), configuration, folder, context.clock());
        Membership membership = configuration.desired();
        this.group = membership.group();
        this.configuration = configuration;
        this.freshness = freshness;
        this.folder = folder;
        this.whenReplaced = whenReplaced;
        this.bootstrap = new Bootstrap(
                self.node(),
                joinClient,
                configuration,
                folder,
                copies,
                this::takeDirectoryId,
                node -> leader = node,
                context.clock());
        this.hasJoined = membership.version() == 0
                && (!membership.initialVoters().contains(self.node())
                        || membership.initialVoters().size() == 1);
    }

    /**
     * Makes the replica ask to join again immediately, because the desired members or its directory id have changed.
     */
    void askAgain() {
        hasJoined = false;
        isLockedOut &= configuration.shouldVote();
        joinClient.resetInterval();
    }

    /** Whether the replica should vote but cannot do so with the initial directory id, 0. */
    boolean needsDirectoryId() {
        return folder.directoryId() == 0
                && configuration.shouldVote()
                && (mustTakeDirectoryId
                        || !configuration.desired().initialVoters().contains(self.node()));
    }

    /** Whether the replica has lost its disk and is waiting for its voter to be replaced. */
    boolean isLockedOut() {
        return isLockedOut;
    }

    /** Whether Raft may start, either as an initial voter or as a replica waiting to be admitted. */
    boolean mayParticipate() {
        return Bootstrap.isComplete(folder);
    }

    public Bootstrap bootstrap() {
        return bootstrap;
    }

    /** Why the replica is not serving yet, for the operator; empty once it has joined the group. */
    public Optional<String> degradation() {
        if (folder.isRebuilding() && !freshness.isKnown()) {
            return Optional.of("has a damaged replica, and is waiting for a leader to rebuild it. If a majority of the "
                    + "other voters cannot run, 'bin/meridian admin failover --group " + group
                    + " --to REGION' continues from the best copy");
        }
        Membership wanted = configuration.desired();
        if (wanted.voters().equals(List.of(self.node())) && leader.isEmpty()) {
            if (isLockedOut || (bootstrap.isLost() && !mayParticipate())) {
                return Optional.of("has lost its disk, and was the only voter: " + SoleVoterAdvice.of(wanted, regions));
            }
            if (wanted.lineage().getHasBegun() && folder.directoryId() != 0 && !hasJoined && !freshness.isKnown()) {
                return Optional.of("is the only voter, and is not the leader. If it has lost its disk, "
                        + SoleVoterAdvice.of(wanted, regions));
            }
        }
        if (isLockedOut) {
            return Optional.of("has lost its disk, and is waiting to be readmitted: run 'bin/meridian admin "
                    + "replace-node " + self.node() + "'");
        }
        return mayParticipate() ? Optional.empty() : bootstrap.degradation();
    }

    /**
     * The leader according to the last join response; empty if unknown. A replica waiting to be admitted does not learn
     * it from Raft.
     */
    public String leader() {
        return leader;
    }

    /** What the other nodes have answered a voter that no leader admits; empty for any other replica. */
    public List<JoinResponse> answersWhileStranded() {
        return configuration.shouldVote() && !hasJoined && (leader.isEmpty() || isLockedOut)
                ? List.copyOf(answers.values())
                : List.of();
    }

    /** Records that this replica leads, so it is a member and need not ask. */
    void onElected() {
        hasJoined = configuration.shouldVote();
    }

    /** Sends any outstanding requests to the other nodes. Call it on every tick, from one thread at a time. */
    public void tick() {
        Membership wanted = configuration.desired();
        if (folder.epoch() != wanted.epoch().getNumber()) {
            // Its directory id must not be sent to a leader of the epoch that it is leaving.
            return;
        }
        if (!mayParticipate()) {
            if (!wanted.lineage().getHasBegun()) {
                bootstrap.ask();
            }
        } else if ((!hasJoined || (wanted.version() > 0 && freshness.stalenessNanos() > STALE_NANOS))
                && joinClient.tryStartRound()) {
            // The leader knows whether this replica is a member, and admits it when it should be.
            joinClient.poll(mayLead(wanted), this::answered);
        }
    }

    /**
     * The nodes that may be the leader: current and desired voters, plus one other node in rotation, since a new log
     * does not name the voters.
     */
    private Set<String> mayLead(Membership wanted) {
        Set<String> nodes = new HashSet<>(wanted.voters());
        configuration.voters().forEach(voter -> nodes.add(voter.getIp()));
        nodes.add(wanted.epoch().getSource());
        nodes.add(leader);
        if (wanted.version() > 0) {
            nodes.add(
                    wanted.nodes().get(Math.floorMod(nextNode++, wanted.nodes().size())));
        }
        nodes.removeIf(node -> node.equals(self.node()) || !wanted.includes(node));
        return nodes;
    }

    private void answered(String node, JoinRequest request, JoinResponse answer) {
        answers.put(node, answer);
        if (answer.getStatus() != MemberStatus.MEMBER_UNKNOWN) {
            leader = node;
            try {
                // This replica may get the log from before the skip, and must not continue the old archive with it.
                folder.recordSkippedWriteIn(answer.getSkippedWriteTerm());
            } catch (IOException failed) {
                // The replica asks again.
                LOG.warn("{} cannot be written: {}", folder.directory(), failed.toString());
                return;
            }
        }
        if (request.getDirectoryId() == folder.directoryId()
                && request.getVersion() == configuration.desired().version()) {
            onMemberStatus(request.getDirectoryId(), answer.getStatus());
        }
    }

    private void onMemberStatus(int directoryId, MemberStatus status) {
        if (status == MemberStatus.MEMBER_JOINED) {
            hasJoined = true;
            isLockedOut = false;
        } else if (directoryId != 0) {
            if (status == MemberStatus.MEMBER_LOST) {
                lockOut("the leader");
            } else if (status != MemberStatus.MEMBER_UNKNOWN) {
                isLockedOut = false;
            }
        } else if (status == MemberStatus.MEMBER_NEEDS_DIRECTORY_ID) {
            mustTakeDirectoryId = true;
        } else if (status == MemberStatus.MEMBER_LOST
                && configuration.desired().initialVoters().contains(self.node())) {
            hasJoined = true;
            whenReplaced.accept("node " + self.node() + " was replaced in group " + group
                    + " while it was down, and the group no longer relies on the data in " + folder.directory()
                    + ": move that directory out of the data directory, start the node again, and run 'bin/meridian admin replace-node "
                    + self.node() + "'");
        }
    }

    private void takeDirectoryId(String voter) {
        if (folder.directoryId() != 0) {
            // Another voter has already reported this.
            return;
        }
        try {
            folder.takeDirectoryId();
            lockOut("node " + voter);
        } catch (IOException failed) {
            // The replica asks again on the next tick.
            LOG.warn("{} cannot be written: {}", folder.directory(), failed.toString());
        }
    }

    /** Records that the disk was lost and logs it once, whichever node reported it. */
    private void lockOut(String reporter) {
        boolean wasLockedOut = isLockedOut;
        isLockedOut = true;
        if (!wasLockedOut && !folder.isRebuilding()) {
            LOG.error(
                    "group {}: {} remembers another replica on node {}: its disk was lost, along "
                            + "with its votes and acknowledged entries. It stays out of the group until an "
                            + "operator readmits it as a new replica, with 'bin/meridian admin replace-node "
                            + "{}' unless /readyz names another command. If the old data directory still exists, "
                            + "stop the node and put that back instead",
                    group,
                    reporter,
                    self.node(),
                    self.node());
        }
    }

    /**
     * Persists that this replica may participate: once the others remember it, or with its own directory id if the
     * group bootstrapped without it. Blocks on the disk.
     */
    void persistAdmission() {
        if (mayParticipate()) {
            return;
        }
        try {
            if (configuration.desired().lineage().getHasBegun()) {
                folder.takeDirectoryId();
            } else if (bootstrap.state().mayParticipate()) {
                folder.recordKnown();
            }
        } catch (IOException failed) {
            // The next call retries.
            LOG.warn("{} cannot be written: {}", folder.directory(), failed.toString());
        }
    }
}
