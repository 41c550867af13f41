// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Recomputed;
import io.meridian.engine.SipHash;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonParser;
import io.meridian.engine.family.json.document.PackedJson;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses RedisJSON paths.
 *
 * <pre>
 * path    = "$" step*
 * step    = "." name | "." "*" | "."? bracket | ".." (name | "*" | bracket)
 * bracket = "[" ("*" | index ("," index)* | index? ":" index? (":" stride?)? | string ("," string)* | "?" filter) "]"
 * filter  = test (("&&" | "||") test)*                 "&&" binds tighter
 * test    = "!" test | "(" filter ")" | term (operator term)?
 * term    = ("@" | "$") step* | number | string | "true" | "false" | "null"
 * </pre>
 */
public final class PathParser {
    private static final String NAME_SYMBOLS = "-_`~+#%$^/:";
    /** The maximum length of a path. Its parsed form takes many times as much memory. */
    private static final int BYTES_MAX = 1 << 20;
    /** The most heap for a byte of a parsed path. */
    private static final int EXPANSION = 34;
    /** The maximum number of steps. No document is deep enough for a longer path to match. */
    private static final int STEPS_MAX = 256;
    /** The maximum nesting depth of filters and brackets. */
    private static final int DEPTH_MAX = 32;

    private final Bytes path;
    // False while a path is only checked. Lists without a small limit then stay empty.
    private final boolean keepsLists;
    private int at;
    private int depth;

    private PathParser(Bytes path, boolean keepsLists) {
        this.path = path;
        this.keepsLists = keepsLists;
    }

    /** Parses a path, which may keep slices of the text. Rejects invalid paths with RedisJSON's messages. */
    public static JsonPath parse(Bytes text) {
        if (text.length() > BYTES_MAX) {
            throw CommandException.limit("ERR the path takes more than 1 MiB");
        }
        boolean isLegacy =
                text.isEmpty() || text.at(0) != '$' || (text.length() > 1 && text.at(1) != '.' && text.at(1) != '[');
        Bytes path = isLegacy ? toJsonPath(text) : text;
        if (path.length() <= Recomputed.EAGER_BYTES_MAX) {
            return new JsonPath(text, isLegacy, path.length() == 1, new Recomputed<>(() -> stepsOf(path, true)));
        }
        var _ = stepsOf(path, false);
        return new JsonPath(
                text, isLegacy, false, Recomputed.lazy((long) EXPANSION * path.length(), () -> stepsOf(path, true)));
    }

    private static List<JsonPath.Step> stepsOf(Bytes path, boolean keepsLists) {
        PathParser parser = new PathParser(path, keepsLists);
        parser.at = 1;
        List<JsonPath.Step> steps = parser.steps(false);
        if (parser.at < path.length()) {
            throw parser.expected("'.' or '['");
        }
        return steps;
    }

    private static Bytes toJsonPath(Bytes legacy) {
        if (legacy.length() == 1 && legacy.at(0) == '.') {
            return Bytes.of("$");
        }
        ByteWriter path = new ByteWriter(legacy.length() + 2);
        path.u8('$');
        if (legacy.isEmpty() || legacy.at(0) != '.') {
            path.u8('.');
        }
        path.raw(legacy.array(), legacy.offset(), legacy.length());
        return path.toBytes();
    }

    /** @param maybeBare whether the first step may be a name without a dot, as in the filter operand {@code @price} */
    private List<JsonPath.Step> steps(boolean maybeBare) {
        List<JsonPath.Step> steps = new ArrayList<>();
        if (maybeBare && isNameNext()) {
            steps.add(name());
        }
        while (true) {
            if (steps.size() > STEPS_MAX) {
                throw CommandException.limit("ERR the path has more than " + STEPS_MAX + " steps");
            }
            if (accept("..")) {
                steps.add(new JsonPath.Descent());
                steps.add(step("a name, '*' or '['"));
            } else if (accept(".")) {
                steps.add(step("a name, '*' or '['"));
            } else if (isNext('[')) {
                steps.add(bracket());
            } else {
                return List.copyOf(steps);
            }
        }
    }

    private JsonPath.Step step(String expected) {
        if (isNext('[')) {
            return bracket();
        }
        if (accept("*")) {
            return new JsonPath.Children();
        }
        if (!isNameNext()) {
            throw expected(expected);
        }
        return name();
    }

    private boolean isNameNext() {
        skipSpaces();
        return at < path.length() && isInName(path.at(at));
    }

    private static boolean isInName(byte b) {
        // Most names end at a dot, so test for it before searching the allowed symbols.
        return (b >= '0' && b <= '9')
                || (b >= 'a' && b <= 'z')
                || (b >= 'A' && b <= 'Z')
                || (b != '.' && NAME_SYMBOLS.indexOf(b) >= 0);
    }

    private JsonPath.Step name() {
        int from = at;
        while (at < path.length() && isInName(path.at(at))) {
            at++;
        }
        return new JsonPath.Names(List.of(path.slice(from, at)));
    }

