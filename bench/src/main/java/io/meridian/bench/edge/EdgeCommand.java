// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.table.Results;
import io.meridian.bench.table.TableRun;
import io.meridian.bench.table.Workspace;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/meridian bench edge}. */
@Command(
        name = "edge",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures an edge node 80 ms from its origin: hits and invalidations beside a local replica, the hit rate "
                    + "beside a TTL cache, and memory.",
            TableRun.EXIT_STATUS_HELP
        })
public final class EdgeCommand implements Callable<Integer> {

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "PART",
            description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(names = "--keys", defaultValue = "10000", description = "Number of keys in hits and zipf. Default: 10000.")
    private int keys;

    @Option(
            names = "--cache",
            paramLabel = "MIB",
            defaultValue = "64",
            description = "The edge's cache size. Default: 64.")
    private int cacheMebibytes;

    @Option(names = "--rounds", defaultValue = "5", description = "Number of rounds of hits. Default: 5.")
    private int rounds;

    @Option(names = "--seconds", defaultValue = "2", description = "Duration of each load in a round. Default: 2.")
    private int seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "40",
            description = "Time after which a system's warm-up ends, even if its JIT compilers are busy. Default: 40.")
    private int warmUpSeconds;

    @Option(names = "--writes", defaultValue = "1000", description = "Number of timed invalidations. Default: 1000.")
    private int writes;

    @Option(
            names = "--zipf-seconds",
            defaultValue = "60",
            description = "Duration of zipf, after half as long for filling the caches. Default: 60.")
    private int zipfSeconds;

    @Mixin
    private final TableRun table;

    public EdgeCommand() {
        this(new TableRun("edge"));
    }

    // picocli injects the other fields.
    @SuppressWarnings("NullAway.Init")
    EdgeCommand(TableRun table) {
        this.table = table;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        table.require(
                warmUpSeconds >= 0
                        && IntStream.of(keys, cacheMebibytes, rounds, seconds, writes, zipfSeconds)
                                .allMatch(n -> n >= 1),
                "--warm-up must be at least 0, and all other numbers at least 1");
        return table.run(Column.TABLE, this::measure);
    }

    private void measure(Workspace workspace, Results results) throws IOException, InterruptedException {
        Setup setup = new Setup(
                workspace,
                keys,
                cacheMebibytes,
                rounds,
                Duration.ofSeconds(seconds),
                Duration.ofSeconds(warmUpSeconds),
                writes,
                Duration.ofSeconds(zipfSeconds));
        Stages.run(setup, parts, results);
    }
}
