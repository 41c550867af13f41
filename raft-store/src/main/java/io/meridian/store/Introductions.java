// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.Acquaintance;
import io.meridian.proto.Acquaintance.Place;
import io.meridian.proto.Introduction;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.store.files.CopiesElsewhere;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.Standing;
import io.meridian.store.transport.PeerChannels;
import io.meridian.store.transport.PeerIdentity;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a voter whose directory was empty known to the group's other voters, by its replica's random name, and keeps it
 * out of the group until all of them remember it: see {@link Standing}.
 *
 * <p>A lone voter has only learners to remember it: they have copies of what it would begin without. Several
 * voters that are all empty ask the learners for such copies first: see {@link CopiesElsewhere}.
 *
 * <p>A voter whose disk was lost comes back with another name, and a node that remembers the old one says so. It may
 * have given a vote or acknowledged an entry that it no longer knows, and a group must not count on it (Raft §5.4): it
 * takes a seat of its own, and asks the group's leader to be let in, until an operator has the lost one replaced. See
 * {@link Replacements}.
 *
 * <p>Any other replica that is not the member that it is to be asks the leader for its place in the same way.
 */
final class Introductions {
    private static final Logger LOG = LoggerFactory.getLogger(Introductions.class);
    private static final int ANSWER_BYTES_MAX = 64 * 1024;
    private static final long DEADLINE_SECONDS = 3;
    /** The pause between two questions whether this replica has its place, or may begin after all. */
    private static final long PAUSE_NANOS = 1_000_000_000;

    /** A replica that shows nothing newer than this may not be sent entries at all. */
    private static final long STALE_NANOS = 3_000_000_000L;

    private final PeerIdentity self;
    private final PeerChannels channels;
    private final String group;
    private final Seats seats;
    private final Freshness freshness;
    private final ReplicaFolder folder;
    private final Consumer<String> whenReplaced;
    private final Set<String> asking = ConcurrentHashMap.newKeySet();
    // By voter: how what it would begin with differs from what this one would.
    private final Map<String, String> unlike = new ConcurrentHashMap<>();
    private final AtomicReference<Standing> standing;
    private final CopiesElsewhere copies = new CopiesElsewhere();
    private final boolean isAlone;
    private volatile boolean hasPlace;
    private volatile boolean isLockedOut;
    private volatile boolean isToldToTakeSeat;
    // Whether this is a lone voter that has lost its disk: nobody can let it in again.
    private volatile boolean isLost;
    private volatile String leader = "";
    private volatile long askedNanos = System.nanoTime() - PAUSE_NANOS;
    // Which of the nodes that are not to vote is asked next; for the tick's thread only.
    private int turn;

    /** @param whenReplaced told, in words for an operator, that the group goes on with another replica of this node */
    Introductions(
            PeerIdentity self,
            PeerChannels channels,
            Seats seats,
            Freshness freshness,
            ReplicaFolder folder,
            Consumer<String> whenReplaced) {
        this.self = self;
        this.channels = channels;
        Membership membership = seats.wanted();
        this.group = membership.group();
        this.seats = seats;
        this.freshness = freshness;
        this.folder = folder;
        this.whenReplaced = whenReplaced;
        // A learner has promised nothing: it needs nobody's memory.
        boolean isVoter = membership.founders().contains(self.node());
        this.isAlone = isVoter && membership.founders().size() == 1;
        Set<String> others = new HashSet<>(isAlone ? membership.nodes() : membership.founders());
        others.remove(self.node());
        this.standing = new AtomicReference<>(Standing.of(folder.replicaId(), isVoter ? others : Set.of()));
        this.hasPlace = membership.version() == 0 && (!isVoter || isAlone);
    }

    /** Has the replica ask for its place again, at once: the group is to have other members, or it has another seat. */
    void askAgain() {
        hasPlace = false;
        isLockedOut &= seats.isToVote();
        askedNanos = System.nanoTime() - PAUSE_NANOS;
    }

    /** Whether the replica is to vote, and cannot with the seat that each node begins with. */
    boolean needsSeat() {
        return folder.seat() == 0
                && seats.isToVote()
                && (isToldToTakeSeat || !seats.wanted().founders().contains(self.node()));
    }

