// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import static io.meridian.chaos.topics.check.SampleRun.FAR;
import static io.meridian.chaos.topics.check.SampleRun.HOME;

import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client.Role;
import org.junit.jupiter.api.Test;

class OffsetsTest {
    private static final Role GROUP = Role.CLASSIC_MEMBER;

    private final SampleRun run = new SampleRun();

    @Test
    void anAcknowledgedCommitMustNotBeLost() {
        run.commit(GROUP, 20, Outcome.OK);
        run.commit(GROUP, 21, Outcome.OK);
        run.fetch(GROUP, FAR, 20);

        run.assertBroken("offsets", "acknowledged, but lost");
    }

    @Test
    void aGroupMustKeepItsOffset() {
        run.fetch(GROUP, FAR, -1);

        run.assertBroken("offsets", "never committed");
    }

    @Test
    void anAbortedTransactionCommitsNoOffset() {
        run.commit(Role.TRANSACTIONAL, 20, Outcome.FAIL);
        run.fetch(Role.TRANSACTIONAL, FAR, 20);

        run.assertBroken("offsets", "never committed, or aborted");
    }

    @Test
    void anUnknownOrRetriedCommitMayApplyLate() {
        run.commit(GROUP, 20, Outcome.UNKNOWN);
        run.commitSlowly(GROUP, 21);
        run.commit(GROUP, 22, Outcome.OK);
        run.fetch(GROUP, FAR, 20);
        run.fetch(GROUP, FAR, 21);

        run.assertValid();
    }

    @Test
    void aFailoverMayLoseTheLastCommits() {
        run.commit(GROUP, 20, Outcome.OK);
        run.failOver(() -> run.commit(GROUP, 21, Outcome.OK));
        run.fetch(GROUP, FAR, 20);

        run.assertValid();
    }

    @Test
    void aFailoverMayLoseNoCommitThatPrecedesASurvivingRecord() {
        run.commit(GROUP, 20, Outcome.OK);
        run.commit(GROUP, 21, Outcome.OK);
        run.store(run.send(Role.IDEMPOTENT, HOME, 0, Outcome.OK));
        run.failOver(() -> run.fetch(GROUP, FAR, 20));

        run.assertBroken("offsets", "acknowledged, but lost");
    }
}
