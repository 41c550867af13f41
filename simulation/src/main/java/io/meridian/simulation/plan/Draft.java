// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A random plan while its steps are drawn. It adds what they need: earlier steps, a cluster and clients. */
final class Draft {
    private static final List<List<Integer>> SMALL = List.of(List.of(1, 1), List.of(1, 1, 1), List.of(1, 1, 1));
    private static final List<List<Integer>> WITH_THREE_VOTERS =
            List.of(List.of(3, 1), List.of(3, 1), List.of(3, 1), List.of(1, 3), List.of(3, 1, 1), List.of(3, 3));

    private static final Set<Action> MOVES = EnumSet.of(
            Action.MOVE,
            Action.PLACE_PREFIX,
            Action.CANCEL_MOVE,
            Action.RELOCATE,
            Action.CHANGE_SURVIVAL,
            Action.REBALANCE);

    private static final Set<Action> ON_MANAGED = EnumSet.of(
            Action.REBALANCE,
            Action.RELOCATE,
            Action.CHANGE_SURVIVAL,
            Action.BACK_UP_DATABASE,
            Action.RESTORE_DATABASE,
            Action.ROTATE,
            Action.DELETE);

    private static final List<Trigger> MOVE_STATES = List.of(
            Trigger.KEYS_ARRIVING,
            Trigger.SOURCE_LEFT,
            Trigger.SOURCE_LEFT,
            Trigger.TARGET_SERVING,
            Trigger.TARGET_SERVING,
            Trigger.TARGET_SERVING,
            Trigger.SWEEPING);

    private static final Set<Action> NEEDING_VOTERS = EnumSet.of(
            Action.LOST_DISK,
            Action.DAMAGED_SLEEP_FILE,
            Action.DAMAGED_COLD_FILE,
            Action.DAMAGED_REPLICA,
            Action.MISSING_VOLUME,
            Action.LEADER_CHURN,
            Action.PAUSED_LEADER);

    /** What ends a process, or fails its next write. */
    private static final Set<Action> AT_FAILPOINTS =
            EnumSet.of(Action.CRASH, Action.POWER_LOSS, Action.BLACKOUT, Action.FAILED_SYNC, Action.FULL_DISK);

    /** These last long, because they show only in what happens meanwhile. */
    private static final Set<Action> LASTING = EnumSet.of(
            Action.STUTTER,
            Action.CLOCK_SKEW,
            Action.LEADER_CHURN,
            Action.LAGGING_LOG,
            Action.STALLED_REPAIR,
            Action.FAILING_CALLS,
            Action.MISSING_VOLUME);

    final SplittableRandom random;
    private final long seed;
    private final boolean strays;
    private final List<Step> steps = new ArrayList<>();
    /** Most steps concern this database, so that they meet. */
    private int database;

    private int prepared;

    /** @param strays whether some steps concern another database than the others, and groups often survive a region */
    Draft(long seed, boolean strays) {
        this.strays = strays;
        this.seed = seed;
        this.random = new SplittableRandom(seed).split();
    }

    void add(Step step) {
        steps.add(step);
    }

    private boolean has(Action action) {
        return steps.stream().anyMatch(step -> step.action() == action);
    }

    /** Adds the steps without which these actions would have nothing to do, and sometimes a history of moves. */
    void prepareFor(List<Action> actions) {
        database = actions.stream().anyMatch(ON_MANAGED::contains) ? 1 : random.nextInt(2);
        List<Action> before = new ArrayList<>();
        if (actions.contains(Action.RESTORE_CLUSTER)) {
            before.add(Action.BACK_UP_CLUSTER);
        }
        if (actions.contains(Action.RESTORE_DATABASE)) {
            if (random.nextInt(3) != 0) {
                before.add(Action.PLACE_PREFIX);
            }
            before.add(Action.BACK_UP_DATABASE);
        }
        // A new cluster lacks most of the states that an old one has.
        if (actions.stream().anyMatch(MOVES::contains) && random.nextInt(strays ? 2 : 6) == 0) {
            before.add(Action.PLACE_PREFIX);
        }
        if (random.nextInt(strays ? 3 : 4) == 0) {
            before.add(oneOf(List.of(Action.MOVE, Action.PLACE_PREFIX, Action.CHANGE_MEMBERS, Action.SWITCHOVER)));
        }
        if (strays && random.nextBoolean()) {
            before.add(Action.COMPACT_LOGS);
        }
        if (actions.contains(Action.REPLAY)) {
            before.add(Action.FAILOVER);
        }
        before.forEach(action -> steps.add(step(Trigger.IDLE, upTo(2_000), action)));
        prepared = steps.size();
    }

