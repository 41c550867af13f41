// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.docs.Relation;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.load.Workers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Writes more data than a single node's heap holds, and verifies every value before and after a restart. */
final class OvercommitTrial {
    private static final double HEAPS_MIN = 5;
    private static final int CLIENTS = 4;
    /** The databases of the baseline take this part of the heap, so that they stay in memory. */
    private static final double RESIDENT_HEAPS = 0.125;

    private final TenantCluster cluster;
    private final long heapBytes;
    private final int databases;
    private final long keys;

    /**
     * @param cluster a single node with this heap, and with empty databases
     * @param heaps the size of all values together, as a multiple of the heap
     */
    OvercommitTrial(TenantCluster cluster, long heapBytes, double heaps) {
        this.cluster = cluster;
        this.heapBytes = heapBytes;
        this.databases = cluster.tenants().size();
        this.keys = keysPerDatabase(heapBytes, heaps, databases);
    }

    static long keysPerDatabase(long heapBytes, double heaps, int databases) {
        return (long) Math.ceil(heapBytes * heaps / databases / Values.BYTES_MAX);
    }

    List<Row> run() throws IOException, InterruptedException {
        double heaps = databases * keys * Values.BYTES_MAX / (double) heapBytes;
        double written = mebibytesPerSecond(databases, this::write);
        double read = mebibytesPerSecond(databases, this::verify);
        int few = Math.clamp((long) (databases * RESIDENT_HEAPS / heaps), 1, databases);
        var _ = mebibytesPerSecond(few, this::verify);
        double resident = mebibytesPerSecond(few, this::verify);
        cluster.region().kill(cluster.node());
        long started = System.nanoTime();
        cluster.launch();
        double restartMillis = Samples.millisSince(started);
        double readAgain = mebibytesPerSecond(databases, this::verify);
        return List.of(
                Row.of("overcommit: data verified", databases, heaps * heapBytes / Setup.MIB, "MiB")
                        .beside("heap", heapBytes / (double) Setup.MIB)
                        .expectRatio(Relation.AT_LEAST, HEAPS_MIN),
                Row.of("overcommit: write all", databases, written, "MiB/s"),
                Row.of("overcommit: read all", databases, read, "MiB/s").beside("resident", resident),
                Row.of("overcommit: start after `kill -9`", databases, restartMillis, "ms"),
                Row.of("overcommit: read all after that start", databases, readAgain, "MiB/s")
                        .beside("resident", resident));
    }

    private double mebibytesPerSecond(int count, Workers.Task task) throws IOException, InterruptedException {
        long started = System.nanoTime();
        try {
            Workers.run(CLIENTS, count, task);
        } catch (IOException e) {
            // The node's log says more than a closed connection.
            cluster.region().requireAlive();
            throw e;
        }
        return count * keys * Values.BYTES_MAX / (double) Setup.MIB / (Samples.millisSince(started) / 1e3);
    }

    private void write(int database) throws IOException {
        try (RespClient client = cluster.tenants().get(database).connect(cluster.node())) {
            client.callAll(keys, key -> List.of("SET", "key:" + key, Values.of(database, key, Values.BYTES_MAX)));
        }
    }

    private void verify(int database) throws IOException {
        try (RespClient client = cluster.tenants().get(database).connect(cluster.node())) {
            verify(client, database, keys);
        }
    }

    /** Throws IllegalStateException unless a database holds exactly the keys that were written to it. */
    static void verify(RespClient client, int database, long keys) throws IOException {
        client.callAll(keys, key -> List.of("GET", "key:" + key), (value, key) -> {
            if (!value.equals(Optional.of(Values.of(database, key, Values.BYTES_MAX)))) {
                throw new IllegalStateException("database " + database + " has " + (value.isEmpty() ? "no" : "a wrong")
                        + " value for key:" + key);
            }
        });
        String size = client.call("DBSIZE").orElseThrow();
        if (Long.parseLong(size) != keys) {
            throw new IllegalStateException("database " + database + " has " + size + " keys instead of " + keys);
        }
    }
}
