// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import static io.meridian.chaos.topics.check.SampleRun.FAR;
import static io.meridian.chaos.topics.check.SampleRun.HOME;

import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client.Role;
import org.junit.jupiter.api.Test;

class RecordsTest {
    private final SampleRun run = new SampleRun();

    private Send send(Outcome outcome) {
        return run.send(Role.IDEMPOTENT, HOME, 0, outcome);
    }

    @Test
    void recordsWithUnknownOutcomesMayBeMissingOrLate() {
        send(Outcome.UNKNOWN);
        Client client = new Client(Role.IDEMPOTENT, HOME);
        run.sends.add(new Send(client, 0, 0, 0, Send.NO_OFFSET, Outcome.UNKNOWN, run.now(), run.now()));
        run.store(client.valueOf(0), run.nextOffset());

        run.assertValid();
    }

    @Test
    void anAcknowledgedRecordMustExist() {
        send(Outcome.OK);

        run.assertBroken("durability", "acknowledged, but lost");
    }

    @Test
    void aRecordMustExistOnlyOnce() {
        run.store(run.store(send(Outcome.OK)).value(), run.nextOffset());

        run.assertBroken("origin", "duplicated");
    }

    @Test
    void aRecordMustBeAtTheOffsetThatItsProducerWasTold() {
        run.store(send(Outcome.OK).value(), run.nextOffset());

        run.assertBroken("origin", "not at the offset");
    }

    @Test
    void aRecordMustHaveBeenProduced() {
        run.store("invented", run.nextOffset());

        run.assertBroken("origin", "never produced");
    }

    @Test
    void anAbortedRecordMustNotBeRead() {
        run.store(run.send(Role.TRANSACTIONAL, HOME, 50, Outcome.FAIL));

        run.assertBroken("origin", "refused or aborted");
    }

    @Test
    void aTransactionWithAnUnknownOutcomeMustNotBeTorn() {
        run.store(run.send(Role.TRANSACTIONAL, HOME, 50, Outcome.UNKNOWN));
        run.send(Role.TRANSACTIONAL, HOME, 50, Outcome.UNKNOWN);

        run.assertBroken("transactions", "transaction 50 of transactional.home is torn");
    }

    @Test
    void aKeyNeedsItsRecord() {
        run.keys.add(run.send(Role.BRIDGE, FAR, 0, Outcome.UNKNOWN).value());

        run.assertBroken("bridge", "a key without its record");
    }

    @Test
    void aRecordNeedsItsKey() {
        run.store(run.send(Role.BRIDGE, FAR, 0, Outcome.OK));

        run.assertBroken("bridge", "a record without its key");
    }

    @Test
    void aProducersRecordsMustStayInOrder() {
        Client client = new Client(Role.IDEMPOTENT, HOME);
        run.sends.add(run.store(new Send(client, 0, 0, 0, run.nextOffset(), Outcome.OK, run.now(), run.now())));

        run.assertBroken("order", "out of order");
    }

    @Test
    void aFailoverMayLoseTheLastRecordsAndThoseOfThePartitionedRegion() {
        run.send(Role.IDEMPOTENT, FAR, 0, Outcome.OK);
        run.failOver(() -> {
            send(Outcome.OK);
            run.store(run.send(Role.IDEMPOTENT, FAR, 0, Outcome.OK));
        });

        run.assertValid();
    }

    @Test
    void aFailoverMayLoseOnlyATail() {
        send(Outcome.OK);
        run.store(send(Outcome.OK));
        run.failOver(() -> {});

        run.assertBroken("durability", "acknowledged, but lost");
    }

    @Test
    void aFailoverMayLoseNoRecordOfTheNewHome() {
        run.failOver(() -> run.send(Role.IDEMPOTENT, FAR, 0, Outcome.OK));

        run.assertBroken("durability", "acknowledged, but lost");
    }

    @Test
    void aFailoverMayLoseNoRecordAfterTheRegionHasReturned() {
        run.failOver(() -> {});
        send(Outcome.OK);

        run.assertBroken("durability", "acknowledged, but lost");
    }
}