    /** Mostly a state that the recent steps lead to. */
    Trigger nextTrigger(Action action) {
        if (steps.size() == prepared) {
            return Trigger.IDLE;
        }
        List<Trigger> likely = new ArrayList<>(Collections.nCopies(3, Trigger.AT_ONCE));
        likely.add(oneOf(List.of(Trigger.AT_ONCE, Trigger.IDLE, Trigger.SNAPSHOT_BEGUN)));
        if (AT_FAILPOINTS.contains(action)) {
            likely.addAll(Collections.nCopies(3, Trigger.FAILPOINT));
        }
        Step last = steps.getLast();
        if (action == Action.BACKUP_OUTAGE && last.action() == Action.RESTORE_DATABASE) {
            return oneOf(List.of(Trigger.BACKUP_OPENED, Trigger.PARTLY_LOADED));
        }
        if (ON_MANAGED.contains(last.action()) || MOVES.contains(last.action()) || last.action() == Action.CREATE) {
            likely.addAll(Collections.nCopies(last.action() == Action.CREATE ? 6 : 2, Trigger.PROPOSED));
        }
        if (MOVES.contains(last.action()) || last.action() == Action.RESTORE_DATABASE) {
            likely.add(Trigger.PARTLY_LOADED);
        }
        for (Step step : steps.subList(Math.max(0, steps.size() - 2), steps.size())) {
            if (MOVES.contains(step.action())) {
                // Only the states that are still to come.
                int passed = MOVES.contains(last.action()) ? -1 : MOVE_STATES.lastIndexOf(last.trigger());
                likely.addAll(MOVE_STATES.subList(passed + 1, MOVE_STATES.size()));
            }
            switch (step.action()) {
                case FAILOVER ->
                    likely.addAll(List.of(
                            Trigger.LOG_FROZEN, Trigger.EPOCH_BEGUN, Trigger.EPOCH_BEGUN, Trigger.TOPOLOGY_CHANGED));
                case CREATE -> likely.add(Trigger.DATABASE_OPENED);
                case CHANGE_MEMBERS, SWITCHOVER -> likely.addAll(List.of(Trigger.TOPOLOGY_CHANGED, Trigger.ELECTED));
                case REPLACE_VOTERS -> likely.addAll(Collections.nCopies(4, Trigger.VOTERS_CHANGING));
                case CRASH, RESTART, POWER_LOSS, RESTORE_CLUSTER -> likely.add(Trigger.ELECTED);
                case LOST_DISK -> likely.add(Trigger.SNAPSHOT_REQUESTED);
                case BACK_UP_DATABASE -> likely.addAll(Collections.nCopies(2, Trigger.BACKUP_OPENED));
                case RESTORE_DATABASE ->
                    likely.addAll(List.of(Trigger.BACKUP_OPENED, Trigger.BACKUP_OPENED, Trigger.RESTORE_SWAPPED));
                default -> {}
            }
        }
        return oneOf(likely);
    }

    /** A step with a delay that suits its trigger. */
    Step step(Trigger trigger, Action action) {
        int delayMillis = switch (trigger) {
            case AT_ONCE, IDLE -> upTo(3_000);
            case FAILPOINT, BACKUP_OPENED -> 0;
            default -> upTo(200);
        };
        return step(trigger, delayMillis, action);
    }

