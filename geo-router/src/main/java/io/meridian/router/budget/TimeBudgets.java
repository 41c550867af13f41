// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import io.meridian.engine.DatabaseIds;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.limit.TimeLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how much time each database's commands take (ADR 0068, ADR 0079). Safe for any thread.
 *
 * <p>A database has a <em>share</em> of its group's time, which applies only while other databases write to the group,
 * and may have <em>credits</em>, which always apply. With credits, all its writes and long reads are charged; without,
 * only those of 1 ms or more. The leader charges the writes from all nodes, and reports the debt with its answers.
 */
public final class TimeBudgets {
    /**
     * The total {@link #weight} that a database may have in flight from one event loop: two entries of fast commands.
     */
    public static final int WINDOW = 2_048;

    /** A database with credits is refused work that is already queued if it would have to wait longer than this. */
    public static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /**
     * Limit (waiting): Time share of a database, while another database writes to its group | 1/{SHARE_DIVISOR}, or
     * 1/{CREDITS_SHARE_DIVISOR} with credits, in bursts of that part of {TimeAccount.BURST_NANOS} | Its commands wait,
     * and then get {@code BUSY}; see [isolation](../concepts/isolation.md#time-budgets)
     */
    private static final int SHARE_DIVISOR = 4;

    /**
     * The same with credits. A follower applies a script after its leader, so its clients wait twice, and a quarter
     * would halve their write rate.
     */
    private static final int CREDITS_SHARE_DIVISOR = 6;

    /** All databases that fill their share get one part in this many together. */
    private static final int TOTAL_SHARE_DIVISOR = 3;

    /** A database without credits is not charged for faster commands. */
    private static final long SLOW_NANOS = 1_000_000;

    private final LongSupplier nanoClock;
    private volatile IntFunction<TimeLimits> limits = _ -> TimeLimits.NONE;
    private final LongAdder chargedNanos = new LongAdder();
    private final LongAdder refusals = new LongAdder();

    // Only databases that were charged recently. The monitor guards only the opening and closing of accounts; it is
    // never acquired while an account's own is held.
    private final DatabaseMap<TimeAccount> accounts = new DatabaseMap<>();
    private final Set<TimeAccount> open = ConcurrentHashMap.newKeySet();
    // By group, how many databases filled their share at the last tick.
    private volatile Map<String, Integer> busyDatabases = Map.of();

    /**
     * A database that had to wait within the last minute.
     *
     * @param usedNanos the time that its commands took on this node during the period
     * @param periodNanos how long it has been busy
     */
    public record Throttled(int database, String group, long usedNanos, long periodNanos) {}

