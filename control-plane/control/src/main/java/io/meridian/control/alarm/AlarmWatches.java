// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.alarm;

import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.router.Router;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** An {@link AlarmWatch} on each of a node's replicas. Thread-safe. */
public final class AlarmWatches implements AutoCloseable {
    private final Router router;
    private final AlarmWatch.Kind kind;
    private final TaskLoop loop;
    private final AlarmWatch.Listener listener;
    private final Map<Replica, AlarmWatch> watches = new ConcurrentHashMap<>();
    private boolean isClosed;

    /** The watches begin with the first {@link #tick}. */
    public AlarmWatches(Router router, AlarmWatch.Kind kind, TaskLoop loop, AlarmWatch.Listener listener) {
        this.router = router;
        this.kind = kind;
        this.loop = loop;
        this.listener = listener;
    }

    /** Follows the node's replicas and the clock. Call it about once a second; it does not block. */
    public synchronized void tick() {
        if (isClosed) {
            return;
        }
        long nowMillis = TimeUnit.MICROSECONDS.toMillis(router.host().epochMicros());
        Map<Replica, AlarmWatch> gone = new HashMap<>(watches);
        for (GroupView view : router.views()) {
            if (view instanceof Replica replica) {
                gone.remove(replica);
                watches.computeIfAbsent(replica, _ -> new AlarmWatch(replica, kind, loop, listener, router.clock()))
                        .poll(nowMillis);
            }
        }
        watches.keySet().removeAll(gone.keySet());
        gone.values().forEach(AlarmWatch::close);
    }

    public Optional<AlarmWatch> of(Replica replica) {
        return Optional.ofNullable(watches.get(replica));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        watches.values().forEach(AlarmWatch::close);
    }
}
