// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The status of a replica and its group, as shown by INFO, metrics, health checks and the demo.
 *
 * @param group its name, such as {@code "eu-west/0"}
 * @param leader the leader's node, as far as this replica knows
 * @param isServing whether it has caught up at least once since it was opened, and has not stopped
 * @param appliedIndex the highest index applied here
 * @param committedIndex the highest index known here to be committed; never below the applied index
 * @param stalenessMillis an upper bound on the state's age: 0 on a sole voter, empty
 *     if unknown
 * @param wallAheadMillis how far this node's wall clock is ahead of the group's agreed wall clock; 0 if unknown
 * @param level the group's feature level, as of the last entry applied here
 * @param problem why it has stopped, which lasts until it is reopened; empty while it is running
 * @param degradation why the replica is not participating in its group although nothing is broken, for the operator;
 *     otherwise empty
 * @param offlineStalenessMillis the estimated staleness while the replica serves reads from its disk, because it
 *     has had no leader and not caught up since it was opened; otherwise empty
 */
public record ReplicaStatus(
        String group,
        Role role,
        Optional<String> leader,
        boolean isServing,
        long appliedIndex,
        long committedIndex,
        OptionalLong stalenessMillis,
        long wallAheadMillis,
        int level,
        Optional<String> problem,
        Optional<String> degradation,
        OptionalLong offlineStalenessMillis) {
    /** The status of a replica that is not serving offline reads. */
    public ReplicaStatus(
            String group,
            Role role,
            Optional<String> leader,
            boolean isServing,
            long appliedIndex,
            long committedIndex,
            OptionalLong stalenessMillis,
            long wallAheadMillis,
            int level,
            Optional<String> problem,
            Optional<String> degradation) {
        this(
                group,
                role,
                leader,
                isServing,
                appliedIndex,
                committedIndex,
                stalenessMillis,
                wallAheadMillis,
                level,
                problem,
                degradation,
                OptionalLong.empty());
    }

    /** A replica's role in its group; printed in lower case. */
    public enum Role {
        /** The leader, once it has applied all entries of earlier terms and accepts writes. */
        LEADER,
        FOLLOWER,
        LEARNER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }

    /** The staleness to display: the measured value, or else the estimate. */
    public OptionalLong reportedStalenessMillis() {
        return stalenessMillis.isPresent() ? stalenessMillis : offlineStalenessMillis;
    }

    /** The number of committed entries not yet applied. */
    public long lag() {
        return committedIndex - appliedIndex;
    }
}
