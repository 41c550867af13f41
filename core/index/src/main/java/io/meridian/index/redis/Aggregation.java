// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.family.search.QueryContext;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.engine.index.IndexRequest;
import io.meridian.index.redis.aggregate.Cursors;
import io.meridian.index.redis.aggregate.Pipeline;
import io.meridian.index.redis.document.Fields;
import io.meridian.index.redis.query.Matches;
import io.meridian.index.redis.query.QueryOptions;
import io.meridian.index.search.Snapshot;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One run of FT.AGGREGATE, and the commands of its cursors. */
final class Aggregation {
    private static final long DEFAULT_PAGE_ROWS = 1_000;

    private final IndexRequest request;
    private final Cursors cursors;
    private final QueryOptions options;
    private final Pipeline pipeline;
    private boolean addsScores;
    private boolean hasCursor;
    private long pageRows = DEFAULT_PAGE_ROWS;
    private long idleMillis = Long.MAX_VALUE;

    Aggregation(Fields fields, IndexRequest request, Cursors cursors) {
        QueryContext context = (QueryContext) request.context();
        this.request = request;
        this.cursors = cursors;
        this.options = new QueryOptions(fields, context.dialect());
        this.pipeline = new Pipeline(fields, options, context.rowsMax());
        for (SearchArgs in = SearchArgs.of(request.line(), 3); in.hasNext(); ) {
            if (in.take("ADDSCORES")) {
                addsScores = true;
            } else if (in.take("WITHCURSOR")) {
                hasCursor = true;
            } else if (hasCursor && in.take("COUNT")) {
                pageRows = in.nextWithin(1, Long.MAX_VALUE);
            } else if (hasCursor && in.take("MAXIDLE")) {
                idleMillis = in.nextWithin(1, Long.MAX_VALUE);
            } else if (!options.take(in) && !pipeline.take(in)) {
                throw in.unknown();
            }
        }
    }

    Reply reply(Snapshot snapshot) throws IOException {
        Matches matches = new Matches(request.line().bytesAt(2), options, snapshot);
        Set<Bytes> given = new HashSet<>(matches.distanceNames());
        if (addsScores) {
            given.add(Pipeline.SCORE);
        }
        Pipeline.Run run = pipeline.start(given, matches, snapshot, hasCursor);
        matches.forEach(addsScores, hit -> {
            Map<Bytes, Datum> values = new LinkedHashMap<>();
            if (addsScores) {
                values.put(Pipeline.SCORE, new Datum.Real(hit.score()));
            }
            for (Bytes name : matches.distanceNames()) {
                values.put(name, matches.distance(name, hit));
            }
            values.values().removeIf(Datum::isNull);
            return run.accept(hit, values);
        });
        List<Datum> rows = run.finish();
        long total = run.total().isPresent() ? run.total().getAsLong() : matches.count();
        return hasCursor
                ? pageOf(cursors.open(request, rows, total, pageRows, idleMillis, snapshot.budget()))
                : rowsOf(total, rows);
    }

    /** FT.CURSOR READ. */
    static Reply read(IndexRequest request, Cursors cursors, long nowNanos) {
        SearchArgs in = SearchArgs.of(request.line(), 4);
        long count = in.take("COUNT") ? in.nextCount() : 0;
        in.end();
        return pageOf(cursors.read(request, idOf(request), count, nowNanos)
                .orElseThrow(() -> new CommandException("Cursor not found, id: " + idOf(request))));
    }

    /** FT.CURSOR DEL. */
    static Reply delete(IndexRequest request, Cursors cursors, long nowNanos) {
        return cursors.delete(request, idOf(request), nowNanos) ? Reply.OK : new Reply.Failure("Cursor does not exist");
    }

    private static long idOf(IndexRequest request) {
        return request.line().longAt(3, new Reply.Failure("Bad cursor ID"));
    }

    private static Reply pageOf(Cursors.Page page) {
        Reply.ByProtocol rows = rowsOf(page.total(), page.rows());
        return new Reply.ByProtocol(
                Replies.list(List.of(rows.resp2(), page.cursor())), Replies.list(List.of(rows.resp3(), page.cursor())));
    }

    private static Reply.ByProtocol rowsOf(long total, List<Datum> rows) {
        List<Reply> flat = rows.stream().map(Datum::reply).toList();
        return Replies.results(
                total,
                flat,
                flat.stream()
                        .<Reply>map(row -> Replies.map("extra_attributes", row, "values", Reply.EMPTY_ARRAY))
                        .toList());
    }
}
