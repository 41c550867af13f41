// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import io.meridian.store.lock.OnDemandThread;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses learners when a node's replicas would not fit into its heap together (ADR 0067).
 *
 * <p>Leaders keep the groups within {@code limits.maxmemory} at any one time, but a node that is catching up may hold
 * one group as of yesterday and another as of today. A paused learner leaves Raft and frees its memory; its files
 * remain, and it reloads them once they fit. Voters are never paused. Thread-safe.
 */
public final class MemoryPauses {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryPauses.class);

    /** Describes a node whose replica is paused. */
    public static final String PAUSED = "has paused its replica: there is no memory for it until its other groups have"
            + " caught up or shrunk, or the node has a larger heap";

    /**
     * Limit (storage): Replicas of a node that is catching up, each at a different point of its log | {HEAP_PERCENT} %
     * of the heap, or a sixteenth above {@code limits.maxmemory} up to {HEAP_PERCENT_MAX} % | A learner is
     * [paused](../operations.md#a-paused-replica) and frees its memory
     */
    static final int HEAP_PERCENT = 75;

    private static final int HEAP_PERCENT_MAX = 90;

    /**
     * A paused replica resumes only with this much of the heap to grow into, so each attempt gets further than the
     * last.
     */
    private static final int HEADROOM_PERCENT = 5;

    /** How much a replica grows between two checks. */
    private static final long CHECK_BYTES = 256 << 10;

    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /**
     * After this time, doubled for each further attempt, a paused replica may displace replicas that have caught up.
     */
    private static final long DISPLACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long DISPLACE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    /** How long an applier waits for other replicas to free their memory. */
    private static final long UNLOAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier heapBytes;
    private final LongSupplier limitBytes;
    private final LongSupplier nanoClock;
    private final List<Account> accounts = new CopyOnWriteArrayList<>();
    private final Executor unloader = OnDemandThread.named("meridian-store-unload");

    /** One replica of the node. Only {@link #unload} may block. */
    public interface Holder {
        String group();

        /** The bytes of its keys and values. */
        long memoryBytes();

        /** Whether it is running and is neither a current nor a desired voter. */
        boolean mayPause();

        /** Whether it has caught up with its leader, so that more of the log would not shrink it. */
        boolean isCaughtUp();

        boolean isClosed();

        /** Stops it from applying and serving, or allows it to start again. */
        void setPaused(boolean isPaused);

        /** Stops its Raft node and drops its state. */
        void unload();
    }

    /** Aborts the loading of a snapshot because the replica was paused. */
    public static final class PausedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private enum Stage {
        RUNNING,
        UNLOADING,
        PAUSED
    }

    /**
     * @param heapBytes the node's share of the heap
     * @param limitBytes {@code limits.maxmemory}
     * @param nanoClock monotonic
     */
    public MemoryPauses(LongSupplier heapBytes, LongSupplier limitBytes, LongSupplier nanoClock) {
        this.heapBytes = heapBytes;
        this.limitBytes = limitBytes;
        this.nanoClock = nanoClock;
    }

    /** Tracks a replica until it is closed. */
    public Account add(Holder holder) {
        Account account = new Account(holder);
        accounts.add(account);
        return account;
    }

    /** The memory use of one replica. Applier thread only, which must hold no lock. */
    public final class Account {
        private final Holder holder;
        private volatile long loadingBytes;
        private volatile Stage stage = Stage.RUNNING;
        private long checkedBytes;
        // The remaining fields are guarded by the enclosing instance's monitor.
        private long neededBytes;
        private long pausedNanos;
        private long displaceNanos = DISPLACE_NANOS;
        private boolean mayDisplace;

        private Account(Holder holder) {
            this.holder = holder;
        }

        private long bytes() {
            return holder.memoryBytes() + loadingBytes;
        }

        /** Pauses this replica or others if it has grown beyond the node's budget. Call it after each entry. */
        public void check() {
            long bytes = bytes();
            if (bytes - checkedBytes < CHECK_BYTES) {
                checkedBytes = Math.min(checkedBytes, bytes);
                return;
            }
            checkedBytes = bytes;
            freeMemory(this);
            awaitUnloading(this);
        }

        /**
         * Like {@link #check} while a snapshot is loading, with this many bytes loaded so far. May throw
         * PausedException.
         */
        public void loading(long bytes) {
            loadingBytes = bytes;
            check();
            if (stage != Stage.RUNNING) {
                throw new PausedException();
            }
        }

        /** Records that the snapshot is about to become the replica's state, or was abandoned. */
        public void loadingEnded() {
            loadingBytes = 0;
        }
    }

    private long budgetBytes() {
        long percent = heapBytes.getAsLong() / 100;
        long limit = Math.min(limitBytes.getAsLong(), percent * 100);
        return Math.clamp(limit + limit / 16, percent * HEAP_PERCENT, percent * HEAP_PERCENT_MAX);
    }

    private long bytesOf(Predicate<Account> which) {
        return accounts.stream()
                .filter(account -> !account.holder.isClosed() && which.test(account))
                .mapToLong(Account::bytes)
                .sum();
    }

    private boolean isMemoryBeingFreed() {
        return accounts.stream().anyMatch(account -> account.stage == Stage.UNLOADING)
                && bytesOf(_ -> true) > budgetBytes();
    }

    /** Blocks a running replica's applier until the paused replicas have freed their memory, for a limited time. */
    private synchronized void awaitUnloading(Account waiting) {
        long deadlineNanos = System.nanoTime() + UNLOAD_NANOS;
        try {
            while (waiting.stage == Stage.RUNNING && isMemoryBeingFreed() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void moveTo(Stage stage, Account account) {
        account.stage = stage;
        notifyAll();
    }

    private synchronized void freeMemory(Account grown) {
        while (grown.stage == Stage.RUNNING && bytesOf(account -> account.stage == Stage.RUNNING) > budgetBytes()) {
            Optional<Account> victim = victimFor(grown);
            if (victim.isEmpty()) {
                return;
            }
            pause(victim.get());
        }
    }

    /**
     * A growing learner pauses itself, since the others may be about to shrink. If others must be paused, caught-up
     * ones go first, because their keys can be read from their leaders.
     */
    private Optional<Account> victimFor(Account grown) {
        if (!grown.holder.mayPause()) {
            return largest(_ -> true, true).or(() -> largest(_ -> true, false));
        }
        return grown.mayDisplace
                ? largest(other -> other != grown, true).or(() -> Optional.of(grown))
                : Optional.of(grown);
    }

    private Optional<Account> largest(Predicate<Account> which, boolean mustBeCaughtUp) {
        return accounts.stream()
                .filter(account -> account.stage == Stage.RUNNING && account.holder.mayPause() && account.bytes() > 0)
                .filter(account -> which.test(account) && (!mustBeCaughtUp || account.holder.isCaughtUp()))
                .max(Comparator.comparingLong(Account::bytes));
    }

    private void pause(Account account) {
        LOG.warn(
                "group {}: this node {}; the replica had reached {} bytes, all replicas {} of at most {}",
                account.holder.group(),
                PAUSED,
                account.bytes(),
                bytesOf(_ -> true),
                budgetBytes());
        account.neededBytes = Math.max(account.holder.memoryBytes(), account.loadingBytes);
        account.pausedNanos = nanoClock.getAsLong();
        account.holder.setPaused(true);
        moveTo(Stage.UNLOADING, account);
        unloader.execute(() -> {
            try {
                account.holder.unload();
            } finally {
                moveTo(Stage.PAUSED, account);
            }
        });
    }

    /** Resumes one paused replica that may fit now or should vote. Call it about once a second. */
    public synchronized void resumeNext() {
        accounts.removeIf(account -> account.holder.isClosed());
        for (Account account : accounts) {
            if (account.stage == Stage.RUNNING && account.holder.isCaughtUp()) {
                account.mayDisplace = false;
            }
        }
        for (Account account : accounts) {
            if (account.stage == Stage.PAUSED && mayResume(account)) {
                LOG.info("group {}: this node resumes its replica", account.holder.group());
                account.stage = Stage.RUNNING;
                account.holder.setPaused(false);
                return;
            }
        }
    }

    private boolean mayResume(Account paused) {
        long sinceNanos = nanoClock.getAsLong() - paused.pausedNanos;
        long othersMax = budgetBytes() - paused.neededBytes - heapBytes.getAsLong() / 100 * HEADROOM_PERCENT;
        paused.mayDisplace = false;
        if (!paused.holder.mayPause() || (sinceNanos > PAUSE_NANOS_MIN && bytesOf(_ -> true) <= othersMax)) {
            return true;
        }
        // It may have to pass through its old size before its log shrinks it, while others now hold that memory.
        paused.mayDisplace = sinceNanos > paused.displaceNanos
                && bytesOf(other -> !other.holder.mayPause() || !other.holder.isCaughtUp()) <= othersMax;
        if (paused.mayDisplace) {
            paused.displaceNanos = Math.min(DISPLACE_NANOS_MAX, 2 * paused.displaceNanos);
        }
        return paused.mayDisplace;
    }
}
