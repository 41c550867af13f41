// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Passes a pod's environment and files to the real launcher, to check that it would start as the intended node. */
@Tag("long")
class NodeConfigurationIT {
    @TempDir
    private static Path secrets;

    @TempDir
    private Path folder;

    @BeforeAll
    static void makeSecrets() throws Exception {
        Kubelet.makeSecrets(secrets, "*.meridian-peers");
    }

    /** One pod per overlay is enough: {@link ManifestsTest} shows that the others differ only in their names. */
    @ParameterizedTest
    @CsvSource({"base, local, 3, 1", "ap-south, ap-south, 9, 3", "chart-eu-west, eu-west, 9, 3"})
    void aPodIsANodeOfItsRegion(String name, String region, int nodes, int regions) throws Exception {
        Manifests manifests = Manifests.read(name);
        String pod = manifests.podNames().getLast();

        Program.Result result = new Kubelet(manifests, secrets, folder).check(pod);

        assertThat(result.output())
                .contains("is valid: node " + pod + " of region " + region + " in cluster meridian, one of " + nodes
                        + " nodes in " + regions + (regions == 1 ? " region" : " regions"))
                .doesNotContain("warning");
        assertThat(result.status()).isZero();
    }

    @Test
    void podMissingFromTheConfigurationJoinsItsRegion() throws Exception {
        Program.Result result = new Kubelet(Manifests.read("us-east"), secrets, folder).check("meridian-us-east-3");

        assertThat(result.output()).contains("is valid: node meridian-us-east-3 of region us-east ");
        assertThat(result.status()).isZero();
    }

    @Test
    void chartValuesReachTheNodeConfiguration() throws Exception {
        Manifests manifests =
                Chart.render("shop", "--values", Chart.ALL_VALUES, "--set", "metrics.dashboards.enabled=false");

        Program.Result result = new Kubelet(manifests, secrets, folder).check("shop-4");

        assertThat(manifests.nodeYaml()).contains("clients: required", "commands-per-day: 20000000");
        assertThat(result.output())
                .contains("is valid: node shop-4 of region north in cluster shop, one of 6 nodes in 2 regions")
                .doesNotContain("warning");
        assertThat(result.status()).isZero();
    }
}
