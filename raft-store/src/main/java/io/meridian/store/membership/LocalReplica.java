// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.meridian.engine.placement.KeyOwnership;
import io.meridian.store.common.ReplicaStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The view of this node's replica that membership changes need. */
public interface LocalReplica {
    String group();

    boolean isLeader();

    /** Whether the replica has stopped because of an error. */
    boolean hasFailed();

    ReplicaStatus status();

    long appliedIndex();

    /** 0 until it has applied the group's first entry. */
    long incarnation();

    int featureLevel();

    /** Whether it has applied its log, which after a restart takes a leader or a few election timeouts. */
    boolean isReadable();

    /** The leader's applied index as of its last staleness probe; 0 if it has never answered. */
    long leaderIndex();

    long leaderSilenceMillis();

    long memoryBytes();

    /** The part of those bytes that can go cold. */
    long spillableBytes();

    /** The heap bytes that its sleeping databases would take. */
    long sleepingBytes();

    Map<Integer, KeyOwnership> ownerships();

    /** Blocks until another voter leads or the timeout passes; returns whether one does. */
    boolean transferLeadership(Optional<String> to, Duration timeout);
}
