// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import static io.meridian.engine.command.Family.TIMESERIES;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.FAST;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands that read one series. */
public final class SeriesReads {
    public static final List<Command> ALL = Stream.of(
                    TIMESERIES.read("TS.GET", -2, KeySpec.key(1), "8.0.0", SeriesReads::get, FAST, CACHEABLE),
                    TIMESERIES.read("TS.INFO", -2, KeySpec.key(1), "8.0.0", SeriesReads::info),
                    TIMESERIES.read("TS.RANGE", -4, KeySpec.key(1), "8.0.0", args -> range(args, true), CACHEABLE),
                    TIMESERIES.read("TS.REVRANGE", -4, KeySpec.key(1), "8.0.0", args -> range(args, false), CACHEABLE))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_4))
            .toList();

    private SeriesReads() {}

    private static boolean hasOnlyOption(Args args, String word) {
        if (args.count() > 3 || (args.count() == 3 && !args.isWord(2, word))) {
            throw Errors.syntax();
        }
        return args.count() == 3;
    }

    private static Query get(Args args) {
        Bytes key = args.bytesAt(1);
        boolean withLatest = hasOnlyOption(args, "LATEST");
        return keys -> lastOf(Arguments.existing(keys, key), withLatest);
    }

    static Reply lastOf(SeriesValue series, boolean withLatest) {
        Sample latest = withLatest ? series.latest() : null;
        Sample last = latest == null ? series.samples.last() : latest;
        return last == null ? Reply.EMPTY_ARRAY : last.reply();
    }

    private static Query range(Args args, boolean upwards) {
        Bytes key = args.bytesAt(1);
        RangeQuery query = new RangeQuery(args.bytesAt(2), args.bytesAt(3), upwards);
        for (ArgReader words = new ArgReader(args, 4); words.hasNext(); ) {
            query.parseOption(args, words);
        }
        query.validate();
        return keys -> {
            RangeRun run = new RangeRun(keys, query, new SeriesRows(query) {
                private Reply only = Reply.EMPTY_ARRAY;

                @Override
                void add(Bytes name, SeriesValue series, Reply.Array samples) {
                    only = samples;
                }

                @Override
                public Reply reply() {
                    return only;
                }
            });
            run.select(key, Arguments.existing(keys, key));
            return run.reply();
        };
    }

    private static Query info(Args args) {
        Bytes key = args.bytesAt(1).copy();
        boolean withChunks = hasOnlyOption(args, "DEBUG");
        return keys -> {
            SeriesValue series = Arguments.existing(keys, key);
            Settings settings = series.settings;
            Map<Bytes, Bytes> labels = settings.labels().toMap();
            keys.chargeWork(labels.size());
            List<Reply> fields = new ArrayList<>();
            add(fields, "totalSamples", series.samples.count());
            add(fields, "memoryUsage", series.memoryBytes());
            add(fields, "firstTimestamp", timeOf(series.samples.first()));
            add(fields, "lastTimestamp", timeOf(series.samples.last()));
            add(fields, "retentionTime", settings.retentionMillis());
            add(fields, "chunkCount", series.samples.chunkCount());
            add(fields, "chunkSize", settings.chunkBytes());
            add(fields, "chunkType", new Reply.Status(settings.isCompressed() ? "compressed" : "uncompressed"));
            add(
                    fields,
                    "duplicatePolicy",
                    new Reply.Status(settings.policy().name().toLowerCase(Locale.ROOT)));
            add(fields, "labels", Labels.reply(labels));
            Optional<Reply> source = Links.sourceOf(keys, key, series).map(Reply.Bulk::new);
            add(fields, "sourceKey", source.orElse(Reply.NIL));
            add(fields, "rules", rules(Links.rulesOf(keys, key, series)));
            add(fields, "ignoreMaxTimeDiff", settings.ignoredMillis());
            add(fields, "ignoreMaxValDiff", new Reply.Real(settings.ignoredDifference()));
            if (withChunks) {
                add(fields, "keySelfName", new Reply.Bulk(key));
                add(fields, "Chunks", chunks(keys, series.samples));
            }
            return new Reply.Pairs(fields);
        };
    }

    private static long timeOf(@Nullable Sample sample) {
        return sample == null ? 0 : sample.time();
    }

    private static Reply rules(List<Rule> rules) {
        NamedRows rows = new NamedRows();
        for (Rule rule : rules) {
            List<Reply> row = List.of(
                    Reply.Int.of(rule.buckets().duration()),
                    new Reply.Status(rule.aggregator().text()),
                    Reply.Int.of(rule.buckets().alignment()));
            rows.add(rule.destination(), row, row);
        }
        return rows.reply();
    }

    private static Reply chunks(KeyspaceView keys, Samples samples) {
        long items = 10L * samples.chunkCount();
        Reply.checkItems(items);
        keys.chargeWork(items);
        List<Reply> chunks = new ArrayList<>();
        samples.forEachChunk(chunk -> {
            int count = chunk.length() / Samples.SAMPLE_BYTES;
            List<Reply> fields = new ArrayList<>();
            add(fields, "startTimestamp", Samples.timeAt(chunk, 0));
            add(fields, "endTimestamp", Samples.timeAt(chunk, count - 1));
            add(fields, "samples", count);
            add(fields, "size", chunk.length());
            add(fields, "bytesPerSample", new Reply.Real(Samples.SAMPLE_BYTES));
            chunks.add(new Reply.Pairs(fields));
        });
        return new Reply.Array(chunks);
    }

    private static void add(List<Reply> fields, String name, long number) {
        add(fields, name, Reply.Int.of(number));
    }

    private static void add(List<Reply> fields, String name, Reply value) {
        fields.add(new Reply.Status(name));
        fields.add(value);
    }
}
