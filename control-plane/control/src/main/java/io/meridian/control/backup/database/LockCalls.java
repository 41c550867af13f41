// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.router.route.InternalProposer;

/** Sends the commands of {@link RestoreCommands} to one group of a database. Its methods block. */
record LockCalls(GroupCalls groups, String group, int database) {
    /** The lock in the group's latest committed state. */
    RestoreLock status() {
        return lockIn(readStatus());
    }

    InternalProposer.Result readStatus() {
        return groups.read(group, OpenDatabases.SYSTEM_ID, RestoreCommands.statusLine(database));
    }

    /** Returns the lock after the command, which may have had no effect. */
    RestoreLock send(Args line) {
        groups.requireLevel(group);
        return lockIn(groups.write(group, database, line));
    }

    /** Like {@link #send}, but throws unless the restore is at this stage afterwards. */
    RestoreLock advance(Args line, long restore, RestoreLock.Stage expected) {
        RestoreLock lock = send(line);
        if (!lock.isAt(restore, expected)) {
            throw superseded();
        }
        return lock;
    }

    JobException superseded() {
        return JobException.retryable("group " + group + " has failed over, or has another restore");
    }

    /** Whether this node knows the group to have the feature level for staging a backup. */
    boolean canStage() {
        groups.requireLevel(group);
        return groups.route(group)
                .filter(route -> route.view().featureLevel() >= FeatureLevels.LEVEL_4)
                .isPresent();
    }

    static RestoreLock lockIn(InternalProposer.Result result) {
        return RestoreLock.readFrom(new ByteReader(GroupCalls.bulkOf(result)));
    }
}
