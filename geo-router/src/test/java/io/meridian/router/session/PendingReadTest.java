// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Transaction;
import io.meridian.metadata.Consistency;
import io.meridian.router.route.Peers;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.RemoteLeaderFixture;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that cannot be answered immediately. */
class PendingReadTest extends RemoteLeaderFixture {
    /** On a shared connection, each read would piggyback on the previous one, and none would run locally again. */
    @Test
    void readDoesNotPiggybackOnOtherReadsAlone() {
        acceptsWrites = true;
        apply(3);
        replica.follow("home");
        assertThat(send("SET k v")).isTrue();
        time.settle();
        assertThat(send("GET k")).isTrue();
        time.settle();
        assertThat(written).hasSize(2);
        written.get(0).applied(new Reply[] {Reply.OK}, EngineReplica.INCARNATION, 3, false);
        time.settle();

        assertThat(send("GET k")).as("until the other is answered").isFalse();

        written.get(1).applied(new Reply[] {Reply.OK}, EngineReplica.INCARNATION, 3, false);
        time.settle();
        assertThat(send("GET k")).isTrue();
        time.settle();
        assertThat(written).hasSize(2);
        assertThat(replies).hasSize(3).endsWith("3");
    }

    /** Nodes disagree on the instant at which a key expires, so the next node might show it again. */
    @Test
    void sessionReadOfAJustExpiredKeyGoesToTheLeader() {
        write(1, "SET", "k", "v", "PX", "3600000");
        time.settle();
        replica.follow("home");
        replica.clockAhead(3_600_100);

        send("GET k");
        assertThat(replies).isEmpty();
        assertThat(leaderReads).hasSize(1);
        assertThat(leaderReads.getFirst().read().linearizable()).isTrue();
        leaderReads.getFirst().answer("v", 1);
        time.settle();
        assertThat(replies).containsExactly("v");
        session.consistencyControl().level(Consistency.EVENTUAL);
        send("GET k");
        assertThat(replies).containsExactly("v", Reply.NIL.toString());
    }

    @Test
    void longExpiredKeyIsAnsweredLocally() {
        write(1, "SET", "k", "v", "PX", "3600000");
        time.settle();
        replica.follow("home");
        replica.clockAhead(3_600_100);
        send("GET k");
        assertThat(replies).isEmpty();

        replica.clockAhead(3_700_000);
        time.pass(GroupState.EXPIRY_GRACE_MILLIS);
        send("GET k");

        assertThat(replies).containsExactly(Reply.NIL.toString(), Reply.NIL.toString());
        assertThat(leaderReads).hasSize(1);
    }

    @Test
    void readAtTheMinIndexIsAnsweredImmediately() {
        apply(3);
        claimIndex(3);

        send("GET k");

        assertThat(replies).containsExactly("3");
    }

    @Test
    void readBelowTheMinIndexWaitsForTheLocalReplica() {
        apply(3);
        claimIndex(4);

        send("GET k");
        assertThat(replies).isEmpty();
        apply(4);

        assertThat(replies).containsExactly("4");
        assertThat(leaderReads).isEmpty();
    }

    @Test
    void forgedMinIndexDelaysALeadersReadOnlyByTheLocalWait() {
        apply(3);
        claimIndex(1L << 40);

        send("GET k");
        time.pass(LOCAL_WAIT_MILLIS);

        assertThat(replies).containsExactly("3");
        assertThat(replica.waiting()).isZero();
    }

