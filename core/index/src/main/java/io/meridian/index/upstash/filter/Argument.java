// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.filter;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.family.json.document.Json;
import io.meridian.index.document.Content;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.upstash.field.IndexedField;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A part of a JSON argument, which names its position in errors.
 *
 * @param name its name or index in its parent
 */
public record Argument(Json json, Bytes name, @Nullable Argument parent) {
    /** Limit (search): A filter, or the aggregations, of {@code SEARCH.*} | {BYTES_MAX} | Refused */
    private static final int BYTES_MAX = 1 << 20;

    /** Limit (search): Nesting of the JSON arguments of {@code SEARCH.*} | {DEPTH_MAX} | Refused */
    private static final int DEPTH_MAX = 40;

    /** A value as JSON, as an argument, and in the query that is built from it. */
    private static final int VALUE_BYTES = 256;

    /** Parses an argument of a running query, and charges for each value that it may have. */
    public static Argument parse(Bytes text, String name, QueryBudget budget) {
        checkLength(text, name);
        long values = 1;
        for (int i = 0; i < text.length(); i++) {
            values += text.at(i) == ',' || text.at(i) == '[' || text.at(i) == '{' ? 1 : 0;
        }
        budget.charge(values * VALUE_BYTES);
        return parse(text, name);
    }

    private static void checkLength(Bytes text, String name) {
        if (text.length() > BYTES_MAX) {
            throw CommandException.limit("ERR the " + name + " may have at most " + BYTES_MAX + " bytes");
        }
    }

    static Argument parse(Bytes text, String name) {
        checkLength(text, name);
        try {
            return new Argument(new Content(text).json().root(), Bytes.of(name), null);
        } catch (CommandException invalid) {
            throw new CommandException(
                    "ERR invalid JSON in the " + name + ": " + invalid.reply().line());
        }
    }

    /** The error for a problem with this part. */
    public CommandException refusal(String problem) {
        return new CommandException(Errors.quoting("ERR ", Bytes.of(problem + " at " + position()), ""));
    }

    private String position() {
        return parent == null ? key() : parent.position() + "." + key();
    }

    private int depth() {
        return parent == null ? 1 : parent.depth() + 1;
    }

    /** Its name as text. */
    public String key() {
        return name.toString();
    }

    public boolean is(Json.Kind kind) {
        return json.kind() == kind;
    }

    /** The members of an object. */
    public List<Argument> members() {
        return children(Json.Kind.OBJECT, "expected an object");
    }

    /** The elements of an array that is not empty. */
    public List<Argument> elements() {
        String problem = "expected a non-empty array";
        if (json.size() == 0) {
            throw refusal(problem);
        }
        return children(Json.Kind.ARRAY, problem);
    }

    private List<Argument> children(Json.Kind kind, String problem) {
        if (!is(kind)) {
            throw refusal(problem);
        }
        if (depth() > DEPTH_MAX) {
            throw refusal("more than " + DEPTH_MAX + " levels of nesting");
        }
        List<Argument> children = new ArrayList<>();
        json.forEachChild((key, child) ->
                children.add(new Argument(child, key == null ? Numbers.format(children.size()) : key, this)));
        return children;
    }

    /** Throws unless this is an object with no other members than these. */
    public Argument allowing(String... keys) {
        for (Argument member : members()) {
            if (!List.of(keys).contains(member.key())) {
                throw member.refusal("unknown option");
            }
        }
        return this;
    }

    public Optional<Argument> find(String key) {
        return Optional.ofNullable(json.member(Bytes.of(key)))
                .map(member -> new Argument(member.value(), Bytes.of(key), this));
    }

    public Argument require(String key) {
        return find(key).orElseThrow(() -> refusal("'" + key + "' is missing"));
    }

    public Bytes bytes() {
        if (!is(Json.Kind.STRING)) {
            throw refusal("incompatible type: expected a string");
        }
        return json.scalar().text();
    }

    public String text() {
        return bytes().toString();
    }

    public double number() {
        if (!json.kind().isNumeric()) {
            throw refusal("incompatible type: expected a number");
        }
        return json.scalar().number();
    }

    /** An optional member that is a number. */
    public double number(String key, double otherwise) {
        return find(key).map(Argument::number).orElse(otherwise);
    }

    /** An optional member that is an integer in a range. */
    public int integer(String key, int min, int max, int otherwise) {
        double number = number(key, otherwise);
        if (number < min || number > max || number != Math.rint(number)) {
            throw refusal("'" + key + "' must be an integer from " + min + " to " + max);
        }
        return (int) number;
    }

    /** An optional member that is a boolean. */
    public boolean flag(String key, boolean otherwise) {
        Optional<Argument> member = find(key);
        if (member.isPresent() && !member.get().is(Json.Kind.BOOLEAN)) {
            throw member.get().refusal("incompatible type: expected true or false");
        }
        return member.map(found -> found.json.scalar().booleanValue()).orElse(otherwise);
    }

    /** This as a value of a field, or the error for its type. */
    public Bytes valueOf(IndexedField field) {
        Bytes value = field.valueOf(json);
        if (value == null) {
            throw refusal("incompatible type: expected "
                    + switch (field.type()) {
                        case DATE -> "an RFC 3339 date";
                        case FACET -> "a path that starts with /";
                        default -> "a value of the type " + field.type();
                    });
        }
        return value;
    }
}