    private JsonPath.Step bracket() {
        enter();
        at++;
        JsonPath.Step step;
        if (accept("*")) {
            step = new JsonPath.Children();
        } else if (accept("?")) {
            step = new JsonPath.Matching(filter());
        } else if (isNext('"') || isNext('\'')) {
            List<Bytes> names = new ArrayList<>();
            do {
                keep(names, string());
            } while (accept(","));
            step = new JsonPath.Names(List.copyOf(names));
        } else {
            step = indexes();
        }
        if (!accept("]")) {
            throw expected("']'");
        }
        depth--;
        return step;
    }

    private JsonPath.Step indexes() {
        long first = isNext(':') ? 0 : index();
        if (accept(":")) {
            long to = isNext(':') || isNext(']') ? Long.MAX_VALUE : index();
            long stride = accept(":") && !isNext(']') ? stride() : 1;
            return new JsonPath.Slice(first, to, stride);
        }
        List<Long> indexes = new ArrayList<>(List.of(first));
        while (accept(",")) {
            keep(indexes, index());
        }
        return new JsonPath.Indexes(List.copyOf(indexes));
    }

    private long stride() {
        long stride = index();
        if (stride <= 0) {
            throw expected("a number above 0");
        }
        return stride;
    }

    /** Parses an index, saturating at the 64-bit range. */
    private long index() {
        boolean isNegative = accept("-");
        if (!isNegative) {
            skipSpaces();
        }
        int from = at;
        long index = 0;
        for (; at < path.length() && path.at(at) >= '0' && path.at(at) <= '9'; at++) {
            int digit = path.at(at) - '0';
            index = index > (Long.MAX_VALUE - digit) / 10 ? Long.MAX_VALUE : index * 10 + digit;
        }
        if (at == from || (path.at(from) == '0' && at > from + 1)) {
            at = from;
            throw expected("'*', '?', a string or a number");
        }
        return isNegative ? -index : index;
    }

    private Bytes string() {
        skipSpaces();
        if (at == path.length()) {
            throw expected("a string");
        }
        byte quote = path.at(at++);
        ByteWriter text = new ByteWriter(16);
        while (at < path.length() && path.at(at) != quote) {
            if (path.at(at) == '\\') {
                at++;
                if (at == path.length() || (path.at(at) != '\\' && path.at(at) != quote)) {
                    throw expected("'\\' or a quote behind '\\'");
                }
            }
            text.u8(path.at(at++));
        }
        if (at == path.length()) {
            throw expected("the end of a string");
        }
        at++;
        return Bytes.of(text.toArray());
    }

    private Filter filter() {
        List<Filter> any = new ArrayList<>();
        do {
            List<Filter> all = new ArrayList<>();
            do {
                keep(all, test());
            } while (accept("&&"));
            keep(any, all.size() == 1 ? all.getFirst() : new Filter.AllOf(List.copyOf(all)));
        } while (accept("||"));
        return any.size() == 1 ? any.getFirst() : new Filter.AnyOf(List.copyOf(any));
    }

    private Filter test() {
        enter();
        Filter test;
        if (accept("!")) {
            test = new Filter.Not(test());
        } else if (accept("(")) {
            test = filter();
            if (!accept(")")) {
                throw expected("')'");
            }
        } else {
            test = comparison();
        }
        depth--;
        return test;
    }

    private Filter comparison() {
        Filter.Term left = term();
        for (Filter.Operator operator : Filter.Operator.values()) {
            if (accept(operator.symbol())) {
                return new Filter.Compares(left, operator, term());
            }
        }
        return new Filter.Exists(left);
    }

    private Filter.Term term() {
        boolean isRoot = isNext('$');
        if (isRoot || isNext('@')) {
            at++;
            return new Filter.PathTerm(isRoot, steps(true));
        }
        if (isNext('"') || isNext('\'')) {
            return new Filter.Literal(PackedJson.of(string()));
        }
        if (accept("true")) {
            return new Filter.Literal(PackedJson.TRUE);
        }
        if (accept("false")) {
            return new Filter.Literal(PackedJson.FALSE);
        }
        if (accept("null")) {
            return new Filter.Literal(PackedJson.NULL);
        }
        return new Filter.Literal(number());
    }

    private Json number() {
        int from = at;
        while (at < path.length() && "+-.0123456789eE".indexOf(path.at(at)) >= 0) {
            at++;
        }
        try {
            return JsonParser.parse(path.slice(from, at), SipHash.seeded(0)).value();
        } catch (CommandException invalid) {
            at = from;
            throw expected("'@', '$' or a value");
        }
    }

    private <T> void keep(List<T> list, T item) {
        if (keepsLists) {
            list.add(item);
        }
    }

    private void enter() {
        if (++depth > DEPTH_MAX) {
            throw CommandException.limit("ERR the path has more than " + DEPTH_MAX + " brackets inside of each other");
        }
    }

    private void skipSpaces() {
        while (at < path.length() && path.at(at) == ' ') {
            at++;
        }
    }

    private boolean isNext(char symbol) {
        skipSpaces();
        return at < path.length() && path.at(at) == symbol;
    }

    private boolean accept(String symbols) {
        skipSpaces();
        if (symbols.length() > path.length() - at) {
            return false;
        }
        for (int i = 0; i < symbols.length(); i++) {
            if (path.at(at + i) != symbols.charAt(i)) {
                return false;
            }
        }
        at += symbols.length();
        return true;
    }

    private CommandException expected(String what) {
        return new CommandException("Error occurred on position " + at + ", expected " + what);
    }
}
