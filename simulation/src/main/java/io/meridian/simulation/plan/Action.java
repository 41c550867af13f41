// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What a step does: an operation of an operator or an owner, or a fault. */
public enum Action {
    MOVE(Kind.TOPOLOGY_CHANGE),
    PLACE_PREFIX(Kind.TOPOLOGY_CHANGE),
    /** Begins a move, and cancels it. */
    CANCEL_MOVE(Kind.TOPOLOGY_CHANGE),
    /** Adds, removes, promotes or demotes a node, spreads voters, adds a group, or limits replicas. */
    CHANGE_MEMBERS(Kind.TOPOLOGY_CHANGE),
    /** Gives some or all votes of a database's group, if it survives a region, to other nodes of the same regions. */
    REPLACE_VOTERS(Kind.TOPOLOGY_CHANGE),
    /** Sets how many nodes of the target's region have each replica: one, two, three or all. */
    LIMIT_REPLICAS(Kind.TOPOLOGY_CHANGE),
    SWITCHOVER(Kind.TOPOLOGY_CHANGE),
    /** Changes the regions of a managed database. */
    RELOCATE(Kind.OPERATION),
    /** Makes a managed database survive a region if it does not, and otherwise only a node. */
    CHANGE_SURVIVAL(Kind.OPERATION),
    /** Turns the rebalancer on. Its plan begins with spare nodes, and with thresholds that every database exceeds. */
    REBALANCE(Kind.OPERATION),
    /** Loses the target's region, fails it over, and brings it back. */
    FAILOVER(Kind.OPERATION),
    REPLAY(Kind.OPERATION),
    BACK_UP_CLUSTER(Kind.OPERATION),
    /** Loses all machines, and restores a new cluster. */
    RESTORE_CLUSTER(Kind.OPERATION),
    BACK_UP_DATABASE(Kind.OPERATION),
    RESTORE_DATABASE(Kind.OPERATION),
    /** Keeps a Redis up to date with a database, and then cuts over. */
    EXPORT(Kind.OPERATION),
    SLEEP(Kind.OPERATION),
    /** All replicas take two snapshots. */
    COMPACT_LOGS(Kind.OPERATION),
    CREATE(Kind.OPERATION),
    ROTATE(Kind.OPERATION),
    /** Creates a user with ACL SETUSER before the steps, and deletes it in this one. */
    REVOKE_USER(Kind.OPERATION),
    /** People sign in before the steps. In this one, another does, and a session, a key or an account is revoked. */
    REVOKE_PERSON(Kind.OPERATION),
    DELETE(Kind.OPERATION),
    /** The cluster begins at the previous feature level. Each node in turn restarts, and allows the newest. */
    UPGRADE(Kind.OPERATION),

