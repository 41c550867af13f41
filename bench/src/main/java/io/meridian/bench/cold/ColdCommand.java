// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.cold;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.load.ClosedLoop;
import io.meridian.bench.load.Framing;
import io.meridian.bench.load.NumberedKeys;
import io.meridian.bench.load.OpenLoop;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.load.Result;
import io.meridian.bench.load.Zipf;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.system.Folders;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.system.RedisServer;
import io.meridian.bench.table.Results;
import io.meridian.bench.table.TableRun;
import io.meridian.bench.table.Workspace;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/meridian bench cold}. */
@Command(
        name = "cold",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures a node whose values exceed its heap, beside a Valkey that has all of them in memory. "
                    + "By default it needs 13 GiB of memory and 20 GiB of disk.",
            TableRun.EXIT_STATUS_HELP
        })
public final class ColdCommand implements Callable<Integer> {
    private static final int VALUE_BYTES = 2_048;
    private static final int HOT_KEYS = 10_000;
    private static final int CLIENTS = 50;
    private static final int STEADY_RATE = 2_000;
    private static final int ROUNDS = 3;
    private static final String PADDING = Payloads.value(VALUE_BYTES - 12);

    @Option(names = "--keys", defaultValue = "4194304", description = "Number of values of 2 KiB. Default: 4194304.")
    private int keys;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            defaultValue = "1024",
            description = "The node's heap. Default: 1024.")
    private int heapMebibytes;

    @Option(names = "--seconds", defaultValue = "5", description = "Length of each sample. Default: 5.")
    private int seconds;

    @Mixin
    private final TableRun run = new TableRun("cold");

    @Override
    public Integer call() throws IOException, InterruptedException {
        run.require(
                keys >= HOT_KEYS && heapMebibytes >= 256 && seconds >= 1,
                "--keys must be at least 10000, --heap at least 256, and --seconds at least 1");
        return run.run(Column.TABLE, (workspace, results) -> {
            results.note(" Meridian's files are dropped from the page cache every second.");
            measureOneNode(workspace, results);
            measureThreeVoters(workspace, results);
        });
    }

    private static MeridianRegion start(int voters, int heap, Workspace workspace, Path folder)
            throws IOException, InterruptedException {
        return MeridianRegion.startWithSettings(
                voters,
                "databases.default.cold-values: true\n",
                workspace.launcher(),
                folder,
                "-Xmx" + heap + "m " + workspace.javaOpts());
    }

    private static void fill(Target target, int count) throws IOException {
        try (RespClient client = RespClient.open(target, Duration.ofMinutes(1))) {
            new NumberedKeys(count, VALUE_BYTES).write(client, 0);
        }
    }

    private void measureOneNode(Workspace workspace, Results results) throws IOException, InterruptedException {
        Path folder = workspace.folder().resolve("one");
        try (MeridianRegion region = start(1, heapMebibytes, workspace, folder);
                MeridianRegion resident = MeridianRegion.startWithSettings(
                        1,
                        "",
                        workspace.launcher(),
                        workspace.folder().resolve("resident"),
                        "-Xmx" + heapMebibytes + "m " + workspace.javaOpts());
                RedisServer valkey = RedisServer.start(
                        "valkey-server",
                        List.of(),
                        "everysec",
                        workspace.folder().resolve("valkey"))) {
            MeridianRegion.Node node = region.leader();
            try (RespClient client = RespClient.open(valkey.target(), Duration.ofMinutes(1))) {
                client.run("CONFIG", "SET", "appendonly", "no");
            }
            results.announce("filling");
            fill(node.target(), keys);
            fill(valkey.target(), keys);
            Target hotOnly = resident.leader().target();
            fill(hotOnly, HOT_KEYS);
            var _ = hotReads(hotOnly);
            try (var _ = new PageCacheEvictor(folder)) {
                Zipf zipf = new Zipf(keys);
                results.announce("warming up");
                for (int i = 0; i < 2 * ROUNDS; i++) {
                    var _ = load(node.target(), CLIENTS, () -> new Get(zipf::draw));
                }
                for (int round = 0; round < ROUNDS; round++) {
                    results.measure(Column.MERIDIAN, () -> reads(node.target(), node.pid(), zipf));
                    results.measure(Column.RESIDENT, () -> hotReads(hotOnly));
                    results.measure(Column.VALKEY, () -> reads(valkey.target(), valkey.pid(), zipf));
                }
                results.measure(Column.MERIDIAN, () -> files(folder));
                fill(node.target(), keys / 100);
                results.measure(Column.MERIDIAN, () -> restart(region, node));
            }
        }
        Folders.delete(folder);
    }

    private Map<Figure, Double> reads(Target target, long pid, Zipf zipf) throws IOException, InterruptedException {
        Result skewed = load(target, CLIENTS, () -> new Get(zipf::draw));

        OpenLoop.Flow uniform =
                new OpenLoop.Flow(target, new NumberedKeys(keys, VALUE_BYTES).reads(), 8, STEADY_RATE, 1);
        Map<Figure, Double> figures = new EnumMap<>(hotReads(target));
        figures.putAll(Map.of(
                Figure.ZIPF_RATE,
                skewed.perSecond(),
                Figure.ZIPF_P99,
                skewed.p99Millis(),
                Figure.HOT_P99_BESIDE_COLD,
                p99OfFirst(List.of(hotFlow(target), uniform)),
                Figure.UNIFORM_P50,
                load(target, 1, () -> new Get(random -> random.nextInt(keys))).p50Millis(),
                Figure.RESIDENT,
                Machine.peakResidentBytes(pid) / (double) (1 << 20)));
        return figures;
    }

    private Map<Figure, Double> hotReads(Target target) throws IOException, InterruptedException {
        return Map.of(
                Figure.HOT_RATE,
                load(target, CLIENTS, () -> new Get(random -> random.nextInt(HOT_KEYS)))
                        .perSecond(),
                Figure.HOT_P99,
                p99OfFirst(List.of(hotFlow(target))));
    }

    private static OpenLoop.Flow hotFlow(Target target) {
        return new OpenLoop.Flow(target, new NumberedKeys(HOT_KEYS, VALUE_BYTES).reads(), 8, STEADY_RATE, 1);
    }

    private double p99OfFirst(List<OpenLoop.Flow> flows) throws IOException, InterruptedException {
        try (OpenLoop loop = OpenLoop.start(flows)) {
            loop.startRecording();
            Thread.sleep(Duration.ofSeconds(seconds)); // the length of the sample
            return loop.stop().flows().getFirst().getValueAtPercentile(99) / 1e6;
        }
    }

    private Map<Figure, Double> files(Path folder) throws IOException {
        List<File> all = PageCacheEvictor.filesIn(folder.toFile()).toList();
        List<File> cold = all.stream()
                .filter(file -> file.getName().startsWith("cold-") && file.length() > VALUE_BYTES)
                .toList();
        if (cold.isEmpty()) {
            throw new IOException("no value is cold: use more --keys or less --heap");
        }
        Samples millis = new Samples();
        RandomGenerator random = ThreadLocalRandom.current();
        for (int i = 0; i < STEADY_RATE; i++) {
            try (RandomAccessFile file = new RandomAccessFile(cold.get(random.nextInt(cold.size())), "r")) {
                file.seek(random.nextLong(file.length() - VALUE_BYTES));
                long started = System.nanoTime();
                file.readFully(new byte[VALUE_BYTES]);
                millis.add(Samples.millisSince(started));
            }
        }
        long snapshotBytes = all.stream()
                .filter(file -> file.getName().equals("keyspace"))
                .mapToLong(File::length)
                .max()
                .orElseThrow();
        return Map.of(Figure.DISK_P50, millis.median(), Figure.SNAPSHOT, 100.0 * snapshotBytes / keys / VALUE_BYTES);
    }

    private Map<Figure, Double> restart(MeridianRegion region, MeridianRegion.Node node)
            throws IOException, InterruptedException {
        region.kill(node);
        long started = System.nanoTime();
        region.launch(node);
        region.awaitReady(node);
        String key = Payloads.key(keys / 2);
        region.awaitValue(node, key, valueOf(key));
        return Map.of(Figure.RESTART, Samples.millisSince(started) / 1e3);
    }

    private void measureThreeVoters(Workspace workspace, Results results) throws IOException, InterruptedException {
        Path folder = workspace.folder().resolve("three");
        try (MeridianRegion region = start(3, heapMebibytes / 2, workspace, folder)) {
            Target leader = region.leader().target();
            results.announce("filling three voters");
            fill(leader, keys / 4);
            try (var _ = new PageCacheEvictor(folder)) {
                for (int i = 0; i < 2 * ROUNDS; i++) {
                    var _ = appends(region, leader);
                }
                for (int round = 0; round < ROUNDS; round++) {
                    results.measure(Column.MERIDIAN, () -> appends(region, leader));
                }
            }
        }
    }

    private Map<Figure, Double> appends(MeridianRegion region, Target leader) throws IOException, InterruptedException {
        double rate = load(leader, CLIENTS, () -> new Append(keys / 4)).perSecond();
        long ended = System.nanoTime();
        region.awaitAll(leader);
        return Map.of(Figure.APPEND_RATE, rate, Figure.APPEND_LAG, Samples.millisSince(ended) / 1e3);
    }

    private Result load(Target target, int clients, Supplier<ClosedLoop.Operations> client) throws IOException {
        return ClosedLoop.run(
                target, Framing.RESP, Stream.generate(client).limit(clients).toList(), Duration.ofSeconds(seconds));
    }

    /** What {@link NumberedKeys} writes. */
    private static String valueOf(String key) {
        return key.substring(key.length() - (VALUE_BYTES - PADDING.length())) + PADDING;
    }

    private static final class Get implements ClosedLoop.Operations {
        private final ToIntFunction<RandomGenerator> numbers;
        private String key = "";

        Get(ToIntFunction<RandomGenerator> numbers) {
            this.numbers = numbers;
        }

        @Override
        public byte[] first() {
            key = Payloads.key(numbers.applyAsInt(ThreadLocalRandom.current()));
            return ReplyCounter.encode("GET", key);
        }

        @Override
        public byte @Nullable [] after(String reply) throws IOException {
            if (!Framing.isBulkOf(valueOf(key), reply)) {
                throw new IOException(key + " has a wrong value");
            }
            return null;
        }
    }

    private record Append(int keys) implements ClosedLoop.Operations {
        @Override
        public byte[] first() {
            return ReplyCounter.encode(
                    "APPEND", Payloads.key(ThreadLocalRandom.current().nextInt(keys)), "x");
        }

        @Override
        public byte @Nullable [] after(String reply) throws IOException {
            if (Integer.parseInt(reply.substring(1).strip()) <= VALUE_BYTES) {
                throw new IOException("APPEND found no value");
            }
            return null;
        }
    }
}
