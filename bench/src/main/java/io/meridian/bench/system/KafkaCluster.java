// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import io.meridian.bench.client.Target;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Uuid;

/** Three Kafka brokers, which are also the controllers, with default settings. */
public final class KafkaCluster implements AutoCloseable {
    private static final int BROKERS = 3;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int PROBE_TIMEOUT_MILLIS = 2_000;
    /** The heap and the tuning flags of Kafka's start scripts. */
    private static final List<String> JVM_FLAGS = List.of(
            "-Xms1g",
            "-Xmx1g",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:MaxInlineLevel=15");

    private final List<String> addresses = newAddresses();
    private final List<String> controllers = newAddresses();
    private final List<ServerProcess> processes = new ArrayList<>();

    private KafkaCluster() {}

    /**
     * Starts the brokers, and returns once all have joined the cluster.
     *
     * @param libs the folder with Kafka's jars
     */
    public static KafkaCluster start(Path libs, Path folder) throws IOException, InterruptedException {
        if (!Files.isDirectory(libs)) {
            throw new IOException("Kafka's jars are not in " + libs + ": run 'build/fetch kafka'");
        }
        KafkaCluster cluster = new KafkaCluster();
        try {
            Uuid clusterId = Uuid.randomUuid();
            for (int id = 0; id < BROKERS; id++) {
                cluster.launch(id, clusterId, libs.toAbsolutePath(), folder.toAbsolutePath());
            }
            cluster.awaitBrokers();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static List<String> newAddresses() {
        return Stream.generate(() -> Target.HOST + ":" + Ports.next())
                .limit(BROKERS)
                .toList();
    }

    private void launch(int id, Uuid clusterId, Path libs, Path folder) throws IOException {
        String name = "broker-" + id;
        Path data = Files.createDirectories(folder.resolve(name));
        // This file is all that a static quorum needs of "kafka-storage format", which would start another JVM.
        Files.writeString(
                data.resolve("meta.properties"),
                "version=1\ncluster.id=%s\nnode.id=%d\ndirectory.id=%s\n".formatted(clusterId, id, Uuid.randomUuid()));
        Path settings = Files.writeString(folder.resolve(name + ".properties"), settings(id, data));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_FLAGS);
        command.addAll(List.of("-cp", libs + "/*", "kafka.Kafka", settings.toString()));
        processes.add(ServerProcess.start(name, Cores.inUse().asNode(id, command), Map.of(), folder));
    }

    private String settings(int id, Path data) {
        String voters = IntStream.range(0, BROKERS)
                .mapToObj(voter -> voter + "@" + controllers.get(voter))
                .collect(Collectors.joining(","));
        // By default, a deleted topic's files are removed a minute later, during another measurement.
        return """
            process.roles=broker,controller
            node.id=%d
            listeners=PLAINTEXT://%s,CONTROLLER://%s
            controller.listener.names=CONTROLLER
            controller.quorum.voters=%s
            log.dirs=%s
            log.segment.delete.delay.ms=0
            log.initial.task.delay.ms=0
            """.formatted(id, addresses.get(id), controllers.get(id), voters, data);
    }

    private void awaitBrokers() throws InterruptedException {
        try (Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers()))) {
            DescribeClusterOptions probe = new DescribeClusterOptions().timeoutMs(PROBE_TIMEOUT_MILLIS);
            Await.retry("Kafka's brokers", START_TIMEOUT, () -> {
                processes.forEach(ServerProcess::requireAlive);
                return admin.describeCluster(probe).nodes().get().size() == BROKERS;
            });
        }
    }

    public String bootstrapServers() {
        return String.join(",", addresses);
    }

    public List<Long> pids() {
        return processes.stream().map(ServerProcess::pid).toList();
    }

    @Override
    public void close() {
        processes.forEach(ServerProcess::close);
    }
}
