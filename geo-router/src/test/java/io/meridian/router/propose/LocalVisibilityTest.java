// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.metadata.Topology;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.RemoteLeaderFixture;
import io.meridian.router.testing.Topologies;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A forwarded write is answered only once the local replica has applied it, because a pool's next connection reads
 * there.
 */
class LocalVisibilityTest extends RemoteLeaderFixture {
    /** The replica has applied three entries. {@code replica.release()} applies three more. */
    @BeforeEach
    void follow() {
        acceptsWrites = true;
        apply(3);
        replica.hold();
        apply(6);
        replica.follow("home");
    }

    /** With another region, a change of permissions would also wait for that. */
    @Override
    public Topology topology() {
        return Topologies.of("us here home");
    }

    private void set(long index) {
        int before = written.size();
        assertThat(send("SET k v")).isTrue();
        time.settle();
        assertThat(written).hasSize(before + 1);
        written.getLast().applied(new Reply[] {Reply.OK}, EngineReplica.INCARNATION, index, false);
        time.settle();
    }

    @Test
    void writeIsAnsweredOnceTheLocalReplicaHasAppliedIt() {
        set(4);
        assertThat(replies).isEmpty();

        replica.release();
        time.settle();

        assertThat(replies).containsExactly(Reply.OK.toString());
    }

    @Test
    void laggingReplicaDelaysOnlyOneReplyUntilItCatchesUp() {
        set(4);
        replica.timeOutWaits(LOCAL_WAIT_MILLIS);
        time.settle();
        assertThat(replies).hasSize(1);

        set(5);
        assertThat(replies)
                .as("nobody waits for a node that is known to be behind")
                .hasSize(2);

        replica.release();
        time.settle();
        set(7);
        assertThat(replies).as("it has caught up").hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entryLostInAFailoverDoesNotMarkTheReplicaAsLagging(boolean isGivenUpBefore) {
        set(100);
        if (isGivenUpBefore) {
            replica.timeOutWaits(LOCAL_WAIT_MILLIS);
            time.settle();
        }
        failOver(9);
        replica.timeOutWaits(LOCAL_WAIT_MILLIS);
        time.settle();
        assertThat(replies).hasSize(1);

        set(4);

        assertThat(replies).as("the second waits until this node shows it").hasSize(1);
    }

    @Test
    void oldLeadersAnswerAfterAFailoverIsNotDelayed() {
        assertThat(send("SET k v")).isTrue();
        time.settle();
        failOver(9);

        written.getLast().applied(new Reply[] {Reply.OK}, EngineReplica.INCARNATION, 100, false);
        time.settle();

        assertThat(replies).hasSize(1);
    }

    @Test
    void replicaThatDoesNotServeYetDelaysNoReply() {
        replica.serve(false);

        set(4);

        assertThat(replies).hasSize(1);
    }

    @Test
    void indexOfAnotherIncarnationIsNotWaitedFor() {
        replica.incarnation(EngineReplica.INCARNATION + 1);

        set(400);

        assertThat(replies).hasSize(1);
    }

    /** The write is applied, so what happens to the leader afterwards does not concern the client. */
    @Test
    void delayedReplyIsDeliveredAlthoughTheLeaderIsLost() {
        set(5);
        assertThat(replies).isEmpty();

        replica.follow("far");
        time.settle();
        time.pass(TIMEOUT_MILLIS + 200);
        assertThat(replies).isEmpty();
        replica.timeOutWaits(LOCAL_WAIT_MILLIS);
        time.settle();

        assertThat(replies).containsExactly(Reply.OK.toString());
        assertThat(written).as("sent again").hasSize(1);
    }

    /** Changes permissions in entry 7, and gets the reply while the local replica has applied only three entries. */
    private void changeElsewhere(String lines, Reply answer) {
        replica.lead(true);
        for (String line : lines.split(",", -1)) {
            assertThat(send(line)).isTrue();
        }
        time.settle();
        replica.follow("home");
        time.pass(LOCAL_WAIT_MILLIS);
        assertThat(written).as("sent again, to the new leader").hasSize(1);
        replies.clear();
        written.getFirst().applied(new Reply[] {answer}, EngineReplica.INCARNATION, 7, false);
        time.settle();
        replica.timeOutWaits(LOCAL_WAIT_MILLIS);
        time.settle();
        // The replica may have missed a split of the database, so the node asks the leader. It has never moved.
        await(() -> !leaderReads.isEmpty());
        leaderReads.getFirst().answer("\0\0", 7);
    }

    /** Runs the event loop until another thread has done its part. */
    private void await(BooleanSupplier condition) {
        Await.until("another thread", () -> {
            time.settle();
            return condition.getAsBoolean();
        });
    }

    private void revoke(String lines, Reply answer) {
        changeElsewhere(lines, answer);
        // The reply waits for the region's nodes, of which this is one, for half of the timeout at most.
        replica.timeOutWaits(TIMEOUT_MILLIS / 2);
        await(() -> !replies.isEmpty());
        assertThat(replies).containsExactly(answer.toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commandsAfterAPermissionChangeWaitUntilItIsAppliedLocally(boolean inTransaction) {
        if (inTransaction) {
            revoke("MULTI,ACL SETUSER default -set,EXEC", new Reply.Array(List.of(Reply.OK)));
        } else {
            revoke("ACL SETUSER default -set", Reply.OK);
        }
        assertThat(send("SET k v")).isFalse();

        replica.release();
        time.settle();

        assertThat(send("SET k v")).isTrue();
        assertThat(replies.getLast()).startsWith("NOPERM");
    }

    @Test
    void laggingReplicaDelaysCommandsAfterAPermissionChangeOnlyUntilTheTimeout() {
        revoke("ACL SETUSER default -set", Reply.OK);
        time.pass(TIMEOUT_MILLIS - 1);
        assertThat(send("PING")).isFalse();

        time.pass(1);

        assertThat(send("PING")).isTrue();
    }

    /** This node runs them, with the permissions that the replicated commands leave behind. */
    @Test
    void localCommandsOfTheSameTransactionAlsoWaitForThePermissions() {
        changeElsewhere("MULTI,ACL SETUSER default -client,CLIENT ID,EXEC", new Reply.Array(List.of(Reply.OK)));
        assertThat(replies).isEmpty();

        replica.release();
        await(() -> !replies.isEmpty());

        assertThat(replies).singleElement().asString().contains("OK", "NOPERM");
    }
}
