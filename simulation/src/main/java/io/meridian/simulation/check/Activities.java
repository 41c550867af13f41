// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Pair;
import io.meridian.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** When each operation and fault was in effect. */
public final class Activities {

    private final Scheduler scheduler;
    private final List<Activity> all = new ArrayList<>();

    /** One attempt at an action. */
    public final class Activity {
        private final Action action;
        private final Database database;
        private long beganNanos = scheduler.nowNanos();
        private long endedNanos = Long.MAX_VALUE;
        private Effect effect = Effect.NONE;
        private Predicate<String> isConfinedTo = _ -> false;

        private Activity(Action action, Database database) {
            this.action = action;
            this.database = database;
        }

        /** Declares that it has only waited so far. */
        public void beginNow() {
            beganNanos = scheduler.nowNanos();
        }

        /** Declares that a fault makes no difference once one of these regions is lost. */
        public void confineTo(String... regions) {
            isConfinedTo = List.of(regions)::contains;
        }

        /** Whether another activity with one of these actions has been in effect since this one began. */
        public boolean hasMet(Action... actions) {
            return all.stream()
                    .anyMatch(other -> !other.equals(this)
                            && List.of(actions).contains(other.action)
                            && other.overlaps(beganNanos, Long.MAX_VALUE));
        }

        public void end(Effect result) {
            effect = result;
            endedNanos = scheduler.nowNanos();
        }

        private boolean overlaps(long fromNanos, long toNanos) {
            return beganNanos <= toNanos && fromNanos <= endedNanos;
        }
    }

    /** What an attempt has achieved. */
    public enum Effect {
        /** There was nothing to do, or no node answered. */
        NONE,
        REFUSED,
        DONE
    }

    public Activities(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    public Activity begin(Action action, Database database) {
        all.add(new Activity(action, database));
        return all.getLast();
    }

    public boolean hasHappened(Action action) {
        return all.stream().anyMatch(activity -> activity.action == action && mayHaveEffect(activity));
    }

    /** Whether one of these actions has been tried at any time since the given one. */
    public boolean hasHappenedSince(long nanos, List<Action> actions) {
        return all.stream()
                .anyMatch(activity -> actions.contains(activity.action) && activity.overlaps(nanos, Long.MAX_VALUE));
    }

    /** How many attempts at an action have been in effect at any time since the given one. */
    long countSince(long nanos, Action action) {
        return all.stream()
                .filter(activity -> activity.action == action && activity.overlaps(nanos, Long.MAX_VALUE))
                .count();
    }

    private static boolean mayHaveEffect(Activity activity) {
        return activity.effect == Effect.DONE || activity.endedNanos == Long.MAX_VALUE;
    }

    /** Whether no fault, failover or restore of the cluster has hindered any node at any time since the given one. */
    public boolean isCalmSince(long nanos) {
        return all.stream()
                .filter(activity -> activity.action.hindersNodes()
                        || activity.action == Action.FAILOVER
                        || activity.action == Action.RESTORE_CLUSTER)
                .noneMatch(activity -> mayHaveEffect(activity) && activity.overlaps(nanos, Long.MAX_VALUE));
    }

    /** Whether a fault has hindered the nodes outside a region, or their links, at any time since the given one. */
    public boolean hasFaultsOutside(String region, long sinceNanos) {
        return all.stream()
                .filter(activity -> activity.action.hindersNodes())
                .filter(activity -> mayHaveEffect(activity) && !activity.isConfinedTo.test(region))
                .anyMatch(activity -> activity.overlaps(sinceNanos, Long.MAX_VALUE));
    }

    /**
     * The pairs that were in effect at the same time. Two operations on a database must concern the same one. Of those,
     * and of two that exclude each other, it suffices that one was refused during the other.
     */
    public List<Pair> overlaps() {
        Set<Pair> found = new HashSet<>();
        for (Activity one : all) {
            for (Activity other : all) {
                boolean areOnDatabases = one.action.isOnDatabase() && other.action.isOnDatabase();
                boolean wasExcluded = other.effect == Effect.REFUSED
                        && (areOnDatabases || (one.action.isExclusive() && other.action.isExclusive()));
                if (one.effect == Effect.DONE
                        && (!areOnDatabases || one.database.equals(other.database))
                        && (other.effect == Effect.DONE || wasExcluded)
                        && one.overlaps(other.beganNanos, other.endedNanos)) {
                    found.add(Pair.of(one.action, other.action));
                }
            }
        }
        return Pair.ALL.stream().filter(found::contains).toList();
    }
}