    /** Whether the replica has lost its disk, and waits until its voter is replaced. */
    boolean isLockedOut() {
        return isLockedOut;
    }

    /** Whether Raft may be started: as one of the group's first voters, or as one that waits to be let in. */
    boolean mayTakePart() {
        return folder.isKnown() || folder.seat() != 0;
    }

    /**
     * Whether this replica may remember other voters, which lets them begin. Not before it has found no copy itself: it
     * may reach a learner that they do not.
     */
    boolean mayRemember() {
        return mayTakePart() || copies.toAsk(learners()).isEmpty();
    }

    /** The answers of the other nodes so far. */
    Standing standing() {
        return standing.get();
    }

    /** Why the replica does not serve yet, in words for an operator; empty once it has its place in the group. */
    Optional<String> hindrance() {
        if (isLockedOut) {
            return Optional.of("has lost its disk, and waits to be let in: run 'bin/meridian admin replace-node "
                    + self.node() + "'");
        }
        Membership wanted = seats.wanted();
        if (wanted.lineage().getHasBegun()
                && wanted.voters().equals(List.of(self.node()))
                && folder.seat() != 0
                && !hasPlace
                && !freshness.isKnown()
                && leader.isEmpty()) {
            return Optional.of(
                    "is the only one to vote, and does not lead. If it has lost its disk, 'bin/meridian admin fail-over --group "
                            + group + "' goes on from the best copy");
        }
        if (isLost && !mayTakePart()) {
            return Optional.of(
                    "has lost its disk, and was the only one to vote: put its data directory back as it was when the"
                            + " node stopped, not an older copy; or, " + howToBeginAnew("each other node"));
        }
        List<String> holders = holders();
        if (!holders.isEmpty()) {
            return Optional.of("has lost its disk, as have all that vote. These nodes have a copy: "
                    + String.join(", ", holders) + ". 'bin/meridian admin fail-over --group " + group
                    + " --to REGION' goes on from the best one. Or put the data directories back; or, "
                    + howToBeginAnew("each of those nodes"));
        }
        Optional<String> difference = unlike.values().stream().sorted().findFirst();
        if (difference.isPresent() && !mayTakePart()) {
            return Optional.of(difference.get() + ": restore the same index on all nodes of the region");
        }
        Set<String> missing = new TreeSet<>(standing.get().others());
        missing.removeAll(standing.get().met());
        if (missing.isEmpty()) {
            missing.addAll(copies.toAsk(learners()));
        }
        return mayTakePart() || missing.isEmpty()
                ? Optional.empty()
                : Optional.of("is new here, and begins once these nodes have been seen: " + String.join(", ", missing));
    }

    private String howToBeginAnew(String nodes) {
        return "to begin anew without what was acknowledged, do this on " + nodes + ", one after the other, each once"
                + " /readyz of the last one is good: stop it, remove the folder store/groups/"
                + seats.wanted().raftName() + " in its data directory, and start it again";
    }

    /** The nodes that are asked for copies before several voters begin; none where this node is not one of these. */
    private List<String> learners() {
        Membership wanted = seats.wanted();
        return isAlone || !wanted.founders().contains(self.node())
                ? List.of()
                : wanted.nodes().stream()
                        .filter(node -> !wanted.founders().contains(node))
                        .toList();
    }

    /** The learners for whose copies this voter does not begin. */
    private List<String> holders() {
        return mayTakePart() ? List.of() : copies.holders(learners());
    }

    /**
     * The node that led the group when it was last asked; empty for none known. A replica that waits to be let in does
     * not hear it from Raft.
     */
    String leader() {
        return leader;
    }

    /** Notes that this replica leads: the group counts on it, and there is nothing more to ask. */
    void noteLeads() {
        hasPlace = seats.isToVote();
    }

