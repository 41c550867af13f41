// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.grpc.Status;
import io.meridian.proto.JoinRequest;
import io.meridian.proto.JoinResponse;
import io.meridian.proto.JoinResponse.MemberStatus;
import io.meridian.store.common.Membership;
import io.meridian.store.files.BootstrapState;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.RestoredState;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.time.NodeClock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a voter whose directory was empty: announces its random replica id to the other initial voters, and keeps
 * it out of the group until all of them remember the id; see {@link BootstrapState}.
 *
 * <p>A sole voter is remembered by the learners instead, which hold copies of the data that it would start without.
 * A restored one asks no one: a restore creates a cluster with an unused name, so it cannot have lost a disk.
 * Several voters that are all empty first ask the learners for such copies; see {@link LearnerCopies}.
 */
public final class Bootstrap implements JoinClient.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);
    /** After this many refusals to remember it, the voter asks only once a second. */
    private static final int DECLINED_MAX = 20;

    private final String self;
    private final NodeClock nodeClock;
    private final String group;
    private final JoinClient joinClient;
    private final RaftConfiguration configuration;
    private final ReplicaFolder folder;
    private final Consumer<String> whenRefused;
    private final Consumer<String> whenLeads;
    // By voter: how its initial state differs from this replica's.
    private final Map<String, String> mismatches = new ConcurrentHashMap<>();
    private final AtomicReference<BootstrapState> state;
    private final LearnerCopies copies;
    private final AtomicInteger declined = new AtomicInteger();
    private final boolean isSoleVoter;
    private volatile boolean isLost;

    /**
     * @param whenRefused receives the voter that remembers a different replica on this node
     * @param whenLeads receives the node that answered as the group's leader
     */
    Bootstrap(
            String self,
            JoinClient joinClient,
            RaftConfiguration configuration,
            ReplicaFolder folder,
            LearnerCopies copies,
            Consumer<String> whenRefused,
            Consumer<String> whenLeads,
            NodeClock nodeClock) {
        Membership membership = configuration.desired();
        this.self = self;
        this.group = membership.group();
        this.joinClient = joinClient;
        this.configuration = configuration;
        this.folder = folder;
        this.copies = copies;
        this.whenRefused = whenRefused;
        this.whenLeads = whenLeads;
        // A learner has promised nothing, so no one needs to remember it.
        boolean isVoter = membership.initialVoters().contains(self);
        this.isSoleVoter = isVoter && membership.initialVoters().size() == 1;
        Set<String> others = new HashSet<>(isSoleVoter ? membership.nodes() : membership.initialVoters());
        others.remove(self);
        boolean mustAsk = isVoter && !(isSoleVoter && new RestoredState(folder.directory()).exists());
        this.state = new AtomicReference<>(BootstrapState.of(folder.replicaId(), mustAsk ? others : Set.of()));
        this.nodeClock = nodeClock;
    }

    /** Whether bootstrap is complete for a replica: the others remember it, or it has its own directory id. */
    static boolean isComplete(ReplicaFolder folder) {
        return folder.isKnown() || folder.directoryId() != 0;
    }

    /**
     * Whether this replica may remember other voters, which lets them start. It must first have asked the learners and
     * found no copy, because it may reach a learner that they cannot.
     */
    public boolean mayRemember() {
        return isComplete(folder) || copies.toAsk(learners()).isEmpty();
    }

    /** The other nodes' answers so far. */
    public BootstrapState state() {
        return state.get();
    }

    /** Whether this is a sole voter that has lost its disk. */
    boolean isLost() {
        return isLost;
    }

    /** Why the voter may not start yet, for the operator; empty if it may. */
    Optional<String> degradation() {
        List<String> holders = holders();
        if (!holders.isEmpty()) {
            return Optional.of("has lost its disk, as have all voters. These nodes have a copy: "
                    + String.join(", ", holders) + ". 'bin/meridian admin failover --group " + group
                    + " --to REGION' continues from the best one. Or put the data directories back; or, "
                    + howToBootstrapAgain());
        }
        Optional<String> difference = mismatches.values().stream().sorted().findFirst();
        if (difference.isPresent()) {
            return Optional.of(difference.get()
                    + ": restore the same index on all nodes of the region, with the same options and version");
        }
        Set<String> missing = new TreeSet<>(state.get().others());
        missing.removeAll(state.get().met());
        List<String> starting = copies.starting(learners());
        if (missing.isEmpty() && !starting.isEmpty()) {
            return Optional.of("is waiting to bootstrap until these nodes have opened their replicas, which may "
                    + "hold a copy; their logs say why they have not: " + String.join(", ", starting));
        }
        if (missing.isEmpty()) {
            missing.addAll(copies.toAsk(learners()));
        }
        if (!missing.isEmpty()) {
            return Optional.of(
                    "is waiting to bootstrap until these nodes have been seen: " + String.join(", ", missing));
        }
        missing.addAll(state.get().toAsk());
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("is waiting to bootstrap until these nodes agree; their /readyz says why they do not: "
                        + String.join(", ", missing));
    }

    private String howToBootstrapAgain() {
        return "to bootstrap again without the acknowledged writes, do this on each of those nodes"
                + ", one at a time, waiting for /readyz to pass on each: stop it, move the folder store/groups/"
                + configuration.desired().raftName() + " out of its data directory, and start it again";
    }

    /**
     * The nodes that are asked for copies before several voters bootstrap; empty unless this node is one of those
     * voters.
     */
    private List<String> learners() {
        Membership wanted = configuration.desired();
        return isSoleVoter || !wanted.initialVoters().contains(self)
                ? List.of()
                : wanted.nodes().stream()
                        .filter(node -> !wanted.initialVoters().contains(node))
                        .toList();
    }

    /** The learners whose copies block this voter's bootstrap. */
    private List<String> holders() {
        return isComplete(folder) ? List.of() : copies.holders(learners());
    }

    /** Sends any outstanding requests to the other nodes. Call it on every tick, from one thread at a time. */
    void ask() {
        BootstrapState now = state.get();
        boolean isStuck = isLost || !mismatches.isEmpty() || !holders().isEmpty() || declined.get() >= DECLINED_MAX;
        if (!now.mayParticipate() && (!isStuck || joinClient.tryStartRound())) {
            advance(now);
        }
    }

    /** First contacts the other voters, then asks the learners for copies, and only then asks to be remembered. */
    private void advance(BootstrapState now) {
        Set<String> next = new HashSet<>(now.hasMetAll() ? copies.toAsk(learners()) : List.of());
        if (next.isEmpty()) {
            joinClient.send(now.toAsk(), now.hasMetAll(), this);
            return;
        }
        if (!holders().isEmpty()) {
            // The other voters may have just started, or have got their disks back.
            next.addAll(now.others());
        }
        joinClient.send(next, false, this);
    }

    @Override
    public void answered(String node, JoinRequest asked, JoinResponse answer) {
        if (answer.getStatus() != MemberStatus.MEMBER_UNKNOWN) {
            whenLeads.accept(node);
        }
        if (learners().contains(node)) {
            recordCopy(node, answer.getHasCopy());
        } else if (state.get().isRefusedBy(answer.getReplica())) {
            if (isSoleVoter) {
                recordLost(node);
            } else {
                whenRefused.accept(node);
            }
        } else if (isSoleVoter || hasSameInitialState(node, answer.getInitialState())) {
            if (answer.getHasCopy()) {
                copies.voterHasCopy();
            }
            if (asked.getToRemember() && answer.getReplica().isEmpty()) {
                declined.incrementAndGet();
            }
            state.updateAndGet(before -> before.answered(node, answer.getReplica()));
        }
    }

    @Override
    public void failed(String node, JoinRequest asked, Status why) {
        // A starting node will answer soon. With a later topology version, it may not know of the group at all.
        boolean isStarting = why.getCode() == JoinClient.OPENING
                || (why.getCode() == JoinClient.NOT_OPEN_YET && asked.getVersion() == 0);
        if (isStarting) {
            copies.recordStarting(node);
        } else if (learners().contains(node) && copies.failed(node, nodeClock.nanos())) {
            LOG.info(
                    "group {} may bootstrap without node {}, which cannot be asked for a copy of it: " + "{} ({})",
                    group,
                    node,
                    why.getCode(),
                    why.getDescription());
        }
    }

    /**
     * Otherwise voters that were not restored could elect one of themselves, and the group would start without its
     * data.
     */
    private boolean hasSameInitialState(String voter, String initialState) {
        String own = folder.initialState();
        boolean isSame = initialState.isEmpty() || own.isEmpty() || initialState.equals(own);
        if (isSame) {
            mismatches.remove(voter);
        } else {
            mismatches.put(voter, "would start with " + own + ", and node " + voter + " with " + initialState);
        }
        return isSame;
    }

    private void recordCopy(String learner, boolean hasCopy) {
        boolean wasHeld = !holders().isEmpty();
        copies.answered(learner, hasCopy);
        if (!wasHeld && !holders().isEmpty()) {
            LOG.warn(
                    "group {} is not bootstrapping: node {} has a copy of it, and no voter is known " + "to have one",
                    group,
                    learner);
        }
    }

    private void recordLost(String learner) {
        if (!isLost) {
            isLost = true;
            LOG.error(
                    "group {}: node {} remembers another replica on node {}, the only voter: its disk was lost. "
                            + "Its /readyz says how to continue",
                    group,
                    learner,
                    self);
        }
    }
}
