// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.proto.Lineage;
import io.meridian.proto.Tenancy;
import io.meridian.store.common.ReplicaStatus;
import io.meridian.store.common.ReplicaStatus.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaReadinessTest {
    private static final long TIMEOUT = ReplicaReadiness.REMOTE_TIMEOUT.toNanos();

    private static Optional<String> problem(boolean isHome, boolean isServing, Optional<String> stopped, long nanos) {
        return problem(isHome, isServing, stopped, Optional.empty(), nanos);
    }

    private static Optional<String> problem(
            boolean isHome, boolean isServing, Optional<String> stopped, Optional<String> degradation, long nanos) {
        return readiness(isHome, isServing, stopped, degradation, nanos).problem();
    }

    private static ReplicaReadiness readiness(
            boolean isHome, boolean isServing, Optional<String> stopped, Optional<String> degradation, long nanos) {
        ReplicaStatus status = new ReplicaStatus(
                "us/0",
                isHome ? Role.FOLLOWER : Role.LEARNER,
                Optional.empty(),
                isServing,
                0,
                0,
                OptionalLong.empty(),
                0,
                1,
                stopped,
                degradation);
        return new ReplicaReadiness(() -> isHome, () -> true, () -> status, () -> nanos, Optional::empty);
    }

    @Test
    void servingReplicaIsReady() {
        assertThat(problem(true, true, Optional.empty(), 0)).isEmpty();
        assertThat(problem(false, true, Optional.empty(), 0)).isEmpty();
    }

    @Test
    void homeReplicaBlocksReadinessIndefinitely() {
        assertThat(problem(true, false, Optional.empty(), 0)).contains("has not caught up yet");
        assertThat(problem(true, false, Optional.empty(), 10 * TIMEOUT)).contains("has not caught up yet");
    }

    @Test
    void remoteReplicaBlocksReadinessForOneMinute() {
        assertThat(problem(false, false, Optional.empty(), TIMEOUT - 1)).contains("has not caught up yet");
        assertThat(problem(false, false, Optional.empty(), TIMEOUT)).isEmpty();
    }

    @Test
    void replicaThatNoLongerBlocksReadinessIsNotReportedAsOk() {
        Health health = new Health();
        health.addReadinessCheck("late", readiness(false, false, Optional.empty(), Optional.empty(), TIMEOUT));
        health.addReadinessCheck("well", readiness(false, true, Optional.empty(), Optional.empty(), TIMEOUT));

        assertThat(health.ready().isHealthy()).isTrue();
        assertThat(health.ready().text()).contains("[+]late is not waited for", "[+]well ok");
    }

    private static ReplicaReadiness offline(Role role, long nanos) {
        ReplicaStatus status = new ReplicaStatus(
                "us/0",
                role,
                Optional.empty(),
                false,
                7,
                7,
                OptionalLong.empty(),
                0,
                1,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.of(41_500));
        return new ReplicaReadiness(() -> true, () -> true, () -> status, () -> nanos, Optional::empty);
    }

    @Test
    void aLearnerThatServesFromItsDiskIsReadyButAVoterIsNot() {
        long wait = ReplicaReadiness.OFFLINE_WAIT.toNanos();
        String line = "is serving from its disk, which may be 42 s old, and has not caught up yet";

        assertThat(offline(Role.LEARNER, wait - 1).problem()).contains(line);
        assertThat(offline(Role.LEARNER, wait).problem()).isEmpty();
        assertThat(offline(Role.LEARNER, wait).remark()).isEqualTo(line);
        assertThat(offline(Role.FOLLOWER, 10 * TIMEOUT).problem()).contains(line);
    }

    /** The disk may be too small for other regions' data but large enough for the node's own region. */
    @Test
    void degradationIsReportedWhileTheReplicaBlocksReadiness() {
        Optional<String> full = Optional.of("takes no entries");
        assertThat(problem(true, false, Optional.empty(), full, TIMEOUT)).isEqualTo(full);
        assertThat(problem(false, false, Optional.empty(), full, TIMEOUT - 1)).isEqualTo(full);
        assertThat(problem(false, false, Optional.empty(), full, TIMEOUT)).isEmpty();
    }

    @Test
    void stoppedReplicaIsNeverReady() {
        assertThat(problem(false, false, Optional.of("its disk is full"), TIMEOUT))
                .contains("its disk is full");
    }

    /** Otherwise a rolling update would stop a second voter while the first is still catching up. */
    @Test
    void aVoterIsNeededInAnyRegionAndALearnerOnlyAtHome() {
        RegionId us = new RegionId("us");
        RegionId eu = new RegionId("eu");
        NodeId voter = new NodeId("voter");
        NodeId learner = new NodeId("learner");
        Group group = new Group(
                GroupId.parse("us/0"),
                us,
                List.of(voter),
                List.of(learner),
                Lineage.getDefaultInstance(),
                Set.of(),
                Tenancy.getDefaultInstance(),
                false);

        assertThat(ReplicaReadiness.isNeeded(group, voter, eu)).isTrue();
        assertThat(ReplicaReadiness.isNeeded(group, learner, us)).isTrue();
        assertThat(ReplicaReadiness.isNeeded(group, learner, eu)).isFalse();
    }
}
