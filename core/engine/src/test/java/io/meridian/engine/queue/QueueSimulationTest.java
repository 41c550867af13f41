// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.queue.inspect.MessageOperations;
import io.meridian.engine.queue.manage.FifoQueueOperations;
import io.meridian.engine.queue.manage.FlowControlOperations;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.Lane;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Target;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random publishers, operators and unreliable dispatchers on one queue. Run one seed with {@code -Dseed=N}. */
class QueueSimulationTest {
    private static final int PARALLELISM = 6;
    private static final int HOST_PARALLELISM = 3;
    private static final FlowControl PARALLEL = new FlowControl("parallel", 2, 0, 1_000);
    private static final FlowControl RATED = new FlowControl("rated", 0, 2, 3_000);
    private static final List<String> FIFO_NAMES = List.of("first", "second");
    private static final QueueLimits LIMITS = new QueueLimits(
            1 << 20, 60_000, 60_000, 3, PARALLELISM, HOST_PARALLELISM, 0, 10, 0, 0, 0, 4_000, 60_000, 120_000);

    @Test
    void invariantsHoldAndEverythingDrains() {
        simulate(1, 300);
    }

    @Test
    @Tag("long")
    void invariantsHoldInManyRuns() {
        simulate(10, 800);
    }

    private static void simulate(int runs, int steps) {
        for (int run = 0; run < runs; run++) {
            long seed = Long.getLong("seed", System.nanoTime());
            System.out.println("seed " + seed);
            new Simulation(new Random(seed)).run(steps);
        }
    }

    /** What a dispatcher knows. */
    private static final class Holder {
        final long id;
        final List<Claim> held = new ArrayList<>();

        Holder(long id) {
            this.id = id;
        }
    }

    private static final class Simulation {
        private final TestQueue queue = new TestQueue();
        private final Random random;
        private final List<Holder> holders = new ArrayList<>(List.of(new Holder(1), new Holder(-2)));
        private final List<Sync> sent = new ArrayList<>();
        private final List<String> published = new ArrayList<>();

        /** The messages that were claimed or canceled; no other may ever disappear. */
        private final Set<String> handled = new HashSet<>();

        private long sequence;
        private long windowStartMillis;
        private int windowCount;

        Simulation(Random random) {
            this.random = random;
            queue.limits = LIMITS;
        }

        void run(int steps) {
            for (int i = 0; i < steps; i++) {
                step();
                QueueInvariants.check(queue.state());
            }
            drain();
        }

        private void step() {
            int dice = random.nextInt(100);
            if (dice < 22) {
                publish();
            } else if (dice < 68) {
                sync(oneOf(holders));
            } else if (dice < 82) {
                queue.redis.pass(random.nextInt(10) == 0 ? Sync.LEASE_MILLIS : random.nextInt(2_000));
            } else if (dice < 92) {
                operate();
            } else if (dice < 94) {
                holders.set(random.nextInt(holders.size()), new Holder(random.nextLong()));
            } else if (dice < 97 && !sent.isEmpty()) {
                // A late copy, whose result nobody hears.
                checkClaims(queue.run(oneOf(sent)).claims());
            } else {
                changeMemory();
            }
        }

        private <T> T oneOf(List<T> some) {
            return some.get(random.nextInt(some.size()));
        }

        private <T> Optional<T> sometimes(T value) {
            return random.nextInt(4) == 0 ? Optional.of(value) : Optional.empty();
        }

        private void publish() {
            Target target = Target.of("https://" + oneOf(List.of("a", "b")) + ".example.com/")
                    .withRetries(random.nextInt(3), "");
            Callback callback = new Callback(target.withRetries(1, ""), random.nextInt(2) * 500L);
            MessageSpec spec = MessageSpec.of(target, Bytes.of("x".repeat(random.nextInt(20) == 0 ? 20_000 : 1)))
                    .withQueue(sometimes(oneOf(FIFO_NAMES)).orElse(""))
                    .withFlowControl(sometimes(PARALLEL).or(() -> sometimes(RATED)))
                    .withCallbacks(sometimes(callback), sometimes(callback));
            Publication publication = new Publication(
                    spec,
                    sometimes(random.nextInt(5_000)).orElse(0),
                    0,
                    sometimes(new Publication.Deduplication("id" + random.nextInt(5), 5_000)));
            runUnlessRefused(new Publish(List.of(publication)))
                    .ifPresent(receipts ->
                            published.add(receipts.getFirst().getFirst().messageId()));
        }

        private <R> Optional<R> runUnlessRefused(QueueOperation<R> operation) {
            try {
                return Optional.of(queue.run(operation));
            } catch (CommandException refused) {
                if (QueueError.of(refused.reply()).isEmpty() && refused.reply().kind() != FailureKind.OOM) {
                    throw refused;
                }
                return Optional.empty();
            }
        }

