// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.admin.AdminOperations.ConfigureTopic;
import io.meridian.engine.topic.admin.AdminOperations.CreateTopic;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.engine.topic.admin.AdminOperations.GrowTopic;
import io.meridian.engine.topic.admin.AdminOperations.ReadOverviews;
import io.meridian.engine.topic.admin.AdminOperations.ReadSettings;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicDefaults;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdminOperationsTest {
    private final TestTopics topics = new TestTopics();

    private static CreateTopic create(String name, int partitions, boolean isDryRun) {
        return new CreateTopic(name, partitions, TopicConfig.DEFAULT, ConfigOverrides.NONE, isDryRun);
    }

    private static ConfigOverrides settings(String value) {
        return new ConfigOverrides(List.of(new ConfigOverrides.Entry("flush.ms", value)));
    }

    private void assertRefused(TopicOperation<?> operation, TopicError error) {
        assertThatThrownBy(() -> topics.run(operation)).hasMessageStartingWith(error.name());
    }

    @Test
    void aDryRunMakesTheSameChecksAndChangesNothing() {
        topics.limits = new TopicLimits(4, 0);
        Topic topic = topics.create("a", 2);
        for (boolean isDryRun : List.of(false, true)) {
            assertRefused(create("a", 1, isDryRun), TopicError.TOPIC_ALREADY_EXISTS);
            assertRefused(create("a b", 1, isDryRun), TopicError.INVALID_TOPIC_EXCEPTION);
            assertRefused(create("b", 0, isDryRun), TopicError.INVALID_PARTITIONS);
            assertRefused(create("b", 3, isDryRun), TopicError.POLICY_VIOLATION);
            assertRefused(new GrowTopic("a", 2, isDryRun), TopicError.INVALID_PARTITIONS);
            assertRefused(new GrowTopic("a", Integer.MAX_VALUE, isDryRun), TopicError.POLICY_VIOLATION);
        }
        assertThat(topics.run(create("b", 2, true))).isEmpty();
        assertThat(topics.run(new GrowTopic("a", 4, true))).isEqualTo(topic);

        assertThat(topics.run(ReadTopics.ALL).topics()).containsExactly(topic);
        assertThat(topics.run(new GrowTopic("a", 4, false)).partitions()).isEqualTo(4);
    }

    @Test
    void belowLevel4OnlyTheStoredSettingsAreExpected() {
        TestTopics old = new TestTopics(RedisCli.atLevel(FeatureLevels.LEVEL_3));
        var _ = old.create("a", 1);
        TopicConfig brief = new TopicDefaults(1_000, 1_000).config();

        for (TopicConfig config : List.of(brief, TopicConfig.DEFAULT)) {
            assertThat(old.run(new ConfigureTopic("a", ConfigOverrides.NONE, ConfigOverrides.NONE, config)))
                    .isEmpty();
        }
    }

    @Test
    void settingsChangeOnlyFromTheExpectedOnes() {
        var _ = topics.create("a", 1);

        assertThat(topics.run(new ConfigureTopic("a", ConfigOverrides.NONE, settings("1"), TopicConfig.DEFAULT)))
                .isEmpty();
        assertThat(topics.run(new ConfigureTopic("a", ConfigOverrides.NONE, settings("2"), TopicConfig.DEFAULT)))
                .contains(settings("1"));
        assertThat(topics.run(new ReadSettings(ReadTopics.ALL)).getFirst().settings())
                .isEqualTo(settings("1"));
    }

    @Test
    void deletingRecordsOnlyRaisesTheStartAndFreesWholeSegments() {
        var _ = topics.create("a", 2);
        var _ = topics.append("a", 0, topics.batch("x", "y", "z"));

        assertRefused(new DeleteRecords("a", 0, 4), TopicError.OFFSET_OUT_OF_RANGE);
        assertRefused(new DeleteRecords("a", 0, -2), TopicError.OFFSET_OUT_OF_RANGE);
        assertRefused(new DeleteRecords("a", 2, 0), TopicError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(topics.run(new DeleteRecords("a", 0, 2))).isEqualTo(2);
        assertThat(topics.run(new DeleteRecords("a", 0, 1))).isEqualTo(2);
        assertThat(topics.batches("a", 0)).hasSize(1);
        assertThat(topics.run(new DeleteRecords("a", 0, DeleteRecords.END))).isEqualTo(3);

        List<Partition> partitions =
                topics.run(new ReadOverviews(ReadTopics.ALL)).getFirst().partitions();
        assertThat(partitions).extracting(Partition::bytes).containsExactly(0L, 0L);
        assertThat(partitions).extracting(Partition::endOffset).containsExactly(3L, 0L);
        assertThat(topics.append("a", 0, topics.batch("w")).baseOffset()).isEqualTo(3);
    }
}
