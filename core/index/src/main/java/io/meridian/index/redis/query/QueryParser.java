// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.query;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.search.Attribute;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.index.redis.document.IndexField;
import io.meridian.index.redis.document.Stemmer;
import io.meridian.index.redis.document.Words;
import io.meridian.index.redis.query.FieldClauses.Target;
import io.meridian.index.search.Neighbours;
import io.meridian.index.search.Snapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.lucene.search.MatchAllDocsQuery;
import org.jspecify.annotations.Nullable;

/**
 * Parses a query. Its methods return null for a part that has only stop words, which is left out.
 *
 * <p>From dialect 2 on, a space binds tighter than |, and a prefix such as - or a field applies to the next term. In
 * dialect 1, consecutive plain words are one term, | binds tighter than a space, and a field covers alternative words.
 */
final class QueryParser {
    /** Limit (search): Length of an {@code FT.*} query | {QUERY_BYTES_MAX} | Refused */
    private static final long QUERY_BYTES_MAX = 4L << 20;

    /** Limit (search): Nesting of an {@code FT.*} query | {DEPTH_MAX} | Refused */
    private static final int DEPTH_MAX = 100;

    /** Limit (search): Terms of an {@code FT.*} query | {TERMS_MAX}; a word counts once for each field | Refused */
    private static final int TERMS_MAX = 1_000;

    private static final int EDITS_MAX = 3;
    private static final float WEIGHT_MAX = 1e6f;
    private static final Set<String> VECTOR_HINTS = Set.of(
            "epsilon", "hybrid_policy", "batch_size", "shard_k_ratio", "use_search_history", "search_buffer_capacity");

    private final QueryText in;
    private final QueryOptions options;
    private final FieldClauses clauses;
    private final Stemmer stemmer;
    private final Map<Bytes, Neighbours> distances = new LinkedHashMap<>();
    private int depth;
    private int terms;

    /** The clause for the nearest neighbours. */
    record Knn(Neighbours vector, int count, int beam) {}

    /** A whole query, with the vector of each distance that it yields. */
    record Parsed(Node root, Optional<Knn> knn, Map<Bytes, Neighbours> distances) {}

    private QueryParser(Bytes text, QueryOptions options, Snapshot snapshot) {
        this.in = new QueryText(text, options, snapshot.budget());
        this.options = options;
        this.clauses = new FieldClauses(in, options, snapshot);
        this.stemmer = new Stemmer(options.language);
    }

    static Parsed parse(Bytes text, QueryOptions options, Snapshot snapshot) {
        if (text.length() > QUERY_BYTES_MAX) {
            throw CommandException.limit("ERR a query can have at most " + QUERY_BYTES_MAX + " bytes");
        }
        return new QueryParser(text, options, snapshot).query();
    }

    private Parsed query() {
        Node root = in.peekToken() < 0 ? null : expression(null);
        Optional<Knn> knn = in.take("=>") ? Optional.of(knn()) : Optional.empty();
        if (in.peek() >= 0) {
            throw in.error("Syntax error");
        }
        return new Parsed(root == null ? new Node.Or(List.of()) : root, knn, distances);
    }

    private @Nullable Node expression(@Nullable Target target) {
        return options.dialect() == 1
                ? sequence(() -> alternatives(() -> term(target)))
                : alternatives(() -> sequence(() -> term(target)));
    }

    private @Nullable Node sequence(Supplier<@Nullable Node> part) {
        return joined(
                part, () -> in.peekToken() >= 0 && !in.isAt(")") && !in.isAt("|") && !in.isAt("=>"), Node.And::new);
    }

    private @Nullable Node alternatives(Supplier<@Nullable Node> part) {
        return joined(part, () -> in.peekToken() == '|' && in.take("|"), Node.Or::new);
    }

    private static @Nullable Node joined(
            Supplier<@Nullable Node> part, BooleanSupplier continues, Function<List<Node>, Node> join) {
        List<Node> parts = new ArrayList<>();
        do {
            Node next = part.get();
            if (next != null) {
                parts.add(next);
            }
        } while (continues.getAsBoolean());
        return parts.isEmpty() ? null : parts.size() == 1 ? parts.getFirst() : join.apply(parts);
    }

    private @Nullable Node term(@Nullable Target target) {
        if (++depth > DEPTH_MAX) {
            throw CommandException.limit("ERR a query can be nested at most " + DEPTH_MAX + " deep");
        }
        var _ = in.peekToken();
        Node node;
        if (in.takeHere("-")) {
            node = Optional.ofNullable(term(target)).map(Node.Not::new).orElse(null);
        } else if (in.takeHere("~")) {
            node = Optional.ofNullable(term(target)).map(Node.Maybe::new).orElse(null);
        } else {
            node = in.takeHere("@") ? fieldClause() : primary(target);
            if (takeAttributesStart()) {
                node = tuned(node, attributes());
            }
        }
        depth--;
        return node;
    }

