// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.Section;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.topic.admin.AdminOperations.DeleteTopic;
import io.meridian.engine.topic.model.Topic;
import org.junit.jupiter.api.Test;

class ReservedNamesTest {
    private static final String NAME = "__consumer_offsets";

    @Test
    void aTopicFromBeforeTheReservationIsUsableUntilItIsDeleted() {
        TestTopics topics = new TestTopics(RedisCli.atLevel(FeatureLevels.LEVEL_3));
        Topic old = topics.create(NAME, 1);
        topics.redis.precedeWrites(new Section.FeatureLevel(FeatureLevels.LEVEL_4, "0.4.0"));

        assertThat(topics.create(NAME, 1)).isEqualTo(old);
        assertThat(topics.append(NAME, 0, topics.batch("a")).refusal()).isEmpty();
        assertThat(topics.run(new DeleteTopic(Topic.Ref.of(NAME)))).isEqualTo(old);
        assertThatThrownBy(() -> topics.create(NAME, 1)).hasMessageContaining("reserved");
    }
}
