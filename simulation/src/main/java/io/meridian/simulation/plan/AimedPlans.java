// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import java.util.List;
import java.util.stream.Stream;

/**
 * Puts a failover or a restore inside another operation. Most data losses have been there, and need more steps in the
 * right order than a swarm is likely to draw.
 */
final class AimedPlans {
    private static final List<List<Integer>> WITH_BYSTANDER =
            List.of(List.of(1, 1, 1), List.of(1, 1, 1), List.of(1, 1, 1), List.of(3, 1, 1));

    /** What a region that is cut off may accept, although its failover loses it. */
    private static final List<Action> DIVERGING = List.of(
            Action.REVOKE_USER,
            Action.REVOKE_USER,
            Action.REVOKE_PERSON,
            Action.CREATE,
            Action.CREATE,
            Action.RELOCATE,
            Action.RESTORE_DATABASE,
            Action.RESTORE_DATABASE,
            Action.ROTATE,
            Action.DELETE,
            Action.MOVE,
            Action.CHANGE_MEMBERS);

    private static final List<Action> LAGS_OF_MOVES = List.of(
            Action.NODE_PARTITION,
            Action.NODE_PARTITION,
            Action.LAGGING_LOG,
            Action.LAGGING_LOG,
            Action.STALLED_REPAIR);

    private AimedPlans() {}

    /** An operation that takes several steps, the loss of what it depends on between two of them, and one more step. */
    static Plan interruption(Draft draft) {
        Action operation = draft.oneOf(List.of(Action.CREATE, Action.RESTORE_DATABASE, Action.MOVE));
        draft.prepareFor(List.of(operation));
        draft.add(draft.step(Trigger.IDLE, draft.upTo(2_000), operation).at(Target.METADATA_LEADER));
        if (operation == Action.RESTORE_DATABASE) {
            Trigger state = draft.nextTrigger(Action.BACKUP_OUTAGE);
            draft.add(draft.step(state, 0, draft.oneOf(List.of(Action.BACKUP_OUTAGE, Action.FAILING_CALLS))));

            return withLastStep(draft, draft.anyNodes());
        }
        boolean isMove = operation == Action.MOVE;
        draft.add(draft.step(
                        isMove
                                ? draft.oneOf(
                                        List.of(Trigger.SOURCE_LEFT, Trigger.TARGET_SERVING, Trigger.TARGET_SERVING))
                                : Trigger.DATABASE_OPENED,
                        draft.upTo(3),
                        Action.FAILOVER)
                .at(isMove ? Target.TRIGGER : Target.METADATA_LEADER)
                .lasting(draft.random.nextInt(16_000, 30_000)));
        // This also keeps the lost region running.
        draft.add(draft.step(Trigger.AT_ONCE, draft.oneOf(List.of(Action.BACK_UP_DATABASE, Action.SLEEP)))
                .at(Target.LOST_REGION));
        draft.add(draft.step(
                Trigger.EPOCH_BEGUN, draft.random.nextInt(2_000, 8_000), isMove ? Action.MOVE : Action.RELOCATE));
        return draft.plan(isMove ? List.of(1, 1, 1) : List.of(1, 1), List.of());
    }

    /** A region that lacks a part of the data that its log implies, a failover to it, and one more step. */
    static Plan failoverToLaggard(Draft draft) {
        Action fault = draft.oneOf(List.of(Action.FULL_DISK, Action.DAMAGED_SLEEP_FILE));
        boolean isDamage = fault != Action.FULL_DISK;
        draft.add(draft.step(Trigger.IDLE, draft.upTo(2_000), fault)
                .at(Target.BYSTANDER)
                .lasting(isDamage ? 300 : draft.random.nextInt(4_000, 7_000)));
        draft.add(
                isDamage
                        ? draft.step(Trigger.SNAPSHOT_REQUESTED, 0, Action.LAGGING_LOG)
                                .lasting(draft.random.nextInt(4_000, 8_000))
                        : draft.step(Trigger.AT_ONCE, 0, Action.STALLED_REPAIR)
                                .lasting(draft.random.nextInt(8_000, 14_000)));
        draft.add(draft.step(Trigger.AT_ONCE, draft.random.nextInt(1_000, 4_000), Action.FAILOVER)
                .at(Target.DATABASE_LEADER));
        return withLastStep(draft, isDamage ? List.of(1, 3) : List.of(1, 1));
    }

