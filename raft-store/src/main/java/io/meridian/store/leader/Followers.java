// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.store.raft.RaftConfiguration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks, for the leader, which other voters keep up: only those count towards a majority and can lead next.
 *
 * <p>A node may be connected while its replica has stopped or spends minutes installing a snapshot. Store timer thread
 * only, except for {@link #keepsUp} and {@link #onReady}.
 */
public final class Followers {
    private static final Logger LOG = LoggerFactory.getLogger(Followers.class);
    /** Election timeouts that an entry may take to reach a voter's disk; an entry can be 64 MiB. */
    private static final int TIMEOUT_TIMEOUTS = 3;

    private final BooleanSupplier isLeading;
    private final Supplier<Node> node;
    private final RaftConfiguration configuration;
    private final ToLongFunction<PeerId> acknowledged;
    private final Predicate<String> isConnected;
    private final long timeoutNanos;
    private final Map<PeerId, Mark> marks = new ConcurrentHashMap<>();
    private final Set<PeerId> caughtUp = new HashSet<>();
    // When each node last reported that it is ready to lead.
    private final Map<String, Long> readyNanos = new ConcurrentHashMap<>();
    // The last log index at the previous tick.
    private long lastIndex;
    private volatile long tickedNanos;

    /** The last log index at some time. A voter gets a new mark once it has acknowledged the previous one. */
    private record Mark(long index, long setNanos) {}

    /**
     * @param acknowledged the highest index that this leader knows a replica to have; 0 for none
     * @param isConnected whether a node is connected
     */
    public Followers(
            BooleanSupplier isLeading,
            Supplier<Node> node,
            RaftConfiguration configuration,
            ToLongFunction<PeerId> acknowledged,
            Predicate<String> isConnected,
            int electionTimeoutMillis) {
        this.isLeading = isLeading;
        this.node = node;
        this.configuration = configuration;
        this.acknowledged = acknowledged;
        this.isConnected = isConnected;
        this.timeoutNanos = TIMEOUT_TIMEOUTS * 1_000_000L * electionTimeoutMillis;
    }

    /** Updates the voters' progress. Call it on every tick. */
    public void tick(long nowNanos) {
        caughtUp.clear();
        if (!isLeading.getAsBoolean()) {
            marks.clear();
            readyNanos.clear();
            lastIndex = 0;
            return;
        }
        try {
            List<PeerId> alive = node.get().listAlivePeers();
            Mark next = new Mark(node.get().getLastLogIndex(), nowNanos);
            for (PeerId voter : configuration.otherVoters()) {
                long held = alive.contains(voter) ? acknowledged.applyAsLong(voter) : 0;
                Mark last = marks.putIfAbsent(voter, next);
                if (last != null && held > 0 && held >= last.index()) {
                    marks.put(voter, next);
                }
                // Under load, a voter in another region always lacks the entries of a round trip.
                boolean isCloseBehind = configuration.isRemote(voter)
                        && last != null
                        && nowNanos - last.setNanos() < timeoutNanos / TIMEOUT_TIMEOUTS;
                if (held > 0 && (held >= lastIndex || isCloseBehind)) {
                    caughtUp.add(voter);
                }
            }
            lastIndex = next.index();
            tickedNanos = nowNanos;
        } catch (IllegalStateException noAnswer) {
            LOG.debug("followers will be checked on a later tick: {}", noAnswer.toString());
        }
    }

    /**
     * Whether a node's voter has answered within the lease and lacks only entries added since the last tick.
     * Transferring leadership to it would stall the group for at most one tick's worth of writes, however large the
     * entries are. A voter in another region may lag by an election timeout.
     */
    boolean isCaughtUp(String name) {
        return caughtUp.contains(configuration.replicaOn(name));
    }

    /** Records that a node could accept writes as soon as it is elected, and is not colder than this one. */
    public void onReady(String name, long nowNanos) {
        readyNanos.put(name, nowNanos);
    }

    /** Whether that was recorded within an election timeout. One that has the log may still be applying it. */
    boolean isReady(String name) {
        Long reported = readyNanos.get(name);
        return reported != null && tickedNanos - reported < timeoutNanos / TIMEOUT_TIMEOUTS;
    }

    /** Whether a node's voter keeps up. A new leader assumes so while the node is connected. */
    public boolean keepsUp(String name) {
        Mark last = marks.get(configuration.replicaOn(name));
        return isConnected.test(name) && (last == null || tickedNanos - last.setNanos() < timeoutNanos);
    }
}
