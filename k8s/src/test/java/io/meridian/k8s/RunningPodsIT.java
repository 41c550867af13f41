// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.SourceTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the chart's pods as local processes, with their configuration, environment, host names and shared certificate,
 * next to a real Prometheus.
 *
 * <p>The tests share the pods and run in order. The last one destroys the majority.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("scaled")
class RunningPodsIT {
    private static final String IS_LEADER = "meridian_server_is_leader{group=\"local/0\"} 1";
    private static final String ADDED_POD = "meridian-3";
    /** The prefix of the metrics that exist only when backups are configured. */
    private static final String BACKUPS = "meridian_backup_";

    /** Has series only while a database is at its share; FullNodeIT checks its name. */
    private static final String SHARE_REACHED = "meridian_memory_share_reached_bytes";

    private static final Pattern KAFKA_CLIENTS = Pattern.compile("meridian_(kafka|database_topic|database_consumer)_");

    @TempDir
    private static Path folder;

    private final Manifests manifests = Manifests.read("chart");
    private final Map<String, Integer> peerPorts = new TreeMap<>();
    private final Map<String, RunningNode> nodes = new TreeMap<>();

    RunningPodsIT() throws IOException {}

    @BeforeAll
    void start() throws Exception {
        Kubelet.makeSecrets(folder.resolve("secrets"), manifests.hostOf("*"));
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (String pod : Stream.concat(manifests.podNames().stream(), Stream.of(ADDED_POD))
                .toList()) {
            peerPorts.put(pod, Ports.next());
            hosts.append("127.0.0.1 ").append(manifests.hostOf(pod)).append('\n');
        }
        Files.writeString(folder.resolve("hosts"), hosts);
        for (String pod : manifests.podNames()) {
            nodes.put(pod, start(pod));
        }
        for (RunningNode node : nodes.values()) {
            node.awaitReady();
        }
    }

    private Kubelet kubelet() {
        return new Kubelet(manifests, folder.resolve("secrets"), folder);
    }

    private RunningNode start(String pod) throws IOException {
        List<String> command = new ArrayList<>(List.of(Tools.launcher().toString()));
        command.addAll(kubelet().arguments(pod, withLocalPorts(manifests.nodeYaml())));
        String hosts = "-Djdk.net.hosts.file=" + folder.resolve("hosts");
        return RunningNode.start(command, environment(pod), hosts);
    }

    private Map<String, String> environment(String pod) {
        Map<String, String> environment = kubelet().environment(pod);
        environment.replaceAll((_, value) -> withLocalPorts(value));
        environment.put("MERIDIAN_LISTEN_PEER", "127.0.0.1:" + peerPorts.get(pod));
        return environment;
    }

    /** All pods share one address here, so each needs its own peer port. */
    private String withLocalPorts(String text) {
        String replaced = text;
        for (Map.Entry<String, Integer> pod : peerPorts.entrySet()) {
            String host = manifests.hostOf(pod.getKey());
            replaced = replaced.replace(host + ":7400", host + ":" + pod.getValue());
        }
        return replaced;
    }

    private RunningNode node(String pod) {
        return Objects.requireNonNull(nodes.get(pod));
    }

    @AfterAll
    void stop() {
        nodes.values().forEach(RunningNode::close);
    }

    @Test
    @Order(1)
    void preStopHookTransfersLeadership() throws Exception {
        List<String> leaders = new ArrayList<>();
        Await.slowlyUntil(() -> "a pod is the leader", () -> leaders.addAll(leaders()));
        String pod = leaders.getFirst();
        Map<String, String> environment = environment(pod);
        environment.put("MERIDIAN_LISTEN_ADMIN", node(pod).admin());
        environment.put("MERIDIAN_JAVA_OPTS", "--for-the-node-alone");
        environment.put("PATH", Tools.launcher().getParent() + File.pathSeparator + System.getenv("PATH"));
        Program.require("timeout", "apt install coreutils");
        // Run the hook without its sleep, and with a timeout long enough for a busy machine.
        List<String> hook = manifests.node().getLifecycle().getPreStop().getExec().getCommand().stream()
                .map(word -> word.replace("sleep 5", "sleep 0").replace("timeout 15", "timeout 120"))
                .map(word -> kubelet().withLocalPaths(pod, word))
                .toList();

        Program.Result result = Program.run(hook, environment);

        assertThat(result.status()).as(result.output()).isZero();
        Await.slowlyUntil(
                () -> "another pod is the leader: " + result.output(),
                () -> leaders().stream().anyMatch(other -> !other.equals(pod)));
        assertThat(node(pod).metrics()).containsPattern("meridian_server_leader_changes_seen_total\\S+ [1-9]");
    }

    private List<String> leaders() throws Exception {
        List<String> leaders = new ArrayList<>();
        for (String pod : nodes.keySet()) {
            if (node(pod).metrics().contains(IS_LEADER)) {
                leaders.add(pod);
            }
        }
        return leaders;
    }

