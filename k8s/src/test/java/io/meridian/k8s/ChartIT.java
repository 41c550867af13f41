// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what Helm renders and which values it rejects. {@code -Dgolden.update} rewrites the golden files. */
class ChartIT {
    @ParameterizedTest
    @ValueSource(strings = {"chart/values.yaml", Chart.ALL_VALUES, Chart.EDGE_VALUES})
    void helmLintPasses(String values) throws Exception {
        assertThat(Tools.output(Tools.helm(), "lint", "--strict", Chart.FOLDER, "--values", values))
                .contains("0 chart(s) failed");
    }

    @Test
    void defaultsMatchTheGoldenFile() throws Exception {
        assertMatchesGolden("chart", Chart.template("meridian"));
    }

    @Test
    void oneRegionOfThreeMatchesTheGoldenFile() throws Exception {
        assertMatchesGolden(
                "chart-eu-west",
                Chart.template("meridian-eu-west", "--values", Chart.THREE_REGIONS, "--set", "region=eu-west"));
    }

    @Test
    void theConsoleGetsAListenerAServiceAndAnIngressRule() throws Exception {
        Manifests manifests = Chart.render("meridian", "--set", "console.enabled=true");

        assertThat(manifests.nodeYaml()).contains("console: 0.0.0.0:8000");
        assertThat(manifests.node().getPorts())
                .anyMatch(port -> port.getName().equals("console") && port.getContainerPort() == 8000);
        assertThat(manifests.all(Service.class))
                .anyMatch(service -> service.getMetadata().getName().equals("meridian-console"));
        assertThat(manifests
                        .only(NetworkPolicy.class)
                        .getSpec()
                        .getIngress()
                        .getFirst()
                        .getPorts())
                .anyMatch(port -> port.getPort().getStrVal().equals("console"));
    }

    /** Compares objects rather than text, because Helm versions differ in blank lines. */
    private static void assertMatchesGolden(String name, Program.Result rendered) throws IOException {
        assertThat(rendered.status()).as(rendered.output()).isZero();
        if (System.getProperty("golden.update") != null) {
            Files.writeString(Manifests.golden(Path.of(name)), rendered.output());
        }
        assertThat(Manifests.parse(name, rendered.output()).objects())
                .containsExactlyInAnyOrderElementsOf(Manifests.read(name).objects());
    }

    @Test
    void releasesOfOneClusterShareTheConfigurationAndSelectEachOtherOnlyAsPeers() throws Exception {
        Manifests home = Chart.render("meridian-us-east", "--values", Chart.THREE_REGIONS, "--set", "region=us-east");
        Manifests remote = Manifests.read("chart-eu-west");
        Set<Map.Entry<String, String>> remoteLabels = remote.statefulSet()
                .getSpec()
                .getTemplate()
                .getMetadata()
                .getLabels()
                .entrySet();
        var policy = home.only(NetworkPolicy.class).getSpec();

        assertThat(home.nodeYaml()).isEqualTo(remote.nodeYaml());
        assertThat(home.all(Service.class))
                .noneMatch(service ->
                        remoteLabels.containsAll(service.getSpec().getSelector().entrySet()));
        assertThat(List.of(
                        policy.getIngress().get(1).getFrom(),
                        policy.getEgress().getFirst().getTo()))
                .allSatisfy(peers -> assertThat(peers.getFirst()
                                .getPodSelector()
                                .getMatchLabels()
                                .entrySet())
                        .isNotEmpty()
                        .isSubsetOf(remoteLabels));
    }

    @Test
    void restoreRunsInAnInitContainerWithTheNodesSettings() throws Exception {
        var pod = Chart.render("shop", "--values", Chart.ALL_VALUES, "--set", "restoreOptions={--from-cluster,old}")
                .statefulSet()
                .getSpec()
                .getTemplate()
                .getSpec();
        var restore = pod.getInitContainers().getFirst();

        assertThat(restore.getArgs()).containsExactly("--from-cluster", "old");
        assertThat(restore)
                .usingRecursiveComparison()
                .comparingOnlyFields("image", "env", "envFrom", "resources", "securityContext", "volumeMounts")
                .isEqualTo(pod.getContainers().getFirst());
    }

    @Test
    void onlyInitialVotersAreRestored() throws Exception {
        List<String> restore = Chart.render("shop", "--set", "restoreOptions={--from-cluster,old}")
                .pod()
                .getInitContainers()
                .getFirst()
                .getCommand();
        // An attempted restore fails, because the launcher is not on the PATH.
        Program.Result voter = Program.run(restore, Map.of("MERIDIAN_NODE", "shop-2", "PATH", "/nonexistent"));
        Program.Result added = Program.run(restore, Map.of("MERIDIAN_NODE", "shop-3", "PATH", "/nonexistent"));

        assertThat(voter.output()).contains("meridian", "not found");
        assertThat(added.status()).as(added.output()).isZero();
    }

