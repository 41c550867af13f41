// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.aggregation;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.family.upstashsearch.SearchSchema;
import io.meridian.index.search.Hit;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.upstash.field.IndexedField;
import io.meridian.index.upstash.field.Sortable;
import io.meridian.index.upstash.filter.Argument;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** An operator's field and options. */
record Operand(IndexedField field, Argument options, QueryBudget budget, ReplyMaps maps) {
    /** Throws unless the field has a suitable type, and the operator has no other options than these. */
    Operand require(Predicate<SearchSchema.Type> isSuitable, String... known) {
        if (!field.hasColumn()) {
            throw options.refusal("the operator needs the field '" + field.name() + "' to be FAST");
        }
        if (!isSuitable.test(field.type())) {
            throw options.refusal(
                    "the operator cannot be used with field '" + field.name() + "' of type " + field.type());
        }
        var _ = options.allowing(
                Stream.concat(Stream.of("field"), Stream.of(known)).toArray(String[]::new));
        return this;
    }

    static boolean isQuantity(SearchSchema.Type type) {
        return type.isNumber() || type == SearchSchema.Type.DATE;
    }

    static boolean isTerm(SearchSchema.Type type) {
        return type.isFixed() || type == SearchSchema.Type.KEYWORD;
    }

    /** Reads a document's values, or else the option "missing". */
    Function<Hit, List<Bytes>> values() {
        List<Bytes> missing =
                options.find("missing").map(value -> List.of(valueOf(value))).orElse(List.of());
        return hit -> {
            List<Bytes> values = field.column(hit);
            return values.isEmpty() ? missing : values;
        };
    }

    /** A value as it is in a document or, for dates and booleans, as it is in a reply. */
    Bytes valueOf(Argument value) {
        if (value.json().kind().isNumeric()
                && (field.type() == SearchSchema.Type.DATE || field.type() == SearchSchema.Type.BOOL)) {
            return Sortable.toBytes(Math.round(value.number() * (field.type() == SearchSchema.Type.DATE ? 1_000 : 1)));
        }
        return value.valueOf(field);
    }

    /** Like {@link #values}, as numbers. Then "missing" may be any number. */
    Function<Hit, double[]> numbers() {
        double[] missing =
                options.find("missing").stream().mapToDouble(this::numberOf).toArray();
        return hit -> {
            List<Bytes> values = field.column(hit);
            double[] numbers = new double[values.size()];
            Arrays.setAll(numbers, i -> field.numberOf(values.get(i)));
            return values.isEmpty() ? missing : numbers;
        };
    }

    double numberOf(Argument value) {
        return value.json().kind().isNumeric() ? value.number() : field.numberOf(value.valueOf(field));
    }

    /** A number as text, which for a date is RFC 3339. */
    String textOf(double number) {
        return field.type() == SearchSchema.Type.DATE
                ? Instant.ofEpochMilli((long) Math.floor(number)).toString()
                : Numbers.format(number);
    }

    /** The option "order" as its only key, and whether that ascends. */
    Map.Entry<String, Boolean> order() {
        Argument order = options.find("order").orElse(null);
        if (order == null) {
            return Map.entry("count", false);
        }
        List<Argument> members = order.members();
        if (members.size() != 1
                || !List.of("asc", "desc").contains(members.getFirst().text())) {
            throw order.refusal("expected one key with \"asc\" or \"desc\"");
        }
        return Map.entry(members.getFirst().key(), members.getFirst().text().equals("asc"));
    }
}
