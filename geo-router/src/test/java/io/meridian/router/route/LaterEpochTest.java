// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.Topology;
import io.meridian.proto.TopologyRecord;
import io.meridian.router.Routers;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.RemoteLeaderFixture;
import io.meridian.router.testing.Topologies;
import org.junit.jupiter.api.Test;

/** The node knows of a failover, and its replica has not entered the new epoch yet. */
class LaterEpochTest extends RemoteLeaderFixture {
    private static final long EPOCH = 9;

    @Override
    public Topology topology() {
        TopologyRecord.Builder failedOver = Topologies.of("us here home", "eu far").record().toBuilder();
        failedOver.getGroupsBuilder(0).getLineageBuilder().getEpochBuilder().setNumber(EPOCH);
        return new Topology(failedOver.build());
    }

    @Test
    void forwardedRequestsCarryTheNewEpoch() {
        replica.follow("home");
        acceptsWrites = true;
        session.consistencyControl().level(Consistency.LINEARIZABLE);

        send("GET k");
        time.settle();
        assertThat(leaderReads.getFirst().read().epoch()).isEqualTo(EPOCH);

        leaderReads.getFirst().answer("v", 1);
        time.settle();
        send("SET k w");
        time.settle();
        assertThat(writtenEpoch).isEqualTo(EPOCH);
    }

    @Test
    void oldLeaderAnswersNoLinearizableRead() {
        apply(1);
        session.consistencyControl().level(Consistency.LINEARIZABLE);

        send("GET k");
        time.pass(LOCAL_WAIT_MILLIS);
        assertThat(replies).isEmpty();

        replica.epoch(EPOCH);
        time.pass(TIMEOUT_MILLIS / 2);
        assertThat(replies).containsExactly("1");
    }

    @Test
    void sessionDoesNotReadTheOldHistoryAtAnIndexOfTheNewOne() {
        apply(5); // the old voters kept writing behind the partition
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        time.settle();
        leaderReads.getFirst().answer("new", 3);
        time.settle();

        session.consistencyControl().level(Consistency.SESSION);
        send("GET k");
        time.pass(LOCAL_WAIT_MILLIS);

        assertThat(replies).containsExactly("new");
        assertThat(leaderReads).hasSize(2);
    }

    @Test
    void waitForAnIndexEndsOnlyInTheNewEpoch() {
        apply(5);
        session.consistencyControl().minIndexes().raise(Routers.routeOf(session), replica.incarnation(), 3);

        send("MERIDIAN SYNC " + session.consistencyControl().minIndexes().text());
        time.pass(LOCAL_WAIT_MILLIS);
        assertThat(replies).isEmpty();

        replica.epoch(EPOCH);
        time.pass(TIMEOUT_MILLIS / 2);
        assertThat(replies).singleElement().asString().contains("OK");
    }

    /** Otherwise a move would open the new group although the old one has lost the step that gave up the keys. */
    @Test
    void internalWriteOfAnEarlierEpochDoesNotCountAsApplied() throws InterruptedException {
        replica.epoch(EPOCH);
        apply(5);
        InternalProposer proposer = router.newProposer();

        assertThat(proposer.awaitAppliedLocally(new InternalProposer.Result(
                        Reply.OK, new Layout.Fence("us/0", EngineReplica.INCARNATION, 3, EPOCH))))
                .isTrue();
        assertThat(proposer.awaitAppliedLocally(new InternalProposer.Result(
                        Reply.OK, new Layout.Fence("us/0", EngineReplica.INCARNATION, 3, 0))))
                .isFalse();
    }

    @Test
    void aMoveInTheOldEpochIsIgnoredUntilItHasSurvivedTheFailover() {
        Database database = router.catalog().find(0).orElseThrow();
        Layout moved = database.firstLayout().moved(Bytes.EMPTY, "gone/0");
        replica.setOwnership(KeyOwnership.initial("us/0", moved));

        assertThat(router.layouts().newestKnown(database, topology())).isEqualTo(database.firstLayout());

        replica.epoch(EPOCH);
        assertThat(router.layouts().newestKnown(database, topology())).isEqualTo(moved);
        assertThat(router.layouts().newestRouted(database, topology()))
                .as("its new group has no route")
                .isEqualTo(database.firstLayout());
    }

    @Test
    void oldLeaderAnswersNoBoundedRead() {
        apply(1);
        session.consistencyControl().level(Consistency.bounded(1_000));

        send("GET k");
        time.pass(LOCAL_WAIT_MILLIS);

        assertThat(replies).isEmpty();
    }
}
