// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Draws a few operations and faults, gives each a rate, and keeps them going in a random order. Leaving the others out
 * lets a plan get deep into states that they would undo (Groce et al., Swarm Testing, 2012).
 */
final class Swarm {
    private static final int STEPS_MAX = 12;

    /** These take long, or leave nothing to do for a second time. */
    private static final Set<Action> ONCE = EnumSet.of(
            Action.RESTORE_CLUSTER,
            Action.REBALANCE,
            Action.UPGRADE,
            Action.CREATE,
            Action.DELETE,
            Action.REVOKE_USER,
            Action.COLD_VALUES,
            Action.LOST_DISK,
            Action.DAMAGED_SLEEP_FILE,
            Action.DAMAGED_COLD_FILE,
            Action.DAMAGED_REPLICA);

    /** These matter only through what happens while they last, so each begins before the other steps. */
    private static final List<Action> CONDITIONS =
            List.of(Action.REBALANCE, Action.STALLED_REPAIR, Action.STUTTER, Action.FAILING_CALLS);

    private Swarm() {}

    /** Begins both actions of a pair close together, and adds any others. */
    static Plan around(Pair pair, Draft draft) {
        List<Action> first = new ArrayList<>(List.of(pair.first(), pair.second()));
        Collections.shuffle(first, draft.random);
        List<Action> subset = new ArrayList<>(first);
        subset.addAll(draft.someOf(Action.operations(), draft.random.nextInt(3)));
        subset.addAll(draft.someOf(Action.faults(), draft.random.nextInt(4)));
        List<Action> later = repeated(subset, draft);
        first.forEach(later::remove);
        draft.prepareFor(subset);
        draft.add(draft.step(Trigger.IDLE, draft.random.nextInt(1_000), first.getFirst()));
        draft.add(draft.step(Trigger.AT_ONCE, draft.upTo(50), first.getLast()));
        keepGoing(later, draft);
        return draft.plan(draft.anyNodes(), List.of());
    }

    static Plan of(Theme theme, Draft draft) {
        List<Action> subset = new ArrayList<>(draft.someOf(theme.pools.operations(), draft.random.nextInt(1, 4)));
        subset.addAll(draft.someOf(theme.pools.faults(), draft.random.nextInt(1, 5)));
        if (draft.random.nextInt(4) == 0) {
            subset.add(Action.STUTTER);
        }
        List<Action> all = repeated(subset, draft);
        draft.prepareFor(subset);
        keepGoing(all, draft);
        return draft.plan(draft.suitable(theme.pools.nodes()), theme.pools.clients());
    }

    /** Each action as often as its rate says, in a random order. */
    private static List<Action> repeated(List<Action> subset, Draft draft) {
        List<Action> distinct = subset.stream().distinct().toList();
        List<Action> all = new ArrayList<>();
        for (Action action : distinct) {
            int countMax = ONCE.contains(action)
                    ? 1
                    : action == Action.FAILOVER ? 2 : Math.clamp(STEPS_MAX / distinct.size(), 1, 4);
            all.addAll(Collections.nCopies(1 + draft.random.nextInt(countMax), action));
        }
        Collections.shuffle(all, draft.random);
        for (Action condition : CONDITIONS) {
            if (all.remove(condition)) {
                all.addFirst(condition);
            }
        }
        return all;
    }

    /** The steps wait for a random time, or for a state to which the recent ones lead. */
    private static void keepGoing(List<Action> actions, Draft draft) {
        int meanMillis = draft.oneOf(List.of(400, 1_500, 3_000));
        boolean hasLaggards = draft.random.nextBoolean();
        for (Action action : actions) {
            Trigger trigger = draft.nextTrigger(action);
            int gapMillis = (int) (meanMillis * Math.min(4, draft.random.nextExponential()));
            Step step =
                    trigger == Trigger.AT_ONCE ? draft.step(trigger, gapMillis, action) : draft.step(trigger, action);
            // One node then learns of the operation late.
            if (hasLaggards && !action.isFault() && (trigger == Trigger.AT_ONCE || trigger == Trigger.IDLE)) {
                draft.add(draft.step(trigger, step.delayMillis(), Action.LAGGING_NODE)
                        .at(Target.BYSTANDER));
                step = draft.step(Trigger.AT_ONCE, 1, action);
            }
            draft.add(step);
        }
    }
}
