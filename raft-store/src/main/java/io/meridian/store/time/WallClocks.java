// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.time;

import io.meridian.time.NodeClock;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * The last reported wall clocks of other nodes. Thread-safe.
 *
 * <p>Each is stored as an offset from this node's monotonic clock, so the age of the measurement does not matter.
 */
public final class WallClocks {
    /** A clock that was not reported for this long may have been adjusted since, or its node may be down. */
    static final long KNOWN_MICROS = 1_000_000;

    private final NodeClock own;
    private final Map<String, Report> others = new ConcurrentHashMap<>();

    private record Report(long aheadMicros, long atMicros) {}

    public WallClocks(NodeClock own) {
        this.own = own;
    }

    /** Records how far another node's wall clock is ahead of this node's monotonic clock. */
    public void update(String node, long aheadMicros) {
        others.put(node, new Report(aheadMicros, own.micros()));
    }

    /**
     * The current time on each known clock of the nodes, this node's first.
     *
     * @param sinceMicros reports from before this time are ignored, because this machine may have been suspended
     *     since
     */
    public long[] of(Collection<String> nodes, long sinceMicros) {
        return of(nodes, sinceMicros, own.read());
    }

    /** The same as of a given reading of this node's clocks, however old. */
    public long[] of(Collection<String> nodes, long sinceMicros, NodeClock.Reading at) {
        long now = at.micros();
        LongStream heard = nodes.stream()
                .map(others::get)
                .filter(clock -> clock != null && clock.atMicros > sinceMicros && now - clock.atMicros < KNOWN_MICROS)
                .mapToLong(clock -> now + clock.aheadMicros);
        return LongStream.concat(LongStream.of(at.wallMicros()), heard).toArray();
    }
}
