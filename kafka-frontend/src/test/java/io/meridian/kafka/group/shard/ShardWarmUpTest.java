// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.time.NodeClock;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class ShardWarmUpTest {
    @Test
    void everyRequestSucceedsAndTheAssignorRuns() {
        List<ApiMessage> responses = ShardWarmUp.run(NodeClock.ofSystem());

        assertThat(responses)
                .allSatisfy(response -> assertThat(response.toString())
                        .contains("errorCode=0")
                        .doesNotContainPattern("errorCode=[^0]"));
        assertThat(((ConsumerGroupHeartbeatResponseData) responses.getLast())
                        .assignment()
                        .topicPartitions())
                .hasSize(1);
    }
}
