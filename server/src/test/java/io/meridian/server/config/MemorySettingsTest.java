// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.metadata.Database;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemorySettingsTest {
    private static NodeConfig parse(String policy) throws ConfigException {
        String node = """
            cluster: demo
            node: us-1
            data: /var/lib/meridian
            regions:
              us: {nodes: {us-1: "10.0.0.1:7400"}}
            databases:
              default: {home: us}
              cache: {home: us, maxmemory: 64MiB, maxmemory-policy: allkeys-lfu}
            limits: {maxmemory-policy: %s}
            """.formatted(policy);
        return ConfigLoader.parse("node.yaml", node, Path.of(""), Map.of()).config();
    }

    @Test
    void databaseMayHaveItsOwnLimitAndPolicy() throws ConfigException {
        NodeConfig config = parse("volatile-ttl");

        assertThat(config.limits().maxMemoryPolicy()).isEqualTo(EvictionPolicy.VOLATILE_TTL);
        assertThat(config.databases().all())
                .extracting(Database::maxMemory, Database::maxMemoryPolicy)
                .containsExactly(
                        tuple(Optional.empty(), Optional.empty()),
                        tuple(Optional.of(64L << 20), Optional.of(EvictionPolicy.ALLKEYS_LFU)));
    }

    @Test
    void unknownPolicyIsReportedWithTheValidOnes() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> parse("lru"))
                .satisfies(refused -> assertThat(refused.problems())
                        .singleElement()
                        .asString()
                        .contains("'limits.maxmemory-policy': expected one of volatile-lru, volatile-lfu,"));
    }
}
