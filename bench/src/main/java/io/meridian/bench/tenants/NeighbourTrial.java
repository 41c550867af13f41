// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.docs.Relation;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.load.Result;
import io.meridian.bench.load.SequentialWriter;
import io.meridian.bench.load.SteadyReads;
import io.meridian.bench.load.StopCondition;
import io.meridian.bench.system.MeridianRegion.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Measures one database's writes and reads, alone and beside a busy database in the same group. */
final class NeighbourTrial {
    private static final int NOISY_CLIENTS = 24;
    private static final int NOISY_KEYS = 100_000;
    private static final int KEYS_PER_MSET = 100;
    private static final int WRITTEN_KEYS = 1_000;
    private static final int VALUE_BYTES = 100;
    private static final String READ_KEY = "read";
    private static final double WRITE_SHARE_MIN = 0.5;
    private static final double READ_MILLIS_MAX = 10;

    /** What each connection of the busy database repeats. */
    private enum Noise {
        ENDLESS_SCRIPTS("endless scripts", 1),
        SHORT_SCRIPTS("short scripts", 20),
        KEYS("`KEYS`", 1);

        private final String title;
        private final int pipeline;

        Noise(String title, int pipeline) {
            this.title = title;
            this.pipeline = pipeline;
        }

        String[] command() {
            return switch (this) {
                case ENDLESS_SCRIPTS -> new String[] {"EVAL", "while true do end", "0"};
                case SHORT_SCRIPTS -> new String[] {"EVAL", "for i = 1, 20000 do end", "0"};
                case KEYS -> new String[] {"KEYS", "*absent*"};
            };
        }
    }

    private record Figures(double writesPerSecond, double readMillis) {}

    private final TenantCluster cluster;
    private final Tenant neighbour;

    /** Creates the database that is measured. */
    NeighbourTrial(TenantCluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.neighbour = cluster.api().create(cluster.node());
        try (RespClient client = neighbour.connect(cluster.node())) {
            client.run("SET", READ_KEY, Payloads.value(VALUE_BYTES));
        }
    }

    /** The baseline is the mean of a measurement before and one after the others, which cancels a steady drift. */
    List<Row> run(int databases, Duration time) throws IOException, InterruptedException {
        Figures before = load(time);
        Map<Noise, Figures> beside = new EnumMap<>(Noise.class);
        for (Noise noise : Noise.values()) {
            beside.put(noise, loadBeside(noise, time));
        }
        Figures after = load(time);
        List<Row> rows = new ArrayList<>();
        beside.forEach((noise, figures) -> {
            rows.add(Row.of("writes beside " + noise.title, databases, figures.writesPerSecond, "/s")
                    .beside("alone", (before.writesPerSecond + after.writesPerSecond) / 2)
                    .expectRatio(Relation.AT_LEAST, WRITE_SHARE_MIN));
            rows.add(Row.of("read p99 beside " + noise.title, databases, figures.readMillis, "ms")
                    .beside("alone", (before.readMillis + after.readMillis) / 2)
                    .expect(Relation.BELOW, READ_MILLIS_MAX));
        });
        return rows;
    }

    private Figures load(Duration time) throws IOException, InterruptedException {
        Node node = cluster.region().follower();
        String value = Payloads.value(VALUE_BYTES);
        try (RespClient client = neighbour.connect(node)) {
            SteadyReads reads = SteadyReads.start(neighbour.at(node), READ_KEY);
            Result writes;
            Histogram latencies;
            try {
                reads.startRecording();
                writes = SequentialWriter.run(
                        key -> client.run("SET", "key:" + key, value), WRITTEN_KEYS, StopCondition.after(time));
            } finally {
                latencies = reads.stop();
            }
            return new Figures(writes.perSecond(), latencies.getValueAtPercentile(99) / 1e6);
        }
    }

    /** The busy database is new, so it has all its credits, and its first burst is part of the measurement. */
    private Figures loadBeside(Noise noise, Duration time) throws IOException, InterruptedException {
        Tenant noisy = cluster.api().create(cluster.node());
        if (noise == Noise.KEYS) {
            try (RespClient client = noisy.connect(cluster.node())) {
                client.callAll(NOISY_KEYS / KEYS_PER_MSET, NeighbourTrial::mset);
            }
            cluster.region().awaitAll();
        }
        List<Node> nodes = cluster.region().voters();
        List<RespClient> clients = new ArrayList<>();
        AtomicBoolean isOver = new AtomicBoolean();
        LongAdder served = new LongAdder();
        AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
        Figures figures;
        try {
            for (int i = 0; i < NOISY_CLIENTS; i++) {
                clients.add(noisy.connect(nodes.get(i % nodes.size())));
            }
            clients.forEach(client -> Thread.ofPlatform().daemon().start(() -> {
                try {
                    repeat(noise, client, served);
                } catch (IOException e) {
                    if (!isOver.get()) {
                        failure.set(e);
                    }
                }
            }));
            figures = load(time);
        } finally {
            isOver.set(true);
            for (RespClient client : clients) {
                client.close();
            }
        }
        IOException failed = failure.get();
        if (failed != null || served.sum() == 0) {
            throw new IOException(
                    "the database with " + noise.title + " was not served"
                            + (failed == null ? "" : ": " + failed.getMessage()),
                    failed);
        }
        // This also ends the commands that still wait for credits.
        cluster.api().delete(cluster.node(), noisy);
        return figures;
    }

    private static List<String> mset(long number) {
        List<String> command = new ArrayList<>(List.of("MSET"));
        for (int i = 0; i < KEYS_PER_MSET; i++) {
            command.addAll(List.of("key:" + number + ":" + i, "1"));
        }
        return command;
    }

    /** Runs until the connection is closed, or a command fails for a reason other than the database's limits. */
    private static void repeat(Noise noise, RespClient client, LongAdder served) throws IOException {
        String[] command = noise.command();
        while (true) {
            for (int i = 0; i < noise.pipeline; i++) {
                client.send(command);
            }
            for (int i = 0; i < noise.pipeline; i++) {
                try {
                    client.skip(command[0]);
                    served.increment();
                } catch (IOException e) {
                    String error = String.valueOf(e.getMessage());
                    if (error.contains("too many instructions")) {
                        served.increment();
                    } else if (!error.contains("failed: BUSY")) {
                        throw e;
                    }
                }
            }
        }
    }
}