    /** Asks the other nodes whatever is still open; with each tick, one thread at a time. */
    void introduce() {
        Standing now = standing.get();
        Membership wanted = seats.wanted();
        if (folder.epoch() != wanted.epoch().getNumber()) {
            // Its seat is not to be told to a leader of the epoch that it leaves.
            return;
        }
        if (!mayTakePart()) {
            if (!wanted.lineage().getHasBegun()
                    && !now.mayTakePart()
                    && ((!isLost && unlike.isEmpty() && holders().isEmpty()) || hasPaused())) {
                askToBegin(now);
            }
        } else if ((!hasPlace || (wanted.version() > 0 && freshness.stalenessNanos() > STALE_NANOS)) && hasPaused()) {
            // The leader knows whether the group has this replica, and lets it in when it should.
            ask(mayLead(wanted), false);
        }
    }

    /** Meets the other voters, then asks the learners for copies, and only then asks to be remembered. */
    private void askToBegin(Standing now) {
        Set<String> next = new HashSet<>(now.hasMetAll() ? copies.toAsk(learners()) : List.of());
        if (next.isEmpty()) {
            ask(now.toAsk(), now.hasMetAll());
            return;
        }
        if (!holders().isEmpty()) {
            // The others may have begun just now, or have got their disks back.
            next.addAll(now.others());
        }
        ask(next, false);
    }

    /** The nodes that may lead: those that vote or are to, and each time another of the rest, which a new log lacks. */
    private Set<String> mayLead(Membership wanted) {
        Set<String> nodes = new HashSet<>(wanted.voters());
        seats.voters().forEach(voter -> nodes.add(voter.getIp()));
        nodes.add(wanted.epoch().getSource());
        nodes.add(leader);
        if (wanted.version() > 0) {
            nodes.add(wanted.nodes().get(Math.floorMod(turn++, wanted.nodes().size())));
        }
        nodes.removeIf(node -> node.equals(self.node()) || !wanted.includes(node));
        return nodes;
    }

    private boolean hasPaused() {
        boolean isTime = System.nanoTime() - askedNanos >= PAUSE_NANOS;
        if (isTime) {
            askedNanos = System.nanoTime();
        }
        return isTime;
    }

    private void ask(Set<String> voters, boolean toRemember) {
        for (String voter : voters) {
            if (asking.add(voter)) {
                ask(voter, toRemember);
            }
        }
    }

    private void ask(String voter, boolean toRemember) {
        ManagedChannel channel = channels.open(voter, ANSWER_BYTES_MAX).orElse(null);
        if (channel == null) {
            copies.silent(voter);
            asking.remove(voter);
            return;
        }
        boolean isForPlace = mayTakePart();
        // Read before the seat, which is taken before the epoch is entered.
        long epoch = folder.epoch();
        Introduction introduction = Introduction.newBuilder()
                .setHello(self.helloTo(voter))
                .setGroup(group)
                .setReplica(folder.replicaId())
                .setToRemember(toRemember)
                .setSeat(folder.seat())
                .setEpoch(epoch)
                .setVersion(seats.wanted().version())
                .build();
        StorePeerGrpc.newStub(channel)
                .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .introduce(introduction, new Answer(voter, channel, isForPlace, introduction));
    }

    private final class Answer implements StreamObserver<Acquaintance> {
        private final String voter;
        private final ManagedChannel channel;
        private final boolean isForPlace;
        private final Introduction asked;

        /** @param isForPlace whether the replica took part when it asked */
        Answer(String voter, ManagedChannel channel, boolean isForPlace, Introduction asked) {
            this.voter = voter;
            this.channel = channel;
            this.isForPlace = isForPlace;
            this.asked = asked;
        }

        @Override
        public void onNext(Acquaintance acquaintance) {
            if (acquaintance.getPlace() != Place.PLACE_UNKNOWN) {
                leader = voter;
            }
            if (isForPlace) {
                if (asked.getSeat() == folder.seat()
                        && asked.getVersion() == seats.wanted().version()) {
                    learnPlace(asked.getSeat(), acquaintance.getPlace());
                }
            } else if (learners().contains(voter)) {
                noteCopy(voter, acquaintance.getHasCopy());
            } else if (standing.get().isRefusedBy(acquaintance.getReplica())) {
                if (isAlone) {
                    noteLost(voter);
                } else {
                    takeSeat(voter);
                }
            } else if (isAlone || beginsAlike(voter, acquaintance.getBeginning())) {
                if (acquaintance.getHasCopy()) {
                    copies.voterHasCopy();
                }
                standing.updateAndGet(before -> before.answered(voter, acquaintance.getReplica()));
            }
        }

