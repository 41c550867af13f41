// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalProposer;
import java.util.OptionalLong;

/**
 * The ids of the last restore and the last import that a group has begun for a database; 0 for none.
 *
 * @param importId {@link #UNKNOWN} if the leader does not report it, and this node has no replica
 */
record LastLoads(long restoreId, long importId) {
    private static final long UNKNOWN = -1;

    /** Reads them from the group's latest committed state. Blocks, and throws ControlException. */
    static LastLoads read(GroupCalls groups, String group, int database) {
        // Below feature level 3 there are no restores, and the leader may not know the query.
        Args line = groups.hasLevel(group) ? RestoreCommands.statusLine(database) : Args.of("EXISTS", "any");
        InternalProposer.Result answer = groups.read(group, OpenDatabases.SYSTEM_ID, line);
        if (answer.reply().equals(Errors.DATABASE_DELETED) || answer.reply().equals(Errors.DATABASE_NOT_OPEN)) {
            return new LastLoads(0, 0);
        }
        long restoreId = 0;
        OptionalLong importId = OptionalLong.empty();
        if (!(answer.reply() instanceof Reply.Int)) {
            Bytes status = GroupCalls.bulkOf(answer);
            restoreId = RestoreLock.readFrom(new ByteReader(status)).id();
            importId = RestoreCommands.importIdIn(status);
        }
        long index = answer.entry().index();
        return new LastLoads(restoreId, importId.orElseGet(() -> localImportId(groups, group, database, index)));
    }

    /** Asks this node's replica, once it has applied an entry. */
    private static long localImportId(GroupCalls groups, String group, int database, long index) {
        Replica own = groups.route(group).map(GroupRoute::localReplica).orElse(null);
        if (own == null) {
            return UNKNOWN;
        }
        long deadlineNanos = groups.deadlineNanos();
        while (groups.clock().nanos() - deadlineNanos < 0) {
            if (own.visibleIndex() >= index
                    && own.read(OpenDatabases.SYSTEM_ID, 0, keys -> Reply.Int.of(keys.lastImportId(database)))
                            instanceof Reply.Int(long id)) {
                return id;
            }
            GroupCalls.pause(GroupCalls.RETRY_MILLIS, groups.clock());
        }
        throw ControlException.Kind.UNAVAILABLE.error("this node has not caught up with group " + group + " yet");
    }

    long stamp() {
        return Provenance.restoreStampOf(restoreId, importId);
    }
}
