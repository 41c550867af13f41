// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.PodMonitor;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the chart's edge nodes. The golden files show that they are off by default. */
class EdgeChartIT {
    @TempDir
    private Path folder;

    @Test
    void aloneTheyNeedNothingOfARegion() throws Exception {
        Manifests manifests = Chart.render(
                "meridian",
                "--values",
                Chart.EDGE_ALONE,
                "--set",
                "tls.certManager.enabled=true,metrics.serviceMonitor.enabled=true");

        assertThat(manifests.objects())
                .allMatch(object -> object.getMetadata().getName().equals("meridian-edge"))
                .extracting(HasMetadata::getKind)
                .containsExactlyInAnyOrder(
                        "ConfigMap", "Deployment", "Service", "PodDisruptionBudget", "NetworkPolicy", "PodMonitor");
        assertThat(pod(manifests).getSpec().getVolumes())
                .filteredOn(volume -> volume.getConfigMap() == null)
                .singleElement()
                .satisfies(volume -> assertThat(volume.getSecret().getItems())
                        .extracting(KeyToPath::getKey)
                        .containsExactly("ca.crt"));
    }

    @Test
    void withAllValuesEveryFieldIsKnownAndEverySelectorMatches() throws Exception {
        Manifests edge = part(Chart.render("meridian", "--values", Chart.EDGE_VALUES), true);

        assertThat(edge.objects()).hasSize(6).allSatisfy(object -> {
            assertThat(object).isNotInstanceOf(GenericKubernetesResource.class);
            assertThat(UnknownFields.of(object)).isEmpty();
            assertThat(object.getMetadata().getLabels()).containsEntry("team", "shop");
        });
        assertThat(List.of(
                        edge.only(Deployment.class).getSpec().getSelector().getMatchLabels(),
                        edge.only(PodMonitor.class).getSpec().getSelector().getMatchLabels(),
                        edge.only(PodDisruptionBudget.class)
                                .getSpec()
                                .getSelector()
                                .getMatchLabels(),
                        edge.only(NetworkPolicy.class)
                                .getSpec()
                                .getPodSelector()
                                .getMatchLabels(),
                        edge.only(Service.class).getSpec().getSelector()))
                .allMatch(selector -> selects(selector, pod(edge)));
        var service = edge.only(Service.class).getSpec();
        assertThat(service.getExternalTrafficPolicy()).isEqualTo("Local");
        assertThat(service.getPorts())
                .extracting(port -> port.getPort() + " " + port.getTargetPort().getStrVal())
                .containsExactly("6380 resp", "443 rest");
    }

    @Test
    void besideARegionTheyAreNeitherItsNodesNorItsPeers() throws Exception {
        Manifests both = Chart.render("meridian", "--values", Chart.EDGE_VALUES);
        Manifests region = part(both, false);
        var peers = region.only(NetworkPolicy.class)
                .getSpec()
                .getIngress()
                .get(1)
                .getFrom()
                .getFirst();

        assertThat(region.nodeYaml()).isEqualTo(Manifests.read("chart").nodeYaml());
        assertThat(region.all(Service.class))
                .noneMatch(service -> selects(service.getSpec().getSelector(), pod(both)));
        assertThat(selects(peers.getPodSelector().getMatchLabels(), pod(both))).isFalse();
        assertThat(selects(
                        part(both, true).only(Service.class).getSpec().getSelector(),
                        region.statefulSet().getSpec().getTemplate()))
                .isFalse();
    }

    /** As with {@code helm upgrade --reuse-values} from a chart that had none. */
    @Test
    void valuesWithoutAnEdgeSectionStillRender() throws Exception {
        assertThat(Chart.render("meridian", "--set", "edge=null").objects())
                .containsExactlyInAnyOrderElementsOf(Manifests.read("chart").objects());
    }

