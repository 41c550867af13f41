// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.local.OpenWatches;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How this node reaches a group: through its own replica or a {@link RemoteReplica}, and through the leader. Safe for
 * any thread.
 */
public final class GroupRoute {
    private final int ordinal;
    private volatile GroupView view;
    // Incremented for each replica of the group that this node gets; never 0.
    private volatile int tenure = 1;
    private final String self;
    private volatile Group group;
    // The group's voters, excluding this node. Guarded by the monitor.
    private List<String> otherVoters;
    // A leader hint. It is used only while the local replica knows no leader, or while the leader that it knows denies
    // being one.
    private volatile String hint = "";
    private volatile String deniedLeader = "";
    private int next;
    // The highest index that the local replica failed to apply in time. Until it has, write replies do not wait for it.
    private volatile long missedIndex;
    // Set from the timeout of a write that is not visible in this region, until it is.
    private final AtomicBoolean lacksQuorum = new AtomicBoolean();
    private final OpenWatches watches = new OpenWatches();
    // The replica's applied index at the last tick (guarded by the monitor), and at the tick before that.
    private long lastApplied;
    private volatile long appliedEarlier;

    /** @param self this node's name */
    public GroupRoute(int ordinal, Group group, GroupView view, String self) {
        this.ordinal = ordinal;
        this.group = group;
        this.view = view;
        this.self = self;
        this.otherVoters = otherVotersOf(group);
    }

    private List<String> otherVotersOf(Group members) {
        return members.voters().stream()
                .map(NodeId::name)
                .filter(voter -> !voter.equals(self))
                .toList();
    }

    /** Switches to a new version of the group's membership. */
    public synchronized void group(Group now) {
        boolean isFailedOver = now.lineage().getEpoch().getNumber() != epoch();
        if (isFailedOver) {
            watches.clear();
            missedIndex = 0;
        }
        if (isFailedOver || !now.voters().equals(group.voters())) {
            hint = "";
            deniedLeader = "";
        }
        group = now;
        otherVoters = otherVotersOf(now);
    }

    /** The group's epoch according to the topology. The local replica enters a new epoch slightly later. */
    public long epoch() {
        return group.lineage().getEpoch().getNumber();
    }

    /** Whether the local replica predates a failover, so that its indexes may refer to lost entries. */
    boolean isFromBeforeFailOver() {
        // An upstream's epoch is checked on the upstream, with each request.
        return view instanceof Replica localReplica && localReplica.epoch() < epoch();
    }

    /** Whether this node has applied an index of the current epoch's history. Always true for 0. */
    public boolean hasApplied(long index) {
        return index == 0 || (!isFromBeforeFailOver() && index <= view.appliedIndex());
    }

    /** Whether this node has a replica that answers reads, in any epoch. */
    public boolean isServing() {
        return view instanceof Replica localReplica && localReplica.isReadable();
    }

    /** Whether the local replica answers reads and is in the current epoch. */
    public boolean servesLocally() {
        return isServing() && !isFromBeforeFailOver();
    }

    public int ordinal() {
        return ordinal;
    }

    public String name() {
        return view.group();
    }

    public String homeRegion() {
        return group.home().name();
    }

    /** What this node knows of the group, from its own replica or from an upstream. */
    public GroupView view() {
        return view;
    }

    /** Switches to another replica or to an upstream. Only one thread at a time may call this. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    public void view(GroupView next) {
        // Increment first: what a session saw on the old replica must never be credited to the new one.
        if (next instanceof Replica) {
            tenure++;
        }
        missedIndex = 0;
        view = next;
    }

    /**
     * The local replica; null if the route {@link #isRemote}. That can happen at any moment, even right after a check
     * found the replica serving or leading.
     */
    public @Nullable Replica localReplica() {
        return view instanceof Replica localReplica ? localReplica : null;
    }

