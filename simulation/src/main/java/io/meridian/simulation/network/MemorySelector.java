// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import io.meridian.simulation.runtime.Scheduler;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A level-triggered selector over channels in memory. */
final class MemorySelector extends AbstractSelector {
    private final Scheduler scheduler;
    private final List<Key> keys = new ArrayList<>();
    private final Set<SelectionKey> selected = new LinkedHashSet<>();
    private @Nullable Thread waiting;
    private boolean isWokenUp;

    /** A channel that this selector can watch. */
    interface Watched {
        int readyOps();

        /** Sets what to run when the ready operations may have changed. */
        void onChange(Runnable action);
    }

    private final class Key extends AbstractSelectionKey {
        private final AbstractSelectableChannel channel;
        private int interest;
        private int ready;

        Key(AbstractSelectableChannel channel, int interest) {
            this.channel = channel;
            this.interest = interest;
        }

        int poll() {
            return isValid() ? interest & ((Watched) channel).readyOps() : 0;
        }

        void signal() {
            if (waiting != null && poll() != 0) {
                LockSupport.unpark(waiting);
            }
        }

        private void requireValid() {
            if (!isValid()) {
                throw new CancelledKeyException();
            }
        }

        @Override
        public SelectableChannel channel() {
            return channel;
        }

        @Override
        public Selector selector() {
            return MemorySelector.this;
        }

        @Override
        public int interestOps() {
            requireValid();
            return interest;
        }

        @Override
        public SelectionKey interestOps(int operations) {
            requireValid();
            interest = operations;
            return this;
        }

        @Override
        public int readyOps() {
            requireValid();
            return ready;
        }
    }

    MemorySelector(SelectorProvider provider, Scheduler scheduler) {
        super(provider);
        this.scheduler = scheduler;
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int operations, Object attachment) {
        Key key = new Key(channel, operations);
        key.attach(attachment);
        keys.add(key);
        ((Watched) channel).onChange(key::signal);
        return key;
    }

    @Override
    public Set<SelectionKey> keys() {
        return Collections.unmodifiableSet(new LinkedHashSet<>(keys));
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return selected;
    }

    @Override
    public int selectNow() {
        isWokenUp = false;
        return poll();
    }

    @Override
    public int select() {
        return select(0);
    }

    @Override
    public int select(long timeoutMillis) {
        long deadline = scheduler.nowNanos() + TimeUnit.MILLISECONDS.toNanos(Math.min(timeoutMillis, 1L << 40));
        int count = poll();
        while (count == 0
                && !isWokenUp
                && !Thread.currentThread().isInterrupted()
                && (timeoutMillis == 0 || scheduler.nowNanos() < deadline)) {
            waiting = Thread.currentThread();
            if (timeoutMillis == 0) {
                LockSupport.park();
            } else {
                LockSupport.parkNanos(deadline - scheduler.nowNanos());
            }
            waiting = null;
            count = poll();
        }
        isWokenUp = false;
        return count;
    }

    private int poll() {
        if (!cancelledKeys().isEmpty()) {
            keys.stream().filter(key -> !key.isValid()).forEach(this::deregister);
            keys.removeIf(key -> !key.isValid());
            selected.removeIf(key -> !key.isValid());
            cancelledKeys().clear();
        }
        int count = 0;
        for (int i = 0; i < keys.size(); i++) {
            Key key = keys.get(i);
            key.ready = key.poll();
            if (key.ready != 0) {
                selected.add(key);
                count++;
            }
        }
        return count;
    }

    @Override
    public Selector wakeup() {
        isWokenUp = true;
        if (waiting != null) {
            LockSupport.unpark(waiting);
        }
        return this;
    }

    @Override
    protected void implCloseSelector() {
        keys.forEach(this::deregister);
        keys.clear();
        var _ = wakeup();
    }
}
