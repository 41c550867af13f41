// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.notify.Effects.Change;
import io.meridian.engine.notify.Effects.Message;
import io.meridian.engine.notify.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which keyspace notifications each database's clients receive on this node (CONFIG SET notify-keyspace-events). The
 * default is all of them. Safe for any thread.
 *
 * <p>The letters are those of Redis: K and E select the two channels, g$lshzxetda the event classes, A all of these
 * classes, n new keys, and m key misses. The last two are off until a client sets them.
 */
public final class NotificationFilter {
    private final Map<Integer, String> lettersByDatabase = new ConcurrentHashMap<>();

    /**
     * Sets a database's filter.
     *
     * @param letters "A" stands for all event classes
     */
    public void set(int database, String letters) {
        lettersByDatabase.put(database, letters);
    }

    /** Restores a database's default. */
    public void forget(int database) {
        lettersByDatabase.remove(database);
    }

    /** Whether a client has enabled notifications explicitly. Every pattern is then matched against their channels. */
    public boolean isExplicit(int database) {
        String letters = lettersByDatabase.isEmpty() ? null : lettersByDatabase.get(database);
        return letters != null && (letters.contains("K") || letters.contains("E"));
    }

    /** Whether a client has explicitly set the letter of this event. */
    boolean isEnabled(int database, KeyEvent event) {
        return isExplicit(database)
                && lettersByDatabase.getOrDefault(database, "").indexOf(event.kind()) >= 0;
    }

    /** The notifications for a change: on the keyspace channel, on the keyevent channel, on both or on neither. */
    List<Message> messagesOf(Change change) {
        String letters = lettersByDatabase.get(change.database());
        if (letters == null) {
            return change.event().isOptIn()
                    ? List.of()
                    : List.of(change.toKeyspaceMessage(), change.toKeyeventMessage());
        }
        List<Message> messages = new ArrayList<>(2);
        if ((letters.contains("A") && !change.event().isOptIn())
                || letters.indexOf(change.event().kind()) >= 0) {
            if (letters.contains("K")) {
                messages.add(change.toKeyspaceMessage());
            }
            if (letters.contains("E")) {
                messages.add(change.toKeyeventMessage());
            }
        }
        return messages;
    }
}
