// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.expiry;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Threshold;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.propose.Batcher;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepGate;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when a sleeping database wakes so that its expired keys are removed. Thread-safe.
 *
 * <p>Reads hide such keys anyway, so {@link ActiveExpiry} visits only what is resident on the leader. The leader wakes
 * a database an hour after its first key has expired. It does so at once if any replica has it in memory, or if the
 * disk is full and many of its keys have expired, and a replica wakes it if its clients listen to the database's
 * changes.
 */
public final class SleeperExpiry {
    private static final Threshold VISIT_MILLIS =
            new Threshold("millis until a sleeper wakes for expiry", 3_600_000, 1_000);

    /** The leader removes the keys of its own resident databases sooner than this. */
    private static final long OVERDUE_MILLIS = 300;

    private static final int DATABASES_MAX = 64;

    /** After a database could not wake, none is woken for expiry for this long. */
    private static final long FAILED_MILLIS = 10_000;

    private final AppliedState state;
    private final GroupClock clock;
    private final Batcher batcher;
    private final ReplicaSleep sleep;
    private final SleepGate gate;
    private final DiskSpace disk;
    private volatile List<Integer> overdue = List.of();
    private volatile long failedMillis;
    // Guarded by the monitor.
    private int position;

    public SleeperExpiry(
            AppliedState state, GroupClock clock, Batcher batcher, ReplicaSleep sleep, SleepGate gate, DiskSpace disk) {
        this.disk = disk;
        this.state = state;
        this.clock = clock;
        this.batcher = batcher;
        this.sleep = sleep;
        this.gate = gate;
    }

    /** Call it on every tick, on leaders and followers alike. */
    public void tick() {
        if (state.groupLevel() >= FeatureLevels.LEVEL_3 && clock.isSet()) {
            state.readSoon(this::findWanted, wanted -> wanted.forEach(this::wake));
        }
    }

    private synchronized List<Integer> findWanted(GroupState group) {
        long now = clock.millis();
        boolean leads = batcher.isLeading();
        overdue = leads || group.earliestExpiry() > now - OVERDUE_MILLIS
                ? List.of()
                : group.activeExpiry().dueDatabases(now - OVERDUE_MILLIS, DATABASES_MAX);
        List<Integer> wanted = new ArrayList<>(0);
        position = group.activeExpiry().forEachDueSleeper(position, now, (database, firstExpiry) -> {
            // One at a time, because thousands are due together after an outage.
            boolean isVisited = leads
                    && (now - firstExpiry > VISIT_MILLIS.get() || (disk.isLow() && isMostlyExpired(database, now)))
                    && wanted.isEmpty()
                    && !sleep.isAnyWaking();
            if ((isVisited || group.effects().wantsExpiries(database))
                    && sleep.repair().problemOf(database).isEmpty()) {
                wanted.add(database);
            }
        });
        return wanted;
    }

    /** Whether a wake is likely to free disk space. What is left of the database needs room in the next snapshot. */
    private boolean isMostlyExpired(int database, long nowMillis) {
        SleepingKeys stub = sleep.stubOf(database);
        return stub != null
                && stub.numbered().stream()
                        .anyMatch(counts -> 2 * counts.expiring() >= counts.size()
                                && counts.meanExpiry() <= nowMillis
                                && 2 * counts.bytes() >= stub.bytes());
    }

    private void wake(int database) {
        if (clock.millis() - failedMillis > FAILED_MILLIS
                && sleep.repair().problemOf(database).isEmpty()) {
            gate.announceWrite(database);
            gate.whenAwake(database, failure -> {
                if (failure != null) {
                    failedMillis = clock.millis();
                }
            });
        }
    }

    /** The databases that are resident here, and whose expired keys the leader has not removed. */
    public List<Integer> overdue() {
        return overdue;
    }

    /** Handles another replica's {@link #overdue}. Never blocks. */
    public void onOverdue(List<Integer> databases) {
        for (int database : databases) {
            var stub = sleep.stubOf(database);
            if (batcher.isLeading() && stub != null && stub.firstExpiry() <= clock.millis()) {
                wake(database);
            }
        }
    }
}
