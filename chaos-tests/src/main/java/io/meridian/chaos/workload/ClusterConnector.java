// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.client.NodeClient;
import io.meridian.chaos.client.PlainRedisClient;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.client.RespNodeClient;
import io.meridian.chaos.client.RestNodeClient;
import io.meridian.chaos.cluster.Builds;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.history.Place;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Connects to the processes or containers of a cluster.
 *
 * @param isRedis whether its nodes are plain Redis
 */
public record ClusterConnector(Cluster cluster, boolean isRedis) implements Connector {
    public ClusterConnector(Cluster cluster) {
        this(cluster, false);
    }

    @Override
    public Map<String, List<String>> regions() {
        Map<String, List<String>> regions = new LinkedHashMap<>();
        cluster.layout()
                .regions()
                .keySet()
                .forEach(region -> regions.put(region, cluster.layout().nodesOf(region)));
        return regions;
    }

    @Override
    public List<String> voters() {
        return cluster.layout().voters();
    }

    @Override
    public List<String> edges() {
        return cluster.edges();
    }

    @Override
    public Place placeOf(String node) {
        return cluster.placeOf(node);
    }

    @Override
    public Optional<Builds> builds() {
        return cluster.infrastructure().builds();
    }

    @Override
    public NodeClient open(String node, Duration timeout, Random random) {
        if (isRedis) {
            return new PlainRedisClient(openResp(node, timeout));
        }
        return random.nextInt(CONNECTIONS_PER_REST) == 0
                ? new RestNodeClient(cluster.rest(node), cluster.layout().token(), timeout)
                : new RespNodeClient(openResp(node, timeout));
    }

    @Override
    public RespConnection openResp(String node, Duration timeout) {
        return RespConnection.open(cluster.resp(node), cluster.layout().token(), timeout);
    }
}
