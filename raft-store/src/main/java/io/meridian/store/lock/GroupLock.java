// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The read-write lock of one group, with a way to read for threads that must not block (ADR 0068).
 *
 * <p>Such a thread waits at most {@link #BRIEF_NANOS}, and only once per long exclusive hold. Its reads are then
 * deferred to the lock's own thread, which runs them together as soon as the applier lets readers in. Callers must
 * bound the number of reads that they defer. Thread-safe.
 *
 * <p>The holder of the exclusive lock can open a bypass while it changes nothing, as a script does between its writes.
 * Queries of other databases then run although the lock is held (ADR 0079). Their stamps are negative.
 *
 * <p>While no thread holds or wants the exclusive lock, short queries take one of the {@link ReaderSlots} instead of
 * the shared lock, so that they do not slow each other down.
 */
public final class GroupLock {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLock.class);

    /**
     * Limit (waiting): Wait of an event loop for a group's lock | {BRIEF_NANOS}, once per long command | The read waits
     * on another thread, for up to {LongReads.DEADLINE_MILLIS}
     *
     * <p>Twice as long as the applier holds the lock for short commands.
     */
    private static final long BRIEF_NANOS = 2_000_000;

    /** How many times, and for how long each time, the applier pauses to let waiting readers acquire the lock. */
    private static final int PASS_PAUSES = 20;

    private static final long PASS_PAUSE_NANOS = 10_000;

    /** How often a long read checks whether the waiting writer has acquired the lock. */
    private static final long WRITE_PAUSE_NANOS = 100_000;

    /** How many times a thread checks the bypass before it sleeps. Most reads and writes take under a microsecond. */
    private static final int SPINS = 200;

    private static final int NO_DATABASE = -1;

    /** The stamp of the first reader slot. The stamps of the bypass never get this low. */
    private static final long FIRST_SLOT_STAMP = Long.MIN_VALUE;

    private final StampedLock lock = new StampedLock();
    private final ReaderSlots slots = new ReaderSlots();

    // Write-locked except while the bypass is open.
    private final StampedLock bypass = new StampedLock();
    // The stamp of that write lock; 0 while the bypass is open. Guarded by the exclusive lock.
    private long bypassStamp = bypass.writeLock();
    // The database that may not use the bypass; set from its first opening until the exclusive lock is released.
    private volatile int excluded = NO_DATABASE;
    // Whether a reader has waited for the bypass in vain since it was last open.
    private volatile boolean isBypassStuck;

    private final AtomicInteger waitingReaders = new AtomicInteger();
    private final AtomicInteger waitingWriters = new AtomicInteger();
    // Each runs under the shared lock, and returns an action to run after the lock is released.
    private final Queue<Supplier<Runnable>> deferred = new ConcurrentLinkedQueue<>();
    // Deferred queries that may take the bypass.
    private final Queue<Bypassing> bypassing = new ConcurrentLinkedQueue<>();
    // The threads that wait for the bypass, and the queries in that queue.
    private final AtomicInteger waitingForBypass = new AtomicInteger();
    private final AtomicBoolean isDeferring = new AtomicBoolean();
    private final Executor reader = OnDemandThread.named("meridian-store-reads");

    private record Bypassing(int database, Supplier<Runnable> read) {}

    /** Acquires the shared lock, blocking as long as necessary. */
    public long lockShared() {
        long stamp = lock.tryReadLock();
        if (stamp == 0) {
            waitingReaders.incrementAndGet();
            try {
                stamp = lock.readLock();
            } finally {
                waitingReaders.decrementAndGet();
            }
        }
        return stamp;
    }

    /** Acquires the shared lock, or returns 0 if an entry holds the lock for more than a moment. */
    public long tryLockShared() {
        long stamp = lock.tryReadLock();
        return stamp != 0 || isDeferring.get() ? stamp : waitBriefly();
    }

    private long waitBriefly() {
        long stamp = 0;
        waitingReaders.incrementAndGet();
        try {
            stamp = lock.tryReadLock(BRIEF_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            waitingReaders.decrementAndGet();
        }
        if (stamp == 0) {
            // Even with nothing to run: until that thread has the lock, no other caller waits for it.
            startReader();
        }
        return stamp;
    }

    /** Like {@link #tryLockShared()}, for a short query of one database, which may take the bypass. */
    public long tryLockShared(int database) {
        int slot = slots.tryEnter();
        if (slot != ReaderSlots.NONE) {
            return FIRST_SLOT_STAMP + slot;
        }
        long stamp = lock.tryReadLock();
        if (stamp != 0) {
            return stamp;
        }
        return mayBypass(database) || !isDeferring.get() ? pollBriefly(database) : 0;
    }

    private boolean mayBypass(int database) {
        int running = excluded;
        return running != NO_DATABASE && running != database;
    }

    /** Waits for the lock or the bypass, whichever comes first. */
    private long pollBriefly(int database) {
        long stamp = tryBypass(database);
        if (stamp != 0 || (isBypassStuck && isDeferring.get())) {
            return stamp;
        }
        long startNanos = System.nanoTime();
        int bypassers = mayBypass(database) ? 1 : 0;
        waitingReaders.incrementAndGet();
        waitingForBypass.addAndGet(bypassers);
        try {
            for (int spin = 0; stamp == 0 && spin < SPINS && mayBypass(database); spin++) {
                Thread.onSpinWait();
                stamp = tryBypass(database);
            }
            while (stamp == 0 && System.nanoTime() - startNanos < BRIEF_NANOS) {
                stamp = poll(database);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            waitingForBypass.addAndGet(-bypassers);
            waitingReaders.decrementAndGet();
        }
        if (stamp == 0) {
            if (mayBypass(database)) {
                isBypassStuck = true;
            }
            startReader();
        }
        return stamp;
    }

    private long poll(int database) throws InterruptedException {
        long stamp = lock.tryReadLock(WRITE_PAUSE_NANOS, TimeUnit.NANOSECONDS);
        return stamp != 0 ? stamp : tryBypass(database);
    }

    private long tryBypass(int database) {
        long stamp = mayBypass(database) ? bypass.tryReadLock() : 0;
        // Checked again under the stamp: another database's script may have started meanwhile.
        if (stamp != 0 && !mayBypass(database)) {
            bypass.unlockRead(stamp);
            return 0;
        }
        return -stamp;
    }

    /**
     * Like {@link #lockShared()}, for a long query of one database. It takes the bypass only past a long script: it
     * delays the script's next write, and with it all readers of the script's database.
     */
    public long lockShared(int database) {
        long stamp = lock.tryReadLock();
        if (stamp != 0) {
            return stamp;
        }
        waitingReaders.incrementAndGet();
        try {
            while (stamp == 0) {
                stamp = lock.tryReadLock(BRIEF_NANOS, TimeUnit.NANOSECONDS);
                stamp = stamp != 0 ? stamp : tryBypass(database);
            }
            return stamp;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return lock.readLock();
        } finally {
            waitingReaders.decrementAndGet();
        }
    }

    /** Opens the bypass to all databases but one. Needs the exclusive lock. */
    public void openBypass(int excludedDatabase) {
        if (bypassStamp != 0) {
            if (excluded != excludedDatabase) {
                excluded = excludedDatabase;
            }
            bypass.unlockWrite(bypassStamp);
            bypassStamp = 0;
            if (isBypassStuck) {
                isBypassStuck = false;
            }
        }
    }

    /** Whether the bypass is open. Needs the exclusive lock. */
    public boolean isBypassOpen() {
        return bypassStamp == 0;
    }

    /** Closes the open bypass if no reader is using it. Needs the exclusive lock. */
    public boolean tryCloseBypass() {
        bypassStamp = bypass.tryWriteLock();
        return bypassStamp != 0;
    }

    /** Closes the open bypass once its readers have finished. Needs the exclusive lock. */
    public void closeBypass() {
        for (int spin = 0; spin < SPINS; spin++) {
            if (tryCloseBypass()) {
                return;
            }
            Thread.onSpinWait();
        }
        waitingWriters.incrementAndGet();
        bypassStamp = bypass.writeLock();
        waitingWriters.decrementAndGet();
    }

    /** Whether a query is waiting for the bypass to open. */
    public boolean isBypassWanted() {
        return waitingForBypass.get() > 0;
    }

    /** Pauses with the bypass open, so that the queries that wait for it can take it. */
    public void letBypassersPass() {
        for (int i = 0; i < PASS_PAUSES && isBypassWanted(); i++) {
            LockSupport.parkNanos(PASS_PAUSE_NANOS);
        }
    }

    public void unlockShared(long stamp) {
        if (stamp < FIRST_SLOT_STAMP + ReaderSlots.COUNT) {
            slots.leave((int) (stamp - FIRST_SLOT_STAMP));
        } else if (stamp < 0) {
            bypass.unlockRead(-stamp);
        } else {
            lock.unlockRead(stamp);
        }
    }

    /** See {@link io.meridian.engine.entry.Replica#readSoon(Supplier, Executor, Consumer)}. */
    public <T> boolean readSoon(Supplier<T> reads, Executor back, Consumer<T> then) {
        return readSoon(NO_DATABASE, reads, back, then);
    }

    /** The same for queries of a single database, which may take the bypass. */
    public <T> boolean readSoon(int database, Supplier<T> reads, Executor back, Consumer<T> then) {
        long stamp = database == NO_DATABASE ? tryLockShared() : tryLockShared(database);
        if (stamp == 0) {
            Supplier<Runnable> read = () -> {
                T result = reads.get();
                return () -> back.execute(() -> then.accept(result));
            };
            if (database == NO_DATABASE || database == excluded) {
                deferred.add(read);
            } else {
                waitingForBypass.incrementAndGet();
                bypassing.add(new Bypassing(database, read));
            }
            startReader();
            return false;
        }
        T result;
        try {
            result = reads.get();
        } finally {
            unlockShared(stamp);
        }
        then.accept(result);
        return true;
    }

    private void startReader() {
        if (isDeferring.compareAndSet(false, true)) {
            reader.execute(this::runDeferred);
        }
    }

    private void runDeferred() {
        List<Runnable> afterwards = new ArrayList<>();
        long askedNanos = System.nanoTime();
        long stamp = lockServingBypass();
        try {
            for (Bypassing next = nextBypassing(); next != null; next = nextBypassing()) {
                deferred.add(next.read);
            }
            // The readers may block the applier for as long as it has blocked them.
            long gotNanos = System.nanoTime();
            long sliceNanos = Math.max(BRIEF_NANOS, gotNanos - askedNanos);
            while (!deferred.isEmpty() && (afterwards.isEmpty() || System.nanoTime() - gotNanos < sliceNanos)) {
                logFailure(() -> afterwards.add(deferred.remove().get()));
            }
        } finally {
            isBypassStuck = false;
            isDeferring.set(false);
            lock.unlockRead(stamp);
        }
        afterwards.forEach(GroupLock::logFailure);
        if (!deferred.isEmpty() || !bypassing.isEmpty()) {
            startReader();
        }
    }

    /** Acquires the shared lock for the deferred reads, and meanwhile runs those that the bypass admits. */
    private long lockServingBypass() {
        long stamp = lock.tryReadLock();
        waitingReaders.incrementAndGet();
        try {
            while (stamp == 0) {
                runBypassing();
                stamp = lock.tryReadLock(bypassing.isEmpty() ? BRIEF_NANOS : WRITE_PAUSE_NANOS, TimeUnit.NANOSECONDS);
            }
            return stamp;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return lock.readLock();
        } finally {
            waitingReaders.decrementAndGet();
        }
    }

    private void runBypassing() {
        for (Bypassing next = bypassing.peek(); next != null; next = bypassing.peek()) {
            long stamp = tryBypass(next.database);
            if (stamp == 0 && next.database != excluded) {
                return;
            }
            Supplier<Runnable> read = next.read;
            var _ = nextBypassing();
            if (stamp == 0) {
                deferred.add(read);
            } else {
                List<Runnable> afterwards = new ArrayList<>(1);
                logFailure(() -> afterwards.add(read.get()));
                unlockShared(stamp);
                afterwards.forEach(GroupLock::logFailure);
            }
        }
    }

    private @Nullable Bypassing nextBypassing() {
        Bypassing next = bypassing.poll();
        if (next != null) {
            waitingForBypass.decrementAndGet();
        }
        return next;
    }

    private static void logFailure(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error failed) {
            LOG.error("a read that waited for the lock of its group failed", failed);
        }
    }

    /**
     * Acquires the exclusive lock. New readers can overtake a waiting writer, so this signals long reads to hold back.
     */
    public long lockExclusively() {
        if (isDeferring.get()) {
            // Otherwise a series of long entries could starve the deferred reads.
            letReadersPass();
        }
        long stamp = slots.close() ? lock.tryWriteLock() : 0;
        if (stamp == 0) {
            waitingWriters.incrementAndGet();
            slots.awaitEmpty();
            stamp = lock.writeLock();
            waitingWriters.decrementAndGet();
        }
        return stamp;
    }

    public void unlockExclusive(long stamp) {
        if (excluded != NO_DATABASE) {
            excluded = NO_DATABASE;
        }
        lock.unlockWrite(stamp);
        slots.open();
    }

    /** Converts the exclusive lock into a shared one. */
    public long downgrade(long stamp) {
        long shared = lock.tryConvertToReadLock(stamp);
        slots.open();
        return shared;
    }

    /** Whether a thread is waiting for the exclusive lock, to apply an entry or to start or load a snapshot. */
    public boolean isWriterWaiting() {
        return waitingWriters.get() > 0;
    }

    /**
     * Pauses after releasing the lock so that woken readers can acquire it; otherwise the caller would win it back
     * first.
     */
    public void letReadersPass() {
        for (int i = 0; i < PASS_PAUSES && waitingReaders.get() > 0; i++) {
            LockSupport.parkNanos(PASS_PAUSE_NANOS);
        }
    }

    /**
     * Waits until no writer is waiting. Call it before every long read: otherwise overlapping long reads would starve
     * all writes.
     */
    public void letWritesPass() {
        while (isWriterWaiting()) {
            LockSupport.parkNanos(WRITE_PAUSE_NANOS);
        }
    }
}