    @Test
    void withAllValuesEveryKindAndFieldIsKnown() throws Exception {
        Manifests manifests = Chart.render("shop", "--values", Chart.ALL_VALUES);

        assertThat(manifests.objects()).hasSize(13).allSatisfy(object -> {
            assertThat(object).isNotInstanceOf(GenericKubernetesResource.class);
            assertThat(UnknownFields.of(object)).isEmpty();
            assertThat(object.getMetadata().getLabels()).containsEntry("team", "shop");
        });
        assertThat(manifests.pod().getServiceAccountName())
                .isEqualTo(manifests.only(ServiceAccount.class).getMetadata().getName());
        var certificate = manifests.only(Certificate.class).getSpec();
        assertThat(certificate.getDnsNames())
                .contains("*.shop-peers.meridian.svc.example.internal", "redis.example.com");
        assertThat(manifests.pod().getVolumes())
                .anyMatch(volume -> volume.getSecret() != null
                        && volume.getSecret().getSecretName().equals(certificate.getSecretName()));
    }

    @Test
    void prometheusDiscoversEachPodOnceEvenIfNotReady() throws Exception {
        Manifests manifests = Chart.render("shop", "--values", Chart.ALL_VALUES);
        var monitor = manifests.only(ServiceMonitor.class).getSpec();

        assertThat(manifests.all(Service.class))
                .filteredOn(service -> service.getMetadata()
                        .getLabels()
                        .entrySet()
                        .containsAll(monitor.getSelector().getMatchLabels().entrySet()))
                .singleElement()
                .satisfies(service -> {
                    assertThat(service.getSpec().getPublishNotReadyAddresses()).isTrue();
                    assertThat(service.getMetadata().getLabels()).containsKey(monitor.getJobLabel());
                    assertThat(service.getSpec().getPorts())
                            .anyMatch(port -> port.getName()
                                    .equals(monitor.getEndpoints().getFirst().getPort()));
                });
    }

    @Test
    void alertsAndDashboardsMatchTheirSourceFiles() throws Exception {
        Manifests manifests = Chart.render("shop", "--values", Chart.ALL_VALUES);
        String alerts =
                Files.readString(Chart.ALERTS).replace("docs/runbooks.md", "https://wiki.example.com/operations");

        assertThat(Tools.tree(new KubernetesSerialization().asJson(manifests.only(PrometheusRule.class)))
                        .findParents("alert"))
                .containsExactlyElementsOf(Tools.tree(alerts).findParents("alert").stream()
                        .filter(rule -> !rule.path("alert").asText().equals("MeridianQuotaReached"))
                        .toList());
        assertThat(manifests.all(ConfigMap.class))
                .filteredOn(map -> map.getMetadata().getLabels().containsKey("grafana_dashboard"))
                .extracting(ConfigMap::getData)
                .containsExactly(Chart.dashboards());
    }

    /** Otherwise all nodes would restart, and new pods would consider themselves initial voters. */
    @Test
    void addingPodsOrARegionKeepsTheConfigurationUnchanged() throws Exception {
        Manifests before = Manifests.read("chart");
        String regions =
                "regions[0].name=local,regions[0].statefulSet=meridian,regions[1].name=far,regions[1].initialVoters=0";

        Manifests grown = Chart.render("meridian", "--set", "replicaCount=5," + regions);
        Manifests added = Chart.render("meridian-far", "--set", "region=far," + regions);

        assertThat(grown.podNames()).hasSize(5);
        assertThat(grown.statefulSet().getSpec().getTemplate())
                .isEqualTo(before.statefulSet().getSpec().getTemplate());
        assertThat(added.nodeYaml()).isEqualTo(before.nodeYaml());
    }

    @Test
    void disabledFeaturesAreNotRendered() throws Exception {
        Manifests manifests = Chart.render(
                "meridian",
                "--set",
                "tls.enabled=false,serviceAccount.create=false,podDisruptionBudget.enabled=false,networkPolicy.enabled=false");

        assertThat(manifests.objects())
                .extracting(HasMetadata::getKind)
                .containsOnly("ConfigMap", "Service", "StatefulSet");
        assertThat(manifests.nodeYaml()).doesNotContain("tls");
        assertThat(manifests.pod().toString()).doesNotContain("certificates");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        replicas=3                         | replicas
        replicaCount=three                 | replicaCount
        region=US_East                     | region
        config.peer-secret=open            | peer-secret
        config.databases.shop.home=local   | shop
        replicaCount=2                     | but initialVoters is 3
        regions[0].name=us-east            | not among regions
        regions[0].name=local              | are those of meridian-local, not of meridian
        regions[0].name=a,regions[1].name=a | has a twice
        kafka.externalAddress=host         | externalAddress
        tls.certManager.enabled=true       | issuerRef needs a name
        edge.enabled=true                  | edge.origins needs
        edge.standalone=true               | needs edge.enabled
        edge.origins[0]=redis://u:secret@h | origins
        """)
    void wrongValuesAreRefused(String value, String message) throws Exception {
        Program.Result result = Chart.template("meridian", "--set", value);

        assertThat(result.output()).startsWith("Error: ").contains(message);
        assertThat(result.status()).isOne();
    }
}
