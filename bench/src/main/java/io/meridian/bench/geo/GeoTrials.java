// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.geo;

import static io.meridian.bench.system.MeridianRegion.HOME;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.load.ClosedLoop;
import io.meridian.bench.load.Framing;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.load.RepeatedCommand;
import io.meridian.bench.load.ReplicationDelay;
import io.meridian.bench.load.Result;
import io.meridian.bench.machine.Compilers;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.system.MeridianRegion.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The measurements on three regions; each returns its figures with their goals. */
final class GeoTrials {
    static final int BATCH = 50;

    private static final double READ_TIMES_MAX = 1.2;
    private static final double REGION_RATE_MIN = 0.6;
    /** Allows for the jitter of heartbeats; one message for every hundred reads would exceed it. */
    private static final double READ_BYTES_MAX = 0.1;

    private static final double WRITE_TIMES_MAX = 1.15;
    private static final double STALE_MILLIS_MAX = 150;
    private static final double BYTES_TIMES_MAX = 1.3;
    private static final double FAILOVER_P50_SECONDS_MAX = 2;
    private static final double FAILOVER_P99_SECONDS_MAX = 5;

    private static final List<String> REGIONS =
            Stream.concat(Stream.of(HOME), SimulatedWan.FAR.stream()).toList();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int KEYS = 10_000;
    private static final String VALUE = Payloads.value(100);
    private static final int READS_PER_TURN = 100;
    private static final int READERS = 50;
    private static final int READ_TURNS = 8;
    private static final int WARMING_READS = 10_000;

    private final MeridianRegion cluster;
    private final SimulatedWan wan;
    private final Duration time;
    private final SplittableRandom random = new SplittableRandom(1);

    /** @param time the approximate duration of each measurement */
    GeoTrials(MeridianRegion cluster, SimulatedWan wan, Duration time) {
        this.cluster = cluster;
        this.wan = wan;
        this.time = time;
    }

    private interface Command {
        void run(RespClient client) throws IOException;
    }

    /** Writes the keys and runs the measured code paths on every node. */
    void warmUp() throws IOException, InterruptedException {
        try (RespClient leader = open(cluster.leader().target())) {
            leader.callAll(KEYS, key -> List.of("SET", Payloads.key(key), VALUE));
        }
        cluster.awaitAll();
        for (String region : REGIONS) {
            for (Node node : cluster.nodesOf(region)) {
                try (RespClient client = open(node.target())) {
                    client.callAll(WARMING_READS, i -> List.of("GET", Payloads.key(i % KEYS)));
                    client.callAll(200, key -> List.of("SET", Payloads.key(key), VALUE));
                }
            }
        }
        var _ = inTurns(READS_PER_TURN, cluster.voters(), this::get);
    }

    List<Goal> reads() throws IOException, InterruptedException {
        Map<String, Histogram> times = inTurns(READS_PER_TURN, cluster.voters(), this::get);
        List<Goal> goals = new ArrayList<>();
        for (String region : SimulatedWan.FAR) {
            for (int percentile : List.of(50, 99)) {
                double home = millis(times, HOME, percentile);
                goals.add(new Goal(
                        "read in " + region + ", p" + percentile,
                        millis(times, region, percentile),
                        READ_TIMES_MAX * home,
                        "ms",
                        text("%.1f x %.3f ms at home", READ_TIMES_MAX, home)));
            }
        }
        return goals;
    }

    /**
     * Compares the GET rates at {@code region} and {@code session} in a read region, with the clients on all its nodes.
     * The levels take turns. The WAN traffic of the turns at {@code session} is the baseline, such as heartbeats.
     */
    List<Goal> regionReads() throws IOException, InterruptedException {
        cluster.awaitAll();
        Compilers compilers = new Compilers(cluster.pids(), time.multipliedBy(6));
        do {
            var _ = readTurn("session");
            var _ = readTurn("region");
        } while (compilers.wereBusy());
        Reads session = new Reads(0, 0, 0);
        Reads region = new Reads(0, 0, 0);
        for (int turn = 0; turn < READ_TURNS; turn++) {
            session = session.plus(readTurn("session"));
            region = region.plus(readTurn("region"));
        }
        double baseline = session.wanBytes / session.seconds;
        return List.of(
                new Goal(
                        "GET rate in " + SimulatedWan.SECOND + ", session / region",
                        session.perSecond() / region.perSecond(),
                        1 / REGION_RATE_MIN,
                        "x",
                        text(
                                "region has %.2f of the rate, and needs %.1f: %.0f /s against %.0f /s",
                                region.perSecond() / session.perSecond(),
                                REGION_RATE_MIN,
                                region.perSecond(),
                                session.perSecond())),
                new Goal(
                        "traffic per read at region",
                        (region.wanBytes - baseline * region.seconds) / region.count,
                        READ_BYTES_MAX,
                        "B",
                        text("beyond the %.0f B/s that flow during reads at session", baseline)));
    }

