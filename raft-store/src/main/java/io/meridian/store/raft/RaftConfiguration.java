// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.store.common.Membership;
import io.meridian.store.transport.PeerTransport;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The group's current members according to the Raft log, each a node and its directory id, and the desired members.
 *
 * <p>Initial members have directory id 0. Every later voter has a random id, so it is never mistaken for an earlier
 * replica on the same node, whatever that one had promised. Thread-safe.
 */
public final class RaftConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(RaftConfiguration.class);

    private final String self;
    private final Predicate<String> isRemote;
    private volatile Membership desired;
    private volatile boolean hasRemoteVoters;
    private volatile List<PeerId> voters;
    private volatile List<PeerId> learners = List.of();
    // The last entry that a membership change may have sent to a replica outside the configuration.
    private volatile long sentIndex;

    /** @param isRemote whether a node is in another region */
    public RaftConfiguration(Membership desired, String self, Predicate<String> isRemote) {
        this.isRemote = isRemote;
        this.self = self;
        this.desired = desired;
        this.voters =
                desired.initialVoters().stream().map(PeerTransport::peerId).toList();
    }

    /** The group's desired members. */
    public Membership desired() {
        return desired;
    }

    public void setDesired(Membership members) {
        desired = members;
    }

    /** Call it before a membership change starts. Waits for an amendment in progress, which holds the monitor. */
    public synchronized void changeBegins() {
        sentIndex = Long.MAX_VALUE;
    }

    /** Call it once Raft replicates only to the members of its configuration again. */
    public void changeEnded(long lastIndex) {
        sentIndex = lastIndex;
    }

    /** Whether a membership change may have sent an entry to a replica outside the configuration. */
    boolean mayHaveSent(long index) {
        return index <= sentIndex;
    }

    /** Whether this node is a desired voter. */
    public boolean shouldVote() {
        return desired.voters().contains(self);
    }

    /** Adopts the members in the log's current configuration. A replica that is waiting to be admitted has no log. */
    void update(Configuration configuration) {
        List<PeerId> now = configuration.listPeers();
        learners = List.copyOf(configuration.listLearners());
        if (!now.isEmpty() && !now.equals(voters)) {
            voters = List.copyOf(now);
            degradation().ifPresent(problem -> LOG.warn("this node {}", problem));
        }
        hasRemoteVoters = voters.stream().anyMatch(this::isRemote);
    }

    /** Whether a replica is in another region than this node. */
    public boolean isRemote(PeerId replica) {
        return isRemote.test(replica.getIp());
    }

    /** Whether any current voter {@linkplain #isRemote is remote}. */
    public boolean hasRemoteVoters() {
        return hasRemoteVoters;
    }

    /**
     * Reports voters that the configuration file's initial topology lacks, for the operator: the group may not reach a
     * majority without them.
     */
    public Optional<String> degradation() {
        Membership membership = desired;
        List<String> unknown = voters.stream()
                .map(PeerId::getIp)
                .filter(node -> !membership.voters().contains(node))
                .sorted()
                .toList();
        return unknown.isEmpty() || membership.version() > 0
                ? Optional.empty()
                : Optional.of("has a configuration without " + String.join(", ", unknown) + ", and group "
                        + membership.group() + " has these voters: start it with the configuration of the other nodes");
    }

    public List<PeerId> voters() {
        return voters;
    }

    public List<PeerId> learners() {
        return learners;
    }

    public List<PeerId> otherVoters() {
        return voters.stream().filter(voter -> !voter.getIp().equals(self)).toList();
    }

    public Optional<PeerId> voterOn(String node) {
        return voters.stream().filter(voter -> voter.getIp().equals(node)).findFirst();
    }

    /** The replica on a node: its voter, its learner, or else the initial id. */
    public PeerId replicaOn(String node) {
        return Stream.concat(voters.stream(), learners.stream())
                .filter(member -> member.getIp().equals(node))
                .findFirst()
                .orElseGet(() -> PeerTransport.peerId(node));
    }
}