    private static Plan withLastStep(Draft draft, List<Integer> nodes) {
        Action last = draft.oneOf(draft.random.nextBoolean() ? Action.operations() : Action.faults());
        draft.add(draft.step(Trigger.IDLE, last));
        return draft.plan(nodes, List.of());
    }

    /** A replacement of voters, and an outage of a region in one of its states. */
    static Plan outageOfReplacement(Draft draft) {
        draft.add(draft.step(Trigger.IDLE, draft.upTo(1_000), Action.REPLACE_VOTERS));
        draft.add(draft.step(Trigger.VOTERS_CHANGING, draft.upTo(400), Action.REGION_OUTAGE));
        return draft.plan(draft.anyNodes(), List.of());
    }

    /** A failover, operations in the region that it loses, one in the new epoch, and one before the replay. */
    static Plan splitBrain(Draft draft) {
        List<Action> all =
                Stream.generate(() -> draft.oneOf(DIVERGING)).limit(4).toList();
        draft.prepareFor(all);
        Target lost = draft.oneOf(List.of(Target.DATABASE_LEADER, Target.DATABASE_LEADER, Target.METADATA_LEADER));
        draft.add(draft.step(Trigger.IDLE, draft.upTo(1_000), Action.FAILOVER)
                .at(lost)
                .lasting(draft.random.nextInt(2_000, 20_000)));
        for (Action action : all.subList(0, 2)) {
            draft.add(draft.step(Trigger.AT_ONCE, 1 + draft.upTo(1_000), action).at(Target.LOST_REGION));
        }
        draft.add(draft.step(Trigger.EPOCH_BEGUN, draft.upTo(5_000), all.get(2)));
        draft.add(draft.step(Trigger.IDLE, 0, all.getLast()));
        return draft.plan(draft.anyNodes(), List.of());
    }

    /** A move, a region that falls behind in one of its states, a failover after its switch, and one more step. */
    static Plan failoverOfMove(Draft draft) {
        beginMove(draft, List.of());
        Trigger state = draft.oneOf(List.of(Trigger.KEYS_ARRIVING, Trigger.SOURCE_LEFT));
        draft.add(draft.step(state, draft.upTo(5), draft.oneOf(LAGS_OF_MOVES))
                .at(Target.BYSTANDER)
                .lasting(draft.random.nextInt(5_000, 25_000)));
        draft.add(draft.step(Trigger.TARGET_SERVING, draft.upTo(8_000), Action.FAILOVER)
                .at(draft.oneOf(List.of(Target.MOVE_SOURCE, Target.MOVE_SOURCE, Target.TRIGGER)))
                .lasting(draft.random.nextInt(2_000, 20_000)));
        Action last = draft.oneOf(draft.random.nextBoolean() ? List.of(Action.MOVE) : Action.faults());
        draft.add(draft.step(Trigger.EPOCH_BEGUN, draft.random.nextInt(8_000), last)
                .at(Target.ANY));
        return draft.plan(draft.oneOf(WITH_BYSTANDER), List.of());
    }

    /** A cluster restore soon after a move's switch, which the archives may or may not have. */
    static Plan restoreOfMove(Draft draft) {
        beginMove(draft, List.of(Action.RESTORE_CLUSTER));
        draft.add(draft.step(Trigger.TARGET_SERVING, draft.random.nextInt(4_000), Action.RESTORE_CLUSTER)
                .at(draft.oneOf(List.of(Target.MOVE_SOURCE, Target.MOVE_SOURCE, Target.TRIGGER)))
                .lasting(draft.random.nextInt(2_000, 12_000)));
        Action last =
                draft.oneOf(List.of(Action.MOVE, Action.MOVE, Action.PLACE_PREFIX, Action.RELOCATE, Action.FAILOVER));
        draft.add(draft.step(Trigger.ELECTED, draft.random.nextInt(3_000), last));
        return draft.plan(draft.anyNodes(), List.of());
    }

    private static void beginMove(Draft draft, List<Action> later) {
        Action move = draft.oneOf(List.of(
                Action.MOVE,
                Action.MOVE,
                Action.MOVE,
                Action.PLACE_PREFIX,
                Action.RELOCATE,
                Action.RELOCATE,
                Action.REBALANCE));
        draft.prepareFor(Stream.concat(Stream.of(move), later.stream()).toList());
        draft.add(draft.step(Trigger.IDLE, draft.upTo(1_000), move));
    }
}
