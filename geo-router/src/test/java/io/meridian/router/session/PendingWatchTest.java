// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Consistency;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.meridian.router.edge.protocol.Fill;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.RemoteLeaderFixture;
import io.meridian.router.testing.SilentConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** WATCH on a node that cannot read the versions immediately. */
class PendingWatchTest extends RemoteLeaderFixture {
    @Test
    void timedOutWatchLeaksNoWaiter() {
        replica.follow("home");
        claimIndex(4);

        send("WATCH k");
        time.settle();
        assertThat(replica.waiting()).isEqualTo(1);
        time.pass(TIMEOUT_MILLIS);

        assertThat(replies).singleElement().asString().contains("CLUSTERDOWN");
        assertThat(replica.waiting()).isZero();
    }

    /** Otherwise the session would read 3 locally, and EXEC would find version 4 unchanged. */
    @Test
    void eventualReadIsNotOlderThanAWatchAnsweredByTheLeader() {
        apply(3);
        replica.follow("home");
        replica.serve(false);
        session.consistencyControl().level(Consistency.EVENTUAL);

        send("WATCH k");
        answerWatchFromLeader(4);
        replica.serve(true);
        send("GET k");
        assertThat(replies).containsExactly(Reply.OK.toString());

        replica.lead(true);
        apply(4);
        assertThat(replies).endsWith("4");
    }

    /** A pool watches on one connection and reads on another, which has no minimum index and would see 3. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noConnectionReadsOlderThanAWatchAnsweredByTheLeader(boolean wasServing) {
        apply(3);
        replica.follow("home");
        replica.serve(wasServing);
        claimIndex(4);
        send("WATCH k");
        time.pass(LOCAL_WAIT_MILLIS);
        answerWatchFromLeader(5);
        assertThat(replies).as("the replica may stay behind for long").containsExactly(Reply.OK.toString());

        replica.serve(true);
        List<Reply> shown = new ArrayList<>();
        Routers.loopContextOf(session)
                .open(Frontend.RESP, new SilentConnection())
                .execute(Args.of("GET", "k"), shown::add);
        replica.lead(true);
        apply(5);

        assertThat(shown).containsExactly(Reply.Bulk.of("5"));
    }

    /** A cache link's reads are eventual, but an edge serves their replies to sessions too. */
    @Test
    void noEdgeCachesAStateOlderThanAWatchAnsweredByTheLeader() {
        apply(3);
        replica.follow("home");
        claimIndex(4);
        send("WATCH k");
        time.pass(LOCAL_WAIT_MILLIS);
        answerWatchFromLeader(5);
        List<Reply> shown = new ArrayList<>();
        RouterSession link = Routers.loopContextOf(session).open(Frontend.RESP, new SilentConnection());
        link.execute(EdgeRequests.linkAnonymously(), _ -> {});
        time.settle();

        link.execute(EdgeRequests.read(0, Args.of("GET", "k")), shown::add);
        time.settle();
        assertThat(shown).singleElement().asString().contains("not cacheable", "WATCH");

        replica.lead(true);
        apply(5);
        link.execute(EdgeRequests.read(0, Args.of("GET", "k")), shown::add);
        time.settle();
        assertThat(Fill.of(shown.getLast()).reply()).isEqualTo(Reply.Bulk.of("5"));
    }

    /** Otherwise one watch would prevent a partitioned node from answering any session. */
    @ParameterizedTest
    @ValueSource(strings = {"UNWATCH", "RESET", "close"})
    void endedWatchDelaysNoRead(String end) {
        apply(3);
        replica.follow("home");
        replica.serve(false);
        Routers.loopContextOf(session)
                .open(Frontend.RESP, new SilentConnection())
                .execute(Args.of("WATCH", "stays"), _ -> {});
        answerWatchFromLeader(3);
        leaderReads.clear();
        replica.serve(true);
        claimIndex(4);
        send("WATCH k");
        time.pass(LOCAL_WAIT_MILLIS);
        answerWatchFromLeader(5);
        if (end.equals("close")) {
            session.close();
        } else {
            send(end);
        }

        List<Reply> shown = new ArrayList<>();
        Routers.loopContextOf(session)
                .open(Frontend.RESP, new SilentConnection())
                .execute(Args.of("GET", "k"), shown::add);

        assertThat(shown).containsExactly(Reply.Bulk.of("3"));
    }

    /** Otherwise the key would be watched as missing while the leader still has it, and EXEC would miss its expiry. */
    @Test
    void watchOfAJustExpiredKeyGoesToTheLeader() {
        write(1, "SET", "k", "v", "PX", "3600000");
        time.settle();
        replica.follow("home");
        replica.clockAhead(3_600_100);

        send("WATCH k");
        assertThat(replies).isEmpty();
        assertThat(leaderReads.getFirst().read().linearizable()).isTrue();

        answerWatchFromLeader(1);
        assertThat(replies).containsExactly(Reply.OK.toString());
    }

    private void answerWatchFromLeader(long index) {
        leaderReads
                .getFirst()
                .completion()
                .done(
                        new Reply.Array(List.of(Reply.Int.of(index))),
                        new Replica.ReadPosition(EngineReplica.INCARNATION, index, true, 0));
        time.settle();
    }

    /** Otherwise the leader could answer the read before a change that the watch then takes as its initial state. */
    @Test
    void readAfterAPendingWatchWaitsForIt() {
        apply(3);
        claimIndex(4);

        send("WATCH k");
        assertThat(send("GET k")).isFalse();
        time.pass(LOCAL_WAIT_MILLIS - 1);
        apply(5);
        assertThat(send("GET k")).isTrue();
        send("MULTI");
        send("SET k 6");
        send("EXEC");
        time.settle();

        assertThat(leaderReads).isEmpty();
        assertThat(replies)
                .containsExactly(
                        Reply.OK.toString(),
                        "5",
                        Reply.OK.toString(),
                        Reply.QUEUED.toString(),
                        new Reply.Array(List.of(Reply.OK)).toString());
    }

    /** The leader may still have the key, and EXEC would commit based on a read that reported it missing. */
    @Test
    void eventualReadOfAJustExpiredKeyGoesToTheLeaderWhileWatching() {
        write(1, "SET", "k", "v", "PX", "3600000");
        time.settle();
        replica.follow("home");
        session.consistencyControl().level(Consistency.EVENTUAL);
        send("WATCH k");
        replica.clockAhead(3_600_100);

        send("GET k");

        assertThat(replies).as("only WATCH is answered").hasSize(1);
        assertThat(leaderReads).hasSize(1);
    }
}
