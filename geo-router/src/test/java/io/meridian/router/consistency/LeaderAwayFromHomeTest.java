// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Topology;
import io.meridian.proto.TopologyRecord;
import io.meridian.router.testing.RemoteLeaderFixture;
import io.meridian.router.testing.Topologies;
import org.junit.jupiter.api.Test;

/** A group with voters in three regions, whose leader is in this node's region instead of its home. */
class LeaderAwayFromHomeTest extends RemoteLeaderFixture {
    @Override
    public Topology topology() {
        TopologyRecord.Builder spread = Topologies.of("us home", "eu here near", "ap far").record().toBuilder();
        spread.getGroupsBuilder(0).addVoters("near").addVoters("far");
        return new Topology(spread.build());
    }

    @Test
    void waitAssumesACopyAtHomeOnlyWhileTheHomeLeads() {
        apply(2);
        claimIndex(2);

        replica.follow("near");
        send("WAIT 0 0");
        replica.follow("home");
        send("WAIT 0 0");

        assertThat(replies).containsExactly(Reply.ZERO.toString(), Reply.ONE.toString());
    }

    @Test
    void waitAsksTheHomeRegion() {
        apply(2);
        claimIndex(2);
        replica.follow("near");

        send("WAIT 2 500");
        time.pass(2 * ReplicationWait.RETRY_MILLIS);

        assertThat(appliedRequests).contains("home 2");
        assertThat(replies).containsExactly(Reply.Int.of(2).toString());
    }

    @Test
    void boundedReadOfAStaleReplicaGoesToANearLeaderAtOnce() {
        replica.follow("near");
        replica.staleness(501);
        session.consistencyControl().level(Consistency.bounded(500));

        send("GET k");
        time.settle();

        assertThat(leaderReads).extracting(LeaderRead::node).containsExactly("near");
    }
}