    private record Reads(long count, double seconds, long wanBytes) {
        Reads plus(Reads other) {
            return new Reads(count + other.count, seconds + other.seconds, wanBytes + other.wanBytes);
        }

        double perSecond() {
            return count / seconds;
        }
    }

    private Reads readTurn(String level) throws IOException {
        List<Target> targets = cluster.nodesOf(SimulatedWan.SECOND).stream()
                .map(node -> node.target().withConsistency(level))
                .toList();
        List<ClosedLoop.Operations> clients = Stream.<ClosedLoop.Operations>generate(
                        () -> new RepeatedCommand(List.of("GET", "key:" + RepeatedCommand.ANY), 1, KEYS))
                .limit(READERS)
                .toList();
        long before = wan.bytesWith(SimulatedWan.SECOND);
        Result result = ClosedLoop.run(targets, Framing.RESP, clients, time.dividedBy(READ_TURNS));
        return new Reads(result.requests(), result.seconds(), wan.bytesWith(SimulatedWan.SECOND) - before);
    }

    List<Goal> writes() throws IOException, InterruptedException {
        Map<String, Histogram> times =
                inTurns(1, List.of(cluster.leader()), client -> client.call("SET", anyKey(), VALUE));
        double home = millis(times, HOME, 50);
        List<Goal> goals = new ArrayList<>();
        for (String region : SimulatedWan.FAR) {
            int roundTrip = SimulatedWan.roundTripMillis(HOME, region);
            goals.add(new Goal(
                    "write in " + region + ", p50",
                    millis(times, region, 50),
                    WRITE_TIMES_MAX * (roundTrip + home),
                    "ms",
                    text(
                            "%.2f x (%d + %.2f ms at the leader); p99 is %.1f ms",
                            WRITE_TIMES_MAX, roundTrip, home, millis(times, region, 99))));
        }
        return goals;
    }

    private void get(RespClient client) throws IOException {
        if (client.call("GET", anyKey()).isEmpty()) {
            throw new IOException("a key that was written is missing");
        }
    }

    /**
     * Times single commands at the given home nodes and at all remote nodes. The nodes take turns, so machine noise
     * affects them equally.
     */
    private Map<String, Histogram> inTurns(int commandsPerTurn, List<Node> atHome, Command command)
            throws IOException, InterruptedException {
        record Endpoint(RespClient client, Histogram nanos) {}
        Map<String, Histogram> times = new HashMap<>();
        List<Endpoint> endpoints = new ArrayList<>();
        try (var _ = new SteadyWrites(open(cluster.leader().target()))) {
            for (String region : REGIONS) {
                Histogram nanos = new Histogram(3);
                times.put(region, nanos);
                for (Node node : region.equals(HOME) ? atHome : cluster.nodesOf(region)) {
                    endpoints.add(new Endpoint(open(node.target()), nanos));
                }
            }
            long end = System.nanoTime() + time.toNanos();
            while (System.nanoTime() - end < 0) {
                for (Endpoint endpoint : endpoints) {
                    for (int i = 0; i < commandsPerTurn; i++) {
                        long started = System.nanoTime();
                        command.run(endpoint.client());
                        endpoint.nanos().recordValue(System.nanoTime() - started);
                    }
                }
            }
        } finally {
            for (Endpoint endpoint : endpoints) {
                endpoint.client().close();
            }
        }
        return times;
    }

