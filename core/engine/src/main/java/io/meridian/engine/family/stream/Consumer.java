// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.value.SortedEntries;
import io.meridian.engine.value.UndoLog;

/** A consumer in a consumer group, with its pending entries. */
final class Consumer {
    /** The time of an event that has not happened. */
    static final long NEVER = -1;

    final Bytes name;
    /** The number by which {@link PendingEntry} refers to this consumer. Numbers of deleted consumers are reused. */
    final int number;

    final SortedEntries pending;
    /** The group time of the last attempted read or claim. */
    long seenMillis;
    /** The group time of the last successful read or claim, or {@link #NEVER}. */
    long activeMillis = NEVER;

    Consumer(Bytes name, int number, long seenMillis) {
        this(name, number, seenMillis, new SortedEntries(new byte[0][]));
    }

    private Consumer(Bytes name, int number, long seenMillis, SortedEntries pending) {
        this.name = name;
        this.number = number;
        this.seenMillis = seenMillis;
        this.pending = pending;
    }

    /** See {@link io.meridian.engine.value.Value#checkpoint}. */
    void checkpoint(UndoLog log) {
        if (pending.checkpoint(log)) {
            long oldSeen = seenMillis;
            long oldActive = activeMillis;
            log.add(() -> {
                seenMillis = oldSeen;
                activeMillis = oldActive;
            });
        }
    }

    Consumer copy() {
        Consumer copy = new Consumer(name, number, seenMillis, pending.copy());
        copy.activeMillis = activeMillis;
        return copy;
    }
}
