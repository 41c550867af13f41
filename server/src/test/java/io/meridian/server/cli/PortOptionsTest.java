// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Operator;
import io.meridian.control.operation.Operators;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.HostPort;
import io.meridian.router.listener.ClientTls;
import io.meridian.server.admin.AdminServer;
import io.meridian.server.admin.Health;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.tls.CertificateAuthority;
import io.meridian.server.tls.Certificates;
import io.meridian.testkit.Configs;
import io.meridian.time.NodeClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests how the command line connects and authenticates to an admin port that has a certificate. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PortOptionsTest {
    private Path folder;
    private NodeConfig config;
    private AdminServer server;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        CertificateAuthority.in(folder, "demo").issue("n", List.of("127.0.0.1"));
        config = config("tls: {folder: ., clients: required}");
        OperationRegistry operations = new OperationRegistry(
                new Operators(Optional.empty(), List.of(new Operator("ada", AccessToken.of("t"), Operation.Role.READ))),
                NodeClock.ofSystem());
        operations.add("look", Operation.Role.READ, _ -> Outcome.done("seen"));
        ClientTls tls = Certificates.open(config.tls().orElseThrow()).forAdmin();
        server = AdminServer.start(new HostPort("127.0.0.1", 0), tls, new Health(), () -> "", operations);
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @Test
    void aTokenComesFromAnOptionOrAFile() throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "t\n");

        assertThat(status(Optional.empty(), "--admin=" + server.address(), "--admin-token=t"))
                .isEqualTo(200);
        assertThat(status(Optional.empty(), "--admin=" + server.address(), "--admin-token-file=" + file))
                .isEqualTo(200);
        assertThat(status(Optional.empty(), "--admin=" + server.address(), "--admin-token=u"))
                .isEqualTo(401);
        assertThatThrownBy(() -> status(Optional.empty(), "--admin=" + server.address(), "--admin-token=se\ncret"))
                .hasMessage("an operator's token must be one line of printable ASCII");
    }

    @Test
    void tlsRequiresATrustedCertificateAuthority() throws Exception {
        String admin = "--admin=https://" + server.address();
        String authority = "--admin-cacert=" + CertificateAuthority.certificateIn(folder);

        assertThat(status(Optional.of(config), admin, "--admin-token=t")).isEqualTo(200);
        assertThat(status(Optional.empty(), admin, "--admin-token=t", authority))
                .isEqualTo(200);
        assertThatThrownBy(() -> status(Optional.empty(), admin, "--admin-token=t"))
                .hasMessageContainingAll("TLS failed with", "--admin-cacert");
    }

    @Test
    void tokenIsSentToARemoteHostInPlainTextOnlyIfConfigured() throws Exception {
        String remote = "--admin=10.0.0.1:9400";

        assertThat(scheme(Optional.of(config), remote)).isEqualTo("https");
        assertThat(scheme(Optional.empty(), remote, "--admin-token=t")).isEqualTo("https");
        assertThat(scheme(Optional.empty(), "--admin=127.example.com:9400", "--admin-token=t"))
                .isEqualTo("https");
        assertThat(scheme(Optional.of(config("")), remote, "--admin-token=t")).isEqualTo("http");
        assertThat(scheme(Optional.empty(), "--admin=http://10.0.0.1:9400", "--admin-token=t"))
                .isEqualTo("http");
        assertThat(scheme(Optional.of(config), "--admin=0.0.0.0:9400")).isEqualTo("http");
    }

    private NodeConfig config(String more) throws Exception {
        return ConfigLoader.parse("n.yaml", Configs.singleNode("n", folder) + more, folder, Map.of())
                .config();
    }

    private static int status(Optional<NodeConfig> config, String... args) throws Exception {
        try (AdminClient port =
                CommandLine.populateCommand(new PortOptions(), args).open(config)) {
            return port.send("look", List.of()).statusCode();
        }
    }

    private static String scheme(Optional<NodeConfig> config, String... args) throws Exception {
        try (AdminClient port =
                CommandLine.populateCommand(new PortOptions(), args).open(config)) {
            return port.base().getScheme();
        }
    }
}
