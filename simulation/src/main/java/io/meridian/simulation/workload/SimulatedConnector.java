// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.NodeClient;
import io.meridian.chaos.client.NodeCommands;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.client.RespNodeClient;
import io.meridian.chaos.client.RestNodeClient;
import io.meridian.chaos.cluster.Builds;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.history.Place;
import io.meridian.chaos.workload.Connector;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Edge;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.network.MemorySocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Connects the clients of the chaos tests to one database, over the simulated network.
 *
 * @param token the session token with which each connection begins; empty for none
 */
record SimulatedConnector(Cluster cluster, Database database, Optional<Edge> edge, String token, Pace pace)
        implements Connector {
    @Override
    public boolean awaitStop(CountDownLatch stop, long pauseMillis) {
        pace.pause(pauseMillis);
        return stop.getCount() == 0;
    }

    @Override
    public Map<String, List<String>> regions() {
        return cluster.machines().stream()
                .collect(Collectors.groupingBy(
                        Machine::region, TreeMap::new, Collectors.mapping(Machine::name, Collectors.toList())));
    }

    @Override
    public List<String> voters() {
        return cluster.serving().stream()
                .filter(cluster::isMember)
                .map(Machine::name)
                .toList();
    }

    @Override
    public List<String> edges() {
        return edge.stream().map(_ -> Edge.NAME).toList();
    }

    @Override
    public Place placeOf(String node) {
        return new Place(edges().contains(node) ? "" : cluster.machine(node).region(), node);
    }

    @Override
    public Optional<Builds> builds() {
        return Optional.empty();
    }

    private InetSocketAddress addressOf(String node, int port) {
        return edges().contains(node)
                ? edge.orElseThrow().address(port)
                : cluster.machine(node).address(port);
    }

    @Override
    public NodeClient open(String node, Duration timeout, Random random) {
        if (!database.exists() || database.isIdle(cluster.scheduler().nowNanos())) {
            cluster.scheduler().sleep(500);
            throw new JedisConnectionException(database + " is not in use");
        }
        if (random.nextInt(CONNECTIONS_PER_REST) != 0) {
            return new RespNodeClient(openResp(node, timeout));
        }
        NodeClient client =
                new RestNodeClient((path, headers, body) -> post(node, path, headers, body, timeout), database.token());
        var _ = client.sync(token, timeout);
        return client;
    }

    private RestNodeClient.Response post(
            String node, String path, Map<String, String> headers, String body, Duration timeout) throws IOException {
        List<String> lines = new ArrayList<>();
        headers.forEach((name, value) -> lines.add(name + ": " + value));
        Http.Response response = new Http(cluster.network())
                .send(addressOf(node, Machine.REST_PORT), "POST " + path, lines, body, timeout);
        if (!response.isAnswered() && response.outcome() == Outcome.UNKNOWN) {
            throw new IOException(response.body());
        }
        // A request that was never sent has certainly failed, which keeps the history easy to check.
        return new RestNodeClient.Response(
                response.isAnswered() ? response.body() : Http.json(Map.of("error", response.body())),
                Optional.ofNullable(response.headers().get("upstash-sync-token")));
    }

    @Override
    public RespConnection openResp(String node, Duration timeout) {
        MemorySocket socket = new MemorySocket(cluster.network());
        try {
            socket.connect(addressOf(node, Machine.RESP_PORT), (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            RespConnection connection = RespConnection.open(() -> socket, database.token(), timeout);
            if (!token.isEmpty()) {
                var _ = NodeCommands.sync(connection, token, Duration.ofMillis(1));
            }
            return connection;
        } catch (IOException | JedisException failed) {
            socket.close();
            // The clients would try again at once, which costs much real time.
            cluster.scheduler().sleep(300);
            throw new JedisConnectionException(failed);
        }
    }
}
