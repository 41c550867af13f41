// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Operator;
import io.meridian.metadata.AccessToken;
import io.meridian.testkit.Configs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AdminSettingsTest {
    @TempDir
    private Path folder;

    @Test
    void anOperatorsTokenIsGivenInOneOfThreeWays() throws ConfigException, IOException {
        Files.writeString(folder.resolve("token"), "three\n");

        AdminSettings admin =
                load("""
            operators:
              a: {token: one}
              b: {token-sha256: "%s", right: operate}
              c: {token-file: token, right: admin}
            """.formatted(AccessToken.of("two").sha256())).config().admin();

        assertThat(admin.operators())
                .containsExactly(
                        new Operator("a", AccessToken.of("one"), Operation.Role.READ),
                        new Operator("b", AccessToken.of("two"), Operation.Role.OPERATE),
                        new Operator("c", AccessToken.of("three"), Operation.Role.ADMIN));
    }

    @Test
    void thePeerSecretMayBeInAFile() throws ConfigException, IOException {
        assertRefused("peer-secret-file: secret", "there is no file");
        Files.writeString(folder.resolve("secret"), "s\n");

        assertThat(load("peer-secret-file: secret").config().peerSecret())
                .isPresent()
                .isEqualTo(load("peer-secret: s").config().peerSecret());
        assertRefused("peer-secret-file: secret\npeer-secret: s", "conflicts with");
        assertRefused("peer-secret-file: secret\noperators: {a: {token: s}}", "has the peer secret");
    }

    @Test
    void operatorNeedsAUniqueToken() {
        assertRefused("operators: {a: {right: admin}}", "'operators.a' needs exactly one of");
        assertRefused(
                "operators: {a: {token: a-very-secret-token}}", "same token as 'databases.default.users.default'");
        assertRefused("operators: {a: {token: s}}\npeer-secret: s", "'operators.a' has the peer secret");
    }

    @Test
    void tokensOverPlainTextCauseAWarning() throws ConfigException {
        String yaml = Configs.singleNode("n", folder) + "operators: {a: {token: one}}";

        assertThat(ConfigLoader.parse("n.yaml", yaml, folder, Map.of("MERIDIAN_LISTEN_ADMIN", "0.0.0.0:9400"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("'tls' is not enforced on listen.admin");
    }

    @Test
    void tracingIsOffUnlessACollectorIsConfigured() throws ConfigException {
        assertThat(load("").config().admin().tracesEndpoint()).isEmpty();
        assertRefused("traces: {endpoint: \"collector:4318\"}", "http://");
    }

    private ConfigLoader.Loaded load(String more) throws ConfigException {
        return ConfigLoader.parse(
                "n.yaml", Configs.singleNode("n", folder) + more, folder, Map.of("MERIDIAN_ADMIN_TOKEN", "no setting"));
    }

    private void assertRefused(String more, String reason) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> load(more))
                .satisfies(refused -> assertThat(refused.problems().toString()).contains(reason));
    }
}
