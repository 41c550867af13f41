// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import static io.meridian.simulation.plan.Action.BACKUP_OUTAGE;
import static io.meridian.simulation.plan.Action.BACK_UP_CLUSTER;
import static io.meridian.simulation.plan.Action.BLACKOUT;
import static io.meridian.simulation.plan.Action.BROKEN_LINKS;
import static io.meridian.simulation.plan.Action.CANCEL_MOVE;
import static io.meridian.simulation.plan.Action.CHANGE_MEMBERS;
import static io.meridian.simulation.plan.Action.CHANGE_SURVIVAL;
import static io.meridian.simulation.plan.Action.CLOCK_SKEW;
import static io.meridian.simulation.plan.Action.COMPACT_LOGS;
import static io.meridian.simulation.plan.Action.CRASH;
import static io.meridian.simulation.plan.Action.CREATE;
import static io.meridian.simulation.plan.Action.DAMAGED_COLD_FILE;
import static io.meridian.simulation.plan.Action.DAMAGED_INDEX;
import static io.meridian.simulation.plan.Action.DAMAGED_REPLICA;
import static io.meridian.simulation.plan.Action.DAMAGED_SLEEP_FILE;
import static io.meridian.simulation.plan.Action.DELETE;
import static io.meridian.simulation.plan.Action.FAILED_SYNC;
import static io.meridian.simulation.plan.Action.FAILING_CALLS;
import static io.meridian.simulation.plan.Action.FAILOVER;
import static io.meridian.simulation.plan.Action.FULL_DISK;
import static io.meridian.simulation.plan.Action.LAGGING_LOG;
import static io.meridian.simulation.plan.Action.LAGGING_NODE;
import static io.meridian.simulation.plan.Action.LEADER_CHURN;
import static io.meridian.simulation.plan.Action.LIMIT_REPLICAS;
import static io.meridian.simulation.plan.Action.LOST_DISK;
import static io.meridian.simulation.plan.Action.MEMORY_PRESSURE;
import static io.meridian.simulation.plan.Action.MISSING_VOLUME;
import static io.meridian.simulation.plan.Action.MOVE;
import static io.meridian.simulation.plan.Action.NODE_PARTITION;
import static io.meridian.simulation.plan.Action.ONE_WAY_PARTITION;
import static io.meridian.simulation.plan.Action.PARTIAL_PARTITION;
import static io.meridian.simulation.plan.Action.PAUSED_LEADER;
import static io.meridian.simulation.plan.Action.PLACE_PREFIX;
import static io.meridian.simulation.plan.Action.POWER_LOSS;
import static io.meridian.simulation.plan.Action.REBALANCE;
import static io.meridian.simulation.plan.Action.REGION_OUTAGE;
import static io.meridian.simulation.plan.Action.REGION_PARTITION;
import static io.meridian.simulation.plan.Action.RELOCATE;
import static io.meridian.simulation.plan.Action.REPLACE_VOTERS;
import static io.meridian.simulation.plan.Action.RESTART;
import static io.meridian.simulation.plan.Action.RESTORE_CLUSTER;
import static io.meridian.simulation.plan.Action.RESTORE_DATABASE;
import static io.meridian.simulation.plan.Action.REVOKE_PERSON;
import static io.meridian.simulation.plan.Action.REVOKE_USER;
import static io.meridian.simulation.plan.Action.ROTATE;
import static io.meridian.simulation.plan.Action.SLEEP;
import static io.meridian.simulation.plan.Action.SLOW_LINK;
import static io.meridian.simulation.plan.Action.SLOW_SYNC;
import static io.meridian.simulation.plan.Action.STALL;
import static io.meridian.simulation.plan.Action.STALLED_REPAIR;
import static io.meridian.simulation.plan.Action.SWITCHOVER;
import static io.meridian.simulation.plan.Action.UPGRADE;

import java.util.List;