    Step step(Trigger trigger, int delayMillis, Action action) {
        boolean isState = trigger != Trigger.AT_ONCE && trigger != Trigger.IDLE;
        Target target = isState && (trigger == Trigger.FAILPOINT || trigger == Trigger.PROPOSED || random.nextBoolean())
                ? Target.TRIGGER
                : oneOf(List.of(
                        Target.DATABASE_LEADER,
                        Target.DATABASE_LEADER,
                        Target.METADATA_LEADER,
                        Target.BYSTANDER,
                        Target.BYSTANDER,
                        Target.ANY));
        if (trigger != Trigger.IDLE
                && !steps.isEmpty()
                && steps.getLast().action() == Action.FAILOVER
                && !action.isFault()
                && random.nextBoolean()) {
            target = Target.LOST_REGION;
        }
        int concerned = strays && random.nextInt(8) == 0 ? random.nextInt(Step.DATABASES) : database;
        if (action == Action.CREATE) {
            concerned = 2;
        } else if (ON_MANAGED.contains(action) && (concerned == 0 || !has(Action.CREATE))) {
            concerned = 1;
        }
        boolean isLong = LASTING.contains(action) || random.nextInt(6) == 0;
        int millis = isLong
                ? random.nextInt(action == Action.STALLED_REPAIR ? 8_000 : 2_000, 15_000)
                : random.nextInt(300, 4_000);
        return new Step(trigger, delayMillis, action, target, concerned, random.nextInt(10_000), millis);
    }

    /** The nodes per region of a cluster that suits the steps. Small ones cost less real time. */
    List<Integer> anyNodes() {
        boolean needsVoters = NEEDING_VOTERS.stream().anyMatch(this::has) || random.nextInt(4) == 0;
        if (has(Action.REPLACE_VOTERS)) {
            // Each leaves a node without a vote.
            return oneOf(
                    needsVoters
                            ? List.of(List.of(3, 1, 1), List.of(3, 2, 1))
                            : List.of(List.of(2, 1, 1), List.of(1, 2, 2)));
        }
        if (isAboutSurvival()) {
            return oneOf(
                    needsVoters
                            ? List.of(List.of(3, 1, 1), List.of(2, 1, 3))
                            : List.of(List.of(1, 1, 1), List.of(2, 2, 1)));
        }
        return oneOf(needsVoters ? WITH_THREE_VOTERS : SMALL);
    }

    /** One of these clusters, if possible one in which the steps have something to do. */
    List<Integer> suitable(List<List<Integer>> choices) {
        List<List<Integer>> fitting = choices.stream()
                .filter(nodes -> nodes.contains(3) || NEEDING_VOTERS.stream().noneMatch(this::has))
                .filter(nodes -> nodes.contains(2) || !has(Action.REPLACE_VOTERS))
                .toList();
        return oneOf(fitting.isEmpty() ? choices : fitting);
    }

    private boolean isAboutSurvival() {
        return Stream.of(Action.CHANGE_SURVIVAL, Action.REPLACE_VOTERS, Action.REGION_OUTAGE)
                .anyMatch(this::has);
    }

