// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.capture;

import io.meridian.engine.Bytes;
import io.meridian.engine.Glob;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.topic.model.ChangeFeed;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one command, transaction or script has changed among the keys of one feed. An instance lives as long as its
 * database is in memory and has the same feeds, and is empty between commands.
 */
public final class FeedChanges {
    private static final int KEY_OVERHEAD_BYTES = 128;

    private final int database;
    private final ChangeFeed feed;
    private final Glob glob;
    private Map<Bytes, Set<KeyEvent>> keys = new LinkedHashMap<>();
    private long bytes;
    private @Nullable Reset reset;

    /** A change of all keys, which is not reported key by key. */
    public enum Reset {
        /** All keys were removed. */
        FLUSHDB,
        /** The keys were replaced by those of another numbered database. */
        SWAPDB,
        /** Too many keys have changed. */
        OVERFLOW
    }

    public FeedChanges(int database, ChangeFeed feed) {
        this.database = database;
        this.feed = feed;
        this.glob = Glob.of(feed.pattern());
    }

    public int database() {
        return database;
    }

    public ChangeFeed feed() {
        return feed;
    }

    /** The last reset, which precedes all {@link #keys}. */
    public Optional<Reset> reset() {
        return Optional.ofNullable(reset);
    }

    /** The changed keys in the order of their first change, each with its distinct events. */
    public Map<Bytes, Set<KeyEvent>> keys() {
        return keys;
    }

    Glob glob() {
        return glob;
    }

    /** The approximate size of the changed keys. */
    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return reset == null && keys.isEmpty();
    }

    void add(Bytes key, KeyEvent event) {
        if (reset == Reset.OVERFLOW) {
            return;
        }
        Set<KeyEvent> events = keys.get(key);
        if (events == null) {
            bytes += KEY_OVERHEAD_BYTES + key.length();
            events = new LinkedHashSet<>(2);
            keys.put(key, events);
        }
        if (event != KeyEvent.NONE) {
            // Last, so that the order tells how the key has ended up.
            events.remove(event);
            events.add(event);
        }
    }

    /** Forgets the earlier changes, which a reset makes irrelevant. */
    void resetTo(@Nullable Reset now) {
        reset = now;
        keys = new LinkedHashMap<>();
        bytes = 0;
    }
}
