// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.DOUBLE;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.model.TopicConfig;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ValidList;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/** Kafka's topic configs: their defaults and valid values, and what those with an effect mean for the engine. */
public final class TopicConfigDefinitions {
    /**
     * Limit (topics): Configs of a topic | Those that Kafka has; {VALUE_LENGTH_MAX} characters each |
     * {@code INVALID_CONFIG}
     *
     * <p>Only the lists of throttled replicas, which have no effect, can be longer in Kafka.
     */
    private static final int VALUE_LENGTH_MAX = 256;

    private static final TopicConfig DEFAULT = TopicConfig.DEFAULT;
    private static final long NO_LIMIT = Long.MAX_VALUE;
    private static final ConfigDef DEFINITIONS = new ConfigDef();
    private static final Map<String, String> BROKER_NAMES = new HashMap<>();
    private static final Map<String, String> NOTES = new HashMap<>();
    private static final Set<String> EFFECTIVE;

    static {
        defineEffective();
        EFFECTIVE = Set.copyOf(DEFINITIONS.names());
        defineIgnored();
    }

    /** All configs, by name. */
    public static final List<Definition> ALL = new TreeMap<>(DEFINITIONS.configKeys())
            .values().stream()
                    .map(key -> new Definition(
                            key.name,
                            key.type,
                            textOf(key, key.defaultValue),
                            BROKER_NAMES.get(key.name),
                            EFFECTIVE.contains(key.name),
                            NOTES.getOrDefault(key.name, "")))
                    .toList();

    /**
     * One config.
     *
     * @param brokerName of the broker's config that gives its default in Kafka, if there is one
     * @param note how it differs from Kafka, as Markdown for docs/reference/kafka.md; may be empty
     */
    public record Definition(
            String name,
            ConfigDef.Type type,
            String defaultValue,
            @Nullable String brokerName,
            boolean hasEffect,
            String note) {}

    /** One change of a config. Its value is null only for a deletion. */
    public record Change(
            String name, OpType operation, @Nullable String value) {}

    private TopicConfigDefinitions() {}

    private static void defineEffective() {
        TopicConfig.Timestamps timestamps = DEFAULT.timestamps();
        define("cleanup.policy", LIST, "delete", ValidList.in("compact", "delete"), "log.cleanup.policy");
        define("retention.ms", LONG, DEFAULT.retentionMillis(), atLeast(-1), "log.retention.ms");
        note(
                "retention.ms",
                "`kafka.default-retention` replaces the default. A segment is deleted about a second "
                        + "after it is due. Records with old timestamps stay for 5 minutes, or for this time if it "
                        + "is shorter.");
        define("retention.bytes", LONG, DEFAULT.retentionBytes(), null, "log.retention.bytes");
        define("segment.bytes", INT, DEFAULT.segmentBytes(), atLeast(1 << 20), "log.segment.bytes");
        note("segment.bytes", "The default is smaller. A database with very many segments rolls none below 16 MiB.");
        define("segment.ms", LONG, DEFAULT.segmentMillis(), atLeast(1), "log.roll.ms");
        note("segment.ms", "Counts from a segment's first append.");
        define("max.message.bytes", INT, DEFAULT.batchBytesMax(), atLeast(0), "message.max.bytes");
        note("max.message.bytes", "`kafka.default-max-message-bytes` replaces the default.");
        define(
                "message.timestamp.type",
                STRING,
                "CreateTime",
                ValidString.in("CreateTime", "LogAppendTime"),
                "log.message.timestamp.type");
        define(
                "message.timestamp.before.max.ms",
                LONG,
                timestamps.beforeMillisMax(),
                atLeast(0),
                "log.message.timestamp.before.max.ms");
        define(
                "message.timestamp.after.max.ms",
                LONG,
                timestamps.afterMillisMax(),
                atLeast(0),
                "log.message.timestamp.after.max.ms");
        define("delete.retention.ms", LONG, 86_400_000L, atLeast(0), "log.cleaner.delete.retention.ms");
        note(
                "delete.retention.ms",
                "Counts from the first pass over a tombstone, which may be kept about 12 % longer. After "
                        + "a jump of the clock, none is removed for an hour.");
        define("min.compaction.lag.ms", LONG, 0L, atLeast(0), "log.cleaner.min.compaction.lag.ms");
        note(
                "min.compaction.lag.ms",
                "Counts from a segment's newest timestamp, but at the latest from its last append.");
        define("max.compaction.lag.ms", LONG, NO_LIMIT, atLeast(1), "log.cleaner.max.compaction.lag.ms");
        note("max.compaction.lag.ms", "Counts from a segment's first append, and also seals an idle active segment.");
        define("min.cleanable.dirty.ratio", DOUBLE, 0.5, between(0, 1), "log.cleaner.min.cleanable.ratio");
        note("min.cleanable.dirty.ratio", "Is rounded to whole percent.");
    }

