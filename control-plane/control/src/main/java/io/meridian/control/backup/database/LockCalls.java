// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.family.dump.ValueParts;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.RestoreRecord;
import io.meridian.router.route.InternalProposer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sends the commands of {@link RestoreCommands} to one group of a database. Its methods block. Not thread-safe. */
final class LockCalls {
    /** Ends the error of a restore that lacks the memory for a value. */
    static final String UPGRADE_HINT = ". Below feature level 5, finish the upgrade and restore the backup again:"
            + " that level loads a large value in parts, without a second copy";

    private final GroupCalls groups;
    private final String group;
    private final int database;
    private Layout.@Nullable Fence lastEntry;

    LockCalls(GroupCalls groups, String group, int database) {
        this.groups = groups;
        this.group = group;
        this.database = database;
    }

    /** The entry as of which the group has last answered. */
    Optional<Layout.Fence> lastEntry() {
        return Optional.ofNullable(lastEntry);
    }

    private InternalProposer.Result answered(InternalProposer.Result result) {
        lastEntry = result.entry();
        return result;
    }

    /** The lock in the group's latest committed state. */
    RestoreLock status() {
        return lockIn(readStatus());
    }

    InternalProposer.Result readStatus() {
        return answered(groups.read(group, OpenDatabases.SYSTEM_ID, RestoreCommands.statusLine(database)));
    }

    /** Returns the lock after the command, which may have had no effect. */
    RestoreLock send(Args line) {
        groups.requireLevel(group);
        InternalProposer.Result result = answered(groups.write(group, database, line));
        if (result.reply().equals(ValueParts.TOO_LARGE)) {
            throw JobException.permanent("the nodes lack the memory for a large value of the backup");
        }
        if (result.reply() instanceof Reply.Failure failure
                && failure.kind() == FailureKind.OOM
                && featureLevel() < FeatureLevels.LEVEL_5) {
            throw JobException.retryable(GroupCalls.errorOf(result).getMessage() + UPGRADE_HINT);
        }
        return lockIn(result);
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

    /** The feature level that this node knows the group to have. */
    int featureLevel() {
        groups.requireLevel(group);
        return groups.route(group).map(route -> route.view().featureLevel()).orElse(FeatureLevels.LEVEL_3);
    }

    /** The restore that holds a lock. */
    static RestoreRecord jobOf(RestoreLock lock) {
        try {
            return RestoreRecord.parseFrom(lock.job().toArray());
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a group's description of a restore is unreadable", damaged);
        }
    }

    static RestoreLock lockIn(InternalProposer.Result result) {
        return RestoreLock.readFrom(new ByteReader(GroupCalls.bulkOf(result)));
    }
}
