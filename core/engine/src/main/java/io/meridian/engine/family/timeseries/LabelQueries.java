// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import static io.meridian.engine.command.Family.TIMESERIES;
import static io.meridian.engine.command.Flag.READS_ALL_KEYS;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The commands that find series by their labels. */
public final class LabelQueries {
    public static final List<Command> ALL = List.of(
            query("TS.MGET", -3, LabelQueries::getEach, RequestPolicy.UNSUPPORTED),
            query("TS.MRANGE", -5, args -> range(args, true), RequestPolicy.UNSUPPORTED),
            query("TS.MREVRANGE", -5, args -> range(args, false), RequestPolicy.UNSUPPORTED),
            query("TS.QUERYINDEX", -2, LabelQueries::names, RequestPolicy.ALL_JOINED));

    /** The words that end the list of SELECTED_LABELS. */
    private static final List<String> KEYWORDS = List.of(
            "FILTER",
            "WITHLABELS",
            "LATEST",
            "FILTER_BY_TS",
            "FILTER_BY_VALUE",
            "COUNT",
            "ALIGN",
            "AGGREGATION",
            "EXCLUDEEMPTY");

    /** WITHLABELS or SELECTED_LABELS. */
    private static final class ShownLabels {
        private boolean showsAll;
        private final List<Bytes> selected = new ArrayList<>();

        /** Consumes the next option if it is one of these. */
        boolean take(Args args, ArgReader words) {
            if (words.take("WITHLABELS")) {
                showsAll = true;
            } else if (words.take("SELECTED_LABELS", 1)) {
                do {
                    selected.add(words.next().copy());
                    LabelFilter.checkCount(selected);
                } while (words.hasNext() && KEYWORDS.stream().noneMatch(word -> args.isWord(words.index(), word)));
            } else {
                return false;
            }
            if (showsAll && !selected.isEmpty()) {
                throw Arguments.error("cannot accept WITHLABELS and SELECT_LABELS together");
            }
            return true;
        }

        Map<Bytes, Bytes> of(Map<Bytes, Bytes> labels, ReplyLimit limit) {
            Map<Bytes, Bytes> shown = showsAll ? labels : new LinkedHashMap<>();
            selected.forEach(name -> shown.put(name, labels.getOrDefault(name, Bytes.EMPTY)));
            shown.forEach((name, value) -> {
                limit.addString(name);
                limit.addString(value);
            });
            return shown;
        }
    }

    private LabelQueries() {}

    private static Command query(String name, int arity, Command.Parser<Query> parser, RequestPolicy policy) {
        return TIMESERIES
                .read(name, arity, KeySpec.NONE, "8.0.0", parser, READS_ALL_KEYS)
                .withRequestPolicy(policy)
                .atLevel(FeatureLevels.LEVEL_4);
    }

    private static Query names(Args args) {
        LabelFilter filter = LabelFilter.parse(args.bytesFrom(1));
        return keys -> {
            List<Reply> names = new ReplyItems();
            filter.search(keys, (key, _, _) -> names.add(new Reply.Bulk(key)));
            return new Reply.Array(names);
        };
    }

    private static Query getEach(Args args) {
        ShownLabels shown = new ShownLabels();
        ArgReader words = new ArgReader(args, 1);
        boolean hasLatest = false;
        while (!words.take("FILTER")) {
            if (words.take("LATEST")) {
                hasLatest = true;
            } else if (!shown.take(args, words)) {
                throw Errors.syntax();
            }
        }
        boolean withLatest = hasLatest;
        LabelFilter filter = LabelFilter.parse(words.rest());
        return keys -> {
            NamedRows rows = new NamedRows();
            ReplyLimit limit = new ReplyLimit();
            filter.search(keys, (key, series, labels) -> {
                limit.addString(key);
                limit.addItems(2);
                List<Reply> row =
                        List.of(Labels.reply(shown.of(labels, limit)), SeriesReads.lastOf(series, withLatest));
                rows.add(key, row, row);
            });
            return rows.reply();
        };
    }

    private static Query range(Args args, boolean upwards) {
        RangeQuery query = new RangeQuery(args.bytesAt(1), args.bytesAt(2), upwards);
        ShownLabels shown = new ShownLabels();
        List<Bytes> conditions = new ArrayList<>();
        boolean excludesEmpty = false;
        int groupAt = 0;
        for (ArgReader words = new ArgReader(args, 3); words.hasNext(); ) {
            if (words.take("FILTER", 1)) {
                do {
                    conditions.add(words.next());
                } while (words.hasNext() && Arguments.indexOf(args.bytesAt(words.index()), '=') >= 0);
            } else if (words.take("GROUPBY", 3)) {
                groupAt = words.index();
                words.skip(3);
            } else if (words.take("EXCLUDEEMPTY")) {
                excludesEmpty = true;
            } else if (!shown.take(args, words)) {
                query.parseOption(args, words);
            }
        }
        query.validate();
        LabelFilter filter = LabelFilter.parse(conditions);
        if (groupAt == 0) {
            return eachSeries(filter, query, shown, excludesEmpty);
        }
        if (!args.isWord(groupAt + 1, "REDUCE")) {
            throw Errors.syntax();
        }
        if (excludesEmpty || query.aggregators().size() > 1) {
            throw Arguments.error("GROUPBY cannot be used with EXCLUDEEMPTY or with several aggregators");
        }
        Aggregator reducer = Aggregator.named(args.bytesAt(groupAt + 2))
                .filter(Aggregator::isReducer)
                .orElseThrow(() -> Arguments.error("Invalid reducer type"));
        Bytes label = args.bytesAt(groupAt).copy();
        return keys -> run(keys, filter, query, new SeriesGroups(label, reducer, query, shown::of));
    }

    private static Reply run(KeyspaceView keys, LabelFilter filter, RangeQuery query, RangeRun.Output output) {
        RangeRun run = new RangeRun(keys, query, output);
        filter.search(keys, (key, series, _) -> run.select(key, series));
        return run.reply();
    }

    private static Query eachSeries(LabelFilter filter, RangeQuery query, ShownLabels shown, boolean excludesEmpty) {
        Reply aggregators = SeriesGroups.metadata(
                "aggregators",
                query.aggregators().stream().map(Aggregator::lowerCase).toList());
        return keys -> run(keys, filter, query, new SeriesRows(query) {
            private final NamedRows rows = new NamedRows();

            @Override
            void add(Bytes key, SeriesValue series, Reply.Array samples) {
                if (!excludesEmpty || !samples.items().isEmpty()) {
                    limit().addString(key);
                    Reply names = Labels.reply(shown.of(series.settings.labels().toMap(), limit()));
                    rows.add(key, List.of(names, samples), List.of(names, aggregators, samples));
                }
            }

            @Override
            public Reply reply() {
                return rows.reply();
            }
        });
    }
}
