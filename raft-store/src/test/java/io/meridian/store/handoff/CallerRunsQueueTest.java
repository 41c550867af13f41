// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CallerRunsQueueTest {
    private static final int SIZE = 8;

    private final AtomicInteger failures = new AtomicInteger();
    private final CallerRunsQueue<AtomicReference<Runnable>> queue = new CallerRunsQueue<>(
            "consumer",
            SIZE,
            () -> new AtomicReference<>(() -> {}),
            (event, _, _) -> event.getAndSet(() -> {}).run(),
            failures::incrementAndGet);

    @AfterEach
    void close() {
        queue.close();
    }

    private void publish(Runnable task) {
        queue.ring().publishEvent((event, _) -> event.set(task));
    }

    /** Publishes an event, and returns the thread that will have handled it. */
    private CompletableFuture<Thread> publishQuietly() {
        CompletableFuture<Thread> handler = new CompletableFuture<>();
        queue.publishQuietly(() -> publish(() -> handler.complete(Thread.currentThread())));
        return handler;
    }

    private Thread consumer() {
        CompletableFuture<Thread> handler = new CompletableFuture<>();
        publish(() -> handler.complete(Thread.currentThread()));
        return handler.join();
    }

    @Test
    void aQuietPublisherHandlesItsOwnEvent() {
        assertThat(consumer().getName()).isEqualTo("consumer");

        // The consumer takes the event if it is still awake.
        Await.until("the publisher is first", () -> {
            CompletableFuture<Thread> handler = publishQuietly();
            queue.drain();
            return handler.join().equals(Thread.currentThread());
        });
    }

    @Test
    void drainingDoesNotWaitForABlockedHandlerAndLosesNothing() {
        CompletableFuture<Thread> blocked = new CompletableFuture<>();
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        publish(() -> {
            blocked.complete(Thread.currentThread());
            unblocked.join();
        });
        Thread consumer = blocked.join();

        CompletableFuture<Thread> handler = publishQuietly();
        queue.drain();

        assertThat(handler).isNotDone();
        unblocked.complete(null);
        assertThat(handler.join()).isEqualTo(consumer);
    }

    @Test
    void quietPublishersDoNotBlockOnAFullRing() {
        AtomicInteger handled = new AtomicInteger();
        for (int i = 0; i < 10 * SIZE; i++) {
            queue.publishQuietly(() -> publish(handled::incrementAndGet));
        }
        queue.wake();

        Await.until("all are handled", () -> handled.get() == 10 * SIZE);
    }

    @Test
    void eventsAreHandledOnceAndInOrderWhicheverThreadDrains() throws InterruptedException {
        int count = 3_000;
        // Unsynchronized, because events are handled one at a time.
        List<List<Integer>> seen = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        AtomicInteger handled = new AtomicInteger();
        List<Thread> publishers = seen.stream()
                .map(own -> Thread.ofPlatform()
                        .daemon()
                        .start(() -> IntStream.range(0, count).forEach(number -> {
                            Runnable task = () -> {
                                own.add(number);
                                handled.incrementAndGet();
                            };
                            if (number % 3 == 0) {
                                publish(task);
                            } else {
                                queue.publishQuietly(() -> publish(task));
                                queue.drain();
                            }
                        })))
                .toList();
        for (Thread publisher : publishers) {
            publisher.join();
        }

        Await.until("all are handled", () -> handled.get() == seen.size() * count);
        assertThat(seen).containsOnly(IntStream.range(0, count).boxed().toList());
    }

    @Test
    void aFailureIsReportedAndLaterEventsAreHandled() {
        publish(() -> {
            throw new IllegalStateException("expected by the test");
        });

        assertThat(consumer().isAlive()).isTrue();
        assertThat(failures).hasValue(1);
    }

    @Test
    void closingHandlesWhatIsLeftAndEndsTheConsumer() throws InterruptedException {
        Thread consumer = consumer();
        CompletableFuture<Thread> handler = publishQuietly();

        queue.close();

        assertThat(handler).isDone();
        consumer.join();
    }
}