    /** Measures the delay from a write's acknowledgement at the leader until a learner shows it. */
    List<Goal> staleness() throws IOException, InterruptedException {
        List<Goal> goals = new ArrayList<>();
        Target leader = cluster.leader().target();
        try (var _ = new SteadyWrites(open(leader));
                RespClient writer = open(leader)) {
            for (String region : SimulatedWan.FAR) {
                int oneWay = SimulatedWan.roundTripMillis(HOME, region) / 2;
                List<Node> learners = cluster.nodesOf(region);
                int writes = (int) Math.max(1, time.toMillis() / learners.size() / oneWay);
                double worst = 0;
                for (Node learner : learners) {
                    try (RespClient reader = open(learner.target().withConsistency("eventual"))) {
                        Result shown = ReplicationDelay.run(writer, reader, writes);
                        worst = Math.max(worst, shown.p99Millis());
                    }
                }
                goals.add(new Goal(
                        "write visible in " + region + ", p99",
                        worst,
                        oneWay + STALE_MILLIS_MAX,
                        "ms",
                        text("%d + %.0f ms; the worst learner, %d writes each", oneWay, STALE_MILLIS_MAX, writes)));
            }
        }
        return goals;
    }

    /** Measures the traffic between home and each region per byte of keys and values written by one client. */
    List<Goal> bytes(ValueKind values) throws IOException, InterruptedException {
        cluster.awaitAll();
        List<Long> before = SimulatedWan.FAR.stream().map(wan::bytesWith).toList();
        long started = System.nanoTime();
        long written = 0;
        try (RespClient leader = open(cluster.leader().target())) {
            while (System.nanoTime() - started < time.toNanos()) {
                List<List<String>> batch = Stream.generate(() -> List.of("SET", anyKey(), values.next(random)))
                        .limit(BATCH)
                        .toList();
                leader.callAll(BATCH, i -> batch.get((int) i));
                written += batch.stream()
                        .mapToLong(
                                set -> (long) set.get(1).length() + set.get(2).length())
                        .sum();
            }
        }
        double megabytesPerSecond = written * 1e3 / (System.nanoTime() - started);
        cluster.awaitAll();
        List<Goal> goals = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            String region = SimulatedWan.FAR.get(i);
            goals.add(new Goal(
                    "traffic to " + region + " per byte, " + values.title(),
                    (double) (wan.bytesWith(region) - before.get(i)) / written,
                    BYTES_TIMES_MAX,
                    "",
                    text("at %.1f MB/s", megabytesPerSecond)));
        }
        return goals;
    }

    /** Measures the time from kill -9 of the leader until a later write from a home client is acknowledged. */
    List<Goal> failovers(int kills) throws IOException, InterruptedException {
        Histogram nanos = new Histogram(3);
        for (int kill = 0; kill < kills; kill++) {
            cluster.awaitAll();
            Node leader = cluster.leader();
            try (RespClient client = open(cluster.follower().target())) {
                client.call("SET", anyKey(), VALUE);
                long killed = System.nanoTime();
                cluster.kill(leader);
                setUntilAcknowledged(client, killed + TIMEOUT.toNanos());
                nanos.recordValue(System.nanoTime() - killed);
            }
            cluster.launch(leader);
            cluster.awaitReady(leader);
        }
        String basis = kills + " kills";
        return List.of(
                new Goal(
                        "killed leader to first write, p50",
                        nanos.getValueAtPercentile(50) / 1e9,
                        FAILOVER_P50_SECONDS_MAX,
                        "s",
                        basis),
                new Goal(
                        "killed leader to first write, p99",
                        nanos.getValueAtPercentile(99) / 1e9,
                        FAILOVER_P99_SECONDS_MAX,
                        "s",
                        kills < 100 ? "the longest of " + basis : basis));
    }

    private void setUntilAcknowledged(RespClient client, long deadlineNanos) throws IOException {
        while (true) {
            try {
                client.call("SET", anyKey(), VALUE);
                return;
            } catch (IOException refused) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw refused;
                }
            }
        }
    }

    private String anyKey() {
        return Payloads.key(random.nextInt(KEYS));
    }

    private static RespClient open(Target target) throws IOException {
        return RespClient.open(target, TIMEOUT);
    }

    private static double millis(Map<String, Histogram> times, String region, int percentile) {
        return Objects.requireNonNull(times.get(region)).getValueAtPercentile(percentile) / 1e6;
    }

    // All formats are literals.
    @SuppressWarnings("AnnotateFormatMethod")
    static String text(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