        @Override
        public void onError(Throwable failed) {
            LOG.debug("node {} has not been introduced to: {}", voter, failed.toString());
            // A node that is starting will tell soon. With a later topology it may not have heard of the group at all.
            if (Status.fromThrowable(failed).getCode() != StoreService.NOT_OPEN_YET || asked.getVersion() > 0) {
                copies.silent(voter);
            }
            over();
        }

        @Override
        public void onCompleted() {
            over();
        }

        private void over() {
            asking.remove(voter);
            channel.shutdownNow();
        }
    }

    /** Voters that were not restored could else elect one of themselves, and the group would begin without its data. */
    private boolean beginsAlike(String voter, String beginning) {
        String own = folder.beginning();
        boolean isAlike = beginning.isEmpty() || own.isEmpty() || beginning.equals(own);
        if (isAlike) {
            unlike.remove(voter);
        } else {
            unlike.put(voter, "would begin with " + own + ", and node " + voter + " with " + beginning);
        }
        return isAlike;
    }

    private void learnPlace(int seat, Place place) {
        if (place == Place.PLACE_HELD) {
            hasPlace = true;
            isLockedOut = false;
        } else if (seat != 0) {
            if (place == Place.PLACE_LOST) {
                lockOut("the leader");
            } else if (place != Place.PLACE_UNKNOWN) {
                isLockedOut = false;
            }
        } else if (place == Place.PLACE_NEEDS_SEAT) {
            isToldToTakeSeat = true;
        } else if (place == Place.PLACE_LOST && seats.wanted().founders().contains(self.node())) {
            hasPlace = true;
            whenReplaced.accept("node " + self.node() + " was replaced in group " + group
                    + " while it was away, and the group no longer counts on what is in " + folder.directory()
                    + ": remove that directory, start the node again, and run 'bin/meridian admin replace-node "
                    + self.node() + "'");
        }
    }

    private void noteCopy(String learner, boolean hasCopy) {
        boolean wasHeld = !holders().isEmpty();
        copies.answered(learner, hasCopy);
        if (!wasHeld && !holders().isEmpty()) {
            LOG.warn("group {} does not begin: node {} has a copy of it, and no voter is known to", group, learner);
        }
    }

    private void noteLost(String learner) {
        if (!isLost) {
            isLost = true;
            LOG.error(
                    "group {}: node {} remembers another replica on node {}, which {}",
                    group,
                    learner,
                    self.node(),
                    hindrance().orElse(""));
        }
    }

    private void takeSeat(String voter) {
        if (folder.seat() != 0) {
            // Another voter has said so already.
            return;
        }
        try {
            folder.takeSeat();
            lockOut("node " + voter);
        } catch (IOException failed) {
            // The replica asks again with the next tick.
            LOG.warn("{} cannot be written: {}", folder.directory(), failed.toString());
        }
    }

    /** Notes that the disk was lost, and says so once, whoever has told of it. */
    private void lockOut(String witness) {
        if (!isLockedOut) {
            isLockedOut = true;
            LOG.error(
                    "group {}: {} remembers another replica on node {}: its disk was lost, and with it what it"
                            + " had promised. It takes no part until an operator lets it in as a new one, with"
                            + " 'bin/meridian admin replace-node {}'. If the old data directory is still there, stop"
                            + " the node and put that back instead",
                    group,
                    witness,
                    self.node(),
                    self.node());
        }
    }

    /**
     * Notes that this replica may take part: once the others remember it, or with a seat of its own where the group has
     * begun without it. Waits for the disk.
     */
    void note() {
        if (mayTakePart()) {
            return;
        }
        try {
            if (seats.wanted().lineage().getHasBegun()) {
                folder.takeSeat();
            } else if (standing.get().mayTakePart()) {
                folder.noteKnown();
            }
        } catch (IOException failed) {
            // The next call tries again.
            LOG.warn("{} cannot be written: {}", folder.directory(), failed.toString());
        }
    }
}