    /** Kafka Streams, Connect and provisioning tools set these, and expect to read them back. */
    private static void defineIgnored() {
        define(
                "compression.type",
                STRING,
                "producer",
                ValidString.in("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
                "compression.type");
        note("compression.type", "Batches stay as their producer compressed them.");
        define("compression.gzip.level", INT, -1, CompressionType.GZIP.levelValidator(), "compression.gzip.level");
        define("compression.lz4.level", INT, 9, between(1, 17), "compression.lz4.level");
        define("compression.zstd.level", INT, 3, between(-131_072, 22), "compression.zstd.level");
        define("errors.deadletterqueue.group.enable", BOOLEAN, false, null, null);
        define("file.delete.delay.ms", LONG, 60_000L, atLeast(0), "log.segment.delete.delay.ms");
        define("flush.messages", LONG, NO_LIMIT, atLeast(1), "log.flush.interval.messages");
        define("flush.ms", LONG, NO_LIMIT, atLeast(0), "log.flush.interval.ms");
        define("follower.replication.throttled.replicas", LIST, "", TopicConfigDefinitions::checkReplicas, null);
        define("leader.replication.throttled.replicas", LIST, "", TopicConfigDefinitions::checkReplicas, null);
        define("index.interval.bytes", INT, 4_096, atLeast(0), "log.index.interval.bytes");
        define("local.retention.bytes", LONG, -2L, atLeast(-2), "log.local.retention.bytes");
        define("local.retention.ms", LONG, -2L, atLeast(-2), "log.local.retention.ms");
        define(
                "max.decompressed.message.bytes",
                INT,
                2_147_483_639,
                between(1, 2_147_483_639),
                "max.decompressed.message.bytes");
        define("min.insync.replicas", INT, 1, atLeast(1), "min.insync.replicas");
        define("preallocate", BOOLEAN, false, null, "log.preallocate");
        define("remote.copy.lag.bytes", LONG, -1L, atLeast(-1), "log.remote.copy.lag.bytes");
        define("remote.copy.lag.ms", LONG, 0L, atLeast(-1), "log.remote.copy.lag.ms");
        define("remote.log.copy.disable", BOOLEAN, false, null, null);
        define("remote.log.delete.on.disable", BOOLEAN, false, null, null);
        define("remote.storage.enable", BOOLEAN, false, TopicConfigDefinitions::checkNotTiered, null);
        note("remote.storage.enable", "`true` is refused.");
        define("segment.index.bytes", INT, 10 << 20, atLeast(4), "log.index.size.max.bytes");
        define("segment.jitter.ms", LONG, 0L, atLeast(0), "log.roll.jitter.ms");
        define("unclean.leader.election.enable", BOOLEAN, false, null, "unclean.leader.election.enable");
    }

    private static void define(
            String name,
            ConfigDef.Type type,
            Object defaultValue,
            ConfigDef.@Nullable Validator validator,
            @Nullable String brokerName) {
        DEFINITIONS.define(name, type, defaultValue, validator, ConfigDef.Importance.MEDIUM, "");
        if (brokerName != null) {
            BROKER_NAMES.put(name, brokerName);
        }
    }

    private static void note(String name, String text) {
        NOTES.put(name, text);
    }

    private static void checkReplicas(String name, Object value) {
        List<?> replicas = (List<?>) value;
        if (!replicas.equals(List.of("*"))
                && !replicas.stream().allMatch(each -> each.toString().matches("([0-9]+:[0-9]+)?"))) {
            throw new ConfigException(name, value, "expected '*' or a list of partition:broker");
        }
    }

    private static void checkNotTiered(String name, Object value) {
        if (value.equals(true)) {
            throw new ConfigException(name, value, "tiered storage is not supported");
        }
    }

    /** The value of each config that a topic's settings override. */
    public static Map<String, String> valuesOf(ConfigOverrides settings) {
        Map<String, String> values = new TreeMap<>();
        settings.entries().forEach(entry -> values.put(entry.name(), entry.value()));
        return values;
    }

    /** Applies changes to settings. Throws Kafka's exception if a change is not valid on its own. */
    static ConfigOverrides apply(ConfigOverrides before, List<Change> changes) {
        Map<String, String> values = valuesOf(before);
        Set<String> changed = new HashSet<>();
        for (Change change : changes) {
            ConfigDef.ConfigKey key = DEFINITIONS.configKeys().get(change.name);
            if (!changed.add(change.name)) {
                throw new InvalidRequestException("the request has a config twice");
            } else if (change.operation == OpType.DELETE) {
                values.remove(change.name);
            } else if (key == null) {
                throw new InvalidConfigurationException("unknown topic config: " + change.name);
            } else {
                values.put(key.name, valueAfter(change, key, values.get(key.name)));
            }
        }
        return new ConfigOverrides(values.entrySet().stream()
                .map(entry -> new ConfigOverrides.Entry(entry.getKey(), entry.getValue()))
                .toList());
    }

    private static String valueAfter(Change change, ConfigDef.ConfigKey key, @Nullable String before) {
        if (change.value == null) {
            throw new InvalidConfigurationException(key.name + " cannot be null");
        }
        if (change.operation == OpType.SET) {
            return textOf(key, parse(key, change.value));
        }
        if (key.type != LIST) {
            throw new InvalidConfigurationException(key.name + " is not a list, so it can only be set or deleted");
        }
        Set<Object> items = new LinkedHashSet<>((List<?>) (before == null ? key.defaultValue : parse(key, before)));
        // Only the result has to be valid.
        List<?> given = (List<?>) ConfigDef.parseType(key.name, requireShort(key, change.value), LIST);
        if (change.operation == OpType.APPEND) {
            items.addAll(given);
        } else {
            given.forEach(items::remove);
        }
        return textOf(key, parse(key, textOf(key, List.copyOf(items))));
    }

    private static String requireShort(ConfigDef.ConfigKey key, String text) {
        if (text.length() > VALUE_LENGTH_MAX) {
            throw new InvalidConfigurationException(key.name + " has more than " + VALUE_LENGTH_MAX + " characters");
        }
        return text;
    }

    private static Object parse(ConfigDef.ConfigKey key, String text) {
        try {
            Object parsed = ConfigDef.parseType(key.name, requireShort(key, text), key.type);
            Object value =
                    parsed instanceof List<?> items ? items.stream().distinct().toList() : parsed;
            if (key.validator != null) {
                key.validator.ensureValid(key.name, value);
            }
            return value;
        } catch (ConfigException invalid) {
            throw new InvalidConfigurationException(invalid.getMessage());
        }
    }

    private static String textOf(ConfigDef.ConfigKey key, Object value) {
        return ConfigDef.convertToString(value, key.type);
    }

    /** What the settings from {@link #apply} mean. Throws Kafka's exception if they contradict each other. */
    static TopicConfig configOf(ConfigOverrides settings) {
        Map<String, Object> values = DEFINITIONS.parse(valuesOf(settings));
        Function<String, Object> value = name -> Objects.requireNonNull(values.get(name));
        List<?> policy = (List<?>) value.apply("cleanup.policy");
        TopicConfig.Compaction compaction = new TopicConfig.Compaction(
                (long) value.apply("delete.retention.ms"),
                (long) value.apply("min.compaction.lag.ms"),
                (long) value.apply("max.compaction.lag.ms"),
                (int) Math.round(100 * (double) value.apply("min.cleanable.dirty.ratio")));
        if (compaction.lagMillisMin() > compaction.lagMillisMax()) {
            throw new InvalidConfigurationException("min.compaction.lag.ms exceeds max.compaction.lag.ms");
        }
        return new TopicConfig(
                policy.contains("delete"),
                policy.contains("compact") ? Optional.of(compaction) : Optional.empty(),
                (long) value.apply("retention.ms"),
                Math.max(TopicConfig.UNLIMITED, (long) value.apply("retention.bytes")),
                (int) value.apply("segment.bytes"),
                (long) value.apply("segment.ms"),
                (int) value.apply("max.message.bytes"),
                new TopicConfig.Timestamps(
                        value.apply("message.timestamp.type").equals("LogAppendTime"),
                        (long) value.apply("message.timestamp.before.max.ms"),
                        (long) value.apply("message.timestamp.after.max.ms")));
    }
}