    @Test
    void readGoesToTheLeaderWithItsMinIndexAfterTheLocalWait() {
        replica.follow("home");
        claimIndex(4);

        send("GET k");
        time.pass(LOCAL_WAIT_MILLIS);
        assertThat(replica.waiting()).isEqualTo(1);
        assertThat(leaderReads).hasSize(1);
        assertThat(leaderReads.getFirst().read().minIndex()).isEqualTo(4);
        assertThat(leaderReads.getFirst().read().incarnation()).isEqualTo(EngineReplica.INCARNATION);
        leaderReads
                .getFirst()
                .completion()
                .done(Reply.Bulk.of("4"), new Replica.ReadPosition(EngineReplica.INCARNATION, 4, true, 17));
        time.settle();

        assertThat(replies).containsExactly("4");
        assertThat(replica.waiting()).isZero();
        assertThat(session.consistencyControl().lastRead().stalenessMillis()).isEqualTo(17);
    }

    /** The leader answers before the local replica refreshes its staleness. */
    @Test
    void boundedReadInTheHomeRegionGoesStraightToTheLeader() {
        replica.follow("home");
        replica.staleness(101);
        session.consistencyControl().level(Consistency.bounded(100));

        send("GET k");
        time.settle();

        assertThat(leaderReads).hasSize(1);
    }

    /** Otherwise one pipeline of short commands could fetch more bytes than the node has memory. */
    @Test
    void fewReadsOfLargeValuesAreInFlightAtATime() {
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        replica.follow("home");
        int taken = 0;
        while (send("GET k")) {
            taken++;
        }
        assertThat(leaderReads).hasSize(taken).hasSizeLessThan(100);

        String value = "v".repeat(8 << 20);
        List.copyOf(leaderReads).forEach(read -> read.answer(value, 1));
        time.settle();
        assertThat(replies).hasSize(taken);
        leaderReads.clear();
        while (send("GET k")) {}

        assertThat(leaderReads).hasSizeBetween(1, 2);
    }

    @Test
    void readOfAJustExpiredKeyLeaksNoWaiter() {
        write(1, "SET", "k", "v", "PX", "3600000");
        time.settle();
        replica.follow("home");
        replica.clockAhead(3_600_100);
        send("GET k");
        leaderReads.getFirst().answer("v", 9);
        time.settle();
        assertThat(replies).containsExactly("v");

        time.pass(GroupState.EXPIRY_GRACE_MILLIS);

        assertThat(replica.waiting()).isZero();
    }

    @Test
    void readRunsLocallyOnceThisNodeServesAndLeads() {
        apply(3);
        replica.serve(false);
        replica.lead(false);

        send("GET k");
        time.pass(20);
        leaderReads.getFirst().completion().failed("serves no reads");
        time.settle();
        replica.serve(true);
        replica.lead(true);
        time.pass(30);

        assertThat(replies).containsExactly("3");
    }

    @Test
    void readAtAHangingNodeMovesToTheNewLeaderImmediately() {
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        replica.lead(false);
        time.settle();
        assertThat(leaderReads).extracting(LeaderRead::node).containsExactly("home");

        replica.follow("other");
        time.settle();
        assertThat(leaderReads).extracting(LeaderRead::node).containsExactly("home", "other");
        leaderReads.get(0).completion().failed("no answer from home");
        leaderReads.get(1).answer("5", 5);
        time.settle();
        replica.follow("home");
        time.pass(TIMEOUT_MILLIS);

        assertThat(replies).containsExactly("5");
        assertThat(leaderReads).hasSize(2);
        assertThat(session.consistencyControl().lastRead().node()).isEqualTo("other");
    }

    @Test
    void formerLeadersAnswerIsAccepted() {
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        replica.follow("other");
        time.settle();

        leaderReads.get(0).answer("5", 5);
        time.settle();

        assertThat(replies).containsExactly("5");
        assertThat(session.consistencyControl().lastRead().node()).isEqualTo("home");
    }

    @Test
    void readFailsWhenNoNodeAnswersInTime() {
        replica.serve(false);
        replica.lead(false);

        send("GET k");
        time.pass(TIMEOUT_MILLIS);

        assertThat(replies).hasSize(1);
        assertThat(replies.getFirst()).startsWith("CLUSTERDOWN");
        assertThat(session.consistencyControl().lastRead().level()).isEmpty();
    }

