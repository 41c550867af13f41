// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.database.DatabaseSteps;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.usage.GroupUsage;
import java.util.function.Consumer;

/**
 * One kind of replicated state that a group holds for its databases, besides the keys of their clients (ADR 0097).
 *
 * <p>Snapshots, digests, moves, deletion, rollbacks and memory accounting iterate over {@link Parts}, and name no kind
 * of state. To add one, extend {@link ValuePart} or implement this, and list it in {@code AllCommands.PARTS}. Commands
 * reach it through {@code KeyspaceView.part} and {@code Keyspace.partToChange}.
 *
 * <p>What {@link #freeze} writes is small, stays in memory while its database sleeps, and is in the backups of its
 * group. The restore of a single database leaves it as it is. Data that must sleep and be restored with the keys
 * belongs in the tables of a {@link TablePart}.
 *
 * <p>An instance serves one replica of one group. It is changed under the group's exclusive lock, and read under its
 * shared lock. Older replicas cannot read a new tag, so a new part must stay empty below its feature level.
 */
public interface DatabasePart {
    /** Creates a group's empty part. It must not read the hidden keys yet. */
    interface Factory {
        DatabasePart create(PartContext group);
    }

    /** Receives point-in-time copies for a snapshot or a digest. Each is serialized later, without the lock. */
    interface SnapshotItems {
        void add(int tag, int database, Consumer<ByteWriter> content);
    }

    /** The same for a round of a move. */
    interface MoveItems {
        void add(int tag, Consumer<ByteWriter> content);
    }

    /**
     * A batch of a move that is being applied.
     *
     * @param shiftMillis converts the source's group time to this group's
     */
    record Arrival(int database, long shiftMillis, long wallSecond, DatabaseSteps steps) {}

    PartSpec spec();

    /** Captures the state of all databases in ascending order of id, and nothing for those that have none. */
    void freeze(SnapshotItems out);

    /** Loads one item of {@link #freeze}. */
    void load(int tag, int database, ByteReader in);

    /**
     * Captures what the target of a move may not have yet, including removals since an earlier round. It runs in each
     * round, under the shared lock. It has no default, because the source drops what is not sent.
     */
    void send(OutboundMove move, MoveItems out);

    /** Applies one item of {@link #send}. Unless the part says otherwise, it replaces the state as in a snapshot. */
    default void receive(int tag, Arrival batch, ByteReader in) {
        load(tag, batch.database(), in);
    }

    /** Frees a database's state. */
    void drop(int database);

    /** Whether a group keeps its state of a database once the keys that it does not serve have been swept. */
    default boolean staysAfterMove(int database, KeyOwnership now) {
        return spec().scope().staysWith(now);
    }

    /** Frees what a restore has staged for a database. */
    default void dropStaged(int database) {}

    /** The heap bytes that count against a created database's limit, excluding hidden keys. */
    default long chargedBytes(int database) {
        return 0;
    }

    /** Adds this part's figures to a report of a database's usage. */
    default GroupUsage addUsage(GroupUsage report, int database, long wallSecond, long firstDay, long lastDay) {
        return report;
    }

    /** Returns an action that resets a database's state to the present, if a transaction or script can change it. */
    default Runnable checkpoint(int database) {
        return () -> {};
    }

    /** Forgets what a transaction or script has left for later, because it was rolled back. */
    default void rolledBack() {}

    /** Reacts to a step of a move or a restore. */
    default void historyChanged(HistoryChange change) {}

    /** Reacts to a failover of the group, or its restore from a backup. It must wake no database. */
    default void groupHistoryChanged(long groupEpoch, long wallSecond) {}

    /** Takes over what is not replicated from the same part of the state that a snapshot replaces. */
    default void takeOver(Parts earlier) {}
}
