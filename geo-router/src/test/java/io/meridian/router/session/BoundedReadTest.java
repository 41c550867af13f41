// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Topology;
import io.meridian.router.Routers;
import io.meridian.router.common.Environment;
import io.meridian.router.consistency.LastRead;
import io.meridian.router.local.LocalRead;
import io.meridian.router.local.LongReads;
import io.meridian.router.testing.RemoteLeaderFixture;
import io.meridian.router.testing.Topologies;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads with a staleness bound, on a node outside the group's home region. */
class BoundedReadTest extends RemoteLeaderFixture {
    private static final long BOUND = 500;
    private static final String TOO_STALE =
            "CLUSTERDOWN no leader of group us/0 answered in time, and this node is too stale for "
                    + "bounded=500: nothing was read";

    @Override
    public Topology topology() {
        return Topologies.of("us home other", "eu here");
    }

    @BeforeEach
    void lag() {
        apply(3);
        replica.follow("home");
        session.consistencyControl().level(Consistency.bounded(BOUND));
    }

    /** A slow entry holds the lock while the leader acknowledges later ones. */
    @ParameterizedTest
    @CsvSource({"500, 1", "501, 0"})
    void stalenessIsCheckedAgainAfterWaitingForTheLock(long then, int answersHere) {
        replica.staleness(100);
        replica.stalenessAfterWait(then);

        send("GET k");
        time.settle();

        assertThat(replies).hasSize(answersHere);
        if (answersHere > 0) {
            wasServed("eu", "here", then);
        }
    }

    /**
     * A replica refreshes its staleness ten times a second. If it is further over the bound than that, waiting is
     * useless.
     */
    @ParameterizedTest
    @CsvSource({"0, HERE", "500, HERE", "501, WAITS", "600, WAITS", "601, HOME", "9223372036854775807, HOME"})
    void localStalenessDecidesWhereAReadRuns(long staleness, String where) {
        replica.staleness(staleness);

        send("GET k");
        time.settle();

        assertThat(replies).hasSize(where.equals("HERE") ? 1 : 0);
        assertThat(leaderReads).hasSize(where.equals("HOME") ? 1 : 0);
    }

    @Test
    void readIsAnsweredLocallyAsSoonAsTheReplicaIsFreshEnough() {
        replica.staleness(BOUND + 40);
        send("GET k");
        time.pass(LOCAL_WAIT_MILLIS - 20);
        assertThat(replies).isEmpty();

        replica.staleness(160);
        time.pass(10);

        assertThat(replies).containsExactly("3");
        assertThat(leaderReads).isEmpty();
        wasServed("eu", "here", 160);
    }

    @Test
    void readGetsTheNewestStateFromTheLeaderAfterTheLocalWait() {
        replica.staleness(BOUND + 40);
        send("GET k");
        time.pass(LOCAL_WAIT_MILLIS);
        assertThat(leaderReads).hasSize(1);
        assertThat(leaderReads.getFirst().read().linearizable()).isTrue();

        leaderReads.getFirst().answer("9", 9);
        time.pass(TIMEOUT_MILLIS);

        assertThat(replies).containsExactly("9");
        assertThat(leaderReads).hasSize(1);
        wasServed("us", "home", 0);
    }

    @Test
    void readsInOneIterationShareAStalenessCheckUnlessBounded() {
        LastRead last = session.consistencyControl().lastRead();
        session.consistencyControl().level(Consistency.EVENTUAL);
        replica.staleness(100);
        send("GET k");
        replica.staleness(200);
        send("GET k");
        assertThat(last.stalenessMillis()).isEqualTo(100);

        Routers.loopContextOf(session).readEnded();
        send("GET k");
        assertThat(last.stalenessMillis()).isEqualTo(200);

        replica.staleness(300);
        session.beginRequest();
        send("GET k");
        assertThat(last.stalenessMillis()).isEqualTo(300);

        session.consistencyControl().level(Consistency.bounded(BOUND));
        replica.staleness(400);
        send("GET k");
        wasServed("eu", "here", 400);
    }

