// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/** The commands and logins that this node recently denied, as ACL LOG reports them. Safe for any thread. */
public final class AclLog {
    /**
     * Limit (diagnostics): {@code ACL LOG} entries | {ENTRIES_MAX} per database, {ALL_ENTRIES_MAX} in total | The
     * oldest are dropped
     */
    private static final int ENTRIES_MAX = 128;
    /** Identical denials within this interval share one entry. */
    private static final long GROUPING_MILLIS = 60_000;

    private static final int OBJECT_BYTES_MAX = 256;

    /** The limit for all databases together. Beyond it, the database whose last denial is the oldest loses its log. */
    private static final int ALL_ENTRIES_MAX = 20_000;

    // In the order of each database's last denial.
    private final LinkedHashMap<Integer, Log> logs = new LinkedHashMap<>();
    private int size;

    /** One database's denials, newest first. */
    private static final class Log {
        final Deque<Entry> entries = new ArrayDeque<>();
        long nextId;
    }

    /**
     * One denial.
     *
     * @param reason Redis' term: command, key, channel or auth
     * @param context where the command was issued: toplevel, multi or lua
     */
    public record Denied(int database, String reason, String context, Bytes object, String user) {
        public Denied {
            user = user.substring(0, Math.min(user.length(), OBJECT_BYTES_MAX));
            object =
                    object.slice(0, Math.min(object.length(), OBJECT_BYTES_MAX)).copy();
        }
    }

    private record Entry(long id, Denied denied, long count, long firstMillis, long lastMillis, String client) {}

    public synchronized void add(Denied denied, String client, long nowMillis) {
        Log log = logs.computeIfAbsent(denied.database, _ -> new Log());
        logs.putLast(denied.database, log);
        Entry before = log.entries.stream()
                .filter(entry -> entry.denied.equals(denied) && nowMillis - entry.lastMillis < GROUPING_MILLIS)
                .findFirst()
                .orElse(null);
        if (before != null) {
            log.entries.remove(before);
            log.entries.addFirst(new Entry(before.id, denied, before.count + 1, before.firstMillis, nowMillis, client));
            return;
        }
        log.entries.addFirst(new Entry(log.nextId++, denied, 1, nowMillis, nowMillis, client));
        if (log.entries.size() > ENTRIES_MAX) {
            log.entries.removeLast();
        } else if (++size > ALL_ENTRIES_MAX) {
            forget(logs.firstEntry().getKey());
        }
    }

    /** ACL LOG RESET. As in Redis, the entry ids keep rising. */
    public synchronized void clear(int database) {
        Log log = logs.get(database);
        if (log != null) {
            size -= log.entries.size();
            log.entries.clear();
        }
    }

    /** Drops a database's log. */
    public synchronized void forget(int database) {
        clear(database);
        logs.remove(database);
    }

    /** A database's denials, newest first. */
    public synchronized Reply report(int database, int count, long nowMillis) {
        return new Reply.Array(logs.getOrDefault(database, new Log()).entries.stream()
                .limit(count)
                .map(entry -> toReply(entry, nowMillis))
                .toList());
    }

    private static Reply toReply(Entry entry, long nowMillis) {
        Denied denied = Objects.requireNonNull(entry.denied);
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("count"),
                Reply.Int.of(entry.count),
                Reply.Bulk.of("reason"),
                Reply.Bulk.of(denied.reason),
                Reply.Bulk.of("context"),
                Reply.Bulk.of(denied.context),
                Reply.Bulk.of("object"),
                new Reply.Bulk(denied.object),
                Reply.Bulk.of("username"),
                Reply.Bulk.of(denied.user),
                Reply.Bulk.of("age-seconds"),
                new Reply.Real((nowMillis - entry.firstMillis) / 1000.0),
                Reply.Bulk.of("client-info"),
                Reply.Bulk.of(entry.client),
                Reply.Bulk.of("entry-id"),
                Reply.Int.of(entry.id),
                Reply.Bulk.of("timestamp-created"),
                Reply.Int.of(entry.firstMillis),
                Reply.Bulk.of("timestamp-last-updated"),
                Reply.Int.of(entry.lastMillis)));
    }
}