        private void operate() {
            String name = oneOf(FIFO_NAMES);
            String id = published.isEmpty()
                    ? "none"
                    : oneOf(published.subList(Math.max(0, published.size() - 10), published.size()));
            boolean isPaused = random.nextInt(3) == 0;
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> {
                    handled.add(id);
                    var _ = runUnlessRefused(new MessageOperations.CancelMessages(List.of(id)));
                }
                case 3, 4 -> runUnlessRefused(new MessageOperations.ExpediteMessage(id));
                case 5, 6, 7 ->
                    runUnlessRefused(new FlowControlOperations.SetFlowControlPaused(
                            oneOf(List.of(PARALLEL, RATED)).key(), isPaused));
                case 8 -> deleteFifoQueue(name);
                default ->
                    runUnlessRefused(new FifoQueueOperations.PutFifoQueue(
                            name, Optional.of(1 + random.nextInt(3)), Optional.of(isPaused)));
            }
        }

        private void deleteFifoQueue(String name) {
            QueueState state = queue.state();
            published.stream()
                    .filter(id -> state.messages()
                            .find(id)
                            .filter(stored -> stored.spec().queue().equals(name))
                            .isPresent())
                    .forEach(handled::add);
            var _ = runUnlessRefused(new FifoQueueOperations.DeleteFifoQueue(name));
        }

        private void changeMemory() {
            switch (random.nextInt(5)) {
                case 0 -> queue.redis.precedeWrites(new Section.Budget(0));
                case 1 -> queue.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));
                default -> queue.redis.precedeWrites();
            }
        }

        private void sync(Holder holder) {
            List<Attempt> attempts = new ArrayList<>();
            holder.held.removeIf(claim -> random.nextBoolean() && attempts.add(attemptOf(claim)));
            Sync sync = new Sync(
                    holder.id,
                    ++sequence,
                    attempts,
                    sometimes(List.copyOf(holder.held)),
                    random.nextInt(5),
                    random.nextInt(5) > 0,
                    sometimes(0L).orElse(Long.MAX_VALUE),
                    sometimes(3_000L).orElse(0L));
            sent.add(sync);
            if (random.nextInt(20) > 0) {
                List<Claim> claims = queue.run(sync).claims();
                checkClaims(claims);
                if (random.nextInt(10) > 0) {
                    holder.held.addAll(claims);
                }
            }
        }

        private Attempt attemptOf(Claim claim) {
            Attempt.Outcome outcome =
                    random.nextBoolean() ? Attempt.Outcome.DELIVERED : oneOf(List.of(Attempt.Outcome.values()));
            return new Attempt(claim, outcome, random.nextInt(2) * 700L, DestinationResponse.ofError("simulated"));
        }

        /** The limits of the lanes never change here, so they hold at all times. */
        private void checkClaims(List<Claim> claims) {
            QueueState state = queue.state();
            for (Claim claim : claims) {
                StoredMessage stored = state.messages().claimed(claim).orElseThrow();
                handled.add(stored.message().id());
                assertThat(stored.progress().dueMillis()).isLessThanOrEqualTo(state.nowMillis());
                Lane lane = state.lanes().find(Lane.nameOf(stored.spec())).orElseThrow();
                Optional<FlowControl> flow = stored.spec().flowControl();
                assertThat(lane.controls().isPaused()).isFalse();
                assertThat(lane.active())
                        .isLessThanOrEqualTo(
                                flow.equals(Optional.of(PARALLEL)) ? PARALLEL.parallelism() : HOST_PARALLELISM);
                if (flow.equals(Optional.of(RATED))) {
                    countRated(state.nowMillis());
                }
            }
        }

        private void countRated(long nowMillis) {
            if (nowMillis >= windowStartMillis + RATED.periodMillis()) {
                windowStartMillis = nowMillis;
                windowCount = 0;
            }
            assertThat(++windowCount).isLessThanOrEqualTo(RATED.rate());
        }

        /** A new dispatcher that acts only on alarms must finish everything, and leave nothing behind. */
        private void drain() {
            queue.redis.precedeWrites();
            for (FlowControl flow : List.of(PARALLEL, RATED)) {
                var _ = runUnlessRefused(new FlowControlOperations.SetFlowControlPaused(flow.key(), false));
            }
            FIFO_NAMES.forEach(name -> runUnlessRefused(new FifoQueueOperations.SetFifoQueuePaused(name, false)));
            for (int round = 0; queue.nextAlarm() != Alarms.NEVER; round++) {
                assertThat(round).as("the rounds until no alarm is left").isLessThan(5_000);
                queue.redis.nowIs(queue.nextAlarm());
                List<Delivery> deliveries = queue.claim();
                checkClaims(deliveries.stream().map(Delivery::claim).toList());
                deliveries.forEach(delivery -> queue.respond(delivery, 200));
                QueueInvariants.check(queue.state());
            }
            assertThat(handled).containsAll(published);
            FIFO_NAMES.forEach(name -> runUnlessRefused(new FifoQueueOperations.DeleteFifoQueue(name)));
            assertThat(queue.redis.state().size(0)).as("the totals").isEqualTo(1);
        }
    }
}
