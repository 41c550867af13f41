// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.kafka.api.TopicPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Describes the configs of topics and brokers, with their sources and synonyms. */
final class ConfigEntries {
    /** Responses share these entries and never change them, so that describing thousands of topics stays cheap. */
    private static final List<DescribeConfigsResourceResult> DEFAULTS = defaults(false);

    private static final List<DescribeConfigsResourceResult> DEFAULTS_WITH_SYNONYMS = defaults(true);

    private ConfigEntries() {}

    private static List<DescribeConfigsResourceResult> defaults(boolean hasSynonyms) {
        return TopicConfigDefinitions.ALL.stream()
                .map(config -> entryOf(config.name(), config.type(), config.defaultValue(), ConfigSource.DEFAULT_CONFIG)
                        .setSynonyms(hasSynonyms ? brokerSynonymOf(config).toList() : List.of()))
                .toList();
    }

    static List<DescribeConfigsResourceResult> ofTopic(ConfigOverrides settings, boolean hasSynonyms) {
        Map<String, String> values = TopicConfigDefinitions.valuesOf(settings);
        List<DescribeConfigsResourceResult> entries = new ArrayList<>(hasSynonyms ? DEFAULTS_WITH_SYNONYMS : DEFAULTS);
        for (int i = 0; i < entries.size(); i++) {
            TopicConfigDefinitions.Definition config = TopicConfigDefinitions.ALL.get(i);
            String value = values.get(config.name());
            if (value != null) {
                DescribeConfigsResourceResult own =
                        entryOf(config.name(), config.type(), value, ConfigSource.TOPIC_CONFIG);
                if (hasSynonyms) {
                    own.setSynonyms(Stream.concat(Stream.of(synonymOf(own)), brokerSynonymOf(config))
                            .toList());
                }
                entries.set(i, own);
            }
        }
        return entries;
    }

    /** The defaults of topics, and the operator's policy. All brokers have the same, and no client can change them. */
    static List<DescribeConfigsResourceResult> ofBroker(TopicPolicy policy, boolean hasSynonyms) {
        List<DescribeConfigsResourceResult> entries = new ArrayList<>(List.of(
                entryOf(
                        "auto.create.topics.enable",
                        ConfigDef.Type.BOOLEAN,
                        String.valueOf(policy.createsTopics()),
                        ConfigSource.STATIC_BROKER_CONFIG),
                entryOf(
                        "num.partitions",
                        ConfigDef.Type.INT,
                        String.valueOf(policy.defaultPartitions()),
                        ConfigSource.STATIC_BROKER_CONFIG),
                entryOf("default.replication.factor", ConfigDef.Type.INT, "1", ConfigSource.DEFAULT_CONFIG),
                entryOf("delete.topic.enable", ConfigDef.Type.BOOLEAN, "true", ConfigSource.DEFAULT_CONFIG)));
        Map<String, String> configured = TopicConfigDefinitions.valuesOf(ConfigOverrides.of(policy.defaults()));
        for (TopicConfigDefinitions.Definition config : TopicConfigDefinitions.ALL) {
            if (config.brokerName() != null) {
                entries.add(entryOf(
                        config.brokerName(),
                        config.type(),
                        configured.getOrDefault(config.name(), config.defaultValue()),
                        configured.containsKey(config.name())
                                ? ConfigSource.STATIC_BROKER_CONFIG
                                : ConfigSource.DEFAULT_CONFIG));
            }
        }
        entries.forEach(
                entry -> entry.setReadOnly(true).setSynonyms(hasSynonyms ? List.of(synonymOf(entry)) : List.of()));
        return entries;
    }

    private static DescribeConfigsResourceResult entryOf(
            String name, ConfigDef.Type type, String value, ConfigSource source) {
        return new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(value)
                .setConfigSource(source.id())
                .setConfigType(
                        DescribeConfigsResponse.ConfigType.valueOf(type.name()).id())
                .setDocumentation(null);
    }

    private static DescribeConfigsSynonym synonymOf(DescribeConfigsResourceResult entry) {
        return new DescribeConfigsSynonym()
                .setName(entry.name())
                .setValue(entry.value())
                .setSource(entry.configSource());
    }

    private static Stream<DescribeConfigsSynonym> brokerSynonymOf(TopicConfigDefinitions.Definition config) {
        return Stream.ofNullable(config.brokerName())
                .map(name -> new DescribeConfigsSynonym()
                        .setName(name)
                        .setValue(config.defaultValue())
                        .setSource(ConfigSource.DEFAULT_CONFIG.id()));
    }
}