    private void wasServed(String region, String node, long staleness) {
        LastRead last = session.consistencyControl().lastRead();
        assertThat(List.of(last.region(), last.node(), last.level())).containsExactly(region, node, "bounded=500");
        assertThat(last.stalenessMillis()).isEqualTo(staleness);
    }

    @Test
    void readFailsRatherThanReturnStaleDataWhenNoNodeIsFresh() {
        replica.staleness(BOUND + 1);
        replica.lead(false);

        send("GET k");
        time.pass(TIMEOUT_MILLIS);

        assertThat(replies).containsExactly(TOO_STALE);
        assertThat(session.consistencyControl().lastRead().level()).isEmpty();
    }

    @Test
    void unansweredReadFallsBackToTheLocalReplicaOnceFresh() {
        replica.staleness(BOUND + 200);
        send("GET k");
        time.pass(TIMEOUT_MILLIS / 2);
        assertThat(leaderReads).hasSize(1);
        assertThat(replies).isEmpty();

        replica.staleness(BOUND);
        time.pass(Reads.STALENESS_REFRESH_MILLIS);

        assertThat(replies).containsExactly("3");
    }

    /** Session guarantees apply in addition to the staleness bound. */
    @Test
    void freshReplicaBelowTheMinIndexIsWaitedFor() {
        claimIndex(4);
        send("GET k");
        time.settle();
        assertThat(replies).isEmpty();

        replica.lead(true);
        apply(4);

        assertThat(replies).containsExactly("4");
        assertThat(leaderReads).isEmpty();
    }

    /** A deposed leader may answer a read-only batch from its outdated memory. */
    @Test
    void readAfterAWriteJoinsItsBatchOrWaits() {
        acceptsWrites = true;

        assertThat(send("SET k 1")).isTrue();
        assertThat(send("GET k")).isTrue();
        time.settle();

        assertThat(send("GET k")).isFalse();
        assertThat(written).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"500, 0", "501, 1"})
    void readOnlyTransactionRunsLocallyOrOnTheLeader(long staleness, int asked) {
        replica.staleness(staleness);

        send("MULTI");
        send("GET k");
        send("EXEC");
        time.pass(LOCAL_WAIT_MILLIS);

        assertThat(leaderReads).hasSize(asked);
        assertThat(replies).hasSize(3 - asked);
    }

    @Test
    void readOnlyTransactionRespectsTheBound() {
        replica.staleness(100);
        replica.stalenessAfterWait(BOUND + 1);

        send("MULTI");
        send("GET k");
        send("EXEC");
        time.pass(LOCAL_WAIT_MILLIS);

        assertThat(leaderReads).hasSize(1);
    }

    @Test
    void localReadRejectsAReplicaThatIsStalerThanTheBound() {
        List<String> outcomes = new ArrayList<>();
        replica.staleness(BOUND);
        LocalRead read =
                new LocalRead(new LongReads(Environment.of(NodeClock.ofSystem())), replica, 0, 0, _ -> Reply.ONE);
        LocalRead.Completion completion = new LocalRead.Completion() {
            @Override
            public void done(Reply reply, Replica.ReadPosition shown, long nanos) {
                outcomes.add("done");
            }

            @Override
            public void failed(String reason) {
                outcomes.add(reason);
            }

            @Override
            public boolean shouldContinue() {
                return true;
            }

            @Override
            public boolean isWanted() {
                return true;
            }

            @Override
            public void unsettled() {
                outcomes.add("too old");
            }
        };

        read.current(Consistency.bounded(BOUND), Runnable::run, completion);
        read.current(Consistency.bounded(BOUND - 1), Runnable::run, completion);

        assertThat(outcomes).containsExactly("done", "too old");
    }
}