    /** Submits a batch to the local replica. Without one, the batch fails as not applied, as it does on a follower. */
    public void submit(CommandBatch batch, CommandBatch.Completion completion) {
        Replica localReplica = localReplica();
        if (localReplica == null) {
            completion.failed(CommandBatch.Outcome.NOT_APPLIED, noReplicaReason());
        } else {
            localReplica.submit(batch, completion);
        }
    }

    /** The failure reason for operations that need the {@linkplain #localReplica local replica}. */
    public String noReplicaReason() {
        return "this node has no replica of group " + name();
    }

    /** Distinguishes the successive replicas of the group on this node; never 0. */
    public int tenure() {
        return tenure;
    }

    /** Whether this node has no replica of the group, or only a new one that has not caught up yet. */
    public boolean isRemote() {
        return localReplica() == null;
    }

    public Optional<RemoteReplica> remote() {
        return view instanceof RemoteReplica remote ? Optional.of(remote) : Optional.empty();
    }

    /** Whether this route belongs to the given group, rather than to an earlier group of the same name. */
    public boolean isOf(Group other) {
        return group.lineage().getSince() == other.lineage().getSince();
    }

    /** Whether the topology assigns a replica of the group to a node. */
    public boolean isOn(NodeId node) {
        return group.isOn(node);
    }

    /** Whether a region has replicas of the group but at most half of its voters, and so reads through a quorum. */
    public boolean readsByQuorumIn(String region, Topology topology) {
        Group now = group;
        Predicate<NodeId> isThere = node -> topology.regionOf(node.name())
                .filter(its -> its.name().equals(region))
                .isPresent();
        return now.nodes().stream().anyMatch(isThere)
                && 2 * now.voters().stream().filter(isThere).count()
                        <= now.voters().size();
    }

    /** Whether too few replicas of this region apply the group's writes for this node to acknowledge them. */
    public boolean lacksQuorum() {
        return lacksQuorum.get();
    }

    /** Sets {@link #lacksQuorum()}, and returns whether that has changed it. */
    boolean trySetLacksQuorum(boolean isLacking) {
        return lacksQuorum.compareAndSet(!isLacking, isLacking);
    }

    public OpenWatches watches() {
        return watches;
    }

    /** Samples the replica's applied index; call about once a second. */
    public synchronized void sampleAppliedIndex() {
        appliedEarlier = lastApplied;
        if (view.isLive()) {
            lastApplied = view.appliedIndex();
        }
    }

    /**
     * An index that the replica had applied before the gap in its effects that it is reporting now. It comes from the
     * second-last tick, because a replica publishes a snapshot's index shortly before it reports the gap.
     */
    public long appliedBeforeGap() {
        return appliedEarlier;
    }

    /** Parses a command for this group, and rejects features that some of its replicas do not support yet. */
    public <A> A parse(Command.Parser<A> parser, Args args) {
        A parsed = parser.parse(args);
        requireLevel(args);
        return parsed;
    }

    /** Rejects a parsed command that needs a higher feature level than the group has. */
    public void requireLevel(Args args) {
        requireLevel(args.featureLevel());
    }

    /** Throws if the group has a lower feature level. */
    public void requireLevel(int needed) {
        requireLevel(view, needed);
    }

    /** The same for any view of a group. */
    public static void requireLevel(GroupView view, int needed) {
        int level = view.featureLevel();
        if (needed > level) {
            // An upstream does not report which nodes hold the feature level back.
            List<String> awaited =
                    view instanceof Replica localReplica ? localReplica.nodesBelowLevel(needed) : List.of();
            throw new CommandException(RouterErrors.belowLevel(view.group(), level, needed, awaited));
        }
    }

    /** Throws if this node has stopped applying the group's entries, so that a subscriber would receive nothing. */
    public void requireApplying() {
        view.stoppedError().ifPresent(failure -> {
            throw new CommandException(failure);
        });
    }

    public GroupId id() {
        return group.id();
    }

