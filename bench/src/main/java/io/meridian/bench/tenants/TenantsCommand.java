// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.docs.Heading;
import io.meridian.bench.docs.MarkedSection;
import io.meridian.bench.machine.MeasuringOptions;
import io.meridian.bench.machine.NoisyMachineException;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.system.Folders;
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
import picocli.CommandLine.ParameterException;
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
            "Exit status: 0 if all targets are met, 1 if one is missed or a part fails, 75 if other processes "
                    + "disturbed the measurement."
        })
public final class TenantsCommand implements Callable<Integer> {
    /** Leaves room for the databases that the trials add. */
    private static final int DATABASES_MAX = ManagementApi.DATABASES_MAX - 100;

    private static final int HEAP_MEBIBYTES_MIN = 64;

    private final Path launcher;
    private final Path folder;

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
        this(root().resolve("server/target/meridian/bin/meridian"), root().resolve("bench/target/tenants"));
    }

    // picocli injects the other fields.
    @SuppressWarnings("NullAway.Init")
    TenantsCommand(Path launcher, Path folder) {
        this.launcher = launcher;
        this.folder = folder;
    }

    private static Path root() {
        return Path.of(System.getProperty("meridian.root", "")).toAbsolutePath();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        QuietRule quiet = measuring.quiet();
        try {
            quiet.await();
        } catch (NoisyMachineException e) {
            progress("meridian bench: " + e.getMessage());
            return NoisyMachineException.STATUS;
        }
        Folders.delete(folder);
        Report report = new Report(quiet, this::progress);
        measure(report);
        String table = report.table(Heading.of(spec, launcher));
        spec.commandLine().getOut().println(table);
        spec.commandLine().getOut().flush();
        boolean isRejected = report.isDisturbed() && !quiet.isForced();
        if (markdown != null && !isRejected) {
            MarkedSection.write(markdown, "tenants", table);
        }
        if (report.hasFailures()) {
            progress("meridian bench: the nodes' logs are in " + folder);
            return 1;
        }
        if (measuring.javaOpts().isEmpty()) {
            Folders.delete(folder);
        }
        return isRejected ? NoisyMachineException.STATUS : report.isMissed() ? 1 : 0;
    }

    private void checkOptions() {
        if (sizes.stream().anyMatch(size -> size <= Setup.BASELINE || size > DATABASES_MAX)) {
            throw new ParameterException(
                    spec.commandLine(), "--databases must be from " + (Setup.BASELINE + 1) + " to " + DATABASES_MAX);
        }
        if (seconds < 1 || rounds < 1 || wakeMebibytes < 1) {
            throw new ParameterException(spec.commandLine(), "--seconds, --rounds and --wake-mib must be at least 1");
        }
        if (heapMebibytes < HEAP_MEBIBYTES_MIN || heaps <= 0 || !Double.isFinite(heaps)) {
            throw new ParameterException(
                    spec.commandLine(), "--heap-mib must be at least " + HEAP_MEBIBYTES_MIN + ", and --heaps above 0");
        }
    }

    private void measure(Report report) throws InterruptedException {
        Setup setup = new Setup(
                launcher,
                folder,
                measuring.javaOpts(),
                List.copyOf(new TreeSet<>(sizes)),
                Duration.ofSeconds(seconds),
                rounds);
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
        report.announce("done");
    }

    private void progress(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }
}
