// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.topic.admin.TopicSettings;
import io.meridian.engine.topic.model.TopicConfig;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;

class TopicConfigsTest {
    private static TopicSettings apply(TopicSettings before, OpType operation, String name, String value) {
        return TopicConfigs.apply(before, List.of(new TopicConfigs.Change(name, operation, value)));
    }

    private static TopicSettings set(String name, String value) {
        return apply(TopicSettings.NONE, OpType.SET, name, value);
    }

    @Test
    void theDefaultsAreValidAndAreThoseOfTheEngine() {
        TopicSettings all = TopicConfigs.apply(
                TopicSettings.NONE,
                TopicConfigs.ALL.stream()
                        .map(config -> new TopicConfigs.Change(config.name(), OpType.SET, config.defaultValue()))
                        .toList());

        assertThat(TopicConfigs.configOf(all)).isEqualTo(TopicConfig.DEFAULT);
        assertThat(TopicConfigs.configOf(TopicSettings.NONE)).isEqualTo(TopicConfig.DEFAULT);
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

        TopicSettings contradictory =
                apply(set("min.compaction.lag.ms", "2"), OpType.SET, "max.compaction.lag.ms", "1");
        assertThatThrownBy(() -> TopicConfigs.configOf(contradictory))
                .isInstanceOf(InvalidConfigurationException.class);
    }

    @Test
    void listsStartFromTheirDefaultAndHoldEachItemOnce() {
        TopicSettings both = apply(TopicSettings.NONE, OpType.APPEND, "cleanup.policy", "compact, delete");
        assertThat(TopicConfigs.valuesOf(both)).isEqualTo(Map.of("cleanup.policy", "delete,compact"));

        TopicConfig compacted = TopicConfigs.configOf(apply(both, OpType.SUBTRACT, "cleanup.policy", "delete"));
        assertThat(compacted.deletes()).isFalse();
        assertThat(compacted.compaction()).contains(new TopicConfig.Compaction(86_400_000, 0, Long.MAX_VALUE, 50));
        assertThatThrownBy(() -> apply(both, OpType.APPEND, "retention.ms", "1"))
                .isInstanceOf(InvalidConfigurationException.class);
    }

    @Test
    void anyNegativeRetainedSizeIsUnlimited() {
        assertThat(TopicConfigs.configOf(set("retention.bytes", "-7")).retentionBytes())
                .isEqualTo(TopicConfig.UNLIMITED);
    }
}
