// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.server.config.schema.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the TLS settings, and which unprotected ports cause a warning or an error. */
final class TlsSettingsTest {
    private static final String FILES = "tls: {certificate: c, key: k, authorities: a";
    private static final String FORBIDDEN = "; 'protected-mode' forbids that";

    private static ConfigLoader.Loaded parse(String more) throws ConfigException {
        String node = """
            cluster: demo
            node: us-1
            data: /var/lib/meridian
            regions:
              us: {nodes: {us-1: "10.0.0.1:7400", us-2: "10.0.0.2:7400", us-3: "10.0.0.3:7400"}}
            databases:
              default: {home: us, users: {default: {token: t}}}
            """;
        return ConfigLoader.parse("node.yaml", node + more + "\n", Path.of("/etc"), Map.of());
    }

    private static List<String> problems(String more) {
        try {
            throw new AssertionError("accepted: " + parse(more).config());
        } catch (ConfigException refused) {
            return refused.problems().stream().map(Problem::message).toList();
        }
    }

    @Test
    void tlsNeedsAllItsFiles() throws ConfigException {
        assertThat(problems("tls: {certificate: c}"))
                .containsExactly(
                        "'tls.key' is missing: TLS needs it too", "'tls.ca-file' is missing: TLS needs it too");
        assertThat(parse(FILES + "}").config().tls())
                .hasValue(new TlsSettings(
                        Path.of("/etc/c"), Path.of("/etc/k"), Path.of("/etc/a"), TlsSettings.ForClients.OFFERED, true));
        assertThat(parse(FILES + "}").warnings()).isEmpty();
    }

    @Test
    void eachNodeTakesItsOwnFilesFromTheTlsFolder() throws ConfigException {
        assertThat(parse("tls: {folder: certs, clients: required}").config().tls())
                .hasValue(new TlsSettings(
                        Path.of("/etc/certs/us-1.pem"),
                        Path.of("/etc/certs/us-1-key.pem"),
                        Path.of("/etc/certs/authority.pem"),
                        TlsSettings.ForClients.REQUIRED,
                        true));
        assertThat(problems("tls: {folder: certs, key: k}"))
                .containsExactly("'tls.key' conflicts with 'tls.folder', which provides that file");
    }

    /** In protected mode, security warnings become errors that prevent the start. */
    @Test
    void protectedModeRefusesUnprotectedAccess() throws ConfigException {
        String mode = "protected-mode: true\n";
        assertThat(problems(mode))
                .containsExactly(
                        "'peer-secret' is not set: anyone who can reach 0.0.0.0:7400 can impersonate a node"
                                + FORBIDDEN,
                        "'tls' is not enforced on listen.resp, listen.rest, listen.peer: tokens and data can be read"
                                + " in transit" + FORBIDDEN);
        assertThat(problems(mode + FILES + "}"))
                .singleElement()
                .asString()
                .contains("'tls' is not enforced on listen.resp, listen.rest: ");
        assertThat(problems(mode + "peer-secret: word\n" + FILES + ", clients: required, nodes: false}"))
                .singleElement()
                .asString()
                .contains("'tls' is not enforced on listen.peer: ");
        String safe = mode + FILES + ", clients: required}";
        assertThat(parse(safe).warnings()).isEmpty();
        assertThat(problems(safe + "\nanonymous-database: default"))
                .containsExactly(
                        "'anonymous-database' lets anyone who can reach 0.0.0.0:6379 use 'default'" + FORBIDDEN);
    }
}
