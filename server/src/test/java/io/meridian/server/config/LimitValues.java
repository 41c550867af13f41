// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.engine.Threshold;
import io.meridian.server.config.schema.Setting;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces the braces in a {@link DeclaredLimit} with values from the compiled product.
 *
 * <ul>
 *   <li>{@code {BYTES_MAX}} is a constant of the same class, and {@code {Slabs.SLABS_MAX}} one of another. A library's
 *       class needs its package. A {@link Threshold} stands for its standard value.
 *   <li>The unit is the first of {@code BYTES}, {@code NANOS}, {@code MILLIS} and {@code SECONDS} in the constant's
 *       name, unless it is a {@link Duration}. {@code {MEMORY_MAX:bytes}} supplies a missing one.
 *   <li>{@code {STALL_MILLIS * 2}} has the unit of its left operand. The operators are {@code +}, {@code *} and
 *       {@code /}.
 *   <li>{@code {limits.key-bytes}} is a setting, which appears with its default. A star stands for a part in angle
 *       brackets.
 * </ul>
 */
final class LimitValues {
    private static final Pattern BRACES = Pattern.compile("\\{([^{}]+)}");
    private static final Pattern EXPRESSION = Pattern.compile("([\\w.]+)(?: ([+*/]) ([\\w.]+))?(:bytes)?");
    private static final Pattern SETTING = Pattern.compile("[a-z0-9*.-]+");

    private static final List<Step> SIZES = List.of(
            new Step(1L << 30, "GiB", "GiB"),
            new Step(1L << 20, "MiB", "MiB"),
            new Step(1L << 10, "KiB", "KiB"),
            new Step(1, "byte", "bytes"));
    private static final List<Step> TIMES = List.of(
            new Step(TimeUnit.DAYS.toNanos(1), "day", "days"),
            new Step(TimeUnit.HOURS.toNanos(1), "hour", "hours"),
            new Step(TimeUnit.MINUTES.toNanos(1), "minute", "minutes"),
            new Step(TimeUnit.SECONDS.toNanos(1), "s", "s"),
            new Step(TimeUnit.MILLISECONDS.toNanos(1), "ms", "ms"),
            new Step(TimeUnit.MICROSECONDS.toNanos(1), "µs", "µs"),
            new Step(1, "ns", "ns"));

    private record Step(long size, String one, String many) {}

    /** An amount of bytes or nanoseconds with its units, largest first, or a count with none. */
    private record Value(long amount, List<Step> steps) {
        String text() {
            return steps.stream()
                    .filter(step -> amount % step.size() == 0)
                    .findFirst()
                    .map(step ->
                            number(amount / step.size()) + " " + (amount == step.size() ? step.one() : step.many()))
                    .orElseGet(() -> number(amount));
        }
    }

    private final List<Path> sources;

    LimitValues(List<Path> sources) {
        this.sources = sources;
    }

    /** The text, which is from that source file, with its values. */
    String fill(Path source, String text) {
        return BRACES.matcher(text)
                .replaceAll(braces -> Matcher.quoteReplacement(
                        SETTING.matcher(braces.group(1)).matches()
                                ? setting(source, braces.group(1))
                                : evaluate(source, braces.group(1)).text()));
    }

    /** The value of a number or constant, as that source file names it. */
    long amount(Path source, String name) {
        return operand(source, name).amount();
    }

    private static String setting(Path source, String name) {
        Setting<?> setting = Settings.ALL.stream()
                .filter(each -> each.name().replaceAll("<[^>]+>", "*").equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError(source + ": there is no setting " + name));
        return "`" + setting.name() + "`"
                + setting.defaultValue().map(text -> " (" + spaced(text) + ")").orElse("");
    }

    /** Writes a default like the other values: {@code 10MiB} as 10 MiB, and {@code 15m} as 15 minutes. */
    private static String spaced(String text) {
        Matcher parts = Pattern.compile("([0-9]+)(.*)").matcher(text);
        if (!parts.matches()) {
            return text;
        }
        long amount = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "m" -> new Value(TimeUnit.MINUTES.toNanos(amount), TIMES).text();
            case "h" -> new Value(TimeUnit.HOURS.toNanos(amount), TIMES).text();
            case "d" -> new Value(TimeUnit.DAYS.toNanos(amount), TIMES).text();
            default -> (number(amount) + " " + parts.group(2)).strip();
        };
    }

    private static String number(long amount) {
        return String.format(Locale.ROOT, "%,d", amount);
    }

    private Value evaluate(Path source, String expression) {
        Matcher parts = EXPRESSION.matcher(expression);
        if (!parts.matches()) {
            throw new AssertionError(source + ": cannot evaluate {" + expression + "}");
        }
        Value left = operand(source, parts.group(1));
        long amount = left.amount();
        if (parts.group(2) != null) {
            long right = operand(source, parts.group(3)).amount();
            amount = switch (parts.group(2)) {
                case "+" -> amount + right;
                case "*" -> amount * right;
                default -> amount / right;
            };
        }
        return new Value(amount, parts.group(4) == null ? left.steps() : SIZES);
    }

    private Value operand(Path source, String name) {
        if (Character.isDigit(name.charAt(0))) {
            return new Value(Long.parseLong(name), List.of());
        }
        int dot = name.lastIndexOf('.');
        String constant = name.substring(dot + 1);
        List<Object> found = classesNamed(source, name.substring(0, Math.max(dot, 0)))
                .flatMap(type -> read(type, constant).stream())
                .toList();
        if (found.size() != 1) {
            throw new AssertionError(source + ": " + found.size() + " constants match {" + name + "}");
        }
        return switch (found.getFirst()) {
            case Duration time -> new Value(time.toNanos(), TIMES);
            case Threshold threshold -> withUnit(constant, threshold.standard());
            case Object number -> withUnit(constant, ((Number) number).longValue());
        };
    }

    private static Value withUnit(String constant, long amount) {
        for (String word : constant.split("_", -1)) {
            switch (word) {
                case "BYTES" -> {
                    return new Value(amount, SIZES);
                }
                case "NANOS" -> {
                    return new Value(amount, TIMES);
                }
                case "MILLIS" -> {
                    return new Value(TimeUnit.MILLISECONDS.toNanos(amount), TIMES);
                }
                case "SECONDS" -> {
                    return new Value(TimeUnit.SECONDS.toNanos(amount), TIMES);
                }
                default -> {}
            }
        }
        return new Value(amount, List.of());
    }

    private Stream<String> classesNamed(Path source, String name) {
        if (name.contains(".")) {
            return Stream.of(name);
        }
        Stream<Path> files =
                name.isEmpty() ? Stream.of(source) : sources.stream().filter(file -> file.endsWith(name + ".java"));
        return files.map(file -> file.toString()
                .replaceFirst(".*/src/main/java/(.*)\\.java", "$1")
                .replace('/', '.'));
    }

    /** The values of the constants of that name in a class and its nested classes. */
    private static List<Object> read(String type, String constant) {
        try {
            List<Object> values = new ArrayList<>();
            for (Class<?> member : Class.forName(type).getNestMembers()) {
                for (Field field : member.getDeclaredFields()) {
                    if (field.getName().equals(constant)) {
                        field.setAccessible(true);
                        values.add(field.get(null));
                    }
                }
            }
            return values;
        } catch (ReflectiveOperationException failed) {
            throw new LinkageError("cannot read " + type + "." + constant, failed);
        }
    }
}
