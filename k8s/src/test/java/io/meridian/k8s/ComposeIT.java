// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Validates the Docker Compose file and its node configuration. No container engine is needed. */
class ComposeIT {
    private static final Path CONFIG = Path.of("compose", "node.yaml");

    @Test
    void eachNodeIsAServiceWithItsOwnVolumeAndLoopbackPorts() throws Exception {
        JsonNode services = Tools.tree(
                        Tools.output(Tools.compose(), "--file", "compose/compose.yaml", "config", "--format", "json"))
                .path("services");
        JsonNode regions = Tools.tree(Files.readString(CONFIG)).path("regions");
        String image = Manifests.read("base").node().getImage();

        assertThat(services.properties()).hasSize(9).allSatisfy(entry -> {
            String name = entry.getKey();
            JsonNode service = entry.getValue();
            assertThat(service.path("environment").path("MERIDIAN_NODE").asText())
                    .isEqualTo(name);
            assertThat(service.path("image").asText()).isEqualTo(image);
            assertThat(service.path("volumes").findValuesAsText("source"))
                    .containsExactly(name, CONFIG.toAbsolutePath().toString());
            assertThat(service.path("ports").findValuesAsText("host_ip"))
                    .hasSize(5)
                    .containsOnly("127.0.0.1");
            JsonNode kafka = service.path("ports").path(4);
            assertThat(kafka.path("target").asInt()).isEqualTo(9092);
            assertThat(regions.findValuesAsText(name))
                    .containsExactly(
                            name + ":7400",
                            "127.0.0.1:" + kafka.path("published").asText());
        });
        assertThat(services.findValuesAsText("published")).doesNotHaveDuplicates();
    }

    @Test
    void nodeConfigurationIsValid() throws Exception {
        Program.Result result = Program.run(
                List.of(Tools.launcher().toString(), "config", "check", "--config", CONFIG.toString()),
                Map.of("MERIDIAN_NODE", "eu-west-2"));

        assertThat(result.output())
                .contains("is valid: node eu-west-2 of region eu-west in cluster compose, one of 9 nodes");
        assertThat(result.status()).isZero();
    }
}
