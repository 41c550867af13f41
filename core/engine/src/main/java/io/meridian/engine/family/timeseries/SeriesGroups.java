// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/** GROUPBY and REDUCE: combines the rows of the series that have the same value of a label. */
final class SeriesGroups implements RangeRun.Output {
    private static final Summary.Span NO_SPAN = new Summary.Span(0, 0, null, null);

    /** The summary of a row, in its tree. */
    private static final int ROW_BYTES = 176;

    /** Merging a row looks it up in a tree. */
    private static final int ROW_WORK_UNITS = 4;

    /**
     * Limit (commands): Rows of time series that {@code GROUPBY} merges | {MERGED_MAX} | The command is refused
     *
     * <p>The size of the reply does not bound them, and EMPTY can produce any number from two samples.
     */
    private static final int MERGED_MAX = 1 << 23;

    private final Bytes label;
    private final Aggregator reducer;
    private final RangeQuery query;
    private final BiFunction<Map<Bytes, Bytes>, ReplyLimit, Map<Bytes, Bytes>> shown;
    private final ReplyLimit limit = new ReplyLimit();
    private final Map<Bytes, Group> groups = new TreeMap<>();
    private long expected;
    private long merged;

    private record Group(List<Bytes> sources, NavigableMap<Long, Summary> rows) {}

    /** @param shown chooses the labels to report */
    SeriesGroups(
            Bytes label,
            Aggregator reducer,
            RangeQuery query,
            BiFunction<Map<Bytes, Bytes>, ReplyLimit, Map<Bytes, Bytes>> shown) {
        this.label = label;
        this.reducer = reducer;
        this.query = query;
        this.shown = shown;
    }

    @Override
    public ReplyLimit limit() {
        return limit;
    }

    @Override
    public void expect(SeriesValue series, long rows) {
        if (rows > 0 && series.settings.labels().toMap().containsKey(label)) {
            Reply.checkItems(2 * rows);
            expected += rows;
            checkMerged(expected);
        }
    }

    /** Adds a series to its group; one without the label belongs to none. */
    @Override
    public void add(Bytes key, SeriesValue series, LongConsumer work) {
        Bytes value = series.settings.labels().toMap().get(label);
        if (value == null) {
            return;
        }
        Group group = groups.computeIfAbsent(value, _ -> new Group(new ArrayList<>(), new TreeMap<>()));
        limit.addString(key);
        group.sources.add(key);
        query.run(work, series, (time, values) -> {
            work.accept(ROW_WORK_UNITS);
            checkMerged(++merged);
            Summary row = group.rows.computeIfAbsent(time, _ -> {
                limit.addItems(2);
                limit.addWorkingBytes(ROW_BYTES);
                return new Summary();
            });
            row.add(time, values[0]);
        });
    }

    private static void checkMerged(long rows) {
        if (rows > MERGED_MAX) {
            throw CommandException.limit("ERR TSDB: GROUPBY would merge more than " + MERGED_MAX
                    + " rows; use a shorter range or longer buckets");
        }
    }

    @Override
    public Reply reply() {
        NamedRows rows = new NamedRows();
        groups.forEach((value, group) -> {
            Map<Bytes, Bytes> own = Collections.singletonMap(label, value);
            Map<Bytes, Bytes> all = new LinkedHashMap<>(own);
            all.put(Bytes.of("__reducer__"), reducer.lowerCase());
            all.put(Bytes.of("__source__"), joined(group.sources, ','));
            Reply samples = samplesOf(group);
            rows.add(
                    joined(List.of(label, value), '='),
                    List.of(Labels.reply(shown.apply(all, limit)), samples),
                    List.of(
                            Labels.reply(shown.apply(own, limit)),
                            metadata("reducers", List.of(reducer.lowerCase())),
                            metadata("sources", group.sources),
                            samples));
        });
        return rows.reply();
    }

    private Reply samplesOf(Group group) {
        return new Reply.Array((query.isUpwards() ? group.rows : group.rows.descendingMap())
                .entrySet().stream()
                        .limit(query.count())
                        .map(row -> new Sample(row.getKey(), reduced(row.getValue())).reply())
                        .toList());
    }

    /** Unlike the sum of an empty bucket, that of no numbers is NaN. */
    private double reduced(Summary row) {
        return reducer == Aggregator.SUM && row.count() == 0 ? Double.NaN : row.result(reducer, NO_SPAN);
    }

    /** A map with one list, as RESP3 has them before the samples. */
    static Reply metadata(String name, List<Bytes> values) {
        return new Reply.Pairs(List.of(
                Reply.Bulk.of(name),
                new Reply.Array(values.stream().<Reply>map(Reply.Bulk::new).toList())));
    }

    private static Bytes joined(List<Bytes> parts, char separator) {
        ByteWriter out = new ByteWriter(64);
        for (Bytes part : parts) {
            out.raw(part.array(), part.offset(), part.length());
            out.u8(separator);
        }
        return out.toBytes().slice(0, out.length() - 1);
    }
}
