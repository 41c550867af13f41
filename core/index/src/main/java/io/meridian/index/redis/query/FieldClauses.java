// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.query;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.search.Attribute;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.index.redis.document.IndexField;
import io.meridian.index.redis.document.Words;
import io.meridian.index.search.Neighbours;
import io.meridian.index.search.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.TermQuery;

/** Parses what follows the name of a field that is not text: tags, ranges, comparisons and vectors. */
record FieldClauses(QueryText in, QueryOptions options, Snapshot snapshot) {
    /** Limit (search): Tags in one pair of braces | {TAGS_MAX} | Refused */
    private static final int TAGS_MAX = 100_000;

    /** A tag as a string and as a term. */
    private static final int TAG_BYTES = 160;

    private static final int TAG_CHAR_BYTES = 4;
    private static final int CIRCLE_OPERANDS = 4;
    private static final Bytes LOWEST = Bytes.of("-inf");
    private static final Bytes HIGHEST = Bytes.of("inf");

    /**
     * The fields that a clause names.
     *
     * @param at the position of the first name
     */
    record Target(List<Bytes> names, int at) {}

    /** The named fields. One that is unknown or has another type is an error, except in dialect 1. */
    List<IndexField> resolve(Target target, Attribute.Type type) {
        List<IndexField> fields = new ArrayList<>();
        for (Bytes name : target.names) {
            IndexField field = options.fields.named(name).orElse(null);
            if (field != null && field.type() == type && !field.has(Attribute.Option.NOINDEX)) {
                fields.add(field);
            } else if (options.dialect() > 1) {
                in.moveTo(target.at);
                throw in.error(field == null ? "Unknown field" : "Expected an indexed " + type + " field");
            }
        }
        return fields;
    }

    private Node inAny(Target target, Attribute.Type type, Function<IndexField, Node> clause) {
        List<Node> parts = resolve(target, type).stream().map(clause).toList();
        return parts.size() == 1 ? parts.getFirst() : new Node.Or(parts);
    }

    /** Parses the rest of {@code {a | b*}}. */
    Node tags(Target target) {
        List<Function<IndexField, Spelling>> tags = new ArrayList<>();
        do {
            if (tags.size() == TAGS_MAX) {
                throw CommandException.limit("ERR a list can have at most " + TAGS_MAX + " tags");
            }
            tags.add(tag());
        } while (in.take("|"));
        in.expect("}");
        return inAny(
                target,
                Attribute.Type.TAG,
                field -> new Node.Tags(
                        field, tags.stream().map(tag -> tag.apply(field)).toList()));
    }

    private Function<IndexField, Spelling> tag() {
        var _ = in.peek();
        if (in.isAt("w'") && in.takeHere("w")) {
            String pattern = pattern();
            return field -> new Spelling.Wildcard(folded(field, pattern));
        }
        boolean isOpenBefore = in.takeHere("*");
        Bytes tag;
        if (in.isAtQuote()) {
            tag = Words.unescaped(in.quoted());
        } else if (in.isAt("$")) {
            tag = in.wordOrParameter();
        } else {
            tag = Words.unescaped(in.until("|{}*"));
            if (tag.isEmpty()) {
                throw in.error("Syntax error");
            }
        }
        boolean isOpenAfter = in.takeHere("*");
        return field -> {
            if (tag.isEmpty()) {
                requireEmptyIndexed(List.of(field));
            }
            return Spelling.part(folded(field, tag.toString().strip()), isOpenBefore, isOpenAfter);
        };
    }

    /** Each named field gets its own copy of each tag. */
    private String folded(IndexField field, String tag) {
        snapshot.budget().charge(TAG_BYTES + (long) TAG_CHAR_BYTES * tag.length());
        return field.folded(tag);
    }

    /** Consumes the quoted part of {@code w'a?c*'}, which may be a parameter. */
    String pattern() {
        Bytes pattern = in.quoted();
        boolean isParameter = pattern.startsWith(Bytes.of("$"));
        return (isParameter ? in.parameter(pattern.slice(1, pattern.length())) : pattern).toString();
    }

    static void requireEmptyIndexed(List<IndexField> fields) {
        if (fields.stream().noneMatch(field -> field.has(Attribute.Option.INDEXEMPTY))) {
            throw new CommandException(
                    "Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
        }
    }

    /** Parses the rest of a range of numbers, a circle or a range of vectors. */
    Node range(Target target) {
        if (in.takeKeyword("VECTOR_RANGE")) {
            double radius = Ranges.numberOf(in.operand());
            Bytes blob = blob();
            in.expect("]");
            return inAny(
                    target,
                    Attribute.Type.VECTOR,
                    field -> new Node.Near(new Neighbours(snapshot, field.vectors(), field.vectorOf(blob)), radius));
        }
        List<Bytes> operands = new ArrayList<>();
        do {
            operands.add(in.take("(") ? open(in.operand()) : in.operand());
            var _ = in.take(",");
        } while (in.peek() != ']' && operands.size() < CIRCLE_OPERANDS);
        if (operands.size() == CIRCLE_OPERANDS - 1) {
            throw in.error("Syntax error");
        }
        in.expect("]");
        return operands.size() == CIRCLE_OPERANDS
                ? inAny(target, Attribute.Type.GEO, field -> new Node.Condition(Ranges.around(field, operands), 0))
                : between(target, operands.getFirst(), operands.getLast());
    }

    /** Consumes the parameter that has a vector. */
    Bytes blob() {
        in.expect("$");
        return in.parameter(in.word());
    }

    private static Bytes open(Bytes bound) {
        return Bytes.of("(" + bound);
    }

    private Node between(Target target, Bytes min, Bytes max) {
        return inAny(target, Attribute.Type.NUMERIC, field -> new Node.Condition(Ranges.between(field, min, max), 0));
    }

    /** Parses an operator and a number. */
    Node comparison(Target target) {
        if (in.take(">=")) {
            return between(target, in.operand(), HIGHEST);
        } else if (in.take(">")) {
            return between(target, open(in.operand()), HIGHEST);
        } else if (in.take("<=")) {
            return between(target, LOWEST, in.operand());
        } else if (in.take("<")) {
            return between(target, LOWEST, open(in.operand()));
        }
        boolean isNegated = in.take("!=");
        if (!isNegated) {
            in.expect("==");
        }
        Bytes number = in.operand();
        Node equal = between(target, number, number);
        return isNegated ? new Node.Not(equal) : equal;
    }

    /** Parses the rest of {@code ismissing(@field)}. */
    Node missing() {
        in.expect("@");
        Bytes name = in.name();
        in.expect(")");
        IndexField field = options.fields
                .named(name)
                .filter(found -> found.has(Attribute.Option.INDEXMISSING))
                .orElseThrow(() ->
                        SearchArgs.error("'ismissing' requires field '", name, "' to be defined with 'INDEXMISSING'"));
        return new Node.Condition(new TermQuery(new Term(IndexField.MISSING, field.key())), 0);
    }
}
