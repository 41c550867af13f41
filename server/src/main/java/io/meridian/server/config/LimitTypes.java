// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.metadata.limit.Limit;
import io.meridian.server.config.schema.SettingType;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** How each {@link Limit} is written in the configuration, for a database and for a plan. */
final class LimitTypes {
    private static final Map<String, Long> BYTES_OF =
            Map.of("KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30, "TiB", 1L << 40);
    private static final Map<String, Long> MILLIS_OF = Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "d", 86_400_000L);

    /** The time until a database sleeps; zero for never. */
    static final SettingType<Duration> IDLE_TIME = SettingType.durationOrNever(
            text(Limit.SLEEP_AFTER_MILLIS.min(), MILLIS_OF), text(Limit.SLEEP_AFTER_MILLIS.max(), MILLIS_OF));

    private LimitTypes() {}

    /** Yields the limit's value in its own unit: bytes, milliseconds or a count. */
    static SettingType<Long> of(Limit limit) {
        return switch (limit) {
            case MEMORY_BYTES, REQUEST_BYTES, REPLY_BYTES, TOPIC_DISK_BYTES ->
                SettingType.bytes(text(limit.min(), BYTES_OF), text(limit.max(), BYTES_OF));
            case COMMANDS_PER_SECOND, COMMANDS_PER_DAY, CONNECTIONS, SCRIPT_STEPS, MESSAGES_PER_DAY ->
                SettingType.longCount(limit.min(), limit.max());
            case TIME_PER_MINUTE_MILLIS ->
                millisOrZero(SettingType.duration(text(limit.min(), MILLIS_OF), text(limit.max(), MILLIS_OF)));
            case SLEEP_AFTER_MILLIS ->
                new SettingType<>(IDLE_TIME.expected(), IDLE_TIME.parser().andThen(Duration::toMillis), false);
            case COLD_VALUES ->
                new SettingType<>(
                        SettingType.BOOLEAN.expected(),
                        SettingType.BOOLEAN.parser().andThen(isOn -> isOn ? 1L : 0L),
                        false);
        };
    }

    /** For a count that fits an int. */
    static SettingType<Integer> countOf(Limit limit) {
        return SettingType.count(Math.toIntExact(limit.min()), Math.toIntExact(limit.max()));
    }

    private static SettingType<Long> millisOrZero(SettingType<Duration> duration) {
        return new SettingType<>(
                duration.expected() + ", or 0s for no limit",
                text -> text.equals("0s") ? 0 : duration.parser().apply(text).toMillis(),
                false);
    }

    /** Writes a value as {@link #of} reads it; empty if no unit divides it. */
    static Optional<String> format(Limit limit, long value) {
        return switch (limit) {
            case MEMORY_BYTES, REQUEST_BYTES, REPLY_BYTES, TOPIC_DISK_BYTES ->
                value % 1_024 == 0 ? Optional.of(text(value, BYTES_OF)) : Optional.empty();
            case COMMANDS_PER_SECOND, COMMANDS_PER_DAY, CONNECTIONS, SCRIPT_STEPS, MESSAGES_PER_DAY ->
                Optional.of(Long.toString(value));
            case TIME_PER_MINUTE_MILLIS -> Optional.of(value == 0 ? "0s" : text(value, MILLIS_OF));
            case SLEEP_AFTER_MILLIS -> Optional.of(value == 0 ? "never" : text(value, MILLIS_OF));
            case COLD_VALUES -> Optional.of(Boolean.toString(value == 1));
        };
    }

    /** Writes an amount in the largest unit that divides it. */
    private static String text(long amount, Map<String, Long> units) {
        Map.Entry<String, Long> unit = units.entrySet().stream()
                .filter(candidate -> amount % candidate.getValue() == 0)
                .max(Map.Entry.comparingByValue())
                .orElseThrow();
        return amount / unit.getValue() + unit.getKey();
    }
}
