// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.admin;

import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.store.common.ReplicaStatus;
import io.meridian.store.common.ReplicaStatus.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The readiness check for one replica.
 *
 * <p>A node is not ready until its voters, and its replicas of its own region's groups, are serving: a rolling update
 * proceeds to the next node when this one is ready. It waits at most a minute for learners of other regions' groups;
 * otherwise no node could become ready anywhere while a region is lost. It waits only ten seconds for a learner that
 * serves from its disk, or that reaches no voter.
 *
 * @param isNeeded whether to wait without a time limit, see {@link #isNeeded(Group, NodeId, RegionId)}
 * @param reachesVoter whether the node is connected to a voter of the group
 * @param nanosSinceStart the node's uptime
 * @param otherProblem any other reason why the node cannot serve the group's keys
 */
public record ReplicaReadiness(
        BooleanSupplier isNeeded,
        BooleanSupplier reachesVoter,
        Supplier<ReplicaStatus> replica,
        LongSupplier nanosSinceStart,
        Health.Check otherProblem)
        implements Health.Check {
    public static final Duration REMOTE_TIMEOUT = Duration.ofMinutes(1);

    /** How long a learner without a leader still waits: its leader may be starting at the same time. */
    public static final Duration OFFLINE_WAIT = Duration.ofSeconds(10);

    /** Whether a node waits for its replica of a group without a time limit. */
    public static boolean isNeeded(Group group, NodeId node, RegionId region) {
        return group.isVoter(node) || group.home().equals(region);
    }

    @Override
    public Optional<String> problem() {
        return ofReplica().or(otherProblem::problem);
    }

    @Override
    public String remark() {
        ReplicaStatus status = replica.get();
        return status.isServing()
                ? "ok"
                : offline(status)
                        .orElse("is not waited for: its keys can be read only through its leader"
                                + status.degradation()
                                        .map(reason -> ", as this node " + reason)
                                        .orElse(""));
    }

    private static Optional<String> offline(ReplicaStatus status) {
        return status.offlineStalenessMillis().stream()
                .mapToObj(millis -> "is serving from its disk, which may be " + Math.ceilDiv(millis, 1_000)
                        + " s old, and has not caught up yet")
                .findAny();
    }

    private Optional<String> ofReplica() {
        ReplicaStatus status = replica.get();
        if (status.isServing() || status.problem().isPresent()) {
            return status.problem();
        }
        Optional<String> offline = offline(status);
        boolean isRequired = isNeeded.getAsBoolean() && (offline.isEmpty() || status.role() != Role.LEARNER);
        Duration wait = offline.isPresent() || !reachesVoter.getAsBoolean() ? OFFLINE_WAIT : REMOTE_TIMEOUT;
        return isRequired || nanosSinceStart.getAsLong() < wait.toNanos()
                ? Optional.of(status.degradation().or(() -> offline).orElse("has not caught up yet"))
                : Optional.empty();
    }
}
