// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.notify;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.engine.value.AppendLog;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects the key changes and pub/sub messages of applied entries for this node's clients.
 *
 * <p>A change to a key that nobody watches costs one check. Effects are not replicated.
 */
public final class Effects {
    /** A fully qualified key: database, numbered database and name. */
    public record Name(int database, int number, Bytes key) implements Comparable<Name> {
        private static final Comparator<Name> ORDER = Comparator.comparingInt(Name::database)
                .thenComparingInt(Name::number)
                .thenComparing(Name::key);

        /** Clients choose the keys, and a hash table needs comparable keys to stay fast under collisions. */
        @Override
        public int compareTo(Name other) {
            return ORDER.compare(this, other);
        }
    }

    /** A notification for this node's clients. */
    public sealed interface Effect permits Message, Change {
        int database();
    }

    /** Which kind of subscription receives a message. */
    public enum Kind {
        CHANNEL,
        SHARD
    }

    /** A message published in a database; it owns its arrays. */
    public record Message(int database, Kind kind, Bytes channel, Bytes content) implements Effect {}

    /** The scope of a change. The names of these constants are sent in the replica feed. */
    public enum Scope {
        KEY,
        /** All keys of a numbered database, which was flushed or swapped. */
        NUMBERED,
        /** The entry changed too many keys to report individually; listeners must assume that they missed changes. */
        UNTOLD
    }

    /**
     * A change in a database.
     *
     * @param key owns its array; empty unless the scope is a single key
     * @param event the keyspace event
     */
    public record Change(int database, int number, Scope scope, Bytes key, KeyEvent event, Writer by)
            implements Effect {
        /** This change without its event, for client tracking. */
        public Change withoutEvent() {
            return new Change(database, number, scope, key, KeyEvent.NONE, by);
        }

        /** The notification on the key's {@code __keyspace} channel. */
        public Message toKeyspaceMessage() {
            return new Message(
                    database, Kind.CHANNEL, joined("__keyspace@" + number + "__:", key), Bytes.of(event.toString()));
        }

        /** The notification on the event's {@code __keyevent} channel. */
        public Message toKeyeventMessage() {
            return new Message(database, Kind.CHANNEL, Bytes.of("__keyevent@" + number + "__:" + event), key);
        }

        private static Bytes joined(String before, Bytes key) {
            Bytes first = Bytes.of(before);
            byte[] both = new byte[first.length() + key.length()];
            first.copyTo(both, 0);
            key.copyTo(both, first.length());
            return Bytes.of(both);
        }
    }

    /**
     * Identifies the command that made a change by its batch and 1-based position, so that the sending node can find
     * the client.
     */
    public record Writer(long origin, long sequence, int position) {
        /** No single command: a key expired, or many keys changed. */
        public static final Writer NONE = new Writer(0, 0, 0);
    }

    /** Which changes this node's clients want. Called for every change under the group's lock, so it must be fast. */
    public interface Interest {
        Interest NONE = new Interest() {
            @Override
            public boolean wantsAny(int database) {
                return false;
            }

            @Override
            public boolean wantsAll(int database) {
                return false;
            }

            @Override
            public boolean wantsKey(Name key) {
                return false;
            }
        };

        /** Whether any change in a database is wanted; if not, the other methods are not called. */
        boolean wantsAny(int database);

        /** Whether the expiry of a database's keys is wanted in time, even if the database must wake for it. */
        default boolean wantsExpiries(int database) {
            return wantsAny(database);
        }

        /** Whether every change in a database is wanted. */
        boolean wantsAll(int database);

        /** Whether changes of this key are wanted. */
        boolean wantsKey(Name key);

        /** Whether an event that is off by default is wanted; see {@link KeyEvent#isOptIn}. */
        default boolean isOptedIn(int database, KeyEvent event) {
            return false;
        }

        /** Receives a keymiss event, on the thread of the read that caused it. */
        default void keyMissed(Change miss) {}
    }

    /**
     * The entries that one command, transaction or script appended to a watched stream.
     *
     * @param index the index of the log entry
     */
    public record Appended(Name key, long index, List<Reply> entries) {}

