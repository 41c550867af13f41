// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The Kafka settings that depend on others. */
final class KafkaSettingsTest {
    private static void parse(String ofShop, String more) throws ConfigException {
        String yaml = """
            cluster: test
            node: us-1
            data: /var/lib/meridian
            regions: {us: {nodes: {us-1: "127.0.0.1:7400"}}}
            databases:
              shop: {home: us, users: {default: {token: s}}, %s}
            %s
            """.formatted(ofShop, more);
        var _ = ConfigLoader.parse("node.yaml", yaml, Path.of("/etc"), Map.of());
    }

    @Test
    void theDefaultMessageSizeMustFitIntoARequest() {
        for (String size : new String[] {"10MiB", "20MiB"}) {
            String kafka = "kafka: {default-max-message-bytes: " + size + "}";
            assertThatThrownBy(() -> parse("", kafka))
                    .hasMessageContaining("'kafka.default-max-message-bytes' must be less than 'limits.request-bytes'");
            assertThatThrownBy(() -> parse(kafka, ""))
                    .hasMessageContaining("'databases.shop.kafka.default-max-message-bytes' must be less than");
            assertThatCode(() -> parse(kafka, kafka + "\nlimits: {request-bytes: 21MiB}"))
                    .doesNotThrowAnyException();
        }
        assertThatThrownBy(() -> parse("request-bytes: 1MiB, kafka: {default-max-message-bytes: 2MiB}", ""))
                .hasMessageContaining("must be less than 'databases.shop.request-bytes'");
    }
}
