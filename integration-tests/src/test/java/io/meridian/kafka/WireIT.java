// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.router.common.RequestBudget;
import io.meridian.testkit.Await;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Frames, versions and bad input on the Kafka port. */
class WireIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private static ApiVersionsRequestData versions() {
        return new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() {
        try (RawKafka raw = kafka.clients().raw()) {
            List<RequestHeader> sent = IntStream.range(0, 100)
                    .mapToObj(i -> raw.send(versions(), i % 5))
                    .toList();
            for (RequestHeader request : sent) {
                ApiVersionsResponseData response = raw.receive(request, ApiVersionsResponseData.class);
                assertThat(response.errorCode()).isZero();
                assertThat(response.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion())
                        .isEqualTo((short) 4);
            }
            try (Client redis = kafka.cluster().client(KafkaFixture.NODE)) {
                assertThat(redis.run("CLIENT LIST")).contains("name=raw", "lib-name=kafka");
            }
        }
    }

    @Test
    void apiVersionsThatIsTooNewGetsVersionZeroWithTheRange() {
        try (RawKafka raw = kafka.clients().raw()) {
            raw.sendFrame(new byte[] {0, 18, 0, 99, 0, 0, 0, 7, 0, 0, 0});
            assertThat(raw.receiveFrame()).containsExactly(0, 0, 0, 7, 0, 35, 0, 0, 0, 1, 0, 18, 0, 0, 0, 4);
        }
    }

    @Test
    void badFramesCloseTheConnectionAfterEarlierResponses() {
        List<byte[]> bad = List.of(
                new byte[] {-1, -1, -1, -1},
                new byte[] {0x7f, 0, 0, 0},
                new byte[] {0, 0, 0, 0},
                // An unknown key, a key for brokers only, and a truncated header.
                new byte[] {0, 0, 0, 10, 0x70, 0, 0, 0, 0, 0, 0, 1, 0, 0},
                new byte[] {0, 0, 0, 10, 0, 63, 0, 1, 0, 0, 0, 1, 0, 0},
                new byte[] {0, 0, 0, 5, 0, 18, 0, 0, 0},
                // Metadata 1 with two billion topics.
                new byte[] {0, 0, 0, 14, 0, 3, 0, 1, 0, 0, 0, 1, 0, 0, 0x7f, -1, -1, -1});
        for (byte[] bytes : bad) {
            try (RawKafka raw = kafka.clients().raw()) {
                RequestHeader earlier = raw.send(versions(), 3);
                raw.sendBytes(bytes);
                assertThat(raw.receive(earlier, ApiVersionsResponseData.class).errorCode())
                        .isZero();
                assertThat(raw.isClosedByBroker()).as(Arrays.toString(bytes)).isTrue();
            }
        }
    }

    @Test
    void aTruncatedFrameHoldsBudgetOnlyUntilItsClientCloses() {
        RequestBudget budget = kafka.cluster().node(KafkaFixture.NODE).router().requestBudget();
        try (RawKafka raw = kafka.clients().raw()) {
            raw.sendBytes(new byte[] {0, 0x40, 0, 0, 0, 18});
            Await.until("the frame has budget", () -> budget.heldBytes() == 4 << 20);
        }
        Await.until("the budget is free", () -> budget.heldBytes() == 0);
    }
}
