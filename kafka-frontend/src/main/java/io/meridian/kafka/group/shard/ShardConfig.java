// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import com.yammer.metrics.core.MetricsRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Builds Kafka's shards, with its defaults except where stated. */
final class ShardConfig {
    /**
     * Limit (groups): Members | {GROUP_MEMBERS_MAX} per group; {Shard.TIMERS_MAX} session and rebalance timers, of
     * which a member has one or two | {@code GROUP_MAX_SIZE_REACHED}
     */
    private static final int GROUP_MEMBERS_MAX = 1_000;

    /** The shard's periodic tasks. The engine expires groups, and nobody reads the shard's metrics. */
    static final List<String> UNUSED_TIMERS = List.of("expire-group-metadata", "group-size-counter");

    private static final AbstractConfig SETTINGS = new AbstractConfig(
            Utils.mergeConfigs(List.of(GroupCoordinatorConfig.CONFIG_DEF, ShareGroupConfig.CONFIG_DEF)),
            Map.of(
                    GroupCoordinatorConfig.GROUP_MAX_SIZE_CONFIG,
                    GROUP_MEMBERS_MAX,
                    GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SIZE_CONFIG,
                    GROUP_MEMBERS_MAX,
                    // A short-lived consumer would spend most of its time in the default of three seconds.
                    GroupCoordinatorConfig.GROUP_INITIAL_REBALANCE_DELAY_MS_CONFIG,
                    0,
                    // An assignment delays only its own database anyway.
                    GroupCoordinatorConfig.CONSUMER_GROUP_ASSIGNOR_OFFLOAD_ENABLE_CONFIG,
                    false),
            false);

    private static final GroupCoordinatorConfig CONFIG = new GroupCoordinatorConfig(SETTINGS);
    private static final GroupConfigManager GROUP_CONFIGS =
            new GroupConfigManager(CONFIG, new ShareGroupConfig(SETTINGS));

    private static final Metrics SENSORS = new Metrics();
    private static final GroupCoordinatorMetrics METRICS = new GroupCoordinatorMetrics(new MetricsRegistry(), SENSORS);

    /** The metrics tell shards apart by a partition. */
    private static final AtomicLong SHARDS = new AtomicLong();

    /** The shard would log several lines for each member, with text that tenants choose. */
    private static final LogContext SILENT = new LogContext() {
        @Override
        public Logger logger(Class<?> source) {
            return NOPLogger.NOP_LOGGER;
        }
    };

    private ShardConfig() {}

    static GroupCoordinatorShard newShard(ShardTimers timers, RegexTasks regexes) {
        GroupCoordinatorShard.Builder builder = new GroupCoordinatorShard.Builder(CONFIG, GROUP_CONFIGS);
        return builder.withAuthorizerPlugin(
                        Optional.of(Plugin.wrapInstance(regexes.authorizer(), SENSORS, "authorizer")))
                .withLogContext(SILENT)
                .withSnapshotRegistry(new SnapshotRegistry(SILENT))
                .withTime(Time.SYSTEM)
                .withTimer(timers)
                .withExecutor(regexes)
                .withCoordinatorMetrics(METRICS)
                .withTopicPartition(new TopicPartition("shard-" + SHARDS.incrementAndGet(), 0))
                .build();
    }

    /** The checks of a request that Kafka makes outside its shard, and that depend on the configuration. */
    static void check(JoinGroupRequestData join) {
        if (join.sessionTimeoutMs() < CONFIG.classicGroupMinSessionTimeoutMs()
                || join.sessionTimeoutMs() > CONFIG.classicGroupMaxSessionTimeoutMs()) {
            throw Errors.INVALID_SESSION_TIMEOUT.exception();
        }
    }

    static void check(ConsumerGroupHeartbeatRequestData heartbeat) {
        String wanted = heartbeat.serverAssignor();
        if (wanted != null
                && CONFIG.consumerGroupAssignors().stream()
                        .noneMatch(known -> known.name().equals(wanted))) {
            throw Errors.UNSUPPORTED_ASSIGNOR.exception("the server's assignors are uniform and range");
        }
    }
}
