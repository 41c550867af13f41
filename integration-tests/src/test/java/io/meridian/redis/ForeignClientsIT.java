// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Program;
import io.meridian.testkit.Suite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs test scripts for client libraries in other languages, in the home region and in a remote one. */
final class ForeignClientsIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, "").withRoundTripMillis(10));

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void ioredisWorks(int protocol) {
        Program.requireNode().runChecks("js/ioredis.mjs", 15, resp("us-1", protocol));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void nodeRedisWorks(int protocol) {
        Program.requireNode().runChecks("js/node-redis.mjs", 11, resp("us-1", protocol));
    }

    @Test
    @Tag("long")
    void clientsWorkInARemoteRegion() {
        Program node = Program.requireNode();
        node.runChecks("js/ioredis.mjs", 15, resp("eu-1", 3));
        node.runChecks("js/node-redis.mjs", 11, resp("eu-1", 3));
    }

    /** Runs unmodified BullMQ, a widely used job queue for Node.js. */
    @ParameterizedTest
    @ValueSource(strings = {"us-1", "eu-1"})
    @Tag("long")
    void bullmqWorks(String node) {
        Program.requireNode().runChecks("js/bullmq.mjs", 4, resp(node, 2));
    }

    @Test
    @Tag("scaled")
    void upstashClientReadsItsWritesInARemoteRegion() {
        Program.requireNode().runChecks("js/upstash.mjs", 27, with(rest(), "TURNS", Suite.scaled(10, 100)));
    }

    @Test
    @Tag("long")
    void upstashBasedLibrariesWorkInARemoteRegion() {
        Program.requireNode().runChecks("js/upstash-kin.mjs", 5, rest());
    }

    @Test
    @Tag("scaled")
    void redisPyWorks() {
        Program.requirePython("redis", "apt install python3-redis")
                .runChecks("python/redis_py.py", 10, with(resp("us-1", 2), "PIPELINE", Suite.scaled(10_000, 250_000)));
    }

    /** Runs the Python job queue RQ in the home region and in a remote one. */
    @ParameterizedTest
    @ValueSource(strings = {"us-1", "eu-1"})
    @Tag("long")
    void rqWorks(String node) {
        Program.requirePython("rq", "apt install python3-rq").runChecks("python/rq_jobs.py", 6, resp(node, 2));
    }

    @Test
    @Tag("long")
    void celeryWorks() {
        Program.requirePython("celery", "apt install python3-celery")
                .runChecks("python/celery_tasks.py", 5, resp("us-1", 2));
    }

    @Test
    @Tag("long")
    void pythonRequestsWorks() {
        Program.requirePython("requests", "apt install python3-requests").runChecks("python/rest.py", 5, rest());
    }

    private static Map<String, String> with(Map<String, String> environment, String name, int value) {
        Map<String, String> all = new HashMap<>(environment);
        all.put(name, String.valueOf(value));
        return all;
    }

    private static Map<String, String> resp(String node, int protocol) {
        // Each script starts in an empty database.
        try (var client = CLUSTER.get().client("us-1")) {
            client.run("FLUSHALL");
        }
        return Map.of(
                "PORT", String.valueOf(CLUSTER.get().resp(node).getPort()),
                "TOKEN", LocalCluster.token("us"),
                "PROTOCOL", String.valueOf(protocol));
    }

    private static Map<String, String> rest() {
        return Map.of(
                "HOME_URL", CLUSTER.get().restUrl("us-1"),
                "FAR_URL", CLUSTER.get().restUrl("eu-1"),
                "TOKEN", LocalCluster.token("us"),
                "READER_TOKEN", LocalCluster.token("us") + "-reader");
    }
}
