// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import io.meridian.engine.Casing;
import io.meridian.engine.family.server.Argument.Flag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a command's syntax, in the notation that the header of command-syntax.txt describes. */
final class SyntaxParser {
    private static final Pattern WORD = Pattern.compile("\\.{3}|'[^']+'|[\\w:#-]+|\\S");
    private static final Pattern TOKEN = Pattern.compile("[A-Z][A-Z0-9-]*|'[^']+'");
    private static final Pattern VALUE = Pattern.compile("([a-z][a-z0-9-]*)(?::([a-z]+))?(?:#(\\d))?");
    private static final String END = "";
    private static final List<String> SEQUENCE_ENDS = List.of("|", ")", "]", END);

    private final String syntax;
    private final Deque<String> words = new ArrayDeque<>();

    private SyntaxParser(String syntax) {
        this.syntax = syntax;
        WORD.matcher(syntax).results().map(MatchResult::group).forEach(words::add);
    }

    /** Throws {@link IllegalArgumentException} if the syntax is malformed. */
    static List<Argument> parse(String syntax) {
        SyntaxParser parser = new SyntaxParser(syntax);
        List<Argument> arguments = syntax.isEmpty() ? List.of() : parser.sequence();
        if (!parser.words.isEmpty()) {
            throw parser.expected("the end");
        }
        return arguments;
    }

    private List<Argument> sequence() {
        List<Argument> arguments = new ArrayList<>();
        do {
            arguments.add(argument());
        } while (!SEQUENCE_ENDS.contains(peek()));
        return uniquelyNamed(arguments);
    }

    private Argument argument() {
        if (!TOKEN.matcher(peek()).matches()) {
            Argument argument = take("[") ? group("]").with(Flag.OPTIONAL) : valueOrGroup();
            if (!take("...")) {
                return argument;
            }
            Argument repeated = argument.with(Flag.MULTIPLE);
            return argument.token().isEmpty() ? repeated : repeated.with(Flag.MULTIPLE_TOKEN);
        }
        String token = words.remove().replace("'", "");
        if (!peek().equals("(") && !VALUE.matcher(peek()).matches()) {
            return Argument.pureToken(token);
        }
        Argument argument = valueOrGroup().withToken(token);
        Argument named = argument.isGroup() ? argument.withName(Casing.lower(token)) : argument;
        return take("...") ? named.with(Flag.MULTIPLE) : named;
    }

    private Argument valueOrGroup() {
        if (take("(")) {
            return group(")");
        }
        Matcher value = VALUE.matcher(peek());
        if (!value.matches()) {
            throw expected("an argument");
        }
        String name = value.group(1);
        String stated = value.group(2);
        String keySpec = value.group(3);
        Argument.Type type = stated == null ? impliedType(name, keySpec != null) : typeNamed(stated);
        words.remove();
        int impliedIndex = type == Argument.Type.KEY ? 0 : Argument.NO_KEY_SPEC;
        return Argument.value(name, type, keySpec == null ? impliedIndex : Integer.parseInt(keySpec));
    }

    private Argument.Type typeNamed(String name) {
        return switch (name) {
            case "string" -> Argument.Type.STRING;
            case "int" -> Argument.Type.INTEGER;
            case "double" -> Argument.Type.DOUBLE;
            case "time" -> Argument.Type.UNIX_TIME;
            case "pattern" -> Argument.Type.PATTERN;
            default -> throw expected("a known type");
        };
    }

    private static Argument.Type impliedType(String name, boolean hasKeySpec) {
        if (hasKeySpec || name.equals("key")) {
            return Argument.Type.KEY;
        }
        return name.equals("pattern") ? Argument.Type.PATTERN : Argument.Type.STRING;
    }

    /** What follows an opening bracket. Brackets around a single argument add no level. */
    private Argument group(String closing) {
        String label = peek().endsWith(":") ? words.remove().replace(":", "") : "";
        List<Argument> alternatives = new ArrayList<>();
        do {
            alternatives.add(joined(Argument.Type.BLOCK, sequence()));
        } while (take("|"));
        if (!take(closing)) {
            throw expected(closing);
        }
        Argument group = joined(Argument.Type.ONEOF, uniquelyNamed(alternatives));
        return label.isEmpty() ? group : group.withName(label);
    }

    private static Argument joined(Argument.Type type, List<Argument> members) {
        Argument first = members.getFirst();
        return members.size() == 1 ? first : Argument.group(first.name() + "-" + type.text(), type, members);
    }

    private static List<Argument> uniquelyNamed(List<Argument> siblings) {
        Map<String, Integer> uses = new TreeMap<>();
        List<Argument> named = new ArrayList<>();
        for (Argument argument : siblings) {
            int use = uses.merge(argument.name(), 1, Integer::sum);
            named.add(use == 1 ? argument : argument.withName(argument.name() + "-" + use));
        }
        return List.copyOf(named);
    }

    private String peek() {
        return words.isEmpty() ? END : words.element();
    }

    private boolean take(String word) {
        boolean isNext = peek().equals(word);
        if (isNext) {
            words.remove();
        }
        return isNext;
    }

    private IllegalArgumentException expected(String what) {
        return new IllegalArgumentException("expected " + what + " at '" + peek() + "' in the syntax: " + syntax);
    }
}
