// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.util.Arrays;

/**
 * How far a group has come with the last restore of a backup into one database (ADR 0084). Immutable.
 *
 * @param revision increases whenever another restore takes over, which fences out the nodes that worked on earlier ones
 * @param id chosen by the requester; 0 if there has been no restore
 * @param commands how many of the backup's commands were applied
 * @param job describes the restore while it holds the lock, so that it can be finished even if the metadata group has
 *     lost it. Opaque to the engine
 */
public record RestoreLock(long revision, long id, Stage stage, long commands, Bytes job) {
    public static final RestoreLock NONE = new RestoreLock(0, 0, Stage.CANCELLED, 0, Bytes.EMPTY);

    /** The constants' names are stored. */
    public enum Stage {
        /** Clients are refused. The database still has its own contents, and the backup is staged beside them. */
        LOCKED,
        /** The same, and the group has its whole share of the backup, so that the swap cannot fail. */
        PREPARED,
        /**
         * Clients are refused, and a restore that began below feature level 4 has emptied the database to load the
         * backup in place. Only a complete restore ends this stage.
         */
        LOADING,
        RESTORED,
        /** The restore has ended without changing anything. */
        CANCELLED;

        boolean isHeld() {
            return this == LOCKED || this == PREPARED || this == LOADING;
        }
    }

    /** Whether clients are refused. */
    public boolean isHeld() {
        return stage.isHeld();
    }

    /** Whether a restore holds the lock, and has not changed the database yet. */
    public boolean isCancellable(long restore) {
        return isAt(restore, Stage.LOCKED) || isAt(restore, Stage.PREPARED);
    }

    public boolean isAt(long restore, Stage other) {
        return id == restore && stage == other;
    }

    /** The same restore at another stage. */
    public RestoreLock at(Stage next, long applied) {
        return new RestoreLock(revision, id, next, applied, next.isHeld() ? job : Bytes.EMPTY);
    }

    /** Appends {@code revision:varint id:i64 stage:bytes commands:varint job:bytes}. */
    public void writeTo(ByteWriter out) {
        out.varint(revision);
        out.i64(id);
        out.bytes(Bytes.of(stage.name()));
        out.varint(commands);
        out.bytes(job);
    }

    public static RestoreLock readFrom(ByteReader in) {
        return new RestoreLock(
                in.varint(),
                in.i64(),
                stageOf(in.bytes().toString()),
                in.varint(),
                in.bytes().copy());
    }

    private static Stage stageOf(String name) {
        return Arrays.stream(Stage.values())
                .filter(stage -> stage.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CorruptBytesException("unknown restore stage " + name));
    }
}
