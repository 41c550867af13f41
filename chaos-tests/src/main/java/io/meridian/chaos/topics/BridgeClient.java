// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.network.Address;
import io.meridian.chaos.topics.check.Client;
import io.meridian.chaos.topics.check.Send;
import io.meridian.chaos.topics.check.TopicAudit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.exceptions.JedisException;

/** Writes a key and adds a record in one MULTI, at a random node of its region. */
final class BridgeClient implements TopicClient {
    /** Such a transaction names a partition that does not exist, which must undo its write too. */
    private static final int TRANSACTIONS_PER_INVALID = 10;

    private final Topic topic;
    private final Client client;
    private final Random random;
    private int records;

    BridgeClient(Topic topic, Client client, Random random) {
        this.topic = topic;
        this.client = client;
        this.random = random;
    }

    @Override
    public void step() {
        int partition =
                random.nextInt(TRANSACTIONS_PER_INVALID) == 0 ? Topic.PARTITIONS : random.nextInt(Topic.PARTITIONS);
        var _ = addWith(List.of(partition), List.of("SADD", topic.key(), client.valueOf(records + 1)));
    }

    /** Appends a sentinel to each partition, and reads the keys at the same instant. Empty if that fails. */
    Optional<TopicAudit> audit() {
        List<?> replies =
                addWith(IntStream.range(0, Topic.PARTITIONS).boxed().toList(), List.of("SMEMBERS", topic.key()));
        if (replies.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new TopicAudit(
                replies.stream().skip(1).map(BridgeClient::offsetIn).toList(),
                ((List<?>) replies.getFirst()).stream().map(String::valueOf).collect(Collectors.toSet())));
    }

    /** Runs a command, followed by TOPIC.ADD for each partition. Returns their replies; none unless it succeeded. */
    private List<?> addWith(List<Integer> partitions, List<String> command) {
        int first = records + 1;
        List<List<String>> commands = new ArrayList<>(List.of(command));
        for (int partition : partitions) {
            String value = Topic.padded(client.valueOf(++records));
            commands.add(List.of("TOPIC.ADD", topic.name(), value, "PARTITION", Integer.toString(partition)));
        }
        commands.add(List.of("EXEC"));
        long callNanos = System.nanoTime();
        Answer answer = execute(commands);
        long nanos = System.nanoTime();
        List<?> replies = answer instanceof Answer.Value(List<?> all) ? all : List.of();
        boolean isRefused = answer instanceof Answer.Refused(String error) && !error.startsWith("UNKNOWN");
        Outcome outcome = !replies.isEmpty() ? Outcome.OK : isRefused ? Outcome.FAIL : Outcome.UNKNOWN;
        for (int i = 0; i < partitions.size(); i++) {
            long offset = replies.isEmpty() ? Send.NO_OFFSET : offsetIn(replies.get(i + 1));
            topic.events().add(new Send(client, first + i, 0, partitions.get(i), offset, outcome, callNanos, nanos));
        }
        return replies;
    }

    private Answer execute(List<List<String>> commands) {
        ProcessCluster cluster = topic.clients().cluster();
        List<String> nodes = cluster.layout().nodesOf(client.region());
        Address node = cluster.resp(nodes.get(random.nextInt(nodes.size())));
        try (RespConnection connection =
                RespConnection.open(node, cluster.layout().token(), KafkaClients.CALL_TIMEOUT)) {
            connection.require("MULTI");
            return connection.pipeline(commands).getLast();
        } catch (JedisException e) {
            // Closing a broken connection throws too, so EXEC may have been sent.
            return new Answer.Lost(e.toString());
        }
    }

    private static long offsetIn(Object reply) {
        if (reply instanceof List<?> pair && pair.getLast() instanceof Long offset) {
            return offset;
        }
        throw new IllegalStateException("TOPIC.ADD in a committed transaction returned " + reply);
    }
}
