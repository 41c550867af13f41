// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.testkit.Sources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The lines of heap-ledger.txt, which says how each {@link DeclaredLimit} of bytes counts in a node's heap. */
final class HeapLedger {
    private static final Pattern BYTE_LIMIT = Pattern.compile("BYTES|bytes|heap|memory|budget|\\b[KMG]i?B\\b");
    private static final Pattern NAME = Pattern.compile("(\\w+\\.)?[A-Z_]*BYTES[A-Z_]*");
    private static final Pattern CONSTANT = Pattern.compile("(?:long|int|Threshold) ([A-Z_]*BYTES[A-Z_]*_MAX) =");
    private static final long UNDECLARED_BYTES_MIN = 1 << 20;
    private static final Pattern LINE = Pattern.compile("(\\w+): (.+?) = (.+)");
    private static final Pattern CLASS = Pattern.compile("keys|elsewhere|(budget|reserve|peak|rare|within) .+");

    /** The multipliers that the operator or the machine chooses, for three nodes with two cores each. */
    private static final Map<String, Long> SMALLEST_CLUSTER = Map.of(
            "peers", 2L,
            // A region's group and the metadata group.
            "groups", 2L,
            "cores", 2L,
            "loops", 2L,
            // The threads for long reads.
            "readers", 3L,
            // The event loops, the appliers, and the threads for long reads. Further threads run only searches.
            "threads", 7L,
            // Monitors and samples of the console, and recordings of HOTKEYS.
            "tasks", 16L,
            // Connections that fill a buffer for which ClientBuffers does not account.
            "stalled", 1_000L);

    /** @param subject the start of the limit's subject */
    record Line(String type, String subject, List<String> classes) {
        String key() {
            return type + ": " + subject;
        }

        boolean describes(DeclaredLimit limit) {
            return typeOf(limit).equals(type) && limit.subject().startsWith(subject);
        }

        /** What follows a word in the line's classes. */
        List<String> after(String word) {
            return classes.stream()
                    .filter(each -> each.startsWith(word + " "))
                    .map(each -> each.substring(word.length() + 1))
                    .toList();
        }
    }

    private final List<Line> lines;
    private final List<DeclaredLimit> limits;
    private final LimitValues values;

    HeapLedger(String text, List<DeclaredLimit> declared, LimitValues values) {
        this.lines = text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(HeapLedger::parse)
                .toList();
        this.limits = declared.stream()
                .filter(limit -> !limit.section().startsWith("edge-"))
                .filter(limit -> BYTE_LIMIT.matcher(limit.limit()).find())
                .toList();
        this.values = values;
    }

    private static Line parse(String line) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            throw new AssertionError("expected 'Class: start of the subject = class', but found: " + line);
        }
        return new Line(parts.group(1), parts.group(2), List.of(parts.group(3).split("; ", -1)));
    }

    private static String typeOf(DeclaredLimit limit) {
        return limit.source().getFileName().toString().replace(".java", "");
    }

    /** The large constants of a node that bound bytes and that no declaration names, each as a limit of its own. */
    static Stream<DeclaredLimit> undeclared(List<Path> sources, List<DeclaredLimit> declared, LimitValues values) {
        Set<String> named = new HashSet<>();
        for (DeclaredLimit limit : declared) {
            NAME.matcher(String.join(" ", limit.cells()))
                    .results()
                    .forEach(name ->
                            named.add(name.group(1) == null ? typeOf(limit) + "." + name.group() : name.group()));
        }
        return sources.stream()
                .filter(source -> !source.toString().contains("/io/meridian/edge/"))
                .flatMap(source -> CONSTANT.matcher(Sources.read(source))
                        .results()
                        .map(name -> new DeclaredLimit(source, "", name.group(1), name.group(1), "")))
                .filter(limit -> !named.contains(typeOf(limit) + "." + limit.subject()))
                .filter(limit -> values.amount(limit.source(), limit.subject()) >= UNDECLARED_BYTES_MIN);
    }

    List<Line> lines() {
        return lines;
    }

    /** What is missing or wrong in the ledger. */
    List<String> faults() {
        List<String> faults = new ArrayList<>();
        for (DeclaredLimit limit : limits) {
            if (lines.stream()
                    .noneMatch(line -> line.describes(limit) && limitsOf(line).contains(limit))) {
                faults.add("unclassified: " + typeOf(limit) + ": " + limit.subject());
            }
        }
        for (Line line : lines) {
            long count = limitsOf(line).size();
            if (count != 1) {
                faults.add("describes " + count + " limits: " + line.key());
            }
            if (!line.classes().stream().allMatch(CLASS.asMatchPredicate())) {
                faults.add("unknown class: " + line.key());
            }
            if (!isBounded(line, lines.size())) {
                faults.add("within no limit, or within itself: " + line.key());
            }
            line.after("budget").forEach(Use::valueOf);
        }
        return faults;
    }

    /** A line that has a limit's whole subject describes no other, whose subject is longer. */
    private List<DeclaredLimit> limitsOf(Line line) {
        List<DeclaredLimit> all = limits.stream().filter(line::describes).toList();
        List<DeclaredLimit> exact = all.stream()
                .filter(limit -> limit.subject().equals(line.subject()))
                .toList();
        return exact.isEmpty() ? all : exact;
    }

    private boolean isBounded(Line line, int steps) {
        return steps > 0
                && line.after("within").stream()
                        .allMatch(key -> lines.stream()
                                .anyMatch(other -> other.key().equals(key) && isBounded(other, steps - 1)));
    }

    /**
     * Adds up the expressions of one class, for a node with these settings.
     *
     * @param word {@code reserve}, {@code peak} or {@code rare}
     */
    long sum(String word, long heapBytes, long keyBytes, Limits settings) {
        Map<String, Long> names = new HashMap<>(SMALLEST_CLUSTER);
        names.put("heap", heapBytes);
        names.put("keys", keyBytes);
        names.put("budget", new NodeBudget(heapBytes, keyBytes, 1).grantedBytesMax());
        names.put("body", (long) settings.httpBodyBytes(heapBytes, 1));
        names.put("request", (long) settings.requestBytes());
        names.put("reply", (long) settings.replyBytes());
        names.put("connections", (long) settings.connections());
        return lines.stream()
                .flatMapToLong(line -> line.after(word).stream().mapToLong(each -> evaluate(line, each, names)))
                .sum();
    }

    /** Evaluates from left to right. The operator {@code min} takes the smaller operand. */
    private long evaluate(Line line, String expression, Map<String, Long> names) {
        DeclaredLimit limit = limitsOf(line).getFirst();
        String[] words = ("+ " + expression).split(" ", -1);
        long result = 0;
        for (int i = 0; i < words.length; i += 2) {
            Long named = names.get(words[i + 1]);
            long operand = named == null ? values.amount(limit.source(), words[i + 1]) : named;
            result = switch (words[i]) {
                case "+" -> result + operand;
                case "-" -> result - operand;
                case "*" -> result * operand;
                case "/" -> result / operand;
                case "min" -> Math.min(result, operand);
                case "max" -> Math.max(result, operand);
                default -> throw new AssertionError("unknown operator in: " + expression);
            };
        }
        return result;
    }
}
