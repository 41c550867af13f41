// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Reply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The databases whose keys are on a replica's disk and not in its memory. Thread-safe; no method blocks. */
public interface Sleepers {
    /** Of a replica on which nothing sleeps. */
    Sleepers NONE = new Sleepers() {
        @Override
        public boolean isAsleep(int database) {
            return false;
        }

        @Override
        public void whenAwake(int database, Consumer<Reply.@Nullable Failure> then) {
            then.accept(null);
        }

        @Override
        public void announceWrite(int database) {}
    };

    /** Whether a read of the database's keys would return {@code Errors.ASLEEP}. */
    boolean isAsleep(int database);

    /**
     * Wakes a database in the background. It may fall asleep again at any time if memory is short.
     *
     * @param then receives the error for clients if it cannot wake here, otherwise null. It runs on any thread,
     *     possibly before this returns, and must not block
     */
    void whenAwake(int database, Consumer<Reply.@Nullable Failure> then);

    /** Whether a database's counts may include keys that expired while it was asleep. */
    default boolean mayCountExpired(int database) {
        return false;
    }

    /**
     * Wakes a database if {@link #mayCountExpired}, and waits until the keys that have expired by now are removed here.
     *
     * @param then also runs if the database cannot wake, or the leader does not remove them within seconds. It runs on
     *     any thread, possibly before this returns, and must not block
     */
    default void whenExpiredAreRemoved(int database, Runnable then) {
        then.run();
    }

    /** As the leader, has all replicas start to wake a database, because a write to it is on its way. */
    void announceWrite(int database);
}
