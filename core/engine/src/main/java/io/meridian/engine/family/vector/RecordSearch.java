// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.family.vector.filter.Condition;
import io.meridian.engine.family.vector.filter.ConditionParser;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** {@code VECTOR.SEARCH}: a dense, sparse or hybrid query on one namespace. */
final class RecordSearch implements Query {
    /**
     * Limit (commands): Candidates of each vector of a hybrid query | Twice {@code TOPK}, and at least
     * {CANDIDATES_MIN}; {CANDIDATES_MAX} for a resumable query | Further records are not fused
     */
    private static final int CANDIDATES_MIN = 100;

    private static final int CANDIDATES_MAX = 2_000;

    private final Bytes key;
    private final Bytes namespace;
    private final RecordReplies replies = new RecordReplies();
    private long count;
    private float @Nullable [] dense;
    private @Nullable Bytes sparse;
    private @Nullable Recomputed<Condition> filter;
    private boolean weighsByRarity;
    private Fusion fusion = Fusion.RRF;
    private double denseWeight;
    private boolean isPaged;
    // The last hit of the previous page.
    private @Nullable Hit after;

    RecordSearch(Args args) {
        key = args.bytesAt(1);
        namespace = args.bytesAt(2);
        ArgReader reader = new ArgReader(args, 3);
        while (reader.hasNext()) {
            if (!replies.takeOption(reader)) {
                takeOption(reader);
            }
        }
        count = VectorIndexCommands.within("TOPK", count, VectorIndexCommands.TOP_MAX);
        if (dense == null && sparse == null) {
            throw new CommandException("ERR the query needs a dense or a sparse vector");
        }
    }

    private void takeOption(ArgReader reader) {
        if (reader.take("TOPK", 1)) {
            count = reader.nextLong();
        } else if (reader.take("DENSE", 1)) {
            dense = VectorIndexCommands.vector(reader);
        } else if (reader.take("SPARSE", 1)) {
            sparse = SparseVectors.read(reader);
            SparseVectors.checkSize(sparse, SparseVectors.ENTRIES_MAX);
        } else if (reader.take("FILTER", 1)) {
            Bytes text = reader.next();
            filter = new Recomputed<>(() -> ConditionParser.parse(text));
        } else if (reader.take("IDF")) {
            weighsByRarity = true;
        } else if (reader.take("RRF")) {
            fusion = Fusion.RRF;
        } else if (reader.take("DBSF")) {
            fusion = Fusion.DBSF;
        } else if (reader.take("WEIGHTED", 1)) {
            fusion = Fusion.WEIGHTED;
            denseWeight = number(reader);
            if (denseWeight < 0 || denseWeight > 1) {
                throw new CommandException("ERR the weight must be from 0 to 1");
            }
        } else if (reader.take("PAGED")) {
            isPaged = true;
        } else if (reader.take("AFTER", 2)) {
            isPaged = true;
            double score = number(reader);
            after = new Hit(reader.next(), score, Bytes.EMPTY);
        } else {
            throw Errors.syntax();
        }
    }

    private static double number(ArgReader reader) {
        return Numbers.asDouble(reader.next()).orElseThrow(() -> new CommandException(Errors.NOT_A_FLOAT));
    }

    @Override
    public Reply on(KeyspaceView keys) {
        VectorIndexValue index = VectorIndexCommands.required(keys.find(key, VectorIndexValue.class), key);
        return CollectionSearch.run(
                keys, key, index, namespace, dense == null ? CollectionSearch.EXACT : 0, this::reply);
    }

    private Reply reply(VectorIndexValue index, CollectionSearch search) {
        Rows records = index.recordsOf(namespace);
        List<Reply> found = new ArrayList<>();
        for (Hit hit : hits(search, index)) {
            List<Reply> fields = replies.fieldsOf(
                    search::charge, index, hit.id(), records.find(hit.id()).orElseThrow());
            // The score is not rounded, so that AFTER can continue from it.
            fields.addAll(2, List.of(Reply.Bulk.of("score"), new Reply.Real(hit.score())));
            found.add(new Reply.Pairs(fields));
        }
        return new Reply.Array(found);
    }

    private List<Hit> hits(CollectionSearch search, VectorIndexValue index) {
        Condition condition = filter == null ? Condition.ALWAYS : filter.get();
        RecordFilter test = new RecordFilter(condition, index, search::charge, !search.isDeferred());
        boolean isFused = fusion == Fusion.WEIGHTED || (dense != null && sparse != null);
        // Fused scores depend on the number of candidates, so all pages of a query must have the same.
        long candidates = !isFused ? count : isPaged ? CANDIDATES_MAX : Math.max(CANDIDATES_MIN, 2 * count);
        Predicate<Hit> matches = hit -> (isFused || isOnPage(hit)) && test.matches(hit.attributes());
        List<Hit> nearest = dense == null
                ? List.of()
                : search.nearest(index, namespace, index.settings.encode(dense), candidates, matches);
        List<Hit> sharing = List.of();
        if (sparse != null) {
            SparseSearch byTerms =
                    new SparseSearch(search::charge, index, namespace, index.settings.checkedSparse(sparse));
            if (weighsByRarity) {
                byTerms.weighByRarity();
            }
            sharing = byTerms.best(candidates, matches);
        }
        if (!isFused) {
            return dense == null ? sharing : nearest;
        }
        search.charge(8L * (nearest.size() + sharing.size()));
        return fusion.fuse(nearest, sharing, denseWeight).stream()
                .filter(this::isOnPage)
                .limit(count)
                .toList();
    }

    private boolean isOnPage(Hit hit) {
        return after == null || Hit.BEST_FIRST.compare(hit, after) > 0;
    }
}
