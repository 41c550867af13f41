// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.maintenance;

import io.meridian.control.alarm.AlarmWatch;
import io.meridian.control.alarm.AlarmWatches;
import io.meridian.control.alarm.TaskLoop;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.topic.GroupTopics;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.kafka.api.TopicPolicies;
import io.meridian.metadata.Database;
import io.meridian.router.Router;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes {@link Maintain} for each database that is due in the groups that this node leads. One per node, whether or
 * not it has a Kafka port. Its state belongs to the thread {@code topic-maintenance}.
 */
public final class Maintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);

    /**
     * Limit (maintenance): Databases in maintenance at once, per node | {RUNNING_MAX} | They wait
     *
     * <p>Thousands of sleeping databases may be due together, and a client's wake must not queue behind all of them.
     */
    private static final int RUNNING_MAX = 4;

    /** Leaves most of the applier's time to clients while a database has a backlog. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Router router;
    private final TopicPolicies policies;
    private final IntConsumer afterRun;
    private final GroupCalls calls;
    private final TaskLoop loop = new TaskLoop("topic-maintenance");
    private final AlarmWatches watches;

    /** The databases that are waiting, running or pausing. */
    private final Set<Due> busy = new HashSet<>();

    private final Queue<Due> waiting = new ArrayDeque<>();
    private int running;

    private record Due(Replica leader, int database) {}

    /**
     * It begins with the first {@link #tick}.
     *
     * @param afterRun receives the database after each run, and may block
     */
    public Maintenance(Router router, TopicPolicies policies, IntConsumer afterRun) {
        this.afterRun = afterRun;
        this.router = router;
        this.policies = policies;
        this.calls = new GroupCalls(router);
        this.watches = new AlarmWatches(
                router,
                new AlarmWatch.Kind(
                        Effects.MAINTENANCE,
                        keys -> keys.part(GroupTopics.class).maintenance()),
                loop,
                (leader, database, _) -> add(new Due(leader, database)));
    }

    /** See {@link AlarmWatches#tick}. */
    public void tick() {
        watches.tick();
    }

    private void add(Due due) {
        if (busy.add(due)) {
            waiting.add(due);
            startMore();
        }
    }

    private void startMore() {
        while (running < RUNNING_MAX && !waiting.isEmpty()) {
            Due due = waiting.remove();
            // A database that the catalog lacks keeps its records. It stays due, so each tick looks again.
            Database database = router.catalog().find(due.database).orElse(null);
            if (database == null
                    || !due.leader.isLeader()
                    || calls.topology().holdsSource(due.database, due.leader.group())) {
                busy.remove(due);
                continue;
            }
            running++;
            Thread.ofVirtual().name("topic-maintenance-call").start(() -> run(due, database));
        }
    }

    private void run(Due due, Database database) {
        long pauseNanos = PAUSE_AFTER_FAILURE_NANOS;
        try {
            Maintain maintain = new Maintain();
            Args line = TopicCommands.lineOf(maintain, policies.of(database).limits());
            int deleted = TopicCommands.resultOf(
                    maintain,
                    calls.write(due.leader.group(), due.database, line).reply());
            LOG.debug("the maintenance of database {} has deleted {} segments", database.name(), deleted);
            pauseNanos = PAUSE_NANOS;
            afterRun.accept(due.database);
        } catch (CommandException | ControlException failed) {
            if (due.leader.isLeader()) {
                LOG.warn(
                        "the maintenance of the topics of database {} failed, and will be repeated: {}",
                        database.name(),
                        failed.getMessage());
            }
        } finally {
            loop.execute(this::ended);
            var _ = loop.schedule(pauseNanos, () -> release(due));
        }
    }

    private void ended() {
        running--;
        startMore();
    }

    private void release(Due due) {
        busy.remove(due);
        // A scan visits all due databases, so a long queue is left to the ticks.
        if (waiting.isEmpty()) {
            watches.of(due.leader).ifPresent(AlarmWatch::refresh);
        }
    }

    @Override
    public void close() {
        watches.close();
        loop.close();
    }
}
