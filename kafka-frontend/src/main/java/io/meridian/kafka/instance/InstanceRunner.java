// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.control.common.ControlException;
import io.meridian.engine.CommandException;
import io.meridian.engine.topic.instance.ConsumerInstance;
import io.meridian.kafka.leader.Leadership;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the calls of an {@link Instance} one at a time, and between them its heartbeats on a virtual thread. */
final class InstanceRunner {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceRunner.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REBALANCE_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long LOCK_MILLIS_MAX = 5_000;

    private final Leadership leadership;
    private final RunningInstances running;
    private final ConsumerInstance.Name name;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Thread thread = Thread.ofVirtual().name("kafka-instance").unstarted(this::tickUntilStopped);
    private final AtomicBoolean hasGroupChanged = new AtomicBoolean();

    /** These three are guarded by the lock. */
    private final Instance instance;

    private long heapBytes;
    private boolean isStopped;

    /** Throws POLICY_VIOLATION if the node has no room for the instance. */
    InstanceRunner(Leadership leadership, RunningInstances running, ConsumerInstance saved, GroupMember member) {
        this.leadership = leadership;
        this.running = running;
        this.name = saved.name();
        this.instance = new Instance(
                leadership,
                saved,
                member,
                new PendingClaim(lock.newCondition(), leadership.clock()),
                new Instance.Host() {
                    @Override
                    public void resize(long bytes) {
                        charge(bytes);
                    }

                    @Override
                    public void onGroupChanged() {
                        running.onGroupChanged(leadership.database(), name);
                    }
                });
        charge(instance.heapBytes());
    }

    private void charge(long bytes) {
        if (!running.tryAcquire(leadership.database(), bytes - heapBytes)) {
            throw Errors.POLICY_VIOLATION.exception(
                    "too many consumer instances; delete some, or wait until the idle ones expire");
        }
        heapBytes = bytes;
    }

    void start() {
        thread.start();
    }

    /** Makes the instance send a heartbeat soon. Does not block. */
    void wake() {
        hasGroupChanged.set(true);
        LockSupport.unpark(thread);
    }

    /** Runs a client's call. Throws NOT_COORDINATOR, after which the call is repeated, if the instance has stopped. */
    <R> R call(Function<Instance, R> call) {
        acquireLock();
        try {
            if (stopIfEnded()) {
                throw Errors.NOT_COORDINATOR.exception("the consumer instance has stopped on this node");
            }
            instance.onCall();
            return call.apply(instance);
        } finally {
            var _ = stopIfEnded();
            lock.unlock();
        }
    }

    void run(Consumer<Instance> call) {
        var _ = call(locked -> {
            call.accept(locked);
            return true;
        });
    }

    private void acquireLock() {
        try {
            if (lock.tryLock(LOCK_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw Errors.NOT_COORDINATOR.exception("the consumer instance is busy");
    }

    private void tickUntilStopped() {
        for (long pauseNanos = TICK_NANOS; ; ) {
            leadership.clock().park(pauseNanos);
            lock.lock();
            try {
                if (stopIfEnded()) {
                    return;
                }
                pauseNanos = tick() ? REBALANCE_TICK_NANOS : TICK_NANOS;
                var _ = stopIfEnded();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Returns whether a rebalance is in progress. */
    private boolean tick() {
        try {
            return instance.tick(hasGroupChanged.getAndSet(false));
        } catch (ApiException | CommandException | ControlException failed) {
            LOG.debug(
                    "a consumer instance of database {} will try again after {}",
                    leadership.database(),
                    failed.getClass().getSimpleName());
        } catch (RuntimeException bug) {
            LOG.error(
                    "a consumer instance of database {} has failed, and will be reloaded", leadership.database(), bug);
            stop();
        }
        return false;
    }

    private boolean stopIfEnded() {
        if (!isStopped && (instance.hasEnded() || running.isClosed() || !leadership.isCurrent())) {
            stop();
        }
        return isStopped;
    }

    private void stop() {
        isStopped = true;
        charge(0);
        running.remove(leadership.database(), name);
    }
}