    /** A key-change action that first receives what was appended to the key; runs on the applier's thread. */
    public interface AppendListener extends Runnable {
        void appended(Appended append);
    }

    /** The effects of applied entries; each list is in log order. */
    public record Taken(List<Name> keys, List<Effect> enqueue, List<Appended> appended) {
        static final Taken EMPTY = new Taken(List.of(), List.of());

        public Taken(List<Name> keys, List<Effect> notifications) {
            this(keys, notifications, List.of());
        }

        public boolean isEmpty() {
            return keys.isEmpty() && enqueue.isEmpty();
        }
    }

    /** The pseudo-key that changes when an alarm of any database has become earlier. */
    public static final Name ALARMS = new Name(0, -2, Bytes.EMPTY);

    /** The pseudo-key that changes when the maintenance of any database's topics is due earlier. */
    public static final Name MAINTENANCE = new Name(0, -4, Bytes.EMPTY);

    /**
     * Limit (pubsub): Changes of one log entry to report to a database's clients | {CHANGE_BYTES_MAX} | Tracking
     * clients get a full invalidation; subscribers to keyspace notifications are disconnected
     */
    private static final long CHANGE_BYTES_MAX = 32L << 20;

    private static final int OVERHEAD_BYTES = 256;
    private static final int TOPICS_NUMBER = -3;

    /** The maximum number of stream entries in one {@link Appended}. */
    private static final int APPENDED_MAX = 1_000;

    private Interest interest = Interest.NONE;
    private UnsavedChanges unsaved = new UnsavedChanges();
    private final Map<Integer, Long> changeBytes = new TreeMap<>();
    // The running command; its Writer is allocated only if a change is reported.
    private long origin;
    private long sequence;
    private int position;
    private @Nullable Writer writer;
    // The keyspace event for keys that the running command changes.
    private KeyEvent event = KeyEvent.NONE;

    // The watched keys. The caller owns this set, and changes it while entries are applied.
    private Set<Name> watched = Collections.emptySet();
    private final Set<Name> changed = new LinkedHashSet<>();
    private List<Effect> notifications = List.of();
    private List<SegmentAppend> segmentAppends = List.of();
    // How many entries the running item has added to each watched stream.
    private final Map<Name, Integer> appending = new LinkedHashMap<>();
    private final List<Appended> appended = new ArrayList<>();
    // The flushed numbered databases, each with an empty key. This is a set because a script may flush many times.
    private final Set<Name> flushed = new LinkedHashSet<>();
    // The state at the last mark.
    private int markedNotifications;
    private int markedAppends;
    private long markedChangeBytes;

    /**
     * Sets the keys whose changes {@link #take} reports.
     *
     * @param names may be changed concurrently by any thread. A thread that adds a key and then reads it under the
     *     group's lock misses no change. The keys' arrays must not change
     */
    public void watch(Set<Name> names) {
        watched = names;
    }

    /**
     * Returns and clears the effects since the last call. Call it after each entry, to deliver effects in log order.
     *
     * <p>Each changed watched key appears once, in order of first change, followed by all watched keys of flushed or
     * swapped numbered databases.
     */
    public Taken take() {
        if (!flushed.isEmpty()) {
            for (Name name : watched) {
                if (flushed.contains(new Name(name.database, name.number, Bytes.EMPTY))) {
                    changed.add(name);
                }
            }
            flushed.clear();
        }
        if (changed.isEmpty() && notifications.isEmpty()) {
            return Taken.EMPTY;
        }
        Taken taken = new Taken(new ArrayList<>(changed), notifications, List.copyOf(appended));
        appended.clear();
        changed.clear();
        notifications = List.of();
        return taken;
    }

    /** Sets which changes {@link #take} reports as notifications. */
    public void interest(Interest newInterest) {
        interest = newInterest;
    }

    /** Sets the counter for key changes. */
    public void countChangesIn(UnsavedChanges counts) {
        unsaved = counts;
    }

    public void beginEntry() {
        segmentAppends = List.of();
        changeBytes.clear();
        beginWithoutWriter();
    }

    /** Attributes the next changes to no client. */
    public void beginWithoutWriter() {
        begin(Writer.NONE.origin, Writer.NONE.sequence, Writer.NONE.position);
    }

