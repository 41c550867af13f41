// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.store.log.LogRecord;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** A replica, as far as backups are made of it. Safe for any thread. */
public interface Source {
    boolean isLeader();

    /** 0 before the group has begun. */
    long incarnation();

    /** The number of the group's epoch that the log belongs to; it rises with each fail-over. */
    long epoch();

    /** The version of the topology that the replica goes by, if that has the group in this epoch; else 0. */
    long versionWith(long epoch);

    long appliedIndex();

    /** The date and time that the group goes by. */
    long calendarMillis();

    /** How far the moment of an applied entry is ahead of the calendar. */
    long aheadMillisAt(long index);

    /** How old what is applied may be; {@link Long#MAX_VALUE} for not known. */
    long stalenessMillis();

    /** The term of an applied entry; 0 where the log does not tell it any more. */
    long termAt(long index);

    /** An applied entry; empty where the log does not have it any more. */
    Optional<LogRecord> entry(long index);

    /**
     * Has the log behind an index kept as for a replica that lags: while this one leads, and the disk has room.
     *
     * @param index {@link Long#MAX_VALUE} where none of it is needed
     */
    void keepLogBehind(long index);

    /**
     * Saves a snapshot that has all which was acknowledged before the call, then adds up a digest. Blocks for a time in
     * proportion to the keys.
     */
    Saved save() throws IOException;

    /**
     * A snapshot, and the digest of the state at the same index or a later one.
     *
     * @param snapshot its file, which the caller closes
     * @param position where the digest was taken
     * @param millis when it was taken, by the calendar
     */
    record Saved(
            InputStream snapshot,
            long snapshotBytes,
            long snapshotIndex,
            Position position,
            long millis,
            String digest) {}
}
