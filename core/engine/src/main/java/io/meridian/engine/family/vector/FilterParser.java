// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.family.vector.AttributeFilter.Field;
import io.meridian.engine.family.vector.AttributeFilter.Null;
import io.meridian.engine.family.vector.AttributeFilter.Numeric;
import io.meridian.engine.family.vector.AttributeFilter.Operand;
import io.meridian.engine.family.vector.AttributeFilter.Operator;
import io.meridian.engine.family.vector.AttributeFilter.Step;
import io.meridian.engine.family.vector.AttributeFilter.Text;
import io.meridian.engine.family.vector.AttributeFilter.Tuple;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compiles an {@link AttributeFilter} with Dijkstra's shunting-yard algorithm, which needs no recursion. */
final class FilterParser {
    /** Limit (commands): {@code FILTER} expression of {@code VSIM} | {BYTES_MAX} | The command is refused */
    static final int BYTES_MAX = 64 << 10;

    private static final int QUOTED_BYTES_MAX = 64;
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]++(?:\\.[0-9]*+)?(?:[eE][+-]?[0-9]++)?");
    private static final Pattern FIELD = Pattern.compile("\\.[A-Za-z0-9_-]*+");

    /** A symbol comes before those that it starts with. */
    private static final List<Map.Entry<String, Operator>> BINARY = List.of(
            Map.entry("or", Operator.OR),
            Map.entry("||", Operator.OR),
            Map.entry("and", Operator.AND),
            Map.entry("&&", Operator.AND),
            Map.entry("==", Operator.EQUAL),
            Map.entry("!=", Operator.UNEQUAL),
            Map.entry("<=", Operator.AT_MOST),
            Map.entry("<", Operator.LESS),
            Map.entry(">=", Operator.AT_LEAST),
            Map.entry(">", Operator.GREATER),
            Map.entry("in", Operator.IN),
            Map.entry("+", Operator.PLUS),
            Map.entry("-", Operator.MINUS),
            Map.entry("**", Operator.POWER),
            Map.entry("*", Operator.TIMES),
            Map.entry("/", Operator.DIVIDED),
            Map.entry("%", Operator.MODULO));

    private final Bytes source;
    // One character for each byte.
    private final String text;
    private final List<Step> steps = new ArrayList<>();
    // The operators that wait for their right operands. An empty one is an open parenthesis.
    private final Deque<Optional<Operator>> waiting = new ArrayDeque<>();
    private int at;

    private FilterParser(Bytes source) {
        this.source = source;
        this.text = new String(source.array(), source.offset(), source.length(), StandardCharsets.ISO_8859_1);
    }

    static AttributeFilter parse(Bytes source) {
        if (source.length() > BYTES_MAX) {
            throw CommandException.limit("ERR FILTER expression is too long. Limit: " + BYTES_MAX + " bytes");
        }
        FilterParser parser = new FilterParser(source);
        do {
            parser.operand();
        } while (parser.operator());
        parser.emitFrom(0);
        if (parser.at < source.length() || !parser.waiting.isEmpty()) {
            throw parser.syntaxError();
        }
        return new AttributeFilter(parser.steps);
    }

    /** An operand, with the negations and parentheses around it. */
    private void operand() {
        for (boolean isOpen = take("("); isOpen || take("!") || take("not"); isOpen = take("(")) {
            waiting.push(isOpen ? Optional.empty() : Optional.of(Operator.NOT));
        }
        int start = at;
        if (take(FIELD)) {
            steps.add(new Field(source.slice(start + 1, at)));
        } else {
            steps.add(take("[") ? tuple() : scalar());
        }
        while (take(")")) {
            emitFrom(0);
            if (waiting.poll() == null) {
                at--;
                throw syntaxError();
            }
        }
    }

    /** Returns whether a binary operator follows. */
    private boolean operator() {
        for (Map.Entry<String, Operator> symbol : BINARY) {
            if (take(symbol.getKey())) {
                Operator operator = symbol.getValue();
                // Only powers group from the right.
                emitFrom(operator.precedence + (operator == Operator.POWER ? 1 : 0));
                waiting.push(Optional.of(operator));
                return true;
            }
        }
        return false;
    }

    private void emitFrom(int precedence) {
        while (!waiting.isEmpty()
                && waiting.element().filter(top -> top.precedence >= precedence).isPresent()) {
            steps.add(waiting.pop().orElseThrow());
        }
    }

    private Operand tuple() {
        List<Operand> items = new ArrayList<>();
        while (!take("]")) {
            items.add(scalar());
            if (!take(",") && !text.startsWith("]", at)) {
                throw syntaxError();
            }
        }
        return new Tuple(items);
    }

    private Operand scalar() {
        int start = at;
        if (take(NUMBER)) {
            return new Numeric(Double.parseDouble(text.substring(start, at)));
        }
        if (take("\"") || take("'")) {
            return string(start);
        }
        if (take("null")) {
            return new Null();
        }
        if (take("true") || take("false")) {
            return new Numeric(text.startsWith("true", start) ? 1 : 0);
        }
        throw syntaxError();
    }

    /** A backslash makes the next character literal. */
    private Operand string(int quoteAt) {
        ByteWriter content = new ByteWriter(16);
        for (; at < text.length(); at++) {
            if (text.charAt(at) == text.charAt(quoteAt)) {
                at++;
                return new Text(content.toBytes());
            }
            at += text.charAt(at) == '\\' && at + 1 < text.length() ? 1 : 0;
            content.u8(text.charAt(at));
        }
        at = quoteAt;
        throw syntaxError();
    }

    /** Skips white space, and then the symbol if it follows. */
    private boolean take(String symbol) {
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
        boolean follows = text.startsWith(symbol, at);
        at += follows ? symbol.length() : 0;
        return follows;
    }

    private boolean take(Pattern pattern) {
        Matcher next = pattern.matcher(text).region(at, text.length());
        boolean follows = next.lookingAt();
        at = follows ? next.end() : at;
        return follows;
    }

    private CommandException syntaxError() {
        Bytes rest = source.slice(at, Math.min(source.length(), at + QUOTED_BYTES_MAX));
        return new CommandException(
                Errors.quoting("ERR syntax error in FILTER expression near: ", rest, " (at byte " + at + ")"));
    }
}