    /** Attributes the next changes to a command; see {@link Writer}. */
    public void begin(long ofOrigin, long ofSequence, int atPosition) {
        origin = ofOrigin;
        sequence = ofSequence;
        position = atPosition;
        writer = null;
    }

    /**
     * Records what a finished command, transaction or script appended to watched streams.
     *
     * <p>This must wait until the end, because a stream entry that a transaction adds and deletes must stay invisible.
     */
    public void endItem(Function<Name, @Nullable Value> valueOf, long index) {
        if (appending.isEmpty()) {
            return;
        }
        appending.forEach((name, count) -> {
            if (valueOf.apply(name) instanceof AppendLog stream) {
                appended.add(new Appended(name, index, stream.tail(count, APPENDED_MAX)));
            }
        });
        appending.clear();
    }

    /** Marks the start of a transaction or script that may be rolled back. */
    public void mark(int database) {
        markedNotifications = notifications.size();
        markedAppends = segmentAppends.size();
        markedChangeBytes = changeBytes.isEmpty() ? 0 : changeBytes.getOrDefault(database, 0L);
    }

    /** Drops the effects since the mark. Watched keys stay marked as changed: their clients only look at them again. */
    public void discardSinceMark(int database) {
        while (notifications.size() > markedNotifications) {
            notifications.removeLast();
        }
        while (segmentAppends.size() > markedAppends) {
            segmentAppends.removeLast();
        }
        changeBytes.put(database, markedChangeBytes);
        appending.clear();
    }

    /** Whether an event that is off by default is wanted. */
    public boolean isOptedIn(int database, KeyEvent keyEvent) {
        return interest.isOptedIn(database, keyEvent);
    }

    /** Reports that a read missed a key. It must not modify this object, because reads hold only the shared lock. */
    public void keyMissed(int database, int number, Bytes key) {
        if (interest.isOptedIn(database, KeyEvent.KEYMISS)) {
            interest.keyMissed(new Change(database, number, Scope.KEY, key.copy(), KeyEvent.KEYMISS, Writer.NONE));
        }
    }

    /** See {@link Interest#wantsExpiries}. */
    public boolean wantsExpiries(int database) {
        return interest.wantsExpiries(database);
    }

    /** Whether every event in the database is wanted. */
    public boolean wantsAllEvents(int database) {
        return !DatabaseIds.isStaging(database) && interest.wantsAny(database) && interest.wantsAll(database);
    }

    /** Sets the keyspace event for the following changes. */
    public void event(KeyEvent keyEvent) {
        event = keyEvent;
    }

    public KeyEvent event() {
        return event;
    }

    /** Reports an additional keyspace event for a key. */
    public void notifyEvent(int database, int number, Bytes key, KeyEvent keyEvent) {
        if (wantsAllEvents(database)) {
            notifyChange(database, number, Scope.KEY, key, keyEvent);
        }
    }

    private void notifyChange(int database, int number, Scope scope, Bytes key, KeyEvent keyEvent) {
        long more = (long) key.length() + OVERHEAD_BYTES;
        long bytes = changeBytes.merge(database, more, Long::sum);
        if (bytes <= CHANGE_BYTES_MAX) {
            // Copied, because the key may be a slice of an entry.
            enqueue(new Change(database, number, scope, key.copy(), keyEvent, writer()));
        } else if (bytes - more <= CHANGE_BYTES_MAX) {
            enqueue(new Change(database, number, Scope.UNTOLD, Bytes.EMPTY, KeyEvent.NONE, Writer.NONE));
        }
    }

    private Writer writer() {
        Writer known = writer;
        if (known == null) {
            known = new Writer(origin, sequence, position);
            writer = known;
        }
        return known;
    }

    /** Takes over the watchers of the state that this one replaces, and marks all watched keys as changed. */
    public void takeOver(Effects earlier) {
        interest = earlier.interest;
        unsaved = earlier.unsaved;
        watched = earlier.watched;
        changed.addAll(watched);
    }

    public void published(Message message) {
        enqueue(message);
    }

