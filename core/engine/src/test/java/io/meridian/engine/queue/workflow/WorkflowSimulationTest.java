// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static io.meridian.engine.queue.workflow.TestRuns.listOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.inspect.MessageOperations;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.engine.queue.workflow.model.OptionChanges;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.engine.queue.workflow.model.WorkflowHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs workflows through lost leases, repeated deliveries, failures, cancellations and resumes, in random order. */
@Tag("long")
class WorkflowSimulationTest {
    private static final int ROUNDS = 600;

    /** Step 1 runs alone, steps 2 to 5 in parallel, and step 6 alone. */
    private static final int STEPS = 6;

    private final long seed = Long.getLong("seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final TestRuns runs = new TestRuns();
    private final TestQueue queue = runs.queue;
    private final List<Delivery> inFlight = new ArrayList<>();
    private long holder = 100;
    private int started;

    @Test
    void everyRunEndsWithEachResultOnceAndLeavesNothingBehind() {
        System.out.println("seed " + seed);
        for (int round = 0; round < ROUNDS; round++) {
            disturb();
            advance(true);
        }
        for (int round = 0;
                !inFlight.isEmpty() || !search(Listing.RUNS, RunView.STARTED).isEmpty();
                round++) {
            assertThat(round)
                    .as("rounds until all runs have ended, with seed %d", seed)
                    .isLessThan(20_000);
            advance(false);
        }

        List<RunView> succeeded = search(Listing.RUNS).stream()
                .filter(view -> view.run().options().target().retries() == 1
                        && view.state().equals("RUN_SUCCESS"))
                .toList();
        assertThat(succeeded).as("seed %d", seed).isNotEmpty();
        for (RunView view : succeeded) {
            assertThat(queue.run(new RunQueries.ReadEntries(view.run().number(), 1, view.entries())).stream()
                            .filter(entry -> !entry.isPlan())
                            .map(entry -> entry.step().id()))
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrder(1, 2, 3, 4, 5, 6);
        }
        runs.assertExpiresCompletely();
    }

    private List<RunView> search(Listing listing, String... states) {
        RunFilter filter = new RunFilter(Filter.ALL, List.of(), List.of(), 0, List.of(states), List.of());
        return queue.run(new RunQueries.SearchRuns(filter, Cursor.start(listing, true), 1_000, Long.MAX_VALUE, true))
                .matches();
    }

    private void disturb() {
        int dice = random.nextInt(100);
        if (dice < 5) {
            MessageSpec spec =
                    TestRuns.options("root").withTarget(Target.of(TestRuns.URL).withRetries(1, ""));
            runs.trigger("run" + started++, spec);
        } else if (dice < 7) {
            // The dispatcher dies. Its requests go on, and are also sent again.
            holder++;
            queue.redis.pass(Sync.LEASE_MILLIS);
        } else if (dice < 8) {
            runs.cancel("run" + random.nextInt(started + 1));
        } else if (dice < 9 && !inFlight.isEmpty()) {
            var _ = queue.run(new MessageOperations.CancelMessages(
                    List.of(inFlight.getFirst().message().id())));
        } else if (dice < 14) {
            var _ = queue.run(new EventOperations.NotifyWaiters("event", Bytes.EMPTY, 0));
        } else if (dice < 18) {
            List<String> dead = search(Listing.DEAD_RUNS).stream()
                    .map(view -> view.failure().orElseThrow().deadLetterId())
                    .toList();
            var _ = queue.run(new DeadRunOperations.RetryRuns(dead, dice != 17, true, OptionChanges.NONE, 0));
        }
    }

    /** Claims what is due, and lets one request end. */
    private void advance(boolean mayFail) {
        queue.redis.pass(100);
        for (Claim claim : queue.sync(holder, 100).claims()) {
            // Like the dispatcher, it returns the claim of a message that was canceled before its retry.
            Delivery.of(queue.state(), claim)
                    .ifPresentOrElse(inFlight::add, () -> queue.sync(holder, 0, Attempt.returned(claim, 0)));
        }
        if (inFlight.isEmpty()) {
            return;
        }
        Delivery delivery = inFlight.remove(random.nextInt(inFlight.size()));
        int dice = mayFail ? random.nextInt(100) : 99;
        if (dice >= 10) {
            execute(delivery);
        }
        Attempt.Outcome outcome = dice >= 3 && dice < 20 ? Attempt.Outcome.RETRYABLE : Attempt.Outcome.DELIVERED;
        var _ = queue.sync(holder, 0, new Attempt(delivery.claim(), outcome, 200, TestRuns.FROM_SDK));
    }

    /** Does what the SDK would. */
    private void execute(Delivery delivery) {
        WorkflowLink link = delivery.message().spec().workflow().orElseThrow();
        String id = Header.find(delivery.ownHeaders(), WorkflowHeaders.RUN_ID).orElse("");
        try {
            switch (link.role()) {
                case ENTRY -> continueFrom(id, listOf(delivery));
                case CALL_RESULT -> runs.result(id, link.entry(), "response");
                case CALL, FAILURE_CALLBACK -> {}
            }
        } catch (CommandException refused) {
            assertThat(refused).as("seed %d", seed).hasMessageContaining("has ended");
        }
    }

    private void continueFrom(String id, List<String> list) {
        if (list.getFirst().equals("child") || list.size() == 1 + STEPS + 4) {
            runs.finish(id, "result");
            return;
        }
        switch (list.getLast()) {
            case "root" -> runs.sleep(id, 1, 300);
            case "slept" -> runs.plan(id, 2, 4);
            case "plan2" -> runs.result(id, 2, "two");
            case "plan3" -> runs.call(id, 3, 1);
            case "plan4" -> runs.await(id, 4, "event", 3_000);
            case "plan5" -> runs.invoke(id, 5, "child" + started++);
            default -> {
                if (list.size() == STEPS + 4) {
                    runs.result(id, STEPS, "last");
                }
            }
        }
    }
}