    @Test
    @Order(2)
    void everyDocumentedMetricIsExported() throws Exception {
        String metrics = node("meridian-0").metrics();
        List<String> documented = Pattern.compile("(?m)^\\| `(meridian_\\w+)`")
                .matcher(Files.readString(SourceTree.ROOT.resolve("docs/reference/metrics.md")))
                .results()
                .map(name -> name.group(1))
                .toList();

        assertThat(documented).hasSizeGreaterThan(100);
        assertThat(documented.stream()
                        // The REST port serves these.
                        .filter(name -> !name.startsWith("meridian_tenant_"))
                        .filter(name -> !name.startsWith(BACKUPS))
                        // These pods form a single region.
                        .filter(name -> !name.startsWith("meridian_wan_"))
                        // These have series only once Kafka clients have come; TopicUsageIT checks their names.
                        .filter(name -> !KAFKA_CLIENTS.matcher(name).find())
                        .filter(name -> !name.equals(SHARE_REACHED))
                        .filter(name -> !metrics.contains("# TYPE " + name + " ")))
                .isEmpty();
    }

    @Test
    @Order(3)
    @Tag("long")
    void podWithALostVolumeRejoinsAsAVoterAutomatically() throws Exception {
        String pod = "meridian-2";
        assertThat(node("meridian-0").command(Kubelet.TOKEN, "/set/city/Porto")).contains("OK");
        node(pod).close();
        Files.move(folder.resolve(pod).resolve("data"), folder.resolve("lost"));

        nodes.put(pod, start(pod));

        awaitVoter(pod, "Porto");
    }

    @Test
    @Order(4)
    @Tag("long")
    void addedPodJoinsAndServesClients() throws Exception {
        assertThat(node("meridian-0").command(Kubelet.TOKEN, "/set/city/Faro")).contains("OK");

        nodes.put(ADDED_POD, start(ADDED_POD));

        RunningNode added = node(ADDED_POD);
        added.awaitReady();
        Await.slowlyUntil(
                () -> "the pod reads the key:\n" + added.daemon().log(),
                () -> added.command(Kubelet.TOKEN, "/get/city").contains("Faro"));
        assertThat(added.command(Kubelet.TOKEN, "/append/city/!")).contains("5");
        assertThat(added.metrics())
                .as("the only group keeps its three replicas")
                .doesNotContain("meridian_server_is_learner{group=\"local/0\"} 1");
    }

    private void awaitVoter(String pod, String city) throws Exception {
        RunningNode node = node(pod);
        List<String> lines = List.of(
                "meridian_server_is_learner{group=\"local/0\"} 0", "meridian_group_hindered{group=\"local/0\"} 0");
        node.awaitReady();
        Await.slowlyUntil(
                () -> pod + " reports " + lines + " and has " + city + ":\n"
                        + node.daemon().log(),
                () -> lines.stream().allMatch(node.metrics()::contains)
                        && node.command(Kubelet.TOKEN, "/get/city").contains(city));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    @Tag("long")
    void prometheusHasDataForEveryPanelAndAlertAndDetectsLostPods() throws Exception {
        List<String> targets = new ArrayList<>();
        for (String pod : manifests.podNames()) {
            targets.add(node(pod).admin());
        }
        try (Prometheus prometheus = Prometheus.start(targets, folder)) {
            awaitData(prometheus, expressions());
            awaitData(prometheus, List.of("count(meridian_node) == 3"));

            node("meridian-1").close();
            node("meridian-2").close();

            Await.slowlyUntil(
                    () -> "two nodes are down",
                    () -> prometheus.series(alert("MeridianNodeDown")).size() == 2);
            Await.slowlyUntil(
                    () -> "there is no leader",
                    () -> !prometheus.series(alert("MeridianGroupHasNoLeader")).isEmpty());
            assertThat(prometheus.series(alert("MeridianGroupHasNoLeader")))
                    .contains(Tools.tree("{\"cluster\": \"meridian\", \"group\": \"local/0\"}"));
        }
    }

    /** Waits until every expression returns data. Keeps sending requests, since idle rates and quantiles are NaN. */
    private void awaitData(Prometheus prometheus, List<String> expressions) throws Exception {
        Set<String> pending = new TreeSet<>(expressions);
        Await.slowlyUntil(() -> "these queries return data: " + pending, () -> {
            var _ = node("meridian-0").command(Kubelet.TOKEN, "/incr/visits");
            var _ = node("meridian-0").command(Kubelet.TOKEN, "/get/visits");
            for (String expression : List.copyOf(pending)) {
                if (!prometheus.series(expression).isEmpty()) {
                    pending.remove(expression);
                }
            }
            return pending.isEmpty();
        });
    }

    /** Returns the panel queries as Grafana sends them, and the alert queries rewritten to return data when healthy. */
    private static List<String> expressions() throws IOException {
        List<String> all = new ArrayList<>();
        for (String dashboard : Chart.dashboards().values()) {
            for (String panel : Tools.tree(dashboard).findValuesAsText("expr")) {
                all.add(panel.replace("$__rate_interval", "1m")
                        .replace("$job", "any")
                        .replace("$instance", ".+"));
            }
        }
        for (JsonNode rule : Chart.alerts()) {
            all.add(rule.path("expr")
                    .asText()
                    .replaceAll("\\s(<|>|==)\\s", " $1 bool ")
                    .replace("unless", "and"));
        }
        all.removeIf(expression -> expression.contains(BACKUPS) || expression.contains(SHARE_REACHED));
        // These have series only once Kafka clients have come; TopicUsageIT checks their names.
        all.removeIf(expression -> KAFKA_CLIENTS.matcher(expression).find());
        assertThat(all).hasSizeGreaterThan(60);
        return all;
    }

    private static String alert(String name) throws IOException {
        return Chart.alerts().stream()
                .filter(rule -> rule.path("alert").asText().equals(name))
                .findFirst()
                .orElseThrow()
                .path("expr")
                .asText();
    }
}
