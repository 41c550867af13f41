// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.search.expression;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/** Formats times as C's {@code strftime} does, in UTC and the POSIX locale. */
final class Times {
    /** About 30 million years. */
    private static final double SECONDS_MAX = 1e15;

    private Times() {}

    /** Empty if the Unix time is out of range. */
    static Optional<LocalDateTime> of(double seconds) {
        return Math.abs(seconds) < SECONDS_MAX
                ? Optional.of(LocalDateTime.ofEpochSecond((long) seconds, 0, ZoneOffset.UTC))
                : Optional.empty();
    }

    /** Null for an invalid time or an empty pattern. */
    static Datum format(Datum seconds, Bytes pattern) {
        Optional<LocalDateTime> time = of(seconds.number().orElse(Double.NaN));
        if (time.isEmpty() || pattern.isEmpty()) {
            return Datum.Null.VALUE;
        }
        String simple = expanded(pattern);
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < simple.length(); i++) {
            boolean isField = simple.charAt(i) == '%' && i + 1 < simple.length();
            out.append(isField ? field(time.get(), simple.charAt(++i)) : String.valueOf(simple.charAt(i)));
            Texts.checkLength(out.length());
        }
        return Datum.of(out.toString());
    }

    /** The pattern without the specifiers that stand for several others. */
    static String expanded(Bytes pattern) {
        Texts.checkLength(pattern.length());
        String text = pattern.toString();
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) != '%' || i + 1 == text.length()) {
                out.append(text.charAt(i));
                continue;
            }
            char specifier = text.charAt(++i);
            out.append(
                    switch (specifier) {
                        case 'c' -> "%a %b %e %H:%M:%S %Y";
                        case 'D', 'x' -> "%m/%d/%y";
                        case 'F' -> "%Y-%m-%d";
                        case 'h' -> "%b";
                        case 'n' -> "\n";
                        case 'r' -> "%I:%M:%S %p";
                        case 'R' -> "%H:%M";
                        case 't' -> "\t";
                        case 'T', 'X' -> "%H:%M:%S";
                        default -> "%" + specifier;
                    });
        }
        return out.toString();
    }

    private static String field(LocalDateTime time, char specifier) {
        int weekday = time.getDayOfWeek().getValue();
        // A week of ISO 8601 belongs to the year of its Thursday.
        LocalDateTime thursday = time.plusDays(4L - weekday);
        int hourOfHalf = (time.getHour() + 11) % 12 + 1;
        return switch (specifier) {
            case 'a' -> nameOf(time.getDayOfWeek()).substring(0, 3);
            case 'A' -> nameOf(time.getDayOfWeek());
            case 'b' -> nameOf(time.getMonth()).substring(0, 3);
            case 'B' -> nameOf(time.getMonth());
            case 'C' -> padded(time.getYear() / 100, 2, "0");
            case 'd' -> padded(time.getDayOfMonth(), 2, "0");
            case 'e' -> padded(time.getDayOfMonth(), 2, " ");
            case 'g' -> padded(Math.floorMod(thursday.getYear(), 100), 2, "0");
            case 'G' -> Integer.toString(thursday.getYear());
            case 'H' -> padded(time.getHour(), 2, "0");
            case 'I' -> padded(hourOfHalf, 2, "0");
            case 'j' -> padded(time.getDayOfYear(), 3, "0");
            case 'k' -> padded(time.getHour(), 2, " ");
            case 'l' -> padded(hourOfHalf, 2, " ");
            case 'm' -> padded(time.getMonthValue(), 2, "0");
            case 'M' -> padded(time.getMinute(), 2, "0");
            case 'p' -> time.getHour() < 12 ? "AM" : "PM";
            case 'P' -> time.getHour() < 12 ? "am" : "pm";
            case 's' -> Long.toString(time.toEpochSecond(ZoneOffset.UTC));
            case 'S' -> padded(time.getSecond(), 2, "0");
            case 'u' -> Integer.toString(weekday);
            case 'U' -> padded((time.getDayOfYear() + 6 - weekday % 7) / 7, 2, "0");
            case 'V' -> padded((thursday.getDayOfYear() + 6) / 7, 2, "0");
            case 'w' -> Integer.toString(weekday % 7);
            case 'W' -> padded((time.getDayOfYear() + 7 - weekday) / 7, 2, "0");
            case 'y' -> padded(Math.floorMod(time.getYear(), 100), 2, "0");
            case 'Y' -> Integer.toString(time.getYear());
            case 'z' -> "+0000";
            case 'Z' -> "GMT";
            case '%' -> "%";
            default -> "%" + specifier;
        };
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().charAt(0) + Casing.lower(constant.name().substring(1));
    }

    private static String padded(int number, int width, String filler) {
        String digits = Integer.toString(number);
        return filler.repeat(Math.max(0, width - digits.length())) + digits;
    }
}