    private void enqueue(Effect effect) {
        if (notifications.isEmpty()) {
            notifications = new ArrayList<>();
        }
        notifications.add(effect);
    }

    /** Records that a key was set, modified or removed, with its keyspace event. */
    public void changed(int database, int number, Bytes key, KeyEvent keyEvent) {
        // As in Redis, only changes made by commands count.
        if (keyEvent != KeyEvent.EXPIRED && keyEvent != KeyEvent.HEXPIRED && keyEvent != KeyEvent.EVICTED) {
            unsaved.add(database);
        }
        report(database, number, key, keyEvent);
    }

    /** Records that a partition has got records, as a change of the key under which it is read as a stream. */
    public void partitionChanged(int database, Bytes key) {
        report(database, 0, key, KeyEvent.NONE);
    }

    private void report(int database, int number, Bytes key, KeyEvent keyEvent) {
        boolean mayBeWatched = !watched.isEmpty();
        boolean mayBeWanted = interest.wantsAny(database);
        if (!mayBeWatched && !mayBeWanted) {
            return;
        }
        Name changedKey = new Name(database, number, key);
        if (mayBeWatched && watched.contains(changedKey)) {
            // Copied, because the key may be a slice of an entry.
            Name own = new Name(database, number, key.copy());
            changed.add(own);
            if (keyEvent == KeyEvent.XADD) {
                appending.merge(own, 1, Integer::sum);
            }
        }
        if (mayBeWanted && (interest.wantsAll(database) || interest.wantsKey(changedKey))) {
            notifyChange(database, number, Scope.KEY, key, keyEvent);
        }
    }

    /** Records that a database's users changed, as a change of a pseudo-key that always counts as watched. */
    public void usersChanged(int database) {
        changed.add(new Name(database, AclUsers.NUMBER, Bytes.EMPTY));
    }

    /** Records a change of {@link #ALARMS}. */
    public void alarmsChanged() {
        if (watched.contains(ALARMS)) {
            changed.add(ALARMS);
        }
    }

    /** Records a change of {@link #MAINTENANCE}. */
    public void maintenanceChanged() {
        if (watched.contains(MAINTENANCE)) {
            changed.add(MAINTENANCE);
        }
    }

    /** The pseudo-key that changes when a topic, given by its number, gets records or is deleted. */
    public static Name nameOfTopic(int database, long topic) {
        return new Name(database, TOPICS_NUMBER, Bytes.of(Long.toString(topic)));
    }

    /** Records a change of {@link #nameOfTopic}. */
    public void topicChanged(int database, long topic) {
        Name name = nameOfTopic(database, topic);
        if (watched.contains(name)) {
            changed.add(name);
        }
    }

    public void appended(SegmentAppend append) {
        if (segmentAppends.isEmpty()) {
            segmentAppends = new ArrayList<>();
        }
        segmentAppends.add(append);
    }

    /** Returns and clears, in order, what the last entry has added to segments. The next entry discards it. */
    public List<SegmentAppend> takeAppends() {
        List<SegmentAppend> taken = segmentAppends;
        segmentAppends = List.of();
        return taken;
    }

    /** Records that a database was deleted. */
    public void dropped(int database) {
        unsaved.remove(database);
    }

    /**
     * Records a change of the catalog's state. A local listener watches the pseudo-key under {@link AclUsers#NUMBER},
     * which costs other writes nothing; a node without a replica receives it as a key of numbered database 0.
     */
    public void catalogChanged(int systemId, Bytes pseudoKey) {
        changed.add(new Name(systemId, AclUsers.NUMBER, pseudoKey));
        if (wantsAllEvents(systemId)) {
            enqueue(new Change(systemId, 0, Scope.KEY, pseudoKey, KeyEvent.NONE, Writer.NONE));
        }
    }

    /** Records that a numbered database was flushed or swapped. */
    public void flushed(int database, int number) {
        unsaved.add(database);
        if (!watched.isEmpty()) {
            flushed.add(new Name(database, number, Bytes.EMPTY));
        }
        if (interest.wantsAny(database)) {
            notifyChange(database, number, Scope.NUMBERED, Bytes.EMPTY, KeyEvent.NONE);
        }
    }
}