    private @Nullable Node fieldClause() {
        Target target = new Target(new ArrayList<>(), in.position());
        do {
            var _ = in.take("@");
            target.names().add(in.name());
            count(target.names().size() > 1 ? 1 : 0);
        } while (in.take("|"));
        if (!in.take(":")) {
            return counted(clauses.comparison(target));
        }
        if (options.dialect() > 1 || in.peek() == '{' || in.peek() == '[') {
            return term(target);
        }
        return joined(() -> term(target), this::takeAlternativeWord, Node.Or::new);
    }

    private boolean takeAlternativeWord() {
        int start = in.position();
        if (in.take("|") && in.peek() >= 0 && (in.isAtWord() || in.isAtQuote())) {
            return true;
        }
        in.moveTo(start);
        return false;
    }

    private @Nullable Node primary(@Nullable Target target) {
        if (in.takeHere("(")) {
            Node inner = expression(target);
            in.expect(")");
            return inner;
        } else if (target != null && in.takeHere("{")) {
            return counted(clauses.tags(target));
        } else if (target != null && in.takeHere("[")) {
            return counted(clauses.range(target));
        } else if (in.takeHere("ismissing(")) {
            return counted(clauses.missing());
        }
        boolean isOpenBefore = in.takeHere("*");
        if (isOpenBefore && !in.isAtWord() && !in.isAt("$")) {
            if (target != null) {
                throw in.error("Syntax error");
            }
            return counted(new Node.Condition(MatchAllDocsQuery.INSTANCE, 1));
        }
        List<IndexField> fields = target == null
                ? options.texts
                : clauses.resolve(target, Attribute.Type.TEXT).stream()
                        .filter(options.texts::contains)
                        .toList();
        if (isOpenBefore) {
            return word(fields, Spelling.part(Words.fold(in.wordOrParameter()), true, in.takeHere("*")));
        }
        if (options.dialect() == 1 && isAtPlainWord()) {
            return joined(() -> text(fields), this::isAtPlainWord, Node.And::new);
        }
        return text(fields);
    }

    private boolean isAtPlainWord() {
        int start = in.position();
        var _ = in.peekToken();
        int word = in.position();
        boolean isPlain = in.isAtWord() && !in.isAt("ismissing(") && !in.word().isEmpty() && !in.isAt("*");
        in.moveTo(isPlain ? word : start);
        return isPlain;
    }

    private @Nullable Node text(List<IndexField> fields) {
        if (in.isAtQuote()) {
            return phrase(fields, in.quoted());
        } else if (in.isAt("%")) {
            return fuzzy(fields);
        } else if (options.dialect() > 1 && in.isAt("w'") && in.takeHere("w")) {
            return word(fields, new Spelling.Wildcard(Casing.lower(clauses.pattern())));
        }
        boolean isParameter = in.isAt("$");
        Bytes text = in.wordOrParameter();
        if (in.takeHere("*")) {
            return word(fields, new Spelling.Prefix(Words.fold(text)));
        }
        if (text.isEmpty()) {
            return phrase(fields, text);
        }
        List<Node> words = new ArrayList<>();
        for (String word : isParameter ? wordsOf(text) : List.of(Words.fold(text))) {
            if (!isStopWord(word)) {
                words.add(word(
                        fields,
                        options.isVerbatim
                                ? new Spelling.Exact(word)
                                : new Spelling.Stemmed(word, stemmer.stemOf(word))));
            }
        }
        return words.isEmpty() ? null : words.size() == 1 ? words.getFirst() : new Node.And(words);
    }

    private Node fuzzy(List<IndexField> fields) {
        int edits = 0;
        while (edits < EDITS_MAX && in.take("%")) {
            edits++;
        }
        var _ = in.peek();
        String word = Words.fold(in.wordOrParameter());
        in.expect("%".repeat(edits));
        return word(fields, new Spelling.Fuzzy(word, edits));
    }

    private @Nullable Node phrase(List<IndexField> fields, Bytes text) {
        if (text.isEmpty()) {
            FieldClauses.requireEmptyIndexed(fields);
            return word(fields, new Spelling.Exact(""));
        }
        List<String> words = wordsOf(text);
        count(fields.size() + words.size());
        return words.isEmpty() ? null : new Node.Phrase(fields, words);
    }

    private List<String> wordsOf(Bytes text) {
        List<String> found = new ArrayList<>();
        for (Words words = new Words(text); found.size() <= TERMS_MAX && words.next(); ) {
            String word = words.word();
            if (!isStopWord(word)) {
                found.add(word);
            }
        }
        return found;
    }

