// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.router.route.InternalProposer;
import io.meridian.router.testing.RemoteLeaderFixture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A write that the old leader may have is among the lost writes, so the new epoch must not get it as well. */
class ResendAfterFailoverTest extends RemoteLeaderFixture {
    private static final long EPOCH = 9;

    @BeforeEach
    void follow() {
        acceptsWrites = true;
        replica.follow("home");
    }

    @Test
    void aWriteThatTheOldLeaderMayHaveIsAnsweredAsUnknown() {
        failAfterFailover(Outcome.UNKNOWN);

        assertThat(written).hasSize(1);
        assertThat(replies).singleElement().asString().startsWith("UNKNOWN");
    }

    /** It was routed before the failover, after which the group may have to refuse its database. */
    @Test
    void aWriteThatTheOldLeaderHasRefusedFails() {
        failAfterFailover(Outcome.NOT_APPLIED);

        assertThat(written).hasSize(1);
        assertThat(replies)
                .singleElement()
                .asString()
                .contains("has failed over")
                .doesNotStartWith("UNKNOWN");
    }

    @Test
    void aWriteIsResentWithinTheEpochInWhichItsOutcomeIsUnknown() {
        failOver(EPOCH);
        assertThat(send("INCR n")).isTrue();
        time.settle();
        fail(Outcome.UNKNOWN);

        assertThat(written).hasSize(2);
        assertThat(writtenEpoch).isEqualTo(EPOCH);
        assertThat(replies).isEmpty();
    }

    @Test
    void theNodesOwnWriteTimesOutIfTheOldLeaderMayHaveIt() {
        acceptsWrites = false;
        writeOutcome = Outcome.UNKNOWN;
        time.after(1, () -> failOver(EPOCH));
        InternalProposer proposer = router.newProposer();

        assertThatThrownBy(() -> proposer.run("us/0", 0, Args.of("INCR", "n")))
                .isExactlyInstanceOf(TimeoutException.class)
                .hasMessageContaining("has failed over");
    }

    @Test
    void theNodesOwnWriteFailsIfTheOldLeaderHasRefusedIt() {
        acceptsWrites = false;
        writeOutcome = Outcome.NOT_APPLIED;
        time.after(1, () -> failOver(EPOCH));
        InternalProposer proposer = router.newProposer();

        assertThatThrownBy(() -> proposer.run("us/0", 0, Args.of("INCR", "n")))
                .isNotExactlyInstanceOf(TimeoutException.class)
                .hasMessageContaining("has failed over");
    }

    private void failAfterFailover(Outcome outcome) {
        assertThat(send("INCR n")).isTrue();
        time.settle();
        failOver(EPOCH);
        fail(outcome);
    }

    private void fail(Outcome outcome) {
        written.getLast().failed(outcome, "the stream broke");
        time.settle();
        time.pass(100);
    }
}
