// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.model.TopicConfig;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;

class TopicConfigDefinitionsTest {
    private static ConfigOverrides apply(ConfigOverrides before, OpType operation, String name, String value) {
        return TopicConfigDefinitions.apply(before, List.of(new TopicConfigDefinitions.Change(name, operation, value)));
    }

    private static ConfigOverrides set(String name, String value) {
        return apply(ConfigOverrides.NONE, OpType.SET, name, value);
    }

    @Test
    void theDefaultsAreValidAndAreThoseOfTheEngine() {
        ConfigOverrides all = TopicConfigDefinitions.apply(
                ConfigOverrides.NONE,
                TopicConfigDefinitions.ALL.stream()
                        .map(config ->
                                new TopicConfigDefinitions.Change(config.name(), OpType.SET, config.defaultValue()))
                        .toList());

        assertThat(TopicConfigDefinitions.configOf(all)).isEqualTo(TopicConfig.DEFAULT);
        assertThat(TopicConfigDefinitions.configOf(ConfigOverrides.NONE)).isEqualTo(TopicConfig.DEFAULT);
    }

    @Test
    void invalidValuesAreRefused() {
        Map.of(
                        "retention.ms",
                        "-2",
                        "segment.bytes",
                        "1048575",
                        "segment.ms",
                        "0",
                        "cleanup.policy",
                        "compact,keep",
                        "min.cleanable.dirty.ratio",
                        "1.1",
                        "max.message.bytes",
                        "2147483648",
                        "preallocate",
                        "yes",
                        "remote.storage.enable",
                        "true",
                        "leader.replication.throttled.replicas",
                        "1:2,".repeat(65),
                        "retention",
                        "1")
                .forEach((name, value) -> assertThatThrownBy(() -> set(name, value))
                        .as(name)
                        .isInstanceOf(InvalidConfigurationException.class)
                        .hasMessageContaining(name));

        ConfigOverrides contradictory =
                apply(set("min.compaction.lag.ms", "2"), OpType.SET, "max.compaction.lag.ms", "1");
        assertThatThrownBy(() -> TopicConfigDefinitions.configOf(contradictory))
                .isInstanceOf(InvalidConfigurationException.class);
    }

    @Test
    void listsStartFromTheirDefaultAndHoldEachItemOnce() {
        ConfigOverrides both = apply(ConfigOverrides.NONE, OpType.APPEND, "cleanup.policy", "compact, delete");
        assertThat(TopicConfigDefinitions.valuesOf(both)).isEqualTo(Map.of("cleanup.policy", "delete,compact"));

        TopicConfig compacted =
                TopicConfigDefinitions.configOf(apply(both, OpType.SUBTRACT, "cleanup.policy", "delete"));
        assertThat(compacted.deletes()).isFalse();
        assertThat(compacted.compaction()).contains(new TopicConfig.Compaction(86_400_000, 0, Long.MAX_VALUE, 50));
        assertThatThrownBy(() -> apply(both, OpType.APPEND, "retention.ms", "1"))
                .isInstanceOf(InvalidConfigurationException.class);
    }

    @Test
    void anyNegativeRetainedSizeIsUnlimited() {
        assertThat(TopicConfigDefinitions.configOf(set("retention.bytes", "-7")).retentionBytes())
                .isEqualTo(TopicConfig.UNLIMITED);
    }
}