    private boolean isStopWord(String word) {
        return !options.keepsStopWords && options.fields.stopWords().contains(word);
    }

    private Node word(List<IndexField> fields, Spelling spelling) {
        count(Math.max(1, fields.size()));
        return new Node.Word(fields, spelling);
    }

    private Node counted(Node leaf) {
        count(1);
        return leaf;
    }

    private void count(int more) {
        terms += more;
        if (terms > TERMS_MAX) {
            throw CommandException.limit("ERR a query can have at most " + TERMS_MAX + " terms in all its fields");
        }
    }

    private boolean takeAttributesStart() {
        int start = in.position();
        if (in.take("=>") && in.take("{")) {
            return true;
        }
        in.moveTo(start);
        return false;
    }

    /** Parses the rest of {@code =>{$name: value; ...}}; the names are in lower case. */
    private Map<String, Bytes> attributes() {
        Map<String, Bytes> attributes = new TreeMap<>();
        while (!in.take("}")) {
            in.expect("$");
            String name = Words.fold(in.word());
            in.expect(":");
            attributes.put(name, in.operand());
            if (in.peek() != '}') {
                in.expect(";");
            }
        }
        return attributes;
    }

    private @Nullable Node tuned(@Nullable Node node, Map<String, Bytes> attributes) {
        float weight = 1;
        OptionalLong slop = OptionalLong.empty();
        Optional<Boolean> isInOrder = Optional.empty();
        for (Map.Entry<String, Bytes> attribute : attributes.entrySet()) {
            String name = attribute.getKey();
            SearchArgs value = new SearchArgs(List.of(attribute.getValue()), "an attribute of the query");
            if (name.equals("weight")) {
                weight = (float) value.nextNumber(0, WEIGHT_MAX);
            } else if (name.equals("slop")) {
                slop = OptionalLong.of(value.nextWithin(-1, Integer.MAX_VALUE));
            } else if (name.equals("inorder")) {
                isInOrder = Optional.of(truthOf(value));
            } else if (name.equals("phonetic")) {
                if (truthOf(value)) {
                    throw new CommandException("ERR PHONETIC is not supported");
                }
            } else if (name.equals("yield_distance_as") && node instanceof Node.Near near) {
                yieldAs(attribute.getValue(), near.vector());
            } else if (!VECTOR_HINTS.contains(name) && !name.equals("search_window_size")) {
                throw SearchArgs.error("Invalid attribute ", Bytes.of(name), "");
            }
        }
        return node == null ? null : new Node.Tuned(node, weight, slop, isInOrder);
    }

    private static boolean truthOf(SearchArgs value) {
        boolean isTrue = value.take("TRUE") || value.take("1");
        if (!isTrue && !value.take("FALSE") && !value.take("0")) {
            throw value.bad("Expected true or false");
        }
        return isTrue;
    }

    private void yieldAs(Bytes name, Neighbours vector) {
        if (options.fields.named(name).isPresent() || distances.put(name, vector) != null) {
            throw SearchArgs.error("Property `", name, "` already exists in schema or query");
        }
    }

    /** Parses {@code [KNN count @field $vector options]}, and any attributes after it. */
    private Knn knn() {
        in.expect("[");
        if (!in.takeKeyword("KNN")) {
            throw in.error("Syntax error");
        }
        long count = new SearchArgs(List.of(in.operand()), "KNN").nextCount();
        in.expect("@");
        IndexField field = options.indexed(in.name(), Attribute.Type.VECTOR);
        Neighbours vector = new Neighbours(clauses.snapshot(), field.vectors(), field.vectorOf(clauses.blob()));
        Map<String, Bytes> settings = new TreeMap<>();
        while (!in.take("]")) {
            settings.put(Words.fold(in.word()), in.operand());
        }
        if (takeAttributesStart()) {
            settings.putAll(attributes());
        }
        Bytes name = Bytes.of("__" + field.name() + "_score");
        int beam = field.beam();
        for (Map.Entry<String, Bytes> setting : settings.entrySet()) {
            switch (setting.getKey()) {
                case "as", "yield_distance_as" -> name = setting.getValue();
                case "ef_runtime", "search_window_size" ->
                    beam = (int)
                            new SearchArgs(List.of(setting.getValue()), "EF_RUNTIME").nextWithin(1, Integer.MAX_VALUE);
                default -> {
                    if (!VECTOR_HINTS.contains(setting.getKey())) {
                        throw SearchArgs.error("Invalid option for KNN: ", Bytes.of(setting.getKey()), "");
                    }
                }
            }
        }
        yieldAs(name, vector);
        return new Knn(vector, (int) Math.min(count, Integer.MAX_VALUE), beam);
    }
}
