// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.store.TestClient;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.propose.AdmissionQueue.Refusal;
import io.meridian.store.propose.Proposal.PendingBatch;
import org.junit.jupiter.api.Test;

/** Which batches a leader admits; {@link BatcherTest} covers what happens to them next. */
public final class AdmissionQueueTest {
    private static final Refusal BUSY = new Refusal(Outcome.NOT_APPLIED, "busy");

    private final TestClient one = new TestClient();
    private final TestClient other = new TestClient();

    public static AdmissionQueue of(StoreTuning tuning) {
        return new AdmissionQueue(tuning.waitingBytesMax(), () -> FeatureLevels.BASE);
    }

    private static PendingBatch waiting(TestClient client, String... lines) {
        return new PendingBatch(
                client.batch(lines),
                new CommandBatch.Completion() {
                    @Override
                    public void applied(Reply[] replies, long incarnation, long index, boolean isRepetition) {}

                    @Override
                    public void failed(Outcome outcome, String reason) {}
                },
                System.nanoTime());
    }

    @Test
    void aLargeBatchIsAdmittedWheneverASmallOneWouldBe() {
        PendingBatch first = waiting(one, "SET k 1");
        AdmissionQueue admission = new AdmissionQueue(2 * first.bytes, () -> FeatureLevels.BASE);
        assertThat(admission.admit(first, null)).isNull();

        assertThat(admission.admit(waiting(other, "SET k " + "v".repeat(1_000)), null))
                .isNull();
        assertThat(admission.admit(waiting(one, "SET k 2"), null)).isEqualTo(BUSY);
    }

    @Test
    void largeBatchesLeaveAShareForSmallOnes() {
        AdmissionQueue admission = new AdmissionQueue(1 << 20, () -> FeatureLevels.BASE);
        String big = "SET k " + "v".repeat(1 << 20);
        assertThat(admission.admit(waiting(one, big), null)).isNull();

        assertThat(admission.admit(waiting(other, "SET k 1"), null)).isNull();
        assertThat(admission.admit(waiting(one, big), null)).isEqualTo(BUSY);
    }

    @Test
    void batchesAreAdmittedUpToTheLimitAndAgainOnceOneCompletes() {
        PendingBatch first = waiting(one, "SET k 1");
        AdmissionQueue admission = new AdmissionQueue(2 * first.bytes, () -> FeatureLevels.BASE);

        assertThat(admission.admit(first, null)).isNull();
        assertThat(admission.admit(waiting(one, "SET k 2"), null)).isNull();
        assertThat(admission.admit(waiting(other, "SET k 3"), null)).isEqualTo(BUSY);

        admission.release(first);
        assertThat(admission.admit(waiting(one, "SET k 4"), null)).isNull();
    }

    @Test
    void aBatchAboveTheLimitIsAdmittedIfNoneIsPending() {
        AdmissionQueue admission = new AdmissionQueue(1, () -> FeatureLevels.BASE);

        assertThat(admission.admit(waiting(one, "SET k 1"), null)).isNull();
        assertThat(admission.admit(waiting(other, "SET k 2"), null)).isEqualTo(BUSY);
    }

    @Test
    void batchesDroppedBehindAFailedOneNoLongerCount() {
        AdmissionQueue admission = new AdmissionQueue(1 << 20, () -> FeatureLevels.BASE);
        PendingBatch failed = waiting(one, "SET k 1");
        PendingBatch behind = waiting(one, "SET k 2", "SET k 3");
        PendingBatch beside = waiting(other, "SET k 4");
        assertThat(admission.admit(behind, null)).isNull();
        assertThat(admission.admit(beside, null)).isNull();

        admission.recordFailed(failed);

        assertThat(admission.dropOvertaking()).containsExactly(behind);
        assertThat(admission.first()).isSameAs(beside);
        assertThat(admission.queuedCommands()).isEqualTo(1);
        assertThat(admission.queuedBytes()).isEqualTo(beside.bytes);
        assertThat(admission.waitingBytes()).isEqualTo(beside.bytes);
    }
}
