// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.Configs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Renamed settings are still accepted under their earlier names. */
final class SettingAliasesTest {
    private static final String SETTINGS = """
        timeouts: {%s: 70ms}
        raft.%s: 2s
        backup: {folder: saved, %s: 3d}
        tls: {certificate: node.pem, key: key.pem, %s: ca.pem}
        operators.ann: {token: t, %s: operate}
        """;

    private static NodeConfig load(String more, Map<String, String> environment) throws ConfigException {
        return ConfigLoader.parse(
                        "x.yaml", Configs.singleNode("us-1", Path.of("data")) + more, Path.of(""), environment)
                .config();
    }

    @Test
    void bothNamesGiveTheSameConfiguration() throws ConfigException {
        NodeConfig primary =
                load(SETTINGS.formatted("session-wait", "election-timeout", "retention", "ca-file", "role"), Map.of());
        NodeConfig alias =
                load(SETTINGS.formatted("session-patience", "election", "keep", "authorities", "right"), Map.of());

        assertThat(primary.raft().election()).hasSeconds(2);
        assertThat(alias.timeouts())
                .isEqualTo(primary.timeouts())
                .isNotEqualTo(load("", Map.of()).timeouts());
        assertThat(alias.raft()).isEqualTo(primary.raft());
        assertThat(alias.backup()).isEqualTo(primary.backup());
        assertThat(alias.tls()).isEqualTo(primary.tls());
        assertThat(alias.admin()).isEqualTo(primary.admin());
        assertThat(Settings.ALL)
                .filteredOn(setting -> setting.alias().isPresent())
                .hasSize(5);
    }

    @Test
    void eitherVariableOverridesEitherKey() throws ConfigException {
        assertThat(load("raft.election: 2s", Map.of("MERIDIAN_RAFT_ELECTION_TIMEOUT", "3s"))
                        .raft()
                        .election())
                .isEqualTo(Duration.ofSeconds(3));
        assertThat(load("raft.election-timeout: 2s", Map.of("MERIDIAN_RAFT_ELECTION", "3s"))
                        .raft()
                        .election())
                .isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void givingBothNamesIsRefused() {
        assertThatThrownBy(() -> load("raft: {election-timeout: 2s, election: 2s}", Map.of()))
                .hasMessageContaining(
                        "'raft.election' and 'raft.election-timeout' (at x.yaml:11:8) are two names for one setting; keep only 'raft.election-timeout'");
        assertThatThrownBy(
                        () -> load("", Map.of("MERIDIAN_RAFT_ELECTION", "2s", "MERIDIAN_RAFT_ELECTION_TIMEOUT", "2s")))
                .hasMessageContaining("keep only MERIDIAN_RAFT_ELECTION_TIMEOUT");
    }

    @Test
    void aMisspelledAliasGetsThePrimaryNameAsTheSuggestion() {
        assertThatThrownBy(() -> load("timeouts.session-patiense: 1s", Map.of()))
                .hasMessageContaining("did you mean 'session-wait'?");
        assertThatThrownBy(() -> load("", Map.of("MERIDIAN_TIMEOUTS_SESSION_PATIENSE", "1s")))
                .hasMessageContaining("did you mean 'MERIDIAN_TIMEOUTS_SESSION_WAIT'?");
    }

    @Test
    void aBadValueIsReportedUnderTheNameThatWasWritten() {
        assertThatThrownBy(() -> load("timeouts.session-patience: soon", Map.of()))
                .hasMessageContaining("'timeouts.session-patience': expected a duration");
    }
}
