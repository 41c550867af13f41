// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.growth;

import io.meridian.bench.client.Http;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.table.Results;
import io.meridian.bench.table.TableRun;
import io.meridian.bench.table.Workspace;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/meridian bench growth}. */
@Command(
        name = "growth",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Fills three nodes with databases in use, adds six nodes, and measures what the rebalancer makes of "
                    + "them. By default it needs 8 GiB of memory.",
            TableRun.EXIT_STATUS_HELP
        })
public final class GrowthCommand implements Callable<Integer> {
    private static final int DATABASES = 60;
    private static final String VALUE = Payloads.value(1_024);

    /** The databases grow in turn, by this many keys. */
    private static final int KEYS_PER_TURN = 100;

    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    @Option(
            names = "--memory",
            paramLabel = "MIB",
            defaultValue = "256",
            description = "Each node's limits.maxmemory; its heap is twice that. Default: 256.")
    private int mebibytes;

    @Mixin
    private final TableRun run = new TableRun("growth");

    private int turns;

    @Override
    public Integer call() throws IOException, InterruptedException {
        run.require(mebibytes >= 128, "--memory must be at least 128");
        return run.run(Column.TABLE, this::measure);
    }

    private void measure(Workspace workspace, Results results) throws IOException, InterruptedException {
        String settings =
                IntStream.rangeClosed(1, DATABASES)
                                .mapToObj(MeridianRegion::databaseLine)
                                .collect(Collectors.joining()) + "limits.maxmemory: " + mebibytes + "MiB\n";
        try (MeridianRegion region = MeridianRegion.startWithSettings(
                3,
                settings,
                workspace.launcher(),
                workspace.folder(),
                "-Xmx" + 2 * mebibytes + "m " + workspace.javaOpts())) {
            results.note(" %d databases of equal size, on nodes with %d MiB for keys.".formatted(DATABASES, mebibytes));
            List<Target> targets = IntStream.rangeClosed(1, DATABASES)
                    .mapToObj(id -> region.voters().get(id % 3).target(id))
                    .toList();
            results.measure(Column.THREE, () -> Map.of(Figure.HELD, fill(region, targets)));
            while (fullestPercent(region) > 90) {
                send(targets, --turns, "DEL", List.of());
            }
            results.measure(Column.THREE, () -> Map.of(Figure.FULLEST, fullestPercent(region)));
            results.measure(Column.NINE, () -> grow(region, targets));
            results.measure(Column.NINE, () -> Map.of(Figure.HELD, fill(region, targets)));
        }
    }

    private Map<Figure, Double> grow(MeridianRegion region, List<Target> targets)
            throws IOException, InterruptedException {
        try (Counters counters = new Counters(targets)) {
            long started = System.nanoTime();
            region.addNodes(6);
            awaitSlowly("relief", () -> fullestPercent(region) <= 45);
            double seconds = (System.nanoTime() - started) / 1e9;
            awaitBalance(region);
            return Map.of(
                    Figure.RELIEF,
                    seconds,
                    Figure.WRITES,
                    (double) counters.stop(),
                    Figure.PAUSE,
                    counters.slowestMillis(),
                    Figure.FULLEST,
                    fullestPercent(region));
        }
    }

    /** Returns the MiB of values once a write is refused although the rebalancer has finished. */
    private double fill(MeridianRegion region, List<Target> targets) throws IOException, InterruptedException {
        int before;
        do {
            before = turns;
            while (tryTurn(targets)) {
                turns++;
            }
            awaitBalance(region);
        } while (turns > before);
        return (double) turns * KEYS_PER_TURN * VALUE.length() / (1 << 20);
    }

    private boolean tryTurn(List<Target> targets) throws IOException {
        try {
            send(targets, turns, "MSET", List.of(VALUE));
            return true;
        } catch (IOException failed) {
            if (String.valueOf(failed.getMessage()).contains("OOM")) {
                return false;
            }
            throw failed;
        }
    }

    private static void send(List<Target> targets, int turn, String command, List<String> afterKey) throws IOException {
        List<String> words = new ArrayList<>(List.of(command));
        for (int i = 0; i < KEYS_PER_TURN; i++) {
            words.add(turn + ":" + i);
            words.addAll(afterKey);
        }
        try (RespClient client = RespClient.open(targets.get(turn % DATABASES), TIMEOUT)) {
            var _ = client.call(words.toArray(String[]::new));
        }
    }

    private static void awaitBalance(MeridianRegion region) throws InterruptedException {
        awaitSlowly("the rebalancer to finish", () -> {
            String plan = Http.submit(region.voters().getFirst().adminPort(), "rebalance?dry-run")
                    .text();
            return plan.contains("no step") && !plan.contains("in progress");
        });
    }

    private static void awaitSlowly(String description, Await.Condition condition) throws InterruptedException {
        Await.retry(description, TIMEOUT, () -> {
            Thread.sleep(Duration.ofSeconds(2)); // each check asks all nodes
            return condition.holds();
        });
    }

    private double fullestPercent(MeridianRegion region) throws IOException {
        long bytes = 0;
        for (MeridianRegion.Node node : region.voters()) {
            try (RespClient client = RespClient.open(node.target(), TIMEOUT)) {
                bytes = Math.max(bytes, Long.parseLong(client.info("memory", "used_memory")));
            }
        }
        return 100.0 * bytes / ((long) mebibytes << 20);
    }
}
