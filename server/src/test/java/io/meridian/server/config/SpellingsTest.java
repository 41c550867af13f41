// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Database;
import io.meridian.server.config.LoggingSettings.LogFormat;
import io.meridian.server.config.LoggingSettings.LogLevel;
import io.meridian.server.config.schema.MemoryLimit;
import io.meridian.testkit.Configs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the spellings of keys and values that users know from Redis, Kubernetes and other YAML tools. */
final class SpellingsTest {
    private static NodeConfig load(String more) throws ConfigException {
        return ConfigLoader.parse("x.yaml", Configs.singleNode("us-1", Path.of("data")) + more, Path.of(""), Map.of())
                .config();
    }

    private static void assertRefused(String more, String message) {
        assertThatThrownBy(() -> load(more)).isInstanceOf(ConfigException.class).hasMessageContaining(message);
    }

    @Test
    void sizesTakeTheUnitsOfRedisAndKubernetes() throws ConfigException {
        Map<String, Long> sizes = Map.of(
                "256mb", 256L << 20,
                "256MB", 256L << 20,
                "256 MiB", 256L << 20,
                "1Gi", 1L << 30,
                "1.5GiB", 3L << 29,
                "1.1mib", 1_153_433L,
                "2g", 2_000_000_000L,
                "500M", 500_000_000L);
        for (Map.Entry<String, Long> size : sizes.entrySet()) {
            assertThat(load("limits.maxmemory: " + size.getKey()).limits().maxMemory())
                    .as(size.getKey())
                    .isEqualTo(new MemoryLimit(size.getValue(), false));
        }
        for (String wrong : List.of("2000000.5", "1,5GiB", "1.GiB", "1e9", "1GiBs", "1.5%")) {
            assertRefused("limits.maxmemory: " + wrong, "expected a size");
        }
    }

    @Test
    void durationsMayHaveFractions() throws ConfigException {
        assertThat(load("raft.election: 1.5s").raft().election()).isEqualTo(Duration.ofMillis(1_500));
        // "1M" could mean a month.
        assertRefused("raft.verify-interval: 1M", "expected a duration");
    }

    @Test
    void caseDoesNotMatterInBooleansChoicesAndDigests() throws ConfigException {
        NodeConfig config = load("""
            join: {accept: Yes, after-lost-disk: FALSE}
            logging: {level: INFO, format: Json}
            limits: {maxmemory-policy: ALLKEYS_LRU}
            operators.ann.token-sha256: %s
            """.formatted(AccessToken.of("ann").sha256().toUpperCase(Locale.ROOT)));

        assertThat(config.join())
                .isEqualTo(load("join: {accept: true, after-lost-disk: false}").join());
        assertThat(config.logging()).isEqualTo(new LoggingSettings(LogLevel.INFO, LogFormat.JSON));
        assertThat(config.limits().maxMemoryPolicy()).isEqualTo(EvictionPolicy.ALLKEYS_LRU);
        assertThat(config.admin().operators().getFirst().token()).isEqualTo(AccessToken.of("ann"));
    }

    @Test
    void dottedKeysMixWithSectionsAndDatabasesKeepTheirPositions() throws ConfigException {
        NodeConfig config = load("""
            databases.second.home: us
            databases.first: {home: us, consistency.rest: session}
            databases.default.maxmemory: 1GiB
            limits.key-bytes: 1KiB
            limits: {pipeline-commands: 5}
            """);

        assertThat(config.databases().all()).extracting(Database::name).containsExactly("default", "second", "first");
        assertThat(config.databases().all()).extracting(Database::id).containsExactly(0, 1, 2);
        assertThat(config.limits().keyBytes()).isEqualTo(1_024);
        assertThat(config.limits().pipelineCommands()).isEqualTo(5);
    }

    @Test
    void wrongDottedKeysAreRefused() {
        assertRefused(
                "raft.election: 1s\nraft: {election: 2s}", "'raft.election' is given twice, first at x.yaml:11:1");
        assertRefused("raft.elektion: 1s", "unknown setting 'raft.elektion'; did you mean 'election-timeout'?");
        assertRefused("limit.key-bytes: 1KiB", "unknown setting 'limit.key-bytes'; did you mean 'limits'?");
        assertRefused("raft.election.max: 1s", "unknown setting 'raft.election.max'");
        assertRefused("raft.: 1s", "unknown setting 'raft.'");
        assertRefused("regions.us.nodes: {us.2: 'h:1'}", "not 'us.2'");
    }

    @Test
    void onlyUserNamesMayHaveUnderscores() throws ConfigException {
        NodeConfig config = load("databases.default.users.default_ro: {token: r, read-only: true}");

        assertThat(config.databases().newCatalog().login(AccessToken.of("r")))
                .hasValueSatisfying(login -> assertThat(login.user().name()).isEqualTo("default_ro"));
        assertRefused("databases.my_db.home: us", "not 'my_db'");
        assertRefused("databases.default.users.a+b.token: r", "hyphens and underscores");
    }
}