    @Test
    void noLeaderErrorNamesTheLocalDegradation() {
        replica.serve(false);
        replica.lead(false);
        replica.degrade("is waiting to bootstrap");

        send("GET k");
        time.pass(TIMEOUT_MILLIS);
        send("SET k v");
        time.pass(2 * TIMEOUT_MILLIS);

        assertThat(replies)
                .hasSize(2)
                .containsOnly("CLUSTERDOWN no leader of group us/0 answered in time, nothing was applied"
                        + " (this node is waiting to bootstrap)");
    }

    @Test
    void execAbortedByWatchDoesNotCountAsTheLastRead() {
        apply(1);
        send("GET k");
        send("WATCH k");
        apply(2);

        send("MULTI");
        send("GET k");
        send("EXEC");
        time.settle();

        assertThat(replies).endsWith(Reply.NIL_ARRAY.toString());
        assertThat(session.consistencyControl().lastRead().index()).isEqualTo(1);
    }

    @Test
    void readOnlyTransactionUsesNoLogEntry() {
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        apply(2);
        send("WATCH k");

        send("MULTI");
        send("GET k");
        send("EXEC");
        time.settle();

        assertThat(replies).endsWith(new Reply.Array(List.of(Reply.Bulk.of("2"))).toString());
        assertThat(replica.appliedIndex()).isEqualTo(2);
        assertThat(session.consistencyControl().lastRead().index()).isEqualTo(2);
    }

    @Test
    void readOnlyTransactionIsForwardedLikeARead() {
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        apply(2);
        replica.follow("home");

        send("MULTI");
        send("GET k");
        send("EXEC");
        time.settle();
        assertThat(leaderReads).hasSize(1);
        Peers.ForwardedRead asked = leaderReads.getFirst().read();
        assertThat(asked.linearizable()).isTrue();
        assertThat(Transaction.decoded(asked.args().attached()).commands()).hasSize(1);

        leaderReads
                .getFirst()
                .completion()
                .done(
                        new Reply.Array(List.of(Reply.Bulk.of("7"))),
                        new Replica.ReadPosition(EngineReplica.INCARNATION, 7, true, 0));
        time.settle();

        assertThat(replies).endsWith(new Reply.Array(List.of(Reply.Bulk.of("7"))).toString());
        assertThat(session.consistencyControl().lastRead().index()).isEqualTo(7);
    }

    @Test
    void failedReadDoesNotCountAsTheLastRead() {
        apply(1);
        send("GET k");
        apply(2);

        send("LLEN k");

        assertThat(replies.getLast()).startsWith("WRONGTYPE");
        assertThat(session.consistencyControl().lastRead().index()).isEqualTo(1);
    }

