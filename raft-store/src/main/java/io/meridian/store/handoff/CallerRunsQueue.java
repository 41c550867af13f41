// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.handoff;

import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.EventPoller;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import com.lmax.disruptor.SequenceBarrier;
import com.lmax.disruptor.WaitStrategy;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ring buffer with a consumer thread, whose events a publisher may handle itself instead of waking that thread.
 *
 * <p>Whichever thread handles them, events are handled once, in order and one at a time. Thread-safe.
 */
public final class CallerRunsQueue<E> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CallerRunsQueue.class);

    private final RingBuffer<E> ring;
    private final EventPoller<E> poller;
    private final EventPoller.Handler<E> handler;
    private final Thread consumer;
    // Held while events are handled.
    private final ReentrantLock handling = new ReentrantLock();
    // The thread whose events do not wake the consumer at the moment.
    private final AtomicReference<@Nullable Thread> quiet = new AtomicReference<>();
    private volatile boolean isClosed;

    /**
     * Starts the consumer thread.
     *
     * @param size a power of two
     * @param onFailure runs after the handler has thrown; later events are still handled
     */
    CallerRunsQueue(String threadName, int size, EventFactory<E> events, EventHandler<E> handler, Runnable onFailure) {
        this.ring = RingBuffer.createMultiProducer(events, size, new Signal());
        this.poller = ring.newPoller();
        ring.addGatingSequences(poller.getSequence());
        this.handler = (event, sequence, isLast) -> {
            try {
                handler.onEvent(event, sequence, isLast);
            } catch (Throwable failed) { // as in a disruptor, nothing may end the consumer
                LOG.error("an event of {} could not be handled", threadName, failed);
                onFailure.run();
            }
            return true;
        };
        this.consumer = Thread.ofPlatform().name(threadName).daemon().unstarted(this::consume);
        consumer.start();
    }

    /** The buffer to publish to. Publishing wakes the consumer thread, except within {@link #publishQuietly}. */
    RingBuffer<E> ring() {
        return ring;
    }

    /**
     * Runs an action that publishes a few events, if possible without waking the consumer thread. The caller must then
     * call {@link #drain} or {@link #wake}, even if the action throws, and must not wait for the events before that.
     */
    public void publishQuietly(Runnable action) {
        // A publisher waits while the ring is full, so the consumer must be awake well before that.
        if (!isHalfEmpty() || !quiet.compareAndSet(null, Thread.currentThread())) {
            action.run();
            return;
        }
        try {
            action.run();
        } finally {
            quiet.set(null);
        }
    }

    /** Whether the queue is so far from full that publishing a few events cannot block. */
    public boolean isHalfEmpty() {
        return ring.hasAvailableCapacity(ring.getBufferSize() / 2);
    }

    /** Handles the published events on this thread, or leaves them to the consumer if any are being handled. */
    public void drain() {
        if (handling.isHeldByCurrentThread() || !handling.tryLock()) {
            wake();
            return;
        }
        try {
            poll();
        } finally {
            handling.unlock();
        }
    }

    /** Makes the consumer thread handle the published events. */
    public void wake() {
        LockSupport.unpark(consumer);
    }

    private void consume() {
        while (!isClosed) {
            boolean isIdle;
            handling.lock();
            try {
                // The handler may have used up the permit of a later wake-up, so poll until nothing is left.
                isIdle = !poll();
            } finally {
                handling.unlock();
            }
            if (isIdle && !isClosed) {
                // A pending interrupt would make this loop spin.
                var _ = Thread.interrupted();
                LockSupport.park(this);
            }
        }
    }

    /** Handles one batch of events; returns false if there was none. */
    private boolean poll() {
        try {
            return poller.poll(handler) == EventPoller.PollState.PROCESSING;
        } catch (Exception failed) {
            LOG.error("a failure of {} could not be reported", consumer.getName(), failed);
            return true;
        }
    }

    /** Ends the consumer thread, and returns once the events published so far are handled. Not for a handler. */
    @Override
    public void close() {
        isClosed = true;
        wake();
        handling.lock();
        try {
            var _ = poll();
        } finally {
            handling.unlock();
        }
    }

    /** Receives the ring's signal that an event was published. */
    private final class Signal implements WaitStrategy {
        @Override
        public void signalAllWhenBlocking() {
            if (!Thread.currentThread().equals(quiet.get())) {
                wake();
            }
        }

        @Override
        public long waitFor(long sequence, Sequence cursor, Sequence dependent, SequenceBarrier barrier) {
            throw new UnsupportedOperationException("the ring is only polled");
        }
    }
}
