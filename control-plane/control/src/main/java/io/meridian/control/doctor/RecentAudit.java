// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.proto.AuditLine;
import io.meridian.proto.AuditLines;
import io.meridian.proto.AuditRequest;
import io.meridian.router.audit.AuditEvent;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The latest lines of this node's audit log, in memory. Each kind has its own ring, so that a flood of failed logins
 * displaces no administrative action. Thread-safe; never waits for I/O.
 */
public final class RecentAudit {
    /** How many lines of each kind are kept, and the most that one request gets. */
    public static final int LINES_MAX = 500;

    private final String node;
    // These two are guarded by the monitor.
    private final Map<AuditEvent.Kind, Deque<Entry>> rings = new EnumMap<>(AuditEvent.Kind.class);
    private long added;

    private record Entry(long sequence, long epochMillis, AuditEvent event, long more) {}

    public RecentAudit(String node) {
        this.node = node;
    }

    /** Keeps a line. {@code more} is how many suppressed events it summarizes, or 0 for a single event. */
    public synchronized void add(long epochMillis, AuditEvent event, long more) {
        Deque<Entry> ring = rings.computeIfAbsent(event.kind(), _ -> new ArrayDeque<>());
        if (ring.size() == LINES_MAX) {
            ring.removeFirst();
        }
        ring.addLast(new Entry(added++, epochMillis, event, more));
    }

    AuditLines read(AuditRequest request) {
        return AuditLines.newBuilder()
                .addAllLines(entriesOf(request.getKind()).stream()
                        .sorted(Comparator.comparingLong(Entry::sequence).reversed())
                        .limit(Math.clamp(request.getLimit(), 0, LINES_MAX))
                        .map(this::lineOf)
                        .toList())
                .build();
    }

    private synchronized List<Entry> entriesOf(String kind) {
        return rings.entrySet().stream()
                .filter(ring -> kind.isEmpty() || kind.equals(word(ring.getKey())))
                .flatMap(ring -> ring.getValue().stream())
                .toList();
    }

    private AuditLine lineOf(Entry entry) {
        AuditEvent event = entry.event();
        return AuditLine.newBuilder()
                .setEpochMillis(entry.epochMillis())
                .setNode(node)
                .setKind(word(event.kind()))
                .setWho(event.who())
                .setDatabase(event.database())
                .setFrom(event.from())
                .setWhat(event.what())
                .setResult(word(event.result()))
                .setReason(event.reason())
                .setMore(entry.more())
                .build();
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
