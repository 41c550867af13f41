// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the manifests with the Kafka port enabled. The golden files show that it is off by default. */
class KafkaPortIT {
    private static final String ADVERTISED = "MERIDIAN_KAFKA_ADVERTISED_ADDRESS";
    private static final List<String> CODECS = List.of("gzip", "snappy", "lz4", "zstd");

    @TempDir
    private Path folder;

    @Test
    void theChartsPodsAdvertiseTheirDnsNames() throws Exception {
        Manifests manifests = Chart.render("meridian", "--set", "kafka.enabled=true");

        assertPortIsOpenToClients(manifests, "meridian-kafka");
        assertThat(manifests.nodeYaml()).contains("kafka: 0.0.0.0:9092");
        for (String pod : manifests.podNames()) {
            assertThat(Tools.tree(manifests.nodeYaml())
                            .at("/regions/local/kafka/" + pod)
                            .asText())
                    .isEqualTo(manifests.hostOf(pod) + ":9092");
        }
        assertThat(environment(manifests, "meridian-3"))
                .as("a pod that was added later")
                .containsEntry(ADVERTISED, manifests.hostOf("meridian-3") + ":9092");
    }

    @Test
    void anExternalAddressReplacesThePodsNamesAndIsInTheCertificate() throws Exception {
        Manifests manifests =
                Chart.render("shop", "--values", Chart.ALL_VALUES, "--set", "metrics.dashboards.enabled=false");

        assertThat(manifests.nodeYaml()).doesNotContain("example.internal:9092");
        assertThat(environment(manifests, "shop-0")).containsEntry(ADVERTISED, "kafka.example.com:9094");
        assertThat(manifests.only(Certificate.class).getSpec().getDnsNames())
                .contains("kafka.example.com", "shop-kafka.meridian.svc");
        var outside = manifests.only(NetworkPolicy.class).getSpec().getIngress().get(1);
        assertThat(outside.getFrom())
                .extracting(from -> from.getIpBlock().getCidr())
                .containsExactly("203.0.113.0/24");
        assertThat(outside.getPorts())
                .extracting(port -> port.getPort().getStrVal())
                .containsExactly("kafka");
    }

    @Test
    void withTheKustomizeComponentPodsAdvertiseTheServiceOfTheirRegion() throws Exception {
        for (String source : List.of("base", "components", "overlays")) {
            var _ = Tools.output("cp", "-R", source, folder);
        }
        Path base = folder.resolve("base/kustomization.yaml");
        Files.writeString(base, Files.readString(base).replace("# components:", "components:"));

        Manifests manifests = Manifests.parse(
                "eu-west", Tools.output(Tools.kubectl(), "kustomize", folder.resolve("overlays/eu-west")));

        assertPortIsOpenToClients(manifests, "meridian-kafka-eu-west");
        assertThat(environment(manifests, "meridian-eu-west-0"))
                .containsEntry("MERIDIAN_LISTEN_KAFKA", "0.0.0.0:9092")
                .containsEntry(ADVERTISED, "meridian-kafka-eu-west.meridian.svc:9092");
    }

    /** Docker mounts a tmpfs noexec, so the codecs' native libraries must come from the distribution. */
    @Test
    @Tag("long")
    void aPodWithoutATemporaryDirectoryAcceptsEveryCodecOverTls() throws Exception {
        int port = Ports.next();
        String address = "localhost:" + port;
        Manifests manifests = Chart.render(
                "meridian",
                "--set",
                "initialVoters=1,replicaCount=1,kafka.enabled=true,kafka.externalAddress=" + address);
        // librdkafka compresses only what gets smaller.
        Path value = Files.writeString(folder.resolve("value"), "click ".repeat(1000));

        try (RunningNode node = startWithoutTemporaryDirectory(manifests, port)) {
            node.awaitReady();

            assertThat(kcat(address, "-L")).contains(" at " + address);
            for (String codec : CODECS) {
                assertThat(kcat(address, "-P", "-t", "clicks", "-z", codec, "-k", codec, value))
                        .isEmpty();
            }
            assertThat(kcat(address, "-C", "-t", "clicks", "-e", "-q", "-f", "%k\\n")
                            .lines())
                    .containsExactlyElementsOf(CODECS);
        }
    }

    private RunningNode startWithoutTemporaryDirectory(Manifests manifests, int kafkaPort) throws Exception {
        String pod = manifests.podNames().getFirst();
        int peerPort = Ports.next();
        Kubelet.makeSecrets(folder.resolve("secrets"), manifests.hostOf("*"));
        Kubelet kubelet = new Kubelet(manifests, folder.resolve("secrets"), folder);
        List<String> command = new ArrayList<>(List.of(Tools.launcher().toString()));
        command.addAll(kubelet.arguments(pod, manifests.nodeYaml().replace(":7400", ":" + peerPort)));
        Map<String, String> environment = kubelet.environment(pod);
        environment.put("MERIDIAN_LISTEN_PEER", "127.0.0.1:" + peerPort);
        environment.put("MERIDIAN_LISTEN_KAFKA", "127.0.0.1:" + kafkaPort);
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost " + manifests.hostOf(pod) + "\n");
        // No directory can be created below a file.
        String options = "-Djdk.net.hosts.file=" + hosts + " -Djava.io.tmpdir=" + hosts.resolve("tmp");
        return RunningNode.start(command, environment, options);
    }

    private String kcat(String address, Object... arguments) throws IOException, InterruptedException {
        List<Object> command = new ArrayList<>(
                List.of(Program.require("kcat", "apt install kcat").path().toString(), "-m", "60", "-b", address));
        Stream.of(
                        "security.protocol=SASL_SSL",
                        "ssl.ca.location=" + folder.resolve("secrets/certificates/ca.crt"),
                        "ssl.endpoint.identification.algorithm=https",
                        "sasl.mechanism=SCRAM-SHA-256",
                        "sasl.username=default",
                        "sasl.password=" + Kubelet.TOKEN)
                .forEach(setting -> command.addAll(List.of("-X", setting)));
        command.addAll(List.of(arguments));
        return Tools.output(command.toArray());
    }

    private Map<String, String> environment(Manifests manifests, String pod) {
        return new Kubelet(manifests, folder, folder).environment(pod);
    }

    private static void assertPortIsOpenToClients(Manifests manifests, String serviceName) {
        assertThat(manifests.node().getPorts())
                .anyMatch(port -> port.getName().equals("kafka") && port.getContainerPort() == 9092);
        assertThat(manifests.all(Service.class))
                .filteredOn(service -> service.getMetadata().getName().equals(serviceName))
                .singleElement()
                .satisfies(service -> {
                    assertThat(service.getSpec().getSelector())
                            .isEqualTo(manifests
                                    .statefulSet()
                                    .getSpec()
                                    .getSelector()
                                    .getMatchLabels());
                    assertThat(service.getSpec()
                                    .getPorts()
                                    .getFirst()
                                    .getTargetPort()
                                    .getStrVal())
                            .isEqualTo("kafka");
                });
        assertThat(manifests
                        .only(NetworkPolicy.class)
                        .getSpec()
                        .getIngress()
                        .getFirst()
                        .getPorts())
                .anyMatch(port -> port.getPort().getStrVal().equals("kafka"));
    }
}
