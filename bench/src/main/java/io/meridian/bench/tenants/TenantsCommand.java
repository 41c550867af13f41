// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.machine.MeasuringOptions;
import io.meridian.bench.table.TableRun;
import io.meridian.bench.table.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bin/meridian bench tenants}. */
@Command(
        name = "tenants",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures nodes with 100, 1,000 and 10,000 databases against their targets: the time to create one, the "
                    + "cost of idle ones, the time to wake one, data of five times the heap, and a database beside a "
                    + "busy one. Takes about 13 minutes.",
            TableRun.EXIT_STATUS_HELP
        })
public final class TenantsCommand implements Callable<Integer> {
    /** Leaves room for the databases that the trials add. */
    private static final int DATABASES_MAX = ManagementApi.DATABASES_MAX - 100;

    private static final int HEAP_MEBIBYTES_MIN = 64;

    private final TableRun table;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "PART",
            description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(
            names = "--databases",
            split = ",",
            paramLabel = "N",
            defaultValue = "100,1000,10000",
            description = "Numbers of databases, each above 10. Default: 100,1000,10000.")
    private List<Integer> sizes;

    @Option(
            names = "--seconds",
            defaultValue = "3",
            description =
                    "Duration of each load beside a busy database. Idle CPU is measured for five times as long, and 50 databases are created for each second. Default: 3.")
    private int seconds;

    @Option(names = "--rounds", defaultValue = "3", description = "Number of timed starts and warm wakes. Default: 3.")
    private int rounds;

    @Option(
            names = "--wake-mib",
            paramLabel = "MIB",
            defaultValue = "10",
            description = "Size of each database that is woken. Default: 10.")
    private int wakeMebibytes;

    @Option(
            names = "--heap-mib",
            paramLabel = "MIB",
            defaultValue = "256",
            description = "Heap of the overcommitted node. Default: 256.")
    private int heapMebibytes;

    @Option(
            names = "--heaps",
            paramLabel = "FACTOR",
            defaultValue = "5",
            description = "Data of that node, as a multiple of its heap. Default: 5.")
    private double heaps;

    @Option(
            names = "--markdown",
            paramLabel = "FILE",
            description = "Also write the table to a file, between its \"tenants\" markers if it exists.")
    private @Nullable Path markdown;

    @Mixin
    private MeasuringOptions measuring;

    public TenantsCommand() {
        this(new TableRun("tenants"));
    }

    // picocli injects the other fields.
    @SuppressWarnings("NullAway.Init")
    TenantsCommand(TableRun table) {
        this.table = table;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        table.useOptions(spec, markdown, measuring);
        checkOptions();
        return table.run(Report::new, this::measure);
    }

    private void checkOptions() {
        table.require(
                sizes.stream().allMatch(size -> size > Setup.BASELINE && size <= DATABASES_MAX),
                "--databases must be from " + (Setup.BASELINE + 1) + " to " + DATABASES_MAX);
        table.require(
                seconds >= 1 && rounds >= 1 && wakeMebibytes >= 1,
                "--seconds, --rounds and --wake-mib must be at least 1");
        table.require(
                heapMebibytes >= HEAP_MEBIBYTES_MIN && heaps > 0 && Double.isFinite(heaps),
                "--heap-mib must be at least " + HEAP_MEBIBYTES_MIN + ", and --heaps above 0");
    }

    private void measure(Workspace workspace, Report report) throws InterruptedException {
        Setup setup = new Setup(workspace, List.copyOf(new TreeSet<>(sizes)), Duration.ofSeconds(seconds), rounds);
        Stages stages = new Stages(setup, parts, report);
        if (parts.contains(Part.CREATE) || parts.contains(Part.NEIGHBOUR)) {
            report.attempt("the cluster of three nodes", stages::runOnGrowingCluster);
        }
        if (parts.contains(Part.IDLE) || parts.contains(Part.WAKE)) {
            report.attempt("the nodes with sleeping databases", () -> stages.runOnSingleNodes(wakeMebibytes));
        }
        if (parts.contains(Part.OVERCOMMIT)) {
            for (int size : setup.sizes()) {
                report.attempt(
                        "the overcommitted node with " + size + " databases",
                        () -> stages.runOvercommitted(size, heapMebibytes, heaps));
            }
        }
    }
}
