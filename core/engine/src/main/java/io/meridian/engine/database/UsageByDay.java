// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import static io.meridian.engine.database.DayTable.saturatedSum;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A database's daily requests and bandwidth across all nodes; replicated with its keys.
 *
 * <p>Each node reports its total since it started, not a delta, so lost and duplicated reports do no harm.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class UsageByDay {
    private static final int COLUMNS = 5;
    private static final DayTable NO_DAYS = DayTable.empty(COLUMNS);
    private static final int EXTRA_COLUMNS = 2;
    private static final DayTable NO_EXTRAS = DayTable.empty(EXTRA_COLUMNS);

    /** The shared empty usage; never modified. */
    public static final UsageByDay NONE = new UsageByDay();

    private DayTable days = NO_DAYS;
    // Scripts and consumed records are counted from feature level 3, and stored separately, so that earlier levels keep
    // their format.
    private DayTable extras = NO_EXTRAS;
    // By node name, with one entry for every node that has ever served the database.
    private final TreeMap<Bytes, Report> nodes = new TreeMap<>();

    /**
     * Usage counters, which only grow.
     *
     * @param others commands that neither read nor write keys
     * @param scripts the reads and writes that ran a script or function
     * @param consumedRecords the records of topics that were sent to clients
     */
    public record Amounts(
            long reads,
            long writes,
            long others,
            long receivedBytes,
            long sentBytes,
            long scripts,
            long consumedRecords) {
        public static final Amounts NOTHING = new Amounts(0, 0, 0, 0, 0, 0, 0);

        /** The commands that are billed, and that count towards the daily quota. */
        public long commands() {
            return saturatedSum(reads, writes);
        }

        /** The bytes in both directions. */
        public long bandwidthBytes() {
            return saturatedSum(receivedBytes, sentBytes);
        }

        /** Whether it has counts that only a group at feature level 3 records. */
        public boolean hasExtras() {
            return scripts > 0 || consumedRecords > 0;
        }

        public Amounts withoutExtras() {
            return withExtras(0, 0);
        }

        private Amounts withExtras(long newScripts, long newRecords) {
            return new Amounts(reads, writes, others, receivedBytes, sentBytes, newScripts, newRecords);
        }

        public Amounts plus(Amounts more) {
            return new Amounts(
                    saturatedSum(reads, more.reads),
                    saturatedSum(writes, more.writes),
                    saturatedSum(others, more.others),
                    saturatedSum(receivedBytes, more.receivedBytes),
                    saturatedSum(sentBytes, more.sentBytes),
                    saturatedSum(scripts, more.scripts),
                    saturatedSum(consumedRecords, more.consumedRecords));
        }

        /** The increase since an earlier reading; never negative. */
        public Amounts since(Amounts earlier) {
            return new Amounts(
                    Math.max(0, reads - earlier.reads),
                    Math.max(0, writes - earlier.writes),
                    Math.max(0, others - earlier.others),
                    Math.max(0, receivedBytes - earlier.receivedBytes),
                    Math.max(0, sentBytes - earlier.sentBytes),
                    Math.max(0, scripts - earlier.scripts),
                    Math.max(0, consumedRecords - earlier.consumedRecords));
        }

        private void writeTo(ByteWriter out) {
            out.varint(reads);
            out.varint(writes);
            out.varint(others);
            out.varint(receivedBytes);
            out.varint(sentBytes);
        }

        private static Amounts readFrom(ByteReader in) {
            return new Amounts(in.varint(), in.varint(), in.varint(), in.varint(), in.varint(), 0, 0);
        }
    }

    /**
     * A node's last report.
     *
     * @param processId a random id of the node's process
     */
    private record Report(long processId, Amounts total) {}

    /** The day number of a Unix time in milliseconds. */
    public static long dayOf(long epochMillis) {
        return Math.floorDiv(epochMillis, TimeUnit.DAYS.toMillis(1));
    }

    /**
     * Applies a node's report, and adds its increase to the given day.
     *
     * @param processId changes with each restart of the node, which resets its counters
     * @param total the node's counters since that start
     */
    public void report(Bytes node, long processId, Amounts total, long day) {
        Amounts known = reportedBy(node, processId);
        Amounts more = total.since(known);
        nodes.put(node.copy(), new Report(processId, known.plus(more)));
        if (!more.equals(Amounts.NOTHING)) {
            days = days.plus(day, more.reads, more.writes, more.others, more.receivedBytes, more.sentBytes);
        }
        if (more.hasExtras()) {
            extras = extras.plus(day, more.scripts, more.consumedRecords);
        }
    }

    /** The part of a node's total that is already counted here. */
    public Amounts reportedBy(Bytes node, long processId) {
        Report report = nodes.get(node);
        return report == null || report.processId != processId ? Amounts.NOTHING : report.total;
    }

    /** The usage on one day. */
    public Amounts on(long day) {
        int row = days.rowOf(day);
        if (row < 0) {
            return Amounts.NOTHING;
        }
        return new Amounts(
                days.value(row, 0),
                days.value(row, 1),
                days.value(row, 2),
                days.value(row, 3),
                days.value(row, 4),
                extras.valueOn(day, 0),
                extras.valueOn(day, 1));
    }

    /** A copy of all days with usage, by day number. */
    public NavigableMap<Long, Amounts> days() {
        NavigableMap<Long, Amounts> all = new TreeMap<>();
        for (int row = 0; row < days.rows(); row++) {
            all.put(days.day(row), on(days.day(row)));
        }
        return all;
    }

    /** A copy for later serialization. */
    public UsageByDay copy() {
        return between(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /** A copy with only the days from one to another, both included. */
    public UsageByDay between(long firstDay, long lastDay) {
        UsageByDay copy = new UsageByDay();
        copy.days = days.between(firstDay, lastDay);
        copy.extras = extras.between(firstDay, lastDay);
        copy.nodes.putAll(nodes);
        return copy;
    }

    /**
     * Serializes the usage, without the scripts and the consumed records.
     *
     * <pre>
     * usage   = count:varint (day:varint amounts)* count:varint (node:bytes start:i64 amounts)*
     * amounts = reads:varint writes:varint others:varint receivedBytes:varint sentBytes:varint
     * </pre>
     */
    public void writeTo(ByteWriter out) {
        days.writeTo(out);
        out.varint(nodes.size());
        nodes.forEach((node, report) -> {
            out.bytes(node);
            out.i64(report.processId);
            report.total.writeTo(out);
        });
    }

    public static UsageByDay readFrom(ByteReader in) {
        UsageByDay all = new UsageByDay();
        all.days = DayTable.readFrom(in, COLUMNS);
        for (int left = in.count(); left > 0; left--) {
            all.nodes.put(in.bytes().copy(), new Report(in.i64(), Amounts.readFrom(in)));
        }
        return all;
    }

    /** Whether any script or consumed record was counted, which is possible only from feature level 3. */
    public boolean hasExtras() {
        return extras.rows() > 0;
    }

    /** Appends {@code count:varint (day:varint scripts:varint records:varint)*}, then both totals of each node. */
    public void writeExtrasTo(ByteWriter out) {
        extras.writeTo(out);
        for (Report report : nodes.values()) {
            out.varint(report.total.scripts);
            out.varint(report.total.consumedRecords);
        }
    }

    /** Completes the result of {@link #readFrom} with what {@link #writeExtrasTo} wrote. */
    public void readExtrasFrom(ByteReader in) {
        extras = DayTable.readFrom(in, EXTRA_COLUMNS);
        nodes.replaceAll(
                (_, report) -> new Report(report.processId, report.total.withExtras(in.varint(), in.varint())));
    }
}
