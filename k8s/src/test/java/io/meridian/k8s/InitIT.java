// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.testkit.Program;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives what {@code meridian init} writes to Helm and to Compose. */
@Tag("long")
class InitIT {
    @TempDir
    private Path folder;

    @Test
    void aPodAcceptsTheValuesAndTheSecrets() throws Exception {
        Path out = folder.resolve("main");
        var _ = Tools.output(
                Tools.launcher(), "init", "--for", "helm", "--region", "north", "--region", "south", "--out", out);
        for (String document : Files.readString(out.resolve("secrets.yaml")).split("---\n", -1)) {
            JsonNode secret = Tools.tree(document);
            // The chart's volumes are named after its Secrets.
            Path volume = Files.createDirectories(
                    folder.resolve(secret.at("/metadata/name").asText().replace("meridian-", "")));
            for (Map.Entry<String, JsonNode> file : secret.path("data").properties()) {
                Files.write(
                        volume.resolve(file.getKey()),
                        Base64.getDecoder().decode(file.getValue().asText()));
            }
        }

        Manifests manifests = Chart.render(
                "meridian-south", "--values", out.resolve("values.yaml").toString(), "--set-string", "region=south");
        Program.Result result = new Kubelet(manifests, folder, folder.resolve("pods")).check("meridian-south-1");

        assertThat(result.output())
                .contains("in cluster main, one of 6 nodes in 2 regions")
                .doesNotContain("warning");
        try (InputStream certificate = Files.newInputStream(out.resolve("certs/pod.pem"))) {
            assertThat(CertificateFactory.getInstance("X.509")
                            .generateCertificate(certificate)
                            .toString())
                    .contains("*.meridian-south-peers.meridian.svc.cluster.local");
        }
        assertThat(manifests.nodeYaml())
                .contains("meridian-south-1.meridian-south-peers.meridian.svc.cluster.local:7400");
    }

    @Test
    void composeRunsTheImageOnTheNodesFolder() throws Exception {
        var _ = Tools.output(
                Tools.launcher(), "init", "--for", "compose", "--region", "local=localhost", "--out", folder);

        Program.Result result = Program.run(
                List.of(
                        Tools.compose().toString(),
                        "--file",
                        folder.resolve("local-1/compose.yaml").toString(),
                        "config"),
                Map.of("RUN_AS", "1000:1000"));

        assertThat(result.output())
                .contains(
                        "source: " + folder.resolve("local-1"),
                        "1000:1000",
                        "image: " + Manifests.read("base").node().getImage());
    }
}
