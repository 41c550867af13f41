// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.client.NodeClient;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.Builds;
import io.meridian.chaos.history.Place;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The nodes that a workload's clients use, and their connections to them. */
public interface Connector {
    /** One in this many connections uses REST. */
    int CONNECTIONS_PER_REST = 4;

    /** The names of the nodes, by region. */
    Map<String, List<String>> regions();

    default List<String> nodes() {
        return regions().values().stream().flatMap(List::stream).toList();
    }

    /** The nodes at which the final reads are tried. */
    List<String> voters();

    List<String> edges();

    Place placeOf(String node);

    /** Empty unless the nodes are upgraded during the run. */
    Optional<Builds> builds();

    /** Pauses a client between two activities, and returns whether it must stop. */
    default boolean awaitStop(CountDownLatch stop, long pauseMillis) throws InterruptedException {
        return stop.await(pauseMillis, TimeUnit.MILLISECONDS);
    }

    /** Connects to a node over any protocol, or throws a {@code JedisException}. The timeout applies to each reply. */
    NodeClient open(String node, Duration timeout, Random random);

    /** The same, always over RESP. */
    RespConnection openResp(String node, Duration timeout);
}
