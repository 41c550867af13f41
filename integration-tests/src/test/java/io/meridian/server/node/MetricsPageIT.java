// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static io.meridian.testkit.ReferencePage.code;
import static io.meridian.testkit.ReferencePage.row;
import static io.meridian.testkit.ReferencePage.table;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.kafka.KafkaClients;
import io.meridian.kafka.SaslUser;
import io.meridian.server.metrics.TenantMetrics;
import io.meridian.server.tls.CertificateAuthority;
import io.meridian.testkit.Await;
import io.meridian.testkit.ReferencePage;
import io.meridian.testkit.Sources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates docs/reference/metrics.md from scrapes of a node that has every optional metric. The test fails if the
 * sources register a metric that these scrapes lack.
 */
final class MetricsPageIT {
    /** A call with a metric's name, or the end of its name, and its help. */
    private static final Pattern REGISTRATION = Pattern.compile(
            "(?:[gG]auges?|count|counters?|histogram|MetricFamily)\\(\\s*(?:replica,\\s*|\\w+ \\+ )?\"([a-z._]+)\",\\s*\"");

    private static final Pattern FAMILY =
            Pattern.compile("# HELP (meridian\\w+) (.*)\n# TYPE \\1 (\\w+)\n((?:[^#].*\n)*+)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

    /** The labels whose values the page does not list, because they depend on the cluster or are too many. */
    private static final Set<String> OPEN_LABELS = Set.of(
            "api",
            "cluster",
            "cmd",
            "command",
            "consumer_group",
            "database",
            "error",
            "group",
            "node",
            "region",
            "status",
            "to_region",
            "version");

    /** A metric belongs to the first section whose pattern matches the start of its name after the prefix. */
    private record Section(String heading, String names, String introduction) {}

    private static final List<Section> SECTIONS = List.of(
            new Section("Clients and commands", "connect|blocked|max_clients|commands|errors|net_|time_", ""),
            new Section("Memory and keys", "memory|sleep|cold|keyspace|expired|evicted", ""),
            new Section("Search", "indexes", ""),
            new Section("Groups and replicas", "group|server", ""),
            new Section("Node, disk and network", "node|disk|network|wan|topology|capacity|rebalancer|certificate", ""),
            new Section("Backups", "backup", "These exist only if backups are configured."),
            new Section(
                    "Queue",
                    "queue",
                    "Every replica counts the same for those with the label `group`, so do not sum them over nodes."),
            new Section(
                    "Topics",
                    "topics|segments|compaction",
                    "Every replica counts the same for the `meridian_topics` metrics with the label `group`, so do not sum them over nodes."),
            new Section("Kafka port", "kafka", "These exist only on a node with `listen.kafka`."),
            new Section(
                    "Topics by database",
                    "database_(topic|consumer)",
                    "A limited number of databases have series: first those that are nearly full, then the largest."),
            new Section("Databases", "database", """
                A node has series for the first %d databases of its configuration, for the %d busiest of the others, and for one that is moving.
                The rest are summed as `database="%s"`, whose counters never decrease.""".formatted(
                            DatabaseMeters.CONFIGURED_MAX, DatabaseMeters.BUSIEST_MAX, DatabaseMeters.OTHERS)),
            new Section("A tenant's metrics", "tenant", """
                A database's token reads these [at `%s` on the REST port](../guides/usage.md#prometheus). They cover the whole cluster,
                and all have the label `database`. The counters restart with each month.""".formatted(TenantMetrics.PATH)));

    private record Metric(String type, String labels, String help) {}

    private final Map<String, Metric> metrics = new TreeMap<>();

    @TempDir
    private Path folder;

    @Test
    void pageMatchesWhatANodeExports() throws Exception {
        CertificateAuthority authority = CertificateAuthority.in(folder.resolve("certs"), "test");
        authority.issue("us-1", List.of("localhost"));
        authority.issue("eu-1", List.of("localhost"));
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "")
                .withKafka()
                .with(ManagementClient.SETTINGS)
                .with("tls: {folder: certs, nodes: false}")
                .with("backup: {folder: " + Files.createDirectory(folder.resolve("backups")) + "}")
                .with("billing: {per-100k-requests: 1}")
                .with("limits: {maxmemory: 16MiB}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            ManagementClient root = ManagementClient.of(cluster, "us-1", "root");
            JsonNode database = root.create(
                    "shop", ",'owner':'alice','budget':100,'limits':{'sleep_after_millis':0,'cold_values':0}");
            String token = database.get("rest_token").asText();
            ManagementClient tenant =
                    new ManagementClient(cluster.restUrl("us-1"), Map.of("Authorization", "Bearer " + token));
            useTopics(cluster, tenant, new SaslUser(database.get("name").asText() + "/default", token));
            fillMemory(tenant);

            List<String> registered = registeredNames();
            assertThat(registered).hasSizeGreaterThan(100);
            ManagementClient admin = new ManagementClient(cluster.adminUrl("us-1"), Map.of());
            Await.until(() -> "series for " + missing(registered), () -> {
                collect(admin.get("/metrics").body());
                collect(tenant.get(TenantMetrics.PATH).body());
                return missing(registered).isEmpty();
            });
        }
        ReferencePage.check("metrics.md", markdown());
    }

