// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.LateOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** VSIM and VLINKS. FILTER-EF is only validated, because a search continues until it has enough hits. */
final class SimilaritySearch {
    private static final int COUNT_DEFAULT = 10;

    private long count = COUNT_DEFAULT;
    private int beam;
    private boolean isExact;
    private double scoreMin;
    private boolean withScores;
    private boolean withAttributes;
    private @Nullable Recomputed<AttributeFilter> filter;

    private SimilaritySearch() {}

    /** Redis looks at the key first, then at the vector, and then at the options. */
    static Query parse(Args args) {
        Bytes key = args.bytesAt(1);
        ArgReader reader = new ArgReader(args, 2);
        Optional<Bytes> element = reader.take("ELE") ? Optional.of(reader.next()) : Optional.empty();
        Optional<float[]> given =
                element.isPresent() ? Optional.empty() : Floats.read(reader, VectorSetValue.DIMENSION_MAX);
        LateOptions<SimilaritySearch> options = LateOptions.of(() -> ofOptions(reader));
        return keys -> {
            VectorSetValue set = keys.find(key, VectorSetValue.class).orElse(null);
            if (set == null) {
                return Reply.EMPTY_ARRAY;
            }
            float[] vector = element.isEmpty()
                    ? given.orElseThrow(() -> new CommandException(VectorAddition.INVALID_VECTOR))
                    : set.decode(set.vectorOf(element.get())
                            .orElseThrow(() -> new CommandException("ERR element not found in set")));
            Bytes query =
                    VectorAddition.encode(keys, set, vector, set.inputDimension != 0 && vector.length != set.dimension);
            SimilaritySearch checked = options.checked();
            return CollectionSearch.run(
                    keys,
                    key,
                    set,
                    Bytes.EMPTY,
                    checked.isExact ? CollectionSearch.EXACT : checked.beam,
                    (frozen, search) -> checked.run(search, frozen, query));
        };
    }

    private static SimilaritySearch ofOptions(ArgReader reader) {
        SimilaritySearch search = new SimilaritySearch();
        while (reader.hasNext()) {
            search.readOption(reader);
        }
        return search;
    }

    private void readOption(ArgReader reader) {
        if (reader.take("WITHSCORES")) {
            withScores = true;
        } else if (reader.take("WITHATTRIBS")) {
            withAttributes = true;
        } else if (reader.take("COUNT", 1)) {
            count = VectorAddition.within(reader, 1, Long.MAX_VALUE, new Reply.Failure("ERR invalid COUNT"));
        } else if (reader.take("EPSILON", 1)) {
            double distance = Numbers.asDouble(reader.next()).orElse(0);
            if (distance <= 0) {
                throw new CommandException("ERR invalid EPSILON");
            }
            scoreMin = 1 - distance;
        } else if (reader.take("EF", 1)) {
            beam = (int) VectorAddition.readEffort(reader);
        } else if (reader.take("FILTER-EF", 1)) {
            var _ = VectorAddition.within(reader, 1, Long.MAX_VALUE, new Reply.Failure("ERR invalid FILTER-EF"));
        } else if (reader.take("FILTER", 1)) {
            Bytes text = reader.next();
            filter = new Recomputed<>(() -> FilterParser.parse(text));
        } else if (reader.take("TRUTH")) {
            isExact = true;
        } else if (!reader.take("NOTHREAD")) {
            throw new CommandException("ERR syntax error in VSIM command");
        }
    }

    private Reply run(CollectionSearch search, VectorSetValue set, Bytes query) {
        AttributeFilter test = filter == null ? null : filter.get();
        return reply(search.nearest(
                set,
                Bytes.EMPTY,
                query,
                count,
                hit -> hit.score() >= scoreMin && (test == null || test.matches(hit.attributes(), search::charge))));
    }

    private Reply reply(List<Hit> hits) {
        List<Reply> flat = new ArrayList<>();
        List<Reply> nested = new ArrayList<>();
        for (Hit hit : hits) {
            List<Reply> parts = new ArrayList<>(List.of(new Reply.Bulk(hit.id())));
            if (withScores) {
                parts.add(hit.scoreReply());
            }
            if (withAttributes) {
                parts.add(VectorSetCommands.attributesReply(hit.attributes()));
            }
            flat.addAll(parts);
            if (withScores && withAttributes) {
                nested.addAll(List.of(parts.getFirst(), new Reply.Array(parts.subList(1, 3))));
            }
        }
        if (withScores && withAttributes) {
            return new Reply.ByProtocol(new Reply.Array(flat), new Reply.Pairs(nested));
        }
        return withScores || withAttributes ? new Reply.Pairs(flat) : new Reply.Array(flat);
    }

    /** VLINKS: as many of the nearest elements as the lowest level of Redis' graph would link, as the only level. */
    static Query links(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes id = args.bytesAt(2);
        SimilaritySearch options = new SimilaritySearch();
        options.withScores = args.count() > 3;
        if (options.withScores && (args.count() > 4 || !args.isWord(3, "WITHSCORES"))) {
            throw VectorSetCommands.wrongArity("VLINKS");
        }
        return keys -> keys.find(key, VectorSetValue.class)
                .flatMap(set -> set.vectorOf(id)
                        .map(vector -> CollectionSearch.run(
                                keys,
                                key,
                                set,
                                Bytes.EMPTY,
                                0,
                                (frozen, search) -> new Reply.Array(List.of(options.reply(search.nearest(
                                        frozen,
                                        Bytes.EMPTY,
                                        vector,
                                        2L * set.links,
                                        hit -> !hit.id().equals(id))))))))
                .orElse(Reply.NIL);
    }
}
