// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.Table;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A part that owns a range of {@link Table} tags among each database's hidden keys.
 *
 * <p>Its rows are keys, so they are saved, digested, moved, put to sleep, backed up, restored, deleted and counted
 * without any code of its own. These methods let it keep derived state, and adapt the rows after a restore.
 *
 * <p>Quotas in a restore, files, and lost writes do need code for each part. {@code StateTableTest} fails until a part
 * has said what happens to it in each of those places.
 */
public interface TablePart extends DatabasePart {
    /** What has been restored. */
    enum Restore {
        /** One database of a running cluster, whose clients have seen later states. */
        DATABASE,
        /** The whole group, into a new cluster. */
        GROUP,
        /** The same, from a state in which the restore of the database had loaded only some of the rows. */
        GROUP_WITH_SOME_ROWS
    }

    /** Adapts a database's rows after a restore, and must not fail. */
    interface RestoreHook {
        /** Returns whether the part now waits for an operator to resume it. */
        boolean adapt(HiddenKeyspace keys, Restore restore);
    }

    int firstTag();

    /** Inclusive. */
    int lastTag();

    /** See {@link RestoreHook}. */
    default boolean afterRestore(HiddenKeyspace keys, Restore restore) {
        return false;
    }

    /** Tells the user of an export that the RDB file lacks a database's rows; empty if there is nothing to miss. */
    default Optional<String> exportWarning(int database, long rowBytes) {
        return rowBytes == 0
                ? Optional.empty()
                : Optional.of(
                        "the rows of the database's " + spec().name() + " are not in the file: only a backup has them");
    }

    /** Whether {@link #rowChanged} must be called for the rows of one of its tables. */
    default boolean watches(int tag) {
        return false;
    }

    /** Follows a change of a row, also one that a restore stages, whose id is then a staging id. */
    default void rowChanged(int database, int tag, @Nullable Bytes before, @Nullable Bytes after) {}

    /** Runs before all hidden keys of a database are removed, whether they are in memory, asleep or staged. */
    default void beforeRowsDropped(int database) {}

    /** Follows the loading, sleep, waking, removal or replacement of all hidden keys of a database. */
    default void rowsReplaced(int database) {}

    /** Follows a possible change of {@link PartContext#servesRows}. */
    default void servingChanged(int database) {}

    /**
     * What the stub of a sleeping database keeps about its rows: by default their size, and nothing if there are none.
     * Keep it small, and empty below the part's feature level. The part with the lowest tags is not asked.
     */
    default Bytes summarize(int database, long rowBytes) {
        return rowBytes == 0 ? Bytes.EMPTY : Codec.of(Long.class).encode(rowBytes);
    }

    /** The {@code rowBytes} of a result of {@link #summarize} that is not empty. Override both methods, or neither. */
    default long sleepingBytes(int database, Bytes summary) {
        return Codec.of(Long.class).decode(summary);
    }
}
