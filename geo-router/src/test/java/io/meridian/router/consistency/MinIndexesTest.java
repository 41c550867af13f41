// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.Topology;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import io.meridian.router.token.SessionToken;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MinIndexesTest {
    private static final long OLD = 3;
    private static final long NEW = EngineReplica.INCARNATION;
    private static final long UNKNOWN = 0;

    private final EngineReplica replica = new EngineReplica("us/0", "us-1");
    private final GroupRoute route =
            new GroupRoute(0, Topologies.of("us us-1").groups().getFirst(), replica, "us-1");
    private Topology topology = Topologies.of("us us-1");
    private final MinIndexes minIndexes =
            new MinIndexes(() -> List.of(route), () -> topology, token -> token, SingleNode.tokens());

    @AfterEach
    void close() {
        replica.close();
    }

    private static SessionToken token(long incarnation, long index) {
        return new SessionToken(List.of(new SessionToken.Seen("us/0", incarnation, index)));
    }

    private SessionToken afterFailover(long epoch) {
        return new SessionToken(List.of(new SessionToken.Seen("us/0", replica.incarnation(), 5, epoch)));
    }

    @Test
    void aClaimedEpochIsPassedOnInTheTokenButBindsNoOtherRequest() {
        minIndexes.claim(afterFailover(7));
        minIndexes.recordLocalRead(route, replica.incarnation(), 900);

        assertThat(minIndexes.missedFailover()).isSameAs(route);
        assertThat(SingleNode.tokens().read(minIndexes.text())).contains(afterFailover(7));
        assertThat(minIndexes.proven()).isEqualTo(token(replica.incarnation(), 900));

        minIndexes.forgetClaims();

        assertThat(minIndexes.missedFailover()).isNull();
    }

    @Test
    void aClaimedEpochIsNotMixedWithIndexesThatAnEdgeWouldRemember() {
        try (EngineReplica other = new EngineReplica("eu/0", "eu-1")) {
            GroupRoute second =
                    new GroupRoute(1, Topologies.of("eu eu-1").groups().getFirst(), other, "eu-1");
            MinIndexes split =
                    new MinIndexes(() -> List.of(route, second), () -> topology, token -> token, SingleNode.tokens());
            split.claim(afterFailover(7));
            split.recordLocalRead(second, other.incarnation(), 900);

            assertThat(SingleNode.tokens().read(split.text())).contains(afterFailover(7));

            split.forgetClaims();

            assertThat(SingleNode.tokens().read(split.text())).contains(split.proven());
        }
    }

    @Test
    void theEpochOfAnAbandonedFailoverIsIgnored() {
        minIndexes.raise(afterFailover(7));

        topology = new Topology(topology.record().toBuilder().setVersion(8).build());

        assertThat(minIndexes.missedFailover()).isNull();
    }

    @Test
    void minIndexIsTheHighestIndexOfTheIncarnation() {
        minIndexes.raise(route, NEW, 900);
        minIndexes.raise(route, NEW, 800);

        assertThat(minIndexes.forLocalRead(route)).isEqualTo(900);
    }

    /** The replica stays readable in the middle of a long entry, but a write in that entry may not be applied yet. */
    @Test
    void indexSeenOnTheLocalReplicaNeedsNoWaitThere() {
        minIndexes.recordLocalRead(route, NEW, 900);

        assertThat(minIndexes.forLocalRead(route)).isZero();
        assertThat(minIndexes.index(route)).isEqualTo(900);

        minIndexes.raise(route, NEW, 899);
        assertThat(minIndexes.forLocalRead(route)).isZero();

        minIndexes.raise(route, NEW, 900);
        minIndexes.recordLocalRead(route, NEW, 900);
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(900);

        minIndexes.recordLocalRead(route, NEW, 901);
        assertThat(minIndexes.forLocalRead(route)).isZero();
    }

    @Test
    void claimAppliesUntilForgottenAndIsNeverProven() {
        minIndexes.recordLocalRead(route, NEW, 500);
        minIndexes.claim(token(NEW, 900));
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(900);

        minIndexes.raise(route, NEW, 600);
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(900);
        assertThat(minIndexes.proven()).isEqualTo(token(NEW, 600));

        minIndexes.forgetClaims();
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(600);
    }

    @Test
    void claimBecomesProvenOnceAReplicaShowsIt() {
        minIndexes.claim(token(NEW, 900));
        minIndexes.recordLocalRead(route, NEW, 900);

        minIndexes.forgetClaims();
        assertThat(minIndexes.proven()).isEqualTo(token(NEW, 900));
        assertThat(minIndexes.forLocalRead(route)).isZero();
    }

    @Test
    void minIndexAppliesWhileTheReplicaKnowsNoIncarnation() {
        replica.incarnation(UNKNOWN);
        minIndexes.raise(route, NEW, 900);

        assertThat(minIndexes.forLocalRead(route)).isEqualTo(900);
    }

    @Test
    void minIndexOfAnotherIncarnationIsIgnored() {
        minIndexes.raise(route, OLD, 900);

        assertThat(minIndexes.forLocalRead(route)).isZero();
    }

    @Test
    void indexOfUnknownIncarnationNeverLowersAndIsNeverLost() {
        minIndexes.raise(route, NEW, 900);
        minIndexes.raise(route, UNKNOWN, 500);
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(900);

        minIndexes.raise(route, UNKNOWN, 1500);
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(1500);
        assertThat(minIndexes.incarnation(route)).isEqualTo(NEW);

        minIndexes.clear();
        minIndexes.raise(route, UNKNOWN, 1500);
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(1500);
        minIndexes.raise(route, NEW, 900);
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(1500);
        assertThat(minIndexes.incarnation(route)).isEqualTo(NEW);
    }

    @Test
    void indexFromAReplicaReplacesOneOfAnotherIncarnation() {
        minIndexes.raise(route, OLD, 900);
        minIndexes.raise(route, NEW, 5);

        assertThat(minIndexes.forLocalRead(route)).isEqualTo(5);
    }

    @Test
    void tokenOfAnotherIncarnationChangesNothing() {
        minIndexes.raise(route, NEW, 900);

        minIndexes.raise(token(OLD, 1500));

        assertThat(minIndexes.forLocalRead(route)).isEqualTo(900);
        assertThat(minIndexes.incarnation(route)).isEqualTo(NEW);
    }

    @Test
    void tokenOfAnotherIncarnationChangesNothingIfTheReplicaKnowsNone() {
        replica.incarnation(UNKNOWN);
        minIndexes.raise(route, NEW, 900);

        minIndexes.raise(token(OLD, 1500));
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(900);

        minIndexes.raise(token(NEW, 1500));
        assertThat(minIndexes.forLocalRead(route)).isEqualTo(1500);
    }

    @Test
    void tokenCarriesTheIncarnationFromTheLeadersAnswer() {
        replica.incarnation(UNKNOWN);
        minIndexes.raise(route, NEW, 900);

        assertThat(SingleNode.tokens().read(minIndexes.text())).contains(token(NEW, 900));

        minIndexes.raise(route, NEW, 901);
        assertThat(SingleNode.tokens().read(minIndexes.text())).contains(token(NEW, 901));

        minIndexes.clear();
        assertThat(SingleNode.tokens().read(minIndexes.text())).contains(new SessionToken(List.of()));
    }
}