    @Test
    void newRequestResetsTheLastRead() {
        replica.staleness(17);
        send("GET k");
        session.consistencyControl().beginRequest();

        assertThat(session.consistencyControl().lastRead().level()).isEmpty();
        assertThat(session.consistencyControl().lastRead().stalenessMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void laterReadIsNotOlderThanAnEarlierForwardedRead() {
        apply(5);
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        session.consistencyControl().level(Consistency.SESSION);
        send("GET k");
        time.settle();
        assertThat(replies).isEmpty();

        leaderReads.getFirst().answer("9", 9);
        time.pass(LOCAL_WAIT_MILLIS);
        assertThat(replies).containsExactly("9");
        assertThat(leaderReads).hasSize(2);
        assertThat(leaderReads.getLast().read().minIndex()).isEqualTo(9);
        leaderReads.getLast().answer("10", 10);
        time.settle();

        assertThat(replies).containsExactly("9", "10");
    }

    /** An index is visible from the start of its entry, and the leader may have applied more of that entry. */
    @Test
    void laterReadDoesNotSeeLessOfTheSameEntry() {
        apply(5);
        replica.hold();
        write(6, "SET", "k", "6");
        time.settle();
        replica.startEntry();
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        session.consistencyControl().level(Consistency.SESSION);
        send("GET k");
        time.settle();

        leaderReads.getFirst().answerPartly("some of 6", 6);
        time.settle();
        assertThat(replies).containsExactly("some of 6");
        replica.release();
        time.settle();

        assertThat(replies).containsExactly("some of 6", "6");
    }

    /** The entry may be a long command, during which the replica stays readable. */
    @Test
    void readThatSawPartOfAnEntryLocallyDoesNotMakeTheNextOneWait() {
        apply(5);
        replica.hold();
        write(6, "SET", "k", "6");
        time.settle();
        replica.startEntry();
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        time.settle();
        assertThat(replies).containsExactly("5");
        replica.follow("home");
        session.consistencyControl().level(Consistency.SESSION);

        send("GET k");

        assertThat(replies).containsExactly("5", "5");
    }

    /** The two reads may run concurrently on that node. */
    @Test
    void laterReadDoesNotSeeLessOfTheSameEntryOnTheSameNode() {
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        send("GET k");

        leaderReads.get(1).answerPartly("little of 6", 6);
        leaderReads.get(0).answerPartly("much of 6", 6);
        time.settle();
        assertThat(replies).containsExactly("much of 6");
        leaderReads.get(2).answer("6", 6);
        time.settle();

        assertThat(replies).containsExactly("much of 6", "6");
    }

    /** This also holds if the session had already seen part of the entry. */
    @Test
    void laterReadDoesNotSeeLessOfAPartlySeenEntry() {
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        leaderReads.get(0).answerPartly("some of 6", 6);
        time.settle();
        send("GET k");
        send("GET k");

        leaderReads.get(2).answerPartly("little of 6", 6);
        leaderReads.get(1).answerPartly("much of 6", 6);
        time.settle();

        assertThat(replies).first().isEqualTo("some of 6");
        assertThat(replies).doesNotContain("little of 6");
    }

    @Test
    void readThatSawACompleteEntryIsNotRepeated() {
        apply(5);
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET k");
        session.consistencyControl().level(Consistency.SESSION);
        send("GET k");
        replica.serve(false);

        leaderReads.getFirst().answer("5 at home", 5);
        time.settle();

        assertThat(replies).containsExactly("5 at home", "5");
    }

    @Test
    void linearizableRepliesArriveInCommandOrder() {
        replica.follow("home");
        session.consistencyControl().level(Consistency.LINEARIZABLE);

        send("GET k");
        send("GET k");
        assertThat(leaderReads).hasSize(2);
        leaderReads.get(1).answer("7", 7);
        time.settle();
        assertThat(replies).isEmpty();
        leaderReads.get(0).answer("6", 6);
        time.settle();

        assertThat(replies).containsExactly("6", "7");
    }

    @Test
    void linearizableReadAfterAWriteJoinsItsBatchOrWaits() {
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        replica.hold();

        assertThat(send("SET k 1")).isTrue();
        assertThat(send("GET k")).isTrue();
        time.settle();
        assertThat(send("GET k")).isFalse();
        session.consistencyControl().level(Consistency.SESSION);
        assertThat(send("GET k")).isTrue();
        replica.release();
        time.settle();

        assertThat(replies).hasSize(3).endsWith("1", "1");
    }

    /**
     * Otherwise a read would go to the leader, WAIT would keep asking the other region, and WATCH would read the key.
     */
    @ParameterizedTest
    @ValueSource(strings = {"GET k", "WAIT 1 100000000", "WATCH k"})
    void closedSessionSendsNoMoreRequests(String line) {
        claimIndex(2);

        send(line);
        time.settle();
        int before = appliedRequests.size();
        session.close();
        time.pass(600_000);

        assertThat(appliedRequests).hasSize(before);
        assertThat(leaderReads).isEmpty();
        assertThat(replica.waiting()).isZero();
        assertThat(replies).isEmpty();
    }
}