    /** @param nanoClock a monotonic clock */
    public TimeBudgets(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Takes each database's limits from the catalog from now on. */
    public void follow(Catalog catalog) {
        limitBy(catalog::timeLimitsOf);
    }

    void limitBy(IntFunction<TimeLimits> byDatabase) {
        limits = byDatabase;
    }

    /** The step limit of one script of the database; 0 for the default. */
    public long scriptSteps(int database) {
        return limits.apply(database).scriptSteps().orElse(0L);
    }

    private long creditMillis(int database) {
        return limits.apply(database).creditMillisOf(database);
    }

    /** The accounts for a batch that is submitted to this node's replica. */
    public TimeAccounts accountsOf(Replica leader) {
        return accountsOf(() -> leader);
    }

    /** The same for whichever replica of a group this node has at the time, if any. */
    public TimeAccounts accountsOf(Supplier<@Nullable Replica> replica) {
        return new TimeAccounts() {
            @Override
            public long scriptSteps(int database) {
                return TimeBudgets.this.scriptSteps(database);
            }

            @Override
            public boolean isOverdrawn(int database) {
                return hasCredits(database) && waitNanos(database) > WAIT_NANOS_MAX;
            }

            @Override
            public @Nullable Debt charge(int database, Use use) {
                long credit = creditMillis(database);
                Replica leader = replica.get();
                if (leader == null || (credit <= 0 && use.slowNanos() == 0)) {
                    return null;
                }
                return credit > 0
                        ? chargeAccount(leader, database, credit, use.nanos(), use.commands())
                        : chargeAccount(leader, database, 0, use.slowNanos(), use.slowCommands());
            }
        };
    }

    /** Charges a long read that has just run on this node. */
    public void charge(Replica replica, int database, long nanos) {
        long credit = creditMillis(database);
        if (credit > 0 || nanos >= SLOW_NANOS) {
            var _ = chargeAccount(replica, database, credit, nanos, 0);
        }
    }

    /** @param writes the number of commands in a batch that took this time; 0 for a long read */
    private TimeAccounts.@Nullable Debt chargeAccount(
            Replica replica, int database, long creditMillis, long nanos, int writes) {
        TimeAccount known = accounts.get(database);
        // The other databases could not write during this database's commands, so that time does not make them idle.
        long stalledNanos = nanos + (known == null ? 0 : known.stalledNanos);
        long quietNanos = replica.nanosSinceOtherWrite(database);
        boolean hasNeighbour = quietNanos <= stalledNanos + TimeAccount.IDLE_NANOS;
        if (nanos <= 0 || (!hasNeighbour && creditMillis <= 0)) {
            return null;
        }
        chargedNanos.add(nanos);
        long creditCost = creditMillis > 0 ? nanos * TimeUnit.MINUTES.toMillis(1) / creditMillis : 0;
        int divisor = Math.max(
                creditMillis > 0 ? CREDITS_SHARE_DIVISOR : SHARE_DIVISOR,
                TOTAL_SHARE_DIVISOR * busyDatabases.getOrDefault(replica.group(), 0));
        return change(database, nanos, (account, now) -> {
            account.hasCredits = creditMillis > 0;
            account.replica = replica;
            if (hasNeighbour) {
                account.stalledNanos = Math.min(stalledNanos, quietNanos);
            }
            account.charge(nanos, hasNeighbour ? nanos * divisor : 0, creditCost, now);
            long meanNanos = nanos / Math.max(1, writes);
            if (writes > 0) {
                account.observe(meanNanos);
            }
            var _ = account.update(now);
            return new TimeAccounts.Debt(database, meanNanos, account.shareNanos(now), account.creditNanos(now));
        });
    }

    private interface Change<T> {
        T apply(TimeAccount account, long nowNanos);
    }

    /** Changes an account under its monitor. If there is none, one is opened as of this long ago. */
    private <T> T change(int database, long agoNanos, Change<T> change) {
        TimeAccount account = accounts.get(database);
        while (true) {
            if (account != null) {
                synchronized (account) {
                    if (!account.isClosed) {
                        return change.apply(account, nanoClock.getAsLong());
                    }
                }
            }
            account = open(database, agoNanos);
        }
    }

    private synchronized TimeAccount open(int database, long agoNanos) {
        TimeAccount account = accounts.get(database);
        if (account == null) {
            account = new TimeAccount(database, nanoClock.getAsLong() - agoNanos);
            accounts.put(database, account);
            open.add(account);
        }
        return account;
    }

    private synchronized void closeIfSettled(TimeAccount account) {
        synchronized (account) {
            if (!account.isClosed && account.isSettled(nanoClock.getAsLong())) {
                account.isClosed = true;
                var _ = accounts.remove(account.database);
                open.remove(account);
            }
        }
    }

    /**
     * Adopts a debt that another node has reported as the leader.
     *
     * @param own this node's replica of that group, if it has one
     */
    public void adopt(TimeAccounts.Debt debt, @Nullable Replica own) {
        var _ = change(debt.database(), 0, (account, now) -> {
            account.hasCredits = creditMillis(debt.database()) > 0;
            account.replica = own;
            account.raiseTo(debt.shareNanos(), debt.creditNanos(), now);
            account.observe(debt.commandNanos());
            return account.update(now);
        });
    }

    /** Records how long a command took on the leader. If it was slow, later calls of it may have to wait. */
    public void ran(int database, Spec command, long nanos) {
        TimeAccount account = accounts.get(database);
        if (account != null && nanos >= SLOW_NANOS) {
            account.slowCommands.add(command.id());
        }
    }

    /** Whether a database that was charged recently has credits. */
    public boolean hasCredits(int database) {
        TimeAccount account = accounts.get(database);
        return account != null && account.hasCredits;
    }

    /** Whether a database has used much of a budget's burst. */
    public boolean isBusy(int database) {
        TimeAccount account = accounts.get(database);
        return account != null && account.isBusy;
    }

    /** An upper bound on how long the database's next long read must wait; 0 if it need not. */
    public long waitNanos(int database) {
        TimeAccount account = accounts.get(database);
        if (account == null || !account.mayHaveToWait) {
            return 0;
        }
        synchronized (account) {
            return account.update(nanoClock.getAsLong());
        }
    }

    /**
     * The wait for a command: for those that were slow on the leader, and with credits for all writes. Usually
     * lock-free.
     */
    public long waitNanos(int database, Spec command) {
        TimeAccount account = accounts.get(database);
        boolean mustWait = account != null
                && account.mayHaveToWait
                && ((account.hasCredits && command.has(Flag.WRITE)) || account.slowCommands.contains(command.id()));
        return mustWait ? waitNanos(database) : 0;
    }

    /**
     * How much of its database's {@link #WINDOW} a command takes while it is in flight; 0 if it is not paced. Otherwise
     * all clients that start together, or waited for a debt, would be admitted before the first is charged. A script
     * takes all of it until one has been timed. Lock-free.
     */
    public int weight(int database, Spec command) {
        TimeAccount account = accounts.get(database);
        boolean hasCredits = account == null ? runsOthers(command) && creditMillis(database) > 0 : account.hasCredits;
        if (hasCredits && runsOthers(command)) {
            return account != null && account.hasRunScripts ? account.weight : WINDOW;
        }
        if (account != null && account.isBusy && (hasCredits || account.slowCommands.contains(command.id()))) {
            return account.weight;
        }
        return hasCredits || DatabaseIds.isCreated(database) ? 1 : 0;
    }

    private static boolean runsOthers(Spec command) {
        return command.has(Flag.RUNS_COMMANDS) || command.has(Flag.ENDS_TRANSACTION);
    }

    /** Records that a command was answered, after its database was charged for it. */
    public void answered(int database, Spec command) {
        TimeAccount account = runsOthers(command) ? accounts.get(database) : null;
        if (account != null && !account.hasRunScripts) {
            account.hasRunScripts = true;
        }
    }

    /** Updates the accounts, and drops the settled ones. Call about once a second. */
    public void tick() {
        Map<String, Integer> busy = new HashMap<>();
        for (TimeAccount account : open) {
            boolean isSettled;
            synchronized (account) {
                long now = nanoClock.getAsLong();
                account.hasCredits = creditMillis(account.database) > 0;
                var _ = account.update(now);
                isSettled = account.isSettled(now);
                if (account.replica != null && account.fillsShare(now)) {
                    busy.merge(account.replica.group(), 1, Integer::sum);
                }
            }
            if (isSettled) {
                closeIfSettled(account);
            }
        }
        busyDatabases = Map.copyOf(busy);
    }

    /** The databases that took time on this node and had to wait within the last minute, in order of id. */
    public List<Throttled> throttled() {
        List<Throttled> all = new ArrayList<>();
        for (TimeAccount account : open) {
            synchronized (account) {
                long now = nanoClock.getAsLong();
                if (account.replica != null && account.usedNanos > 0 && account.wasThrottledRecently(now)) {
                    all.add(new Throttled(
                            account.database, account.replica.group(), account.usedNanos, now - account.sinceNanos));
                }
            }
        }
        all.sort(Comparator.comparingInt(Throttled::database));
        return all;
    }

    /** Counts a command that was refused for lack of time. */
    public void refused() {
        refusals.increment();
    }

    /** How many commands of this node's clients were refused for lack of time. */
    public long refusals() {
        return refusals.sum();
    }

    /** The time that this node has charged to all databases. */
    public long chargedNanos() {
        return chargedNanos.sum();
    }
}
