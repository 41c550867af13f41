// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.table.Results;
import io.meridian.bench.table.TableRun;
import io.meridian.bench.table.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/meridian bench topics}. */
@Command(
        name = "topics",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures Kafka topics beside three Kafka brokers: records produced and consumed per second, latency, Redis "
                    + "reads meanwhile, and heap use.",
            TableRun.EXIT_STATUS_HELP
        })
public final class TopicsCommand implements Callable<Integer> {
    private static final int RECORDS_MIN = 1_000;
    private static final int HEAP_MEBIBYTES_MIN = 64;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "PART",
            description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description = "Measure only these systems, and always Meridian: ${COMPLETION-CANDIDATES}.")
    private Set<Column> columns = EnumSet.allOf(Column.class);

    @Option(
            names = "--records",
            defaultValue = "200000",
            description = "Number of records of 1 KiB in a trial. Default: 200000.")
    private int records;

    @Option(
            names = "--batch-bytes",
            defaultValue = "16384",
            description = "The producers' batch.size. Default: 16384, as in the client.")
    private int batchBytes;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            defaultValue = "128",
            description = "The nodes' heap in the parts large and partitions. Default: 128.")
    private int heapMebibytes;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Number of rounds of throughput, latency and redis. Default: 3.")
    private int rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "25",
            description =
                    "Time after which a cluster's warm-up is not repeated, even if its JIT compilers are busy. Default: 25.")
    private int warmUpSeconds;

    @Option(
            names = "--kafka-libs",
            paramLabel = "FOLDER",
            description = "The jars of Kafka's broker. Default: those from 'build/fetch kafka'.")
    private @Nullable Path kafkaLibs;

    @Mixin
    private final TableRun table;

    public TopicsCommand() {
        this(new TableRun("topics"));
    }

    // picocli injects the other fields.
    @SuppressWarnings("NullAway.Init")
    TopicsCommand(TableRun table) {
        this.table = table;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        return table.run(Column.TABLE, this::measure);
    }

    private void checkOptions() {
        table.require(
                records >= RECORDS_MIN && heapMebibytes >= HEAP_MEBIBYTES_MIN,
                "--records must be at least " + RECORDS_MIN + ", and --heap at least " + HEAP_MEBIBYTES_MIN);
        table.require(
                batchBytes >= 1 && rounds >= 1 && warmUpSeconds >= 0,
                "--batch-bytes and --rounds must be at least 1, and --warm-up at least 0");
    }

    private void measure(Workspace workspace, Results results) throws IOException, InterruptedException {
        Setup setup = new Setup(
                workspace,
                kafkaLibs == null ? workspace.root().resolve("target/kafka-4/libs") : kafkaLibs,
                records,
                batchBytes,
                heapMebibytes,
                rounds,
                Duration.ofSeconds(warmUpSeconds));
        Set<Column> peers = EnumSet.copyOf(columns);
        peers.remove(Column.MERIDIAN);
        new Stages(setup, parts, peers, results).run();
    }
}
