// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.management.plan.Plan;
import io.meridian.management.plan.Plans;
import io.meridian.metadata.Survival;
import io.meridian.metadata.limit.Limit;
import io.meridian.proto.LimitsRecord;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** The settings that define plans, or change the built-in ones. */
public final class PlanSettings {
    static final SettingTable TABLE = new SettingTable();

    private static final String PLANS = "management.plans";

    private static final Setting<String> DEFAULT = TABLE.withDefault(
            "management.default-plan",
            SettingType.USER_NAME,
            "payg",
            "The [plan](../guides/databases.md#plans-and-limits) of a database whose creator names none.");

    private static final Setting<Boolean> OFFERED = TABLE.withDefault(
            PLANS + ".<plan>.offered",
            SettingType.BOOLEAN,
            "true",
            "Whether accounts may choose the plan; an operator may assign any. A plan with a built-in name "
                    + "starts from that plan's limits, and any other from those of `payg`.");

    private static final Setting<Survival> SURVIVE_MAX = TABLE.withDefault(
            PLANS + ".<plan>.survive-max",
            DatabaseSettings.SURVIVE.type(),
            "region",
            "The most that an account's database on this plan may ask to [survive](../guides/survival.md).");

    private static final List<Row> LIMITS = List.of(
            row(Limit.MEMORY_BYTES, "maxmemory", "The memory limit of each database."),
            row(Limit.COMMANDS_PER_SECOND, "commands-per-second", "Its rate limit, per node."),
            row(Limit.COMMANDS_PER_DAY, "commands-per-day", "Its daily command quota."),
            row(Limit.CONNECTIONS, "connections", "The maximum number of its clients, per node."),
            row(
                    Limit.REQUEST_BYTES,
                    "request-bytes",
                    "Its maximum command size, if lower than `limits.request-bytes`."),
            row(Limit.REPLY_BYTES, "reply-bytes", "Its maximum reply size, if lower than `limits.reply-bytes`."),
            row(Limit.SCRIPT_STEPS, "script-steps", "How many steps one of its scripts may run."),
            row(
                    Limit.TIME_PER_MINUTE_MILLIS,
                    "time-per-minute",
                    "How much of a node's time its slow commands may take each minute."),
            row(
                    Limit.SLEEP_AFTER_MILLIS,
                    "sleep-after",
                    "The idle time after which it sleeps, and the longest that its owner may choose."),
            row(
                    Limit.MESSAGES_PER_DAY,
                    "messages-per-day",
                    "The daily message quota of its queue, in place of `queue.messages-per-day`."),
            row(
                    Limit.TOPIC_DISK_BYTES,
                    "topic-disk-bytes",
                    "The disk quota of its topics, in place of `kafka.managed-disk-bytes-max`."),
            row(
                    Limit.COLD_VALUES,
                    "cold-values",
                    "Whether its values may [go to disk](../guides/cold-values.md). If unset, they may if its `maxmemory` exceeds the node's."));

    private record Row(Limit limit, Setting<Long> setting) {
        String name() {
            return setting.parts().getLast();
        }
    }

    private PlanSettings() {}

    private static Row row(Limit limit, String name, String doc) {
        return new Row(limit, TABLE.optional(PLANS + ".<plan>." + name, LimitTypes.of(limit), doc));
    }

    /** Writes a field of the API's {@code limits} as a {@code NAME=VALUE} that {@link #parseLimit} accepts. */
    public static String formatLimit(String field, long value) {
        return rowOfField(field)
                .flatMap(row -> LimitTypes.format(row.limit(), value).map(text -> row.name() + "=" + text))
                .orElse(field + "=" + value);
    }

    private static Optional<Row> rowOfField(String field) {
        return LIMITS.stream().filter(row -> row.limit().field().equals(field)).findFirst();
    }

    /**
     * Parses a limit like a plan's setting, or like a field of the API. Throws IllegalArgumentException with a message
     * for the user.
     */
    public static Map.Entry<Limit, Long> parseLimit(String name, String text) {
        Limit ofApi = rowOfField(name).map(Row::limit).orElse(null);
        if (ofApi != null) {
            if (!text.matches("[0-9]{1,18}") || !ofApi.accepts(Long.parseLong(text))) {
                throw new IllegalArgumentException("the limit " + name + " must be a whole number " + ofApi.range());
            }
            return Map.entry(ofApi, Long.parseLong(text));
        }
        Row row = LIMITS.stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no limit '" + name + "'; the limits are "
                        + LIMITS.stream().map(Row::name).collect(Collectors.joining(", "))));
        SettingType<Long> type = row.setting().type();
        if (!type.accepts(text)) {
            throw new IllegalArgumentException("the limit " + name + " must be " + type.expected());
        }
        return Map.entry(row.limit(), type.parser().apply(text));
    }

    static Plans of(Values values) {
        Map<String, Plan> plans = new LinkedHashMap<>();
        Plan.builtIn().forEach(plan -> plans.put(plan.name(), plan));
        for (String name : values.keysUnder(PLANS)) {
            LimitsRecord.Builder limits = plans.getOrDefault(name, Plan.custom(name)).limits().toBuilder();
            for (Row row : LIMITS) {
                values.find(row.setting(), name).ifPresent(value -> row.limit().set(limits, value));
            }
            plans.put(name, new Plan(name, limits.build(), values.get(OFFERED, name), values.get(SURVIVE_MAX, name)));
        }
        return new Plans(List.copyOf(plans.values()), values.get(DEFAULT));
    }

    static void check(Values values, BiConsumer<String, String> report) {
        Plans plans = of(values);
        if (plans.find(plans.defaultName()).filter(Plan::isOffered).isEmpty()) {
            report.accept(DEFAULT.name(), "is '" + plans.defaultName() + "', which is not an offered plan");
        }
    }
}