/** The actions from which a swarm draws its subset, and the clients and clusters that they need to matter. */
enum Theme {
    ELECTIONS(
            List.of(CHANGE_MEMBERS, SWITCHOVER, UPGRADE, REVOKE_USER, ROTATE),
            List.of(
                    PAUSED_LEADER,
                    PAUSED_LEADER,
                    LEADER_CHURN,
                    LEADER_CHURN,
                    LEADER_CHURN,
                    CRASH,
                    STALL,
                    NODE_PARTITION,
                    ONE_WAY_PARTITION,
                    BROKEN_LINKS,
                    SLOW_LINK,
                    MISSING_VOLUME,
                    SLOW_SYNC,
                    SLOW_SYNC,
                    CLOCK_SKEW),
            List.of(Clients.MIXED, Clients.QUEUE, Clients.EXPIRY),
            List.of(List.of(3), List.of(3, 1), List.of(3, 1))),
    /** The second region has no majority of the voters, unless a step gives it one. */
    READ_REGION(
            List.of(LIMIT_REPLICAS, LIMIT_REPLICAS, CHANGE_MEMBERS, SWITCHOVER, MOVE, PLACE_PREFIX),
            List.of(
                    PARTIAL_PARTITION,
                    PARTIAL_PARTITION,
                    LAGGING_NODE,
                    LAGGING_NODE,
                    BROKEN_LINKS,
                    NODE_PARTITION,
                    CRASH,
                    RESTART,
                    POWER_LOSS,
                    STALL,
                    SLOW_LINK),
            List.of(Clients.BALANCED),
            List.of(List.of(1, 2), List.of(1, 3), List.of(1, 3), List.of(1, 4), List.of(1, 5), List.of(1, 3, 1))),
    STORAGE(
            List.of(SLEEP, SLEEP, COMPACT_LOGS, MOVE, BACK_UP_CLUSTER, CHANGE_MEMBERS, UPGRADE),
            List.of(
                    BLACKOUT,
                    POWER_LOSS,
                    CRASH,
                    FULL_DISK,
                    FULL_DISK,
                    FAILED_SYNC,
                    SLOW_SYNC,
                    MEMORY_PRESSURE,
                    MEMORY_PRESSURE,
                    DAMAGED_COLD_FILE,
                    DAMAGED_INDEX,
                    DAMAGED_SLEEP_FILE,
                    DAMAGED_REPLICA),
            List.of(Clients.TYPES, Clients.TOPICS, Clients.SEARCH),
            List.of(List.of(1), List.of(1, 1), List.of(3), List.of(3, 1))),
    MEMBERS(
            List.of(CHANGE_MEMBERS, CHANGE_MEMBERS, LIMIT_REPLICAS, SWITCHOVER, MOVE, RELOCATE),
            List.of(
                    STALLED_REPAIR,
                    STALLED_REPAIR,
                    LOST_DISK,
                    MISSING_VOLUME,
                    MISSING_VOLUME,
                    CRASH,
                    NODE_PARTITION,
                    LAGGING_LOG),
            List.of(Clients.TOPICS),
            List.of(List.of(2, 1), List.of(3), List.of(3, 1), List.of(3, 1))),
    MOVES(
            List.of(MOVE, MOVE, PLACE_PREFIX, CANCEL_MOVE, RELOCATE),
            List.of(FAILING_CALLS, FAILING_CALLS, FAILING_CALLS, LEADER_CHURN, STALL, PARTIAL_PARTITION, SLOW_SYNC),
            List.of(),
            List.of(List.of(3), List.of(3), List.of(3, 1), List.of(1, 3))),
    CAPACITY(
            List.of(REBALANCE),
            List.of(POWER_LOSS, CRASH, NODE_PARTITION, FAILING_CALLS, STALLED_REPAIR, FULL_DISK),
            List.of(Clients.TOPICS),
            List.of(List.of(3), List.of(3, 1), List.of(1, 1), List.of(1, 1, 1))),
    SURVIVAL(
            List.of(CHANGE_SURVIVAL, CHANGE_SURVIVAL, REPLACE_VOTERS, CREATE, FAILOVER, CHANGE_MEMBERS, LIMIT_REPLICAS),
            List.of(REGION_OUTAGE),
            List.of(Clients.MIXED),
            List.of(List.of(1, 1, 1), List.of(2, 1, 1), List.of(2, 2, 1), List.of(2, 2, 1))),
    BACKUPS(
            List.of(
                    RESTORE_DATABASE,
                    RESTORE_DATABASE,
                    RESTORE_DATABASE,
                    BACK_UP_CLUSTER,
                    BACK_UP_CLUSTER,
                    RESTORE_CLUSTER,
                    SLEEP,
                    PLACE_PREFIX),
            List.of(BACKUP_OUTAGE, BACKUP_OUTAGE, FAILING_CALLS, FAILING_CALLS, CRASH, POWER_LOSS, NODE_PARTITION),
            List.of(Clients.TYPES),
            List.of(List.of(1, 1), List.of(1, 1), List.of(3))),
    TENANCY(
            List.of(FAILOVER, FAILOVER, DELETE, ROTATE, REVOKE_USER, REVOKE_PERSON, RELOCATE),
            List.of(REGION_PARTITION, LAGGING_LOG, LAGGING_NODE, CRASH, SLOW_LINK, BROKEN_LINKS, FAILING_CALLS),
            List.of(Clients.TENANTS, Clients.USERS),
            List.of(List.of(1, 1), List.of(1, 1, 1)));

    // The lists are immutable. A duplicate is drawn twice as often.
    @SuppressWarnings("ImmutableEnumChecker")
    final Pools pools;

    record Pools(List<Action> operations, List<Action> faults, List<Clients> clients, List<List<Integer>> nodes) {}

    Theme(List<Action> operations, List<Action> faults, List<Clients> clients, List<List<Integer>> nodes) {
        this.pools = new Pools(operations, faults, clients, nodes);
    }
}
