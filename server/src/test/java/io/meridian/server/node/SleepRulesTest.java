// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.DatabaseIds;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.sleep.SleepRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SleepRulesTest {
    private static SleepRules rules(String sleepAfter) throws ConfigException {
        String yaml = """
                cluster: c
                node: n
                data: data
                regions: {us: {nodes: {n: "127.0.0.1:7000"}}}
                sleep: {after: 1m}
                databases:
                  plain: {home: us, users: {default: {token: a-very-secret-token}}}
                  other: {home: us, sleep-after: %s, users: {default: {token: another-secret-token}}}
                """.formatted(sleepAfter);
        NodeConfig config =
                ConfigLoader.parse("n.yaml", yaml, Path.of("/"), Map.of()).config();
        return new SleepRules(config, config.databases().newCatalog());
    }

    @Test
    void configuredDatabaseSleepsOnlyByItsOwnSetting() throws ConfigException {
        assertThat(rules("2h").apply(0)).isEqualTo(SleepRule.NEVER);
        assertThat(rules("2h").apply(1)).isEqualTo(SleepRule.requested(Duration.ofHours(2)));
        assertThat(rules("never").apply(1)).isEqualTo(SleepRule.NEVER);
        assertThatThrownBy(() -> rules("0s")).hasMessageContaining("or never");
    }

    @Test
    void createdDatabaseMaySleepBeforeItsRecordIsLoaded() throws ConfigException {
        assertThat(rules("never").apply(DatabaseIds.CONFIGURED_MAX + 100).bytesMax())
                .isEqualTo(Long.MAX_VALUE);
    }
}
