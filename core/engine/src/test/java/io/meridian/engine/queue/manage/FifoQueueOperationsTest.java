// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.manage;

import static io.meridian.engine.family.queue.TestQueue.bodies;
import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.manage.FifoQueueOperations.DeleteFifoQueue;
import io.meridian.engine.queue.manage.FifoQueueOperations.PutFifoQueue;
import io.meridian.engine.queue.manage.FifoQueueOperations.ReadFifoQueue;
import io.meridian.engine.queue.manage.FifoQueueOperations.SetFifoQueuePaused;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.FifoQueue;
import io.meridian.engine.queue.model.Progress.Stage;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FifoQueueOperationsTest {
    private static final Optional<Callback> CALLBACK =
            Optional.of(new Callback(Target.of("https://example.com/done"), 0));

    private final TestQueue queue = new TestQueue();

    private Receipt enqueue(String body) {
        return queue.publish(spec(body).withQueue("q"));
    }

    private void setParallelism(int parallelism) {
        queue.run(new PutFifoQueue("q", Optional.of(parallelism), Optional.empty()));
    }

    private List<String> drainOneByOne() {
        List<String> sent = new ArrayList<>();
        for (List<Delivery> next = queue.claim(); !next.isEmpty(); next = queue.claim()) {
            assertThat(next).hasSize(1);
            sent.addAll(bodies(next));
            queue.respond(next.getFirst(), 200);
        }
        return sent;
    }

    @Test
    void lowerParallelismAppliesToRetriesAndRestoresTheOrder() {
        setParallelism(3);
        List.of("a", "b", "c", "d").forEach(this::enqueue);
        List<Delivery> active = queue.claim();
        queue.respond(active.get(1), 500);
        setParallelism(1);
        queue.respond(active.get(0), 500);
        queue.redis.pass(1_000);
        assertThat(queue.claim()).as("c is still in flight").isEmpty();
        queue.respond(active.get(2), 500);
        queue.redis.pass(1_000);

        assertThat(drainOneByOne()).containsExactly("a", "b", "c", "d");
    }

    @Test
    void pauseHoldsRetriesAndKeepsTheirDelay() {
        setParallelism(2);
        List.of("a", "b").forEach(this::enqueue);
        List<Delivery> active = queue.claim();
        queue.respond(active.get(0), 500);
        queue.run(new SetFifoQueuePaused("q", true));
        queue.redis.pass(1_000);
        queue.respond(active.get(1), 500);
        enqueue("c");
        assertThat(queue.claim()).isEmpty();
        assertThat(queue.run(new ReadFifoQueue("q")).lag()).isEqualTo(3);

        queue.run(new SetFifoQueuePaused("q", false));
        assertThat(bodies(queue.claim())).containsExactly("a");
        queue.redis.pass(1_000);
        assertThat(bodies(queue.claim())).containsExactly("b");
    }

    @Test
    void deletionCancelsALongLineInStepsWhileTheNameIsUsedAgain() {
        List<Receipt> old =
                IntStream.range(0, 1_300).mapToObj(i -> enqueue("old")).toList();
        Delivery inFlight = queue.claim().getFirst();
        assertThat(queue.run(new DeleteFifoQueue("q"))).isTrue();
        assertThat(queue.stageOf(old.getLast())).isEqualTo(Stage.QUEUED);
        assertThatThrownBy(() -> queue.run(new ReadFifoQueue("q"))).hasMessage("NOTFOUND queue q not found");

        List.of("a", "b").forEach(this::enqueue);
        queue.respond(inFlight, 500);
        assertThat(queue.stageOf(old.getLast())).isEqualTo(Stage.QUEUED);
        assertThat(queue.run(new ReadFifoQueue("q")).lag()).isEqualTo(2);
        assertThat(drainOneByOne()).containsExactly("a", "b");
        assertThat(old).allMatch(receipt -> queue.stageOf(receipt) == Stage.CANCELED);
        assertThat(queue.state().totals().current().unfinished()).isZero();
    }

    @Test
    void callbackOfADeletedQueueFreesNoPlaceInItsSuccessor() {
        queue.publish(spec("old").withQueue("q").withCallbacks(CALLBACK, Optional.empty()));
        queue.respond(queue.claim().getFirst(), 200);
        Delivery report = queue.claim().getFirst();
        queue.run(new DeleteFifoQueue("q"));
        List.of("a", "b").forEach(this::enqueue);
        queue.respond(report, 200);

        assertThat(queue.run(new ReadFifoQueue("q")).lag()).isEqualTo(2);
        assertThat(drainOneByOne()).containsExactly("a", "b");
    }

    @Test
    void quotasLimitQueuesAndParallelism() {
        for (int i = 0; i < queue.limits.queues(); i++) {
            queue.run(new PutFifoQueue("q" + i, Optional.of(queue.limits.parallelism()), Optional.empty()));
        }
        assertThatThrownBy(() -> enqueue("a")).hasMessageStartingWith("PRECONDITION quota maxQueues exceeded");
        queue.run(new DeleteFifoQueue("q0"));
        assertThatThrownBy(() -> setParallelism(queue.limits.parallelism() + 1))
                .hasMessageStartingWith("PRECONDITION quota maxParallelism exceeded");
        assertThat(queue.stageOf(enqueue("a"))).isEqualTo(Stage.READY);
    }

    @Test
    void randomChangesKeepOrderAndParallelismAndLeaveNoLag() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<Receipt> current = new ArrayList<>();
        List<Delivery> inFlight = new ArrayList<>();
        setParallelism(1);
        for (int step = 0; step < 1_500; step++) {
            switch (random.nextInt(12)) {
                case 0 -> current.add(enqueue("x"));
                case 1 ->
                    current.add(queue.publish(spec("x").withQueue("q").withCallbacks(CALLBACK, Optional.empty())));
                case 2 -> setParallelism(1 + random.nextInt(4));
                case 3 -> queue.run(new SetFifoQueuePaused("q", random.nextInt(4) == 0));
                case 4 -> queue.redis.pass(700);
                case 5 -> {
                    if (random.nextInt(15) == 0) {
                        queue.run(new DeleteFifoQueue("q"));
                        current.clear();
                        setParallelism(2);
                    }
                }
                case 6, 7 -> claimAndCheck(current, inFlight);
                default -> {
                    if (!inFlight.isEmpty()) {
                        queue.respond(
                                inFlight.remove(random.nextInt(inFlight.size())), random.nextBoolean() ? 200 : 500);
                    }
                }
            }
        }
        queue.run(new SetFifoQueuePaused("q", false));
        for (int i = 0; i < 2_000 && queue.state().totals().current().unfinished() > 0; i++) {
            inFlight.forEach(delivery -> queue.respond(delivery, 200));
            inFlight.clear();
            queue.redis.pass(1_000);
            claimAndCheck(current, inFlight);
        }
        FifoQueue fifo = queue.run(new ReadFifoQueue("q"));
        assertThat(List.of(
                        fifo.lag(),
                        (long) fifo.admitted(),
                        queue.state().totals().current().unfinished()))
                .containsOnly(0L);
    }

    /** Only the oldest unfinished messages may be sent, and only within the parallelism. */
    private void claimAndCheck(List<Receipt> current, List<Delivery> inFlight) {
        List<Delivery> claimed = queue.claim();
        inFlight.addAll(claimed);
        current.removeIf(receipt -> queue.stageOf(receipt).isFinal());
        int capacity = queue.run(new ReadFifoQueue("q")).capacity();
        for (Delivery delivery : claimed) {
            if (!delivery.message().spec().queue().isEmpty()) {
                assertThat(current.stream().limit(capacity).map(Receipt::messageId))
                        .contains(delivery.message().id());
                assertThat(current.stream().filter(receipt -> queue.stageOf(receipt) == Stage.ACTIVE))
                        .hasSizeLessThanOrEqualTo(capacity);
            }
        }
    }
}
