// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.testkit.Await;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import redis.clients.jedis.exceptions.JedisException;

/** Runs plain Redis as a stand-in for a node. */
public final class Redis {
    private Redis() {}

    /** A launcher that starts redis-server with the ports and the password of a node's configuration. */
    public static Path launcher() throws URISyntaxException {
        return Path.of(Redis.class.getResource("/redis-as-node/bin/meridian").toURI());
    }

    /** Waits until the node answers PING. */
    public static void awaitAnswer(Cluster cluster, String node) {
        Await.until(node + " answers", () -> answers(cluster, node));
    }

    /** Whether the node answers PING within half a second. */
    public static boolean answers(Cluster cluster, String node) {
        try (RespConnection connection = open(cluster, node, Duration.ofMillis(500))) {
            return "PONG".equals(connection.require("PING"));
        } catch (JedisException unavailable) {
            return false;
        }
    }

    public static RespConnection open(Cluster cluster, String node, Duration timeout) {
        return RespConnection.open(cluster.resp(node), cluster.layout().token(), timeout);
    }
}
