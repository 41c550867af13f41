// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.control.common.ControlException;
import io.meridian.metadata.Database;
import io.meridian.proto.NodeUsage;
import io.meridian.router.Router;
import io.meridian.time.NodeClock;
import java.math.BigDecimal;
import java.time.YearMonth;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Throttles, on this node, each database whose cost in the current month has reached its budget. Only databases that
 * are active here are examined. A database keeps its last known cost while its group does not answer. Thread-safe.
 */
public final class BudgetThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(BudgetThrottle.class);

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeClock clock;
    private final Router router;
    private final UsageReader reader;
    private final ActivityRecorder activity;
    private final Prices prices;
    private final int commandsPerSecond;
    private final Executor background;
    // All guarded by the monitor. The costs are those of the active and the throttled databases, in this month.
    private final Map<Integer, BigDecimal> costs = new HashMap<>();
    private final Set<Integer> throttled = new HashSet<>();
    private final Set<String> groupsBeingRead = new HashSet<>();
    private final Set<Integer> checkedInRound = new HashSet<>();
    private long roundNanos;
    private YearMonth month;

    /** A throttled database keeps the given number of commands per second on this node. */
    public BudgetThrottle(
            Router router,
            UsageReader reader,
            ActivityRecorder activity,
            Prices prices,
            int commandsPerSecond,
            Executor background) {
        this.clock = router.clock();
        this.roundNanos = clock.nanos();
        this.router = router;
        this.reader = reader;
        this.activity = activity;
        this.prices = prices;
        this.commandsPerSecond = commandsPerSecond;
        this.background = background;
        this.month = Months.ofDay(reader.today());
        router.catalog().onChange(change -> decide(change.id()));
    }

    /** Whether a cost has reached a database's budget. */
    public static boolean isExhausted(Database database, BigDecimal cost) {
        return budgetOf(database).filter(budget -> cost.compareTo(budget) >= 0).isPresent();
    }

    /** The monthly budget in currency units; empty if there is none. */
    public static Optional<BigDecimal> budgetOf(Database database) {
        return database.record()
                .filter(record -> record.getBudget() != 0)
                .map(record -> new BigDecimal(Long.toUnsignedString(record.getBudget())));
    }

    /** Call about once a second. Does not block. */
    public synchronized void tick() {
        YearMonth now = Months.ofDay(reader.today());
        if (!now.equals(month)) {
            month = now;
            costs.clear();
            List.copyOf(throttled).forEach(this::decide);
        }
        Set<Integer> active = router.layouts().active();
        if (clock.nanos() - roundNanos >= CHECK_NANOS) {
            roundNanos = clock.nanos();
            checkedInRound.clear();
            costs.keySet().removeIf(id -> !active.contains(id) && !throttled.contains(id));
        }
        // One task for each group, so that a group that is down delays no other.
        active.stream()
                .filter(id -> !checkedInRound.contains(id))
                .flatMap(id -> router.catalog().find(id).stream())
                .filter(database -> database.record()
                        .filter(record -> record.getBudget() != 0)
                        .isPresent())
                .collect(Collectors.groupingBy(reader::mainGroupOf))
                .forEach((group, due) -> {
                    if (groupsBeingRead.add(group)) {
                        due.forEach(database -> checkedInRound.add(database.id()));
                        background.execute(() -> check(group, due, now));
                    }
                });
    }

    private void check(String group, List<Database> databases, YearMonth of) {
        try {
            reader.readAll(databases, Months.firstDay(of), Months.lastDay(of), (database, usage) -> {
                if (usage.state() == DatabaseUsage.State.COMPLETE) {
                    Map<String, NodeUsage> own = Map.of(router.self(), activity.answer(database.id(), 0, 0));
                    learn(
                            database.id(),
                            prices.costOf(
                                            usage.withUnreported(own, reader.today())
                                                    .in(of),
                                            of)
                                    .total(),
                            of);
                }
            });
        } catch (ControlException failed) {
            LOG.debug("the budgets in group {} could not be checked: {}", group, failed.getMessage());
        } finally {
            synchronized (this) {
                groupsBeingRead.remove(group);
            }
        }
    }

    private synchronized void learn(int id, BigDecimal cost, YearMonth of) {
        if (of.equals(month)) {
            costs.put(id, cost);
            decide(id);
        }
    }

    private synchronized void decide(int id) {
        BigDecimal cost = costs.get(id);
        Database database = router.catalog().find(id).orElse(null);
        boolean isOver = cost != null && database != null && isExhausted(database, cost);
        if (isOver ? throttled.add(id) : throttled.remove(id)) {
            router.quotas().throttle(id, isOver ? commandsPerSecond : 0);
            if (database != null) {
                LOG.info(
                        isOver
                                ? "database {} has used up its monthly budget, and is throttled"
                                : "database {} is no longer throttled",
                        database.name());
            }
        }
    }
}
