// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import static io.meridian.chaos.topics.check.SampleRun.FAR;
import static io.meridian.chaos.topics.check.SampleRun.HOME;

import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client.Role;
import org.junit.jupiter.api.Test;

class ConsumersTest {
    private static final Client AT_HOME = new Client(Role.ASSIGNED, HOME);
    private static final Client FAR_AWAY = new Client(Role.ASSIGNED, FAR);

    private final SampleRun run = new SampleRun();

    private Send send() {
        return run.send(Role.IDEMPOTENT, HOME, 0, Outcome.OK);
    }

    private void readAndLose(Client client) {
        Send lost = send();
        run.read(client, lost.value(), lost.offset());
    }

    @Test
    void allRegionsMustReadTheSame() {
        run.read(FAR_AWAY, "another", run.store(send()).offset());

        run.assertBroken("agreement", "not in the final log");
    }

    @Test
    void aConsumerMustNotSkip() {
        Send skipped = run.store(send());
        run.reads.removeIf(read -> read.client().equals(FAR_AWAY) && read.offset() == skipped.offset());
        run.seek(FAR_AWAY, skipped.offset());
        run.store(send());

        run.assertBroken("consumers", "skipped records before");
    }

    @Test
    void aConsumerMustNotReadARecordAgain() {
        Send send = run.store(send());
        run.seek(FAR_AWAY, send.offset());
        run.read(FAR_AWAY, send.value(), send.offset());

        run.assertBroken("consumers", "read again");
    }

    @Test
    void aGroupMayReadARecordAgainOnlyAfterARebalance() {
        Client member = new Client(Role.CLASSIC_MEMBER, FAR);
        Send send = run.store(send());
        run.seek(member, send.offset());
        run.read(member, send.value(), send.offset());
        run.assertValid();

        run.read(member, send.value(), send.offset());
        run.assertBroken("consumers", "read again");
    }

    @Test
    void aGroupMustReadEveryRecord() {
        run.reads.removeIf(read -> read.client().role() == Role.CLASSIC_MEMBER && read.offset() == 2);

        run.assertBroken("consumers", "classic-member never read 1 records");
    }

    @Test
    void aTruncationNeedsAFailover() {
        run.resets.add(new Reset(AT_HOME, true, "truncated", run.now()));

        run.assertBroken("consumers", "reset");
    }

    @Test
    void aLostRegionMayReadDiscardedRecordsAndThenDetectTheTruncation() {
        run.failOver(() -> readAndLose(AT_HOME));
        run.resets.add(new Reset(AT_HOME, true, "truncated", run.now()));

        run.assertValid();
    }

    @Test
    void whatASurvivingRegionHasReadMustSurvive() {
        readAndLose(FAR_AWAY);
        run.failOver(() -> {});

        run.assertBroken("agreement", "not in the final log");
    }

    @Test
    void aSurvivingRegionIsNotTruncated() {
        run.failOver(() -> run.resets.add(new Reset(FAR_AWAY, true, "truncated", run.now())));

        run.assertBroken("consumers", "reset");
    }

    @Test
    void notEvenAFailoverPutsAnOffsetOutOfRange() {
        run.failOver(() -> run.resets.add(new Reset(AT_HOME, false, "out of range", run.now())));

        run.assertBroken("consumers", "reset");
    }
}
