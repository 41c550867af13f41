// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.kafka.api.TopicPolicies;
import io.meridian.kafka.api.TopicPolicy;
import io.meridian.kafka.leader.LeaderServices;
import io.meridian.kafka.leader.Leadership;
import io.meridian.router.Router;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The operations that a leader runs in the background. */
class LeadershipIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    @Test
    void anOperationCarriesTheQuotasOfItsDatabase() {
        int database = kafka.newTenant().id();
        Router router = kafka.cluster().node(KafkaFixture.NODE).kafka().node().router();
        TopicPolicies policies = new TopicPolicies(new TopicPolicy(new TopicLimits(5, 0), true, 1), Map.of());
        try (LeaderServices leaders = new LeaderServices(router, policies, node -> {
            throw new AssertionError("there is no node " + node);
        })) {
            Leadership leadership = leaders.leadershipOf(database).orElseThrow();

            assertThatThrownBy(() -> leadership.run(new EnsureTopic("large", 6)))
                    .hasMessageContaining("5 partitions");
            assertThat(leadership.run(new EnsureTopic("small", 5)).partitions()).isEqualTo(5);
        }
    }
}