    /** The node to send writes to, which may be this one; empty while none is known. */
    public Optional<String> leader() {
        Optional<String> known = view.leader();
        String other = hint;
        if (other.isEmpty() || (known.isPresent() && !known.get().equals(deniedLeader))) {
            return known;
        }
        return Optional.of(other);
    }

    /** The region of the {@link #leader}, which need not be the home region. */
    public Optional<String> leaderRegion(Topology topology) {
        return leader().flatMap(topology::regionOf).map(RegionId::name);
    }

    /** Trusts the local replica's leader again, because its information is now newer than any hint. */
    public void leaderChanged() {
        deniedLeader = "";
    }

    /**
     * Records that a node failed a request, and chooses whom to ask next.
     *
     * <p>Requests to one node fail together. Only the first failure advances to the next voter, so that no voter is
     * skipped.
     *
     * @param asked the node that failed; empty if there was none to ask
     * @param named the leader according to that node; empty if it knows none
     * @return whether another leader is known, so that the retry needs no delay
     */
    public synchronized boolean failed(String asked, String named) {
        boolean isLeaderless = view.leader().isEmpty();
        // A node that has not learned of a new epoch may name a leader of the old one, which would lose the writes.
        boolean isDoubtful = !group.lineage().getEpoch().getSource().isEmpty() && !otherVoters.contains(named);
        if (!named.isEmpty() && !named.equals(asked) && !isDoubtful) {
            hint = named;
            deniedLeader = asked;
            return isLeaderless;
        }
        if (asked.equals(hint)) {
            // The node that gave this hint may be the leader by now. If not, it will give the hint again.
            deniedLeader = "";
            if (isLeaderless) {
                hint = otherVoters.isEmpty() ? "" : otherVoters.get(next++ % otherVoters.size());
            }
        }
        return false;
    }

    /**
     * Whether a write's client may be answered now: the local replica has applied the entry, or is known to be too far
     * behind to wait for.
     *
     * @param epoch the epoch in which the write was sent; after a failover its entry may be lost, so there is no
     *     wait
     * @param whenVisible if the result is false, runs on any thread once the entry is applied or the timeout expires;
     *     must be quick
     */
    public boolean isVisibleLocally(
            long epoch, long incarnation, long index, long timeoutMillis, Runnable whenVisible) {
        if (epoch != epoch()) {
            return true;
        }
        GroupView now = view;
        // An entry's messages are delivered slightly after it is applied.
        long applied = now instanceof Replica own ? own.deliveredIndex() : now.appliedIndex();
        long minIndex = now.minIndexOf(incarnation, index);
        if (now instanceof RemoteReplica remote) {
            // Without a local replica, later reads wait for the index on the upstream instead.
            remote.acknowledged(minIndex);
        }
        if (minIndex <= applied
                || timeoutMillis == 0
                || !(now instanceof Replica localReplica)
                || !localReplica.isServing()
                || applied < missedIndex) {
            return true;
        }
        var _ = localReplica.whenApplied(minIndex, timeoutMillis, isVisibleLocally -> {
            if (!isVisibleLocally) {
                recordMissed(epoch, minIndex);
            }
            whenVisible.run();
        });
        return false;
    }

    private synchronized void recordMissed(long epoch, long index) {
        if (epoch == epoch() && index > missedIndex) {
            missedIndex = index;
        }
    }

    /** This node's name. */
    String self() {
        return self;
    }

    /** The region of a node that answered for this group, or the home region if it is no longer a member. */
    public String regionOf(String node, Topology topology) {
        return topology.regionOf(node).map(RegionId::name).orElseGet(this::homeRegion);
    }

    /** A group's epoch according to a topology; 0 if the topology has no such group. */
    public static long epochOf(GroupId id, Topology topology) {
        return topology.findGroup(id)
                .map(group -> group.lineage().getEpoch().getNumber())
                .orElse(0L);
    }
}
