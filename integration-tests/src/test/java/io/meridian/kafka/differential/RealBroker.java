// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.kafka.KafkaJars;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/** An Apache Kafka broker in a child process. */
final class RealBroker implements AutoCloseable {
    /** Kafka's defaults, except for what a single broker needs, and for delays. */
    private static final String SETTINGS = """
            process.roles=broker,controller
            node.id=1
            controller.listener.names=CONTROLLER
            controller.quorum.append.linger.ms=0
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            group.initial.rebalance.delay.ms=0
            group.consumer.assignor.offload.enable=false
            """;

    private static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qk";
    private static final String BARRIER_TOPIC = "barrier";

    private final ServerProcess process;
    private final String address;
    private final JsonClient client;
    private long barriers;

    private RealBroker(ServerProcess process, String address) {
        this.process = process;
        this.address = address;
        this.client = new JsonClient(address);
    }

    static RealBroker start(KafkaJars jars, Path folder) throws IOException {
        Path settings = folder.resolve("server.properties");
        int port = Ports.next();
        Files.writeString(settings, SETTINGS + """
                listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                controller.quorum.voters=1@127.0.0.1:%2$d
                log.dirs=%3$s
                """.formatted(port, Ports.next(), folder.resolve("data")));
        Program.Result formatted =
                jars.run("kafka.tools.StorageTool", "", "format", "-t", CLUSTER_ID, "-c", settings.toString());
        assertThat(formatted.status()).as(formatted.output()).isZero();
        ServerProcess process = ServerProcess.start(jars.command("kafka.Kafka", settings.toString()), Map.of());
        RealBroker broker = new RealBroker(process, "127.0.0.1:" + port);
        try {
            broker.awaitReady();
        } catch (RuntimeException | AssertionError failed) {
            broker.close();
            throw new AssertionError("Kafka has not started:\n" + process.log(), failed);
        }
        return broker;
    }

    String address() {
        return address;
    }

    private void awaitReady() {
        Await.until("Kafka serves requests", () -> {
            process.requireAlive();
            try {
                return client.call(ApiKeys.METADATA, 12, "{topics: [{name: '%s'}]}".formatted(BARRIER_TOPIC))
                        .at("/topics/0/partitions/0")
                        .isObject();
            } catch (UncheckedIOException _) {
                return false;
            }
        });
        // Kafka creates the topics of its coordinators only when a client looks for one.
        client.callUntilAvailable(ApiKeys.FIND_COORDINATOR, 3, "{keyType: 0, key: 'any'}");
        client.callUntilAvailable(ApiKeys.FIND_COORDINATOR, 3, "{keyType: 1, key: 'any'}");
        client.callUntilAvailable(ApiKeys.OFFSET_FETCH, 7, "{groupId: 'any'}");
    }

    /** Waits for the effects of a request that Kafka completes only after it has responded. */
    void settle(ApiKeys request) {
        switch (request) {
            case CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS, ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS -> {
                // A change is visible before the broker has acted on it, but the next change only afterwards.
                awaitMetadataChange();
                awaitMetadataChange();
            }
            case END_TXN ->
                Await.until(
                        "Kafka has written its markers",
                        () -> client.call(
                                        ApiKeys.LIST_TRANSACTIONS,
                                        0,
                                        "{stateFilters: ['PrepareCommit', 'PrepareAbort']}")
                                .path("transactionStates")
                                .isEmpty());
            default -> {}
        }
    }

    private void awaitMetadataChange() {
        String value = String.valueOf(++barriers);
        client.call(ApiKeys.ALTER_CONFIGS, 2, """
                {resources: [{resourceType: 2, resourceName: '%s', configs: [{name: 'retention.ms', value: '%s'}]}]}
                """.formatted(BARRIER_TOPIC, value));
        String describe = "{resources: [{resourceType: 2, resourceName: '%s', configurationKeys: ['retention.ms']}]}"
                .formatted(BARRIER_TOPIC);
        Await.until(
                "Kafka's broker has the controller's metadata",
                () -> client.call(ApiKeys.DESCRIBE_CONFIGS, 4, describe)
                        .at("/results/0/configs/0/value")
                        .asText()
                        .equals(value));
    }

    @Override
    public void close() {
        client.close();
        process.close();
    }
}
