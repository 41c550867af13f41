// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata.limit;

import io.meridian.engine.script.ScriptBudget;
import io.meridian.proto.LimitsRecord;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One limit of a database, with the range that is valid in the configuration, in plans, in the API and in records. */
public enum Limit {
    MEMORY_BYTES(1L << 20, 64L << 40),
    COMMANDS_PER_SECOND(1, 100_000_000),
    COMMANDS_PER_DAY(1, 1_000_000_000_000L),
    CONNECTIONS(1, 1_000_000),
    REQUEST_BYTES(1L << 10, 70L << 20),
    REPLY_BYTES(1L << 10, 70L << 20),
    SCRIPT_STEPS(ScriptBudget.SCRIPT_STEPS_MIN, ScriptBudget.SCRIPT_STEPS_MAX),
    TIME_PER_MINUTE_MILLIS(1, 120_000),
    SLEEP_AFTER_MILLIS(1_000, 365 * 86_400_000L),
    MESSAGES_PER_DAY(1, 1_000_000_000_000L),
    TOPIC_DISK_BYTES(1L << 10, 1L << 50),
    /** A switch: 1 if its values may go to disk. */
    COLD_VALUES(0, 1);

    private final long min;
    private final long max;

    Limit(long min, long max) {
        this.min = min;
        this.max = max;
    }

    public long min() {
        return min;
    }

    public long max() {
        return max;
    }

    /** The name in the API. */
    public String field() {
        return name().toLowerCase(Locale.ROOT);
    }

    private boolean isUnlimitedAtZero() {
        return this == TIME_PER_MINUTE_MILLIS || this == SLEEP_AFTER_MILLIS;
    }

    public boolean accepts(long value) {
        return (value >= min && value <= max) || (value == 0 && isUnlimitedAtZero());
    }

    /** Completes the phrase "must be ...". */
    public String range() {
        String zero = this == SLEEP_AFTER_MILLIS ? "never" : "no limit";
        return "from " + min + " to " + max + (isUnlimitedAtZero() ? ", or 0 for " + zero : "");
    }

    /** Whether a value allows more than these limits do. */
    public boolean exceeds(long value, LimitsRecord limits) {
        Long allowed = of(limits);
        if (this == COLD_VALUES) {
            return allowed != null && value > allowed;
        }
        return allowed != null && allowed != 0 && (value == 0 || value > allowed);
    }

    /** Null if the limit is not set. */
    public @Nullable Long of(LimitsRecord limits) {
        return switch (this) {
            case MEMORY_BYTES -> ifSet(limits.hasMemoryBytes(), limits.getMemoryBytes());
            case COMMANDS_PER_SECOND -> ifSet(limits.hasCommandsPerSecond(), limits.getCommandsPerSecond());
            case COMMANDS_PER_DAY -> ifSet(limits.hasCommandsPerDay(), limits.getCommandsPerDay());
            case CONNECTIONS -> ifSet(limits.hasConnections(), limits.getConnections());
            case REQUEST_BYTES -> ifSet(limits.hasRequestBytes(), limits.getRequestBytes());
            case REPLY_BYTES -> ifSet(limits.hasReplyBytes(), limits.getReplyBytes());
            case SCRIPT_STEPS -> ifSet(limits.hasScriptSteps(), limits.getScriptSteps());
            case TIME_PER_MINUTE_MILLIS -> ifSet(limits.hasTimePerMinuteMillis(), limits.getTimePerMinuteMillis());
            case SLEEP_AFTER_MILLIS -> ifSet(limits.hasSleepAfterMillis(), limits.getSleepAfterMillis());
            case MESSAGES_PER_DAY -> ifSet(limits.hasMessagesPerDay(), limits.getMessagesPerDay());
            case TOPIC_DISK_BYTES -> ifSet(limits.hasTopicDiskBytes(), limits.getTopicDiskBytes());
            case COLD_VALUES -> ifSet(limits.hasColdValues(), limits.getColdValues() ? 1 : 0);
        };
    }

    private static @Nullable Long ifSet(boolean isSet, long value) {
        return isSet ? value : null;
    }

    /** Sets a value that {@link #accepts} has passed. */
    public void set(LimitsRecord.Builder limits, long value) {
        switch (this) {
            case MEMORY_BYTES -> limits.setMemoryBytes(value);
            case COMMANDS_PER_SECOND -> limits.setCommandsPerSecond(Math.toIntExact(value));
            case COMMANDS_PER_DAY -> limits.setCommandsPerDay(value);
            case CONNECTIONS -> limits.setConnections(Math.toIntExact(value));
            case REQUEST_BYTES -> limits.setRequestBytes(value);
            case REPLY_BYTES -> limits.setReplyBytes(value);
            case SCRIPT_STEPS -> limits.setScriptSteps(value);
            case TIME_PER_MINUTE_MILLIS -> limits.setTimePerMinuteMillis(value);
            case SLEEP_AFTER_MILLIS -> limits.setSleepAfterMillis(value);
            case MESSAGES_PER_DAY -> limits.setMessagesPerDay(value);
            case TOPIC_DISK_BYTES -> limits.setTopicDiskBytes(value);
            case COLD_VALUES -> limits.setColdValues(value == 1);
        }
    }
}
