// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import io.meridian.engine.budget.Backlog;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.Backpressure;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of one event loop's unanswered commands to one group. There is one budget for commands in batches,
 * and one for pending reads, which pile up while the group has no leader. Confined to the event loop.
 *
 * <p>It also keeps the leader's queue fair. Batches mix databases and must stay in order, so the leader cannot reorder
 * them. Instead a database's sessions wait here while it has its {@linkplain TimeBudgets#WINDOW window} in flight,
 * and a database that has little in flight is admitted even if another has filled the budget.
 */
public final class BufferBudget {
    /**
     * No command is accepted beyond this, which is a few full entries. The last accepted command may be of any size.
     */
    private static final long BYTES_MAX = 8L << 20;

    /**
     * Limit (waiting): Writes of one event loop to one group | {COMMANDS_MAX} commands and {BYTES_MAX}; twice that for
     * databases that hold little. [Less](../concepts/isolation.md#queues) for one database with credits | Backpressure:
     * its sockets are not read
     *
     * <p>Limit (waiting): Waiting reads of one event loop in one group, including read-only transactions |
     * {COMMANDS_MAX}, and {BYTES_MAX} of arguments; the last read may exceed it | Sessions accept no further read that
     * would wait
     */
    private static final int COMMANDS_MAX = 65_536;

    /** A database that holds less than the limits divided by this is admitted up to twice the limits. */
    private static final int RESERVED_DIVISOR = 64;

    /** The bytes that a database may have in flight within its window. */
    private static final long WINDOW_BYTES = 1 << 20;

    /** The limit on bytes while the node's budget has no room. */
    private static final long TIGHT_BYTES_MAX = 1 << 20;

    /** A command is in memory twice: in its batch, and in a log entry or a message to the leader. */
    private static final int COPIES = 2;

    private final Backlog backlog;
    private final Set<Backpressure> waitingSessions = new LinkedHashSet<>();
    private long bytes;
    private int commands;

    // Only databases with unanswered commands, and the last one, which the next command usually has too.
    private final Map<Integer, Share> shares = new HashMap<>();
    private @Nullable Share last;

    public BufferBudget(NodeBudget node) {
        this.backlog = new Backlog(node, Use.COMMANDS);
    }

    /** What one database holds. */
    private static final class Share {
        final int database;
        long bytes;
        int commands;
        int weight;
        // The sessions that wait for its window.
        @Nullable
        Set<Backpressure> waiting;

        Share(int database) {
            this.database = database;
        }
    }

    private @Nullable Share find(int database) {
        if (last == null || last.database != database) {
            if (last != null && last.commands == 0) {
                shares.remove(last.database);
            }
            last = shares.get(database);
        }
        return last;
    }

    /** Whether a database's paced commands must wait. */
    public boolean isWindowFull(int database) {
        Share share = find(database);
        return share != null && isFull(share, TimeBudgets.WINDOW, WINDOW_BYTES);
    }

    /**
     * Whether another command may be accepted. If not, the session is resumed when there is space.
     *
     * @param isPaced whether the command has a {@linkplain TimeBudgets#weight weight}
     */
    public boolean admits(Backpressure session, int database, boolean isPaced) {
        Share share = find(database);
        if (share != null && isPaced && isFull(share, TimeBudgets.WINDOW, WINDOW_BYTES)) {
            if (share.waiting == null) {
                share.waiting = new LinkedHashSet<>();
            }
            share.waiting.add(session);
            return false;
        }
        boolean isSmall = share == null
                || (share.bytes <= BYTES_MAX / RESERVED_DIVISOR && share.commands < COMMANDS_MAX / RESERVED_DIVISOR);
        int factor = isSmall ? 2 : 1;
        boolean isTight = !isSmall && bytes > TIGHT_BYTES_MAX && !backlog.hasRoom();
        if (isTight || bytes > factor * BYTES_MAX || commands >= factor * COMMANDS_MAX) {
            waitingSessions.add(session);
            return false;
        }
        return true;
    }

    private static boolean isFull(Share share, int window, long bytesMax) {
        return share.weight >= window || (share.weight > 0 && share.bytes > bytesMax);
    }

    /**
     * Counts an accepted command and its bytes.
     *
     * @param weight how much of its database's window it takes
     */
    public void acquire(int database, long size, int weight) {
        Share share = find(database);
        if (share == null) {
            share = new Share(database);
            shares.put(database, share);
            last = share;
        }
        share.bytes += size;
        share.commands++;
        share.weight += weight;
        bytes += size;
        commands++;
        backlog.resize(COPIES * bytes);
    }

    /** Releases the budget of one database's answered commands, which had this weight together. */
    public void release(int database, int answered, int weight, long size) {
        commands -= answered;
        bytes -= size;
        backlog.resize(COPIES * bytes);
        Share share = find(database);
        if (share != null) {
            share.bytes -= size;
            share.commands -= answered;
            share.weight -= weight;

            if (share.waiting != null && !isFull(share, TimeBudgets.WINDOW / 2 + 1, WINDOW_BYTES / 2)) {
                resume(share.waiting);
            }
        }
        // Wait until half is free, or every answer would wake all sessions to compete for one slot.
        if (bytes <= BYTES_MAX / 2 && commands <= COMMANDS_MAX / 2) {
            resume(waitingSessions);
        }
    }

    private static void resume(Set<Backpressure> sessions) {
        if (!sessions.isEmpty()) {
            List<Backpressure> waiting = List.copyOf(sessions);
            sessions.clear();
            waiting.forEach(Backpressure::release);
        }
    }

    void forget(Backpressure session) {
        waitingSessions.remove(session);
        for (Share share : shares.values()) {
            if (share.waiting != null) {
                share.waiting.remove(session);
            }
        }
    }
}
