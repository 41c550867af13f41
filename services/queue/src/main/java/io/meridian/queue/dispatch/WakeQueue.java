// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.control.alarm.TaskLoop;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.Replica;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wakes sleeping databases on all replicas, a few at a time. Thousands may be due in the same second, and a client that
 * needs a wake must not queue behind all of them.
 */
final class WakeQueue {
    /** Limit (dispatcher): Databases that are being woken for their messages, per node | {RUNNING_MAX} | They wait */
    private static final int RUNNING_MAX = 8;

    private final TaskLoop loop;
    private final ArrayDeque<Wake> due = new ArrayDeque<>();
    private final ArrayDeque<Wake> early = new ArrayDeque<>();
    private final Set<Integer> earlyDatabases = new HashSet<>();
    private int running;

    private record Wake(Replica leader, int database, Consumer<Reply.@Nullable Failure> then) {}

    WakeQueue(TaskLoop loop) {
        this.loop = loop;
    }

    /** @param then runs on the loop, with the error if the database stays asleep */
    void wake(Replica leader, int database, Consumer<Reply.@Nullable Failure> then) {
        due.add(new Wake(leader, database, then));
        startMore();
    }

    /** Wakes a database that is not due yet. A failure is ignored, because it is tried again when it is due. */
    void wakeEarly(Replica leader, int database) {
        if (earlyDatabases.add(database)) {
            early.add(new Wake(leader, database, _ -> earlyDatabases.remove(database)));
            startMore();
        }
    }

    private void startMore() {
        while (running < RUNNING_MAX && !(due.isEmpty() && early.isEmpty())) {
            Wake wake = due.isEmpty() ? early.remove() : due.remove();
            running++;
            wake.leader.sleepers().announceWrite(wake.database);
            wake.leader.sleepers().whenAwake(wake.database, failure -> loop.execute(() -> ended(wake, failure)));
        }
    }

    private void ended(Wake wake, Reply.@Nullable Failure failure) {
        running--;
        startMore();
        wake.then.accept(failure);
    }
}