    /** @param needed the clients that it has in any case */
    Plan plan(List<Integer> nodes, List<Clients> needed) {
        Shape shape = new Shape(
                nodes,
                random.nextInt(nodes.size() == 1 ? 2 : 4) == 0 ? 2 : 1,
                oneOf(List.of(4, 30, 80, 160)),
                oneOf(List.of(2, 5, 15, 1_800)),
                random.nextInt(4) != 0,
                random.nextInt(8) < (has(Action.REPLACE_VOTERS) ? 0 : isAboutSurvival() ? 1 : strays ? 5 : 7)
                        ? Shape.Spread.NONE
                        : oneOf(List.of(Shape.Spread.MANAGED, Shape.Spread.ALL)));
        if (has(Action.FAILOVER) && random.nextInt(4) == 0) {
            // What an owner does before the lost writes are replayed.
            oneOf(List.of(List.of(Action.ROTATE), List.of(Action.BACK_UP_DATABASE, Action.RESTORE_DATABASE)))
                    .forEach(action -> add(step(Trigger.IDLE, 0, action)));
        }
        int spare = nodes.indexOf(3);
        boolean changesMembers = has(Action.CHANGE_MEMBERS) || has(Action.REBALANCE);
        boolean leavesNodeBroken =
                spare >= 0 && !has(Action.RESTORE_CLUSTER) && random.nextInt(3) < (changesMembers ? 2 : 1);
        if (leavesNodeBroken) {
            // The choice is the number of the machine.
            int machine = nodes.stream().limit(spare).mapToInt(count -> count).sum() + random.nextInt(3);
            steps.add(
                    strays && (changesMembers || random.nextBoolean()) ? prepared : steps.size(),
                    new Step(Trigger.AT_ONCE, upTo(3_000), Action.CRASH, Target.ANY, database, machine, 300));
            if (strays && !has(Action.REBALANCE)) {
                // By then the others have noticed.
                steps.add(step(Trigger.IDLE, 4_500, Action.CHANGE_MEMBERS));
            }
        } else if (random.nextInt(4) == 0) {
            // The checks then see only what snapshots and logs have.
            steps.add(step(Trigger.IDLE, upTo(2_000), Action.BLACKOUT).lasting(300));
        }
        if (nodes.equals(List.of(1)) && !has(Action.UPGRADE)) {
            // First, so that the other steps meet its amendments in the logs and the archive.
            steps.addFirst(new Step(Trigger.IDLE, 0, Action.LOST_VALUE, Target.ANY, 0, random.nextInt(10_000), 500));
        }
        if (nodes.stream().mapToInt(count -> count).sum() >= 3 && random.nextInt(10) == 0) {
            // A single wrong clock must make no difference to any step.
            steps.add(prepared, step(Trigger.IDLE, 0, Action.CLOCK_SKEW));
        }
        if (random.nextInt(3) == 0) {
            steps.addFirst(new Step(Trigger.IDLE, 0, Action.COLD_VALUES, Target.ANY, database, 0, 300));
        }
        return new Plan(
                seed,
                new Tuning(random.nextInt(1, 1_000_000)),
                shape,
                random.nextInt(10_000),
                clients(needed),
                leavesNodeBroken,
                steps);
    }

    private List<Clients> clients(List<Clients> needed) {
        Set<Clients> clients = EnumSet.of(Clients.KEYS);
        clients.addAll(needed);
        for (Clients kind : Clients.values()) {
            // The rarer ones cost the most real time.
            int percent = switch (kind) {
                case ANONYMOUS -> 4;
                case LARGE_VALUE, EDGE, TENANTS -> 8;
                case CONSUMER_GROUP, SCHEDULE, NUMBERED, USERS -> 15;
                case OUTBOX, TYPES, SEARCH, EXPIRY -> 33;
                case KEYS, QUEUE, TOPICS, BALANCED, MIXED -> 45;
            };
            if (random.nextInt(100) < percent) {
                clients.add(kind);
            }
        }
        if (has(Action.STALLED_REPAIR) || has(Action.FULL_DISK) || clients.contains(Clients.CONSUMER_GROUP)) {
            clients.add(Clients.TOPICS);
        }
        if (has(Action.DAMAGED_INDEX)) {
            clients.add(Clients.SEARCH);
        }
        if (clients.contains(Clients.EDGE)) {
            clients.add(Clients.MIXED);
        }
        if (has(Action.MEMORY_PRESSURE)) {
            clients.remove(Clients.LARGE_VALUE);
        }
        return List.copyOf(clients);
    }

    /** Evenly distributed on a logarithmic scale, from 0. */
    int upTo(int max) {
        return (int) StrictMath.pow(max + 1, random.nextDouble()) - 1;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Up to this many different ones. */
    <T> List<T> someOf(List<T> choices, int count) {
        return Stream.generate(() -> oneOf(choices)).limit(count).distinct().toList();
    }
}
