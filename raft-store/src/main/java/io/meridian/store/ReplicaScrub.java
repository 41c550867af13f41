// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.engine.Threshold;
import io.meridian.store.cold.ColdFolder;
import io.meridian.store.common.StoreContext;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.DamagedFileException;
import io.meridian.store.raft.LogRetention;
import io.meridian.store.raft.ReplicaCheck;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a running replica's log and snapshot, and replaces damaged ones with a snapshot of the state in memory.
 * Otherwise only the next start would read them, when that state is gone. Thread-safe.
 */
final class ReplicaScrub {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaScrub.class);

    private static final Threshold INTERVAL_SECONDS = new Threshold("replica scrub seconds", 3_600, 5);

    /** The interval while the snapshot is sent again and again, which its damage would explain. */
    private static final long RESENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a shutdown waits for the check and the repair. */
    private static final long SHUTDOWN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** A compaction closes the log's open segment, so that the next one can drop it. */
    private static final int ROUNDS = 3;

    private final NodeClock clock;
    private final Executor background;
    private final ReplicaFolder folder;
    private final Replica replica;
    private final LogRetention retention;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long endedNanos;
    private volatile long coldDueNanos;
    private volatile int sentCount;

    ReplicaScrub(StoreContext context, Replica replica, ReplicaFolder folder) {
        this.clock = context.clock();
        this.background = context.background();
        this.replica = replica;
        this.retention = replica.snapshots().retention();
        this.folder = folder;
        this.endedNanos = clock.nanos();
        this.coldDueNanos = endedNanos;
    }

    /** Starts a check in the background if one is due. */
    void tick() {
        if (clock.nanos() - endedNanos > (isResent() ? RESENT_NANOS : intervalNanos())) {
            start();
        }
    }

    private static long intervalNanos() {
        return TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS.get());
    }

    private boolean isResent() {
        return retention.sentSnapshots() > sentCount + 1;
    }

    /** Checks and repairs now, and waits for that for a bounded time. */
    void runBeforeShutdown() {
        start();
        await(() -> !isRunning.get(), SHUTDOWN_NANOS);
    }

    private void start() {
        if (isLive() && isRunning.compareAndSet(false, true)) {
            try {
                background.execute(this::run);
            } catch (RejectedExecutionException closed) {
                isRunning.set(false);
            }
        }
    }

    private boolean isLive() {
        return replica.appliedIndex() > 0
                && !replica.hasFailed()
                && !replica.sleep().isStopped();
    }

    private void run() {
        try {
            if (isResent() && clock.nanos() - coldDueNanos >= 0) {
                checkColdFiles();
            }
            Optional<DamagedFileException> damage = findDamage();
            for (int round = 0; round < ROUNDS && damage.isPresent() && isLive(); round++) {
                LOG.error(
                        "{}. It is being replaced from the state in memory: check the disk",
                        damage.get().getMessage());
                replace(damage.get().file().startsWith(folder.log()));
                damage = findDamage();
            }
        } catch (IOException | RuntimeException failed) {
            LOG.warn("the damage in {} cannot be repaired: {}", folder.directory(), failed.toString());
        } finally {
            sentCount = retention.sentSnapshots();
            endedNanos = clock.nanos();
            isRunning.set(false);
        }
    }

    /** Their own scrub can take days. They may be large, so this is done at most once per interval. */
    private void checkColdFiles() {
        ColdFolder cold = replica.sleep().cold().folder();
        cold.ids().stream().takeWhile(_ -> isLive()).forEach(cold::scrub);
        coldDueNanos = clock.nanos() + intervalNanos();
    }

    /** An append or a compaction during a check looks like damage, but not twice at the same place. */
    private Optional<DamagedFileException> findDamage() {
        return ReplicaCheck.damageIn(folder.directory())
                .filter(first ->
                        first.file().startsWith(folder.log()) || first.file().startsWith(folder.snapshot()))
                .filter(first -> ReplicaCheck.damageIn(folder.directory())
                        .filter(second -> first.toString().equals(second.toString()))
                        .isPresent());
    }

    private void replace(boolean dropsLog) throws IOException {
        if (replica.isLeader()) {
            // JRaft saves no second snapshot at the same index. A follower has to wait for the group's next entry.
            long before = replica.appliedIndex();
            replica.batcher().add(ActiveExpiry.EXPIRE, null);
            await(() -> replica.appliedIndex() > before, STEP_NANOS);
        }
        AtomicReference<@Nullable Boolean> isSaved = new AtomicReference<>();
        replica.snapshot(isSaved::set);
        await(() -> isSaved.get() != null, TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS.standard()));
        if (dropsLog && Boolean.TRUE.equals(isSaved.get()) && isLive()) {
            await(retention.dropDamagedLog(), STEP_NANOS);
        }
    }

    private void await(BooleanSupplier condition, long timeoutNanos) {
        long startNanos = clock.nanos();
        while (!condition.getAsBoolean() && isLive() && clock.nanos() - startNanos < timeoutNanos) {
            clock.park(POLL_NANOS);
        }
    }
}