    @Test
    @Tag("long")
    void anEdgePodServesARegionsPodOverTls() throws Exception {
        try (RunningNode origin = startOrigin()) {
            origin.awaitReady();
            Manifests manifests = Chart.render(
                    "meridian",
                    "--values",
                    Chart.EDGE_ALONE,
                    "--set",
                    "edge.tlsSecret=certificates,edge.origins={rediss://localhost:" + origin.respPort() + "}");

            try (Daemon edge = startEdge(manifests)) {
                String admin = edge.awaitInLog("edge ready: .* admin=(\\S+)");
                String rest = edge.awaitInLog("edge ready: .* rest=(\\S+)");
                String probe =
                        container(manifests).getReadinessProbe().getHttpGet().getPath();
                Await.slowlyUntil(
                        () -> "the edge is ready: " + edge.log(),
                        () -> Daemon.get(admin, probe).statusCode() == 200);

                assertThat(Daemon.get(rest, "/set/city/Lima", "Authorization", "Bearer " + Kubelet.TOKEN)
                                .body())
                        .contains("OK");
                assertThat(origin.command(Kubelet.TOKEN, "/get/city")).contains("Lima");
            }
        }
    }

    private RunningNode startOrigin() throws Exception {
        Manifests manifests = Chart.render("meridian", "--set", "initialVoters=1,replicaCount=1");
        String pod = manifests.podNames().getFirst();
        int peerPort = Ports.next();
        Kubelet.makeSecrets(folder.resolve("secrets"), "localhost," + manifests.hostOf("*"));
        Kubelet kubelet = new Kubelet(manifests, folder.resolve("secrets"), folder);
        List<String> command = new ArrayList<>(List.of(Tools.launcher().toString()));
        command.addAll(kubelet.arguments(pod, manifests.nodeYaml().replace(":7400", ":" + peerPort)));
        Map<String, String> environment = kubelet.environment(pod);
        environment.put("MERIDIAN_LISTEN_PEER", "127.0.0.1:" + peerPort);
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost " + manifests.hostOf(pod) + "\n");
        return RunningNode.start(command, environment, "-Djdk.net.hosts.file=" + hosts);
    }

    /** Runs the pod's command on free ports, with its mounts in local folders and without a temporary directory. */
    private Daemon startEdge(Manifests manifests) throws IOException {
        String yaml = String.valueOf(manifests.only(ConfigMap.class).getData().get("edge.yaml"));
        Path config = Files.writeString(folder.resolve("edge.yaml"), withLocalPaths(yaml, manifests));
        List<String> command = new ArrayList<>(List.of(Tools.launcher().toString()));
        container(manifests).getArgs().forEach(word -> command.add(withLocalPaths(word, manifests)));
        Map<String, String> environment = Map.of(
                "MERIDIAN_LISTEN_RESP", "127.0.0.1:0",
                "MERIDIAN_LISTEN_REST", "127.0.0.1:0",
                "MERIDIAN_LISTEN_ADMIN", "127.0.0.1:0",
                "MERIDIAN_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + config.resolve("tmp"));
        return new Daemon(command, environment);
    }

    private String withLocalPaths(String text, Manifests manifests) {
        String local = text;
        for (VolumeMount mount : container(manifests).getVolumeMounts()) {
            Path source = mount.getName().equals("config") ? folder : folder.resolve("secrets/certificates");
            local = local.replace(mount.getMountPath(), source.toString());
        }
        return local;
    }

    /** Returns the objects of the edge nodes, or else those of the region. */
    private static Manifests part(Manifests all, boolean ofEdge) {
        return new Manifests(
                all.name(),
                all.objects().stream()
                        .filter(object -> object.getMetadata().getName().endsWith("-edge") == ofEdge)
                        .toList());
    }

    private static PodTemplateSpec pod(Manifests manifests) {
        return manifests.only(Deployment.class).getSpec().getTemplate();
    }

    private static Container container(Manifests manifests) {
        return pod(manifests).getSpec().getContainers().getFirst();
    }

    private static boolean selects(Map<String, String> selector, PodTemplateSpec pod) {
        return pod.getMetadata().getLabels().entrySet().containsAll(selector.entrySet());
    }
}