    CRASH(Kind.FAULT),
    /** Stops a node in an orderly way, and starts it again. */
    RESTART(Kind.FAULT),
    /** Of the target, or of its whole region. */
    POWER_LOSS(Kind.FAULT),
    /** Of all machines at once. */
    BLACKOUT(Kind.FAULT),
    /** Another program leaves the target's disk, or those of its region, one of the amounts at which a node reacts. */
    FULL_DISK(Kind.FAULT),
    /** A client fills the memory of all nodes, which then evict keys, move values to disk or refuse writes. */
    MEMORY_PRESSURE(Kind.FAULT),
    LOST_DISK(Kind.FAULT),
    /** One or two nodes run for a while without their data, with an outdated configuration, and cut off. */
    MISSING_VOLUME(Kind.FAULT),
    /** Sends a database to sleep on one node, and damages its file there. */
    DAMAGED_SLEEP_FILE(Kind.FAULT),
    /** Values go cold at random on every node that runs meanwhile, until it restarts. */
    COLD_VALUES(Kind.FAULT),
    /** Has values go cold on one node, and damages their files there. */
    DAMAGED_COLD_FILE(Kind.FAULT),
    /** Damages the files of the target's search indexes, while it runs or is down. */
    DAMAGED_INDEX(Kind.FAULT),
    /** Stops a node, and damages its votes, logs or snapshots. One peer may lag, and another be down. */
    DAMAGED_REPLICA(Kind.FAULT),
    NODE_PARTITION(Kind.FAULT),
    ONE_WAY_PARTITION(Kind.FAULT),
    /** The target loses its links to other regions, to its own region, or to one node there. It keeps the others. */
    PARTIAL_PARTITION(Kind.FAULT),
    /** Some links between any nodes fail, each in one direction and for its own time. */
    BROKEN_LINKS(Kind.FAULT),
    REGION_PARTITION(Kind.FAULT),
    /** The target's region crashes, loses power, or is cut off in one or both directions. Nobody fails it over. */
    REGION_OUTAGE(Kind.FAULT),
    SLOW_LINK(Kind.FAULT),
    /** One group's entries do not reach other regions, while all other messages do. */
    LAGGING_LOG(Kind.FAULT),
    /**
     * The target gets no entries of some or all of the groups that can do without it, but still reaches their leaders.
     */
    LAGGING_NODE(Kind.FAULT),
    /** Each leader of the database in turn hands over, or is cut off until another has been elected. */
    LEADER_CHURN(Kind.FAULT),
    /** No node makes progress with the segments that it lacks. */
    STALLED_REPAIR(Kind.FAULT),
    /** Some of the control plane's writes fail, before or after they are applied, or stall while leaders change. */
    FAILING_CALLS(Kind.FAULT),

    /** No file of the backup target can be opened. It may also lose the backups of databases. */
    BACKUP_OUTAGE(Kind.FAULT),
    CLOCK_SKEW(Kind.FAULT),
    /** Of a whole process, or of one thread. */
    STALL(Kind.FAULT),
    /** One random node or thread after another stalls for up to a second and a half, as on overloaded machines. */
    STUTTER(Kind.FAULT),
    /** The database's leader pauses until another has taken a write. Reads wait in its sockets meanwhile. */
    PAUSED_LEADER(Kind.FAULT),
    SLOW_SYNC(Kind.FAULT),
    FAILED_SYNC(Kind.FAULT),

    /** Damages one cold value if the cluster has a single node, writes to it, and crashes that node. */
    LOST_VALUE(Kind.SOLE_FAULT);

    private enum Kind {
        TOPOLOGY_CHANGE,
        OPERATION,
        FAULT,
        /** No other step runs beside it, because a group may stop if it meets another fault. */
        SOLE_FAULT
    }

    private final Kind kind;

    Action(Kind kind) {
        this.kind = kind;
    }

    public boolean isFault() {
        return kind == Kind.FAULT || runsAlone();
    }

    public boolean runsAlone() {
        return kind == Kind.SOLE_FAULT;
    }

    /** Whether it can keep a node from answering. */
    public boolean hindersNodes() {
        return (isFault() || this == UPGRADE)
                && !List.of(CLOCK_SKEW, COLD_VALUES, LAGGING_LOG, STALLED_REPAIR, BACKUP_OUTAGE)
                        .contains(this);
    }

    /** Whether it is an operation on one existing database. */
    public boolean isOnDatabase() {
        return List.of(
                        MOVE,
                        PLACE_PREFIX,
                        CANCEL_MOVE,
                        RELOCATE,
                        CHANGE_SURVIVAL,
                        BACK_UP_DATABASE,
                        RESTORE_DATABASE,
                        EXPORT,
                        SLEEP,
                        ROTATE,
                        REVOKE_USER,
                        DELETE)
                .contains(this);
    }

    /** Whether the cluster refuses it while another such operation is in progress. */
    public boolean isExclusive() {
        return kind == Kind.TOPOLOGY_CHANGE;
    }

    public static List<Action> operations() {
        return Stream.of(values()).filter(action -> !action.isFault()).toList();
    }

    /** The faults that may meet other steps. */
    public static List<Action> faults() {
        return Stream.of(values()).filter(action -> action.kind == Kind.FAULT).toList();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