    private static void useTopics(LocalCluster cluster, ManagementClient tenant, SaslUser user) throws Exception {
        tenant.post("/", "['TOPIC.ADD','clicks','value']").ok();
        try (Admin admin =
                user.on(KafkaClients.of(cluster, "us-1"), SaslUser.PLAIN).admin()) {
            admin.alterConsumerGroupOffsets(
                            "readers", Map.of(new TopicPartition("clicks", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
    }

    /** Lets the database reach its share of the node. */
    private static void fillMemory(ManagementClient tenant) {
        int keys = 0;
        for (int bytes : List.of(200_000, 10_000)) {
            ManagementClient.Answer answer;
            do {
                assertThat(++keys).isLessThan(1_000);
                answer = tenant.post("/", "['SETRANGE','k" + keys + "','" + bytes + "','x']");
            } while (answer.status() == 200);
            answer.fails(400, "OOM");
        }
    }

    /** An edge's metrics are on the page of its settings. */
    private static List<String> registeredNames() {
        return Sources.ofProduct().stream()
                .filter(file -> !file.toString().contains("/edge/"))
                .map(Sources::read)
                .filter(source -> source.contains("\"meridian.") || source.contains("\"meridian_"))
                .flatMap(source -> REGISTRATION.matcher(source).results())
                .map(call -> call.group(1).replace('.', '_'))
                .toList();
    }

    private List<String> missing(List<String> registered) {
        return registered.stream()
                .filter(name -> metrics.keySet().stream()
                        .noneMatch(known ->
                                known.matches("(meridian_(tenant_|backup_|backup_drill_)?)?" + name + "(_total)?")))
                .toList();
    }

    private void collect(String scrape) {
        FAMILY.matcher(scrape).results().forEach(family -> {
            Map<String, Set<String>> labels = new TreeMap<>();
            LABEL.matcher(family.group(4))
                    .results()
                    .forEach(label -> labels.computeIfAbsent(label.group(1), _ -> new TreeSet<>())
                            .add(label.group(2)));
            labels.remove("le");
            if (family.group(1).startsWith("meridian_tenant_")) {
                labels.remove("database");
            }
            String text = labels.entrySet().stream()
                    .map(label -> code(label.getKey())
                            + (OPEN_LABELS.contains(label.getKey())
                                    ? ""
                                    : " (" + String.join(", ", label.getValue()) + ")"))
                    .collect(joining(", "));
            metrics.put(family.group(1), new Metric(family.group(3), text, family.group(2)));
        });
    }

    private String markdown() {
        StringBuilder page = new StringBuilder("""
            # Metrics

            <!-- Generated from a node's scrapes by MetricsPageIT. Rewrite it with -Ddocs.update. -->

            Each node serves its metrics at `/metrics` on the admin port; [Monitoring](../operations/monitoring.md) shows how to collect them.
            A metric that redis_exporter or etcd also has uses their name and labels, with the prefix `meridian`. Counters restart at 0 with
            the node, and a scrape wakes no database.

            A node also exports Micrometer's usual `jvm_*`, `process_*` and `system_*` metrics. An edge has [its own](edge-settings.md#metrics).
            """);
        Map<String, Metric> left = new TreeMap<>(metrics);
        for (Section section : SECTIONS) {
            page.append("\n## ").append(section.heading()).append('\n');
            page.append(section.introduction().isEmpty() ? "" : "\n" + section.introduction() + "\n");
            page.append(table("Name", "Type", "Labels", "Meaning"));
            metrics.forEach((name, metric) -> {
                if (name.matches("meridian_(" + section.names() + ").*") && left.remove(name) != null) {
                    page.append(row(code(name), metric.type(), metric.labels(), metric.help()));
                }
            });
        }
        assertThat(left).as("the metrics without a section").isEmpty();
        return page.toString();
    }
}
