// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.scale;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.docs.MarkedSection;
import io.meridian.bench.load.SteadyReads;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.MeasuringOptions;
import io.meridian.bench.machine.NoisyMachineException;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Reading;
import io.meridian.bench.machine.Usage;
import io.meridian.bench.system.Folders;
import io.meridian.bench.system.MeridianRegion;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bin/meridian bench huge}. */
@Command(
        name = "huge",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures the read latency of other clients while one client runs a command on a huge " + "value.",
            "Exit status: 0 if every command was measured, 75 if other processes disturbed the " + "measurement."
        })
public final class HugeCommand implements Callable<Integer> {
    private static final long ELEMENTS_MIN = 10_000;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--elements",
            defaultValue = "1000000",
            description = "Number of elements in each value, and number of small keys. Default: 1000000.")
    private long elements;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Number of measurements of each command, after one warm-up round. Default: 3.")
    private int rounds;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "COMMAND",
            description = "Measure only the commands with these names, such as KEYS,SPOP, and write only their data. "
                    + "PING is the baseline.")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--markdown",
            paramLabel = "FILE",
            description = "Also write the table to a file, between its \"huge\" markers if it exists.")
    private @Nullable Path markdown;

    @Mixin
    private MeasuringOptions measuring;

    // picocli injects the fields.
    @SuppressWarnings("NullAway.Init")
    public HugeCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (elements < ELEMENTS_MIN || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--elements must be at least " + ELEMENTS_MIN + ", and --rounds at least 1");
        }
        List<String> commands = commands();
        Path root = Path.of(System.getProperty("meridian.root", "")).toAbsolutePath();
        Path folder = root.resolve("bench/target/huge");
        QuietRule quiet = measuring.quiet();
        Folders.delete(folder);
        try (MeridianRegion region = MeridianRegion.startSingleNode(
                root.resolve("server/target/meridian/bin/meridian"), folder, measuring.javaOpts())) {
            Target target = region.leader().target();
            quiet.await();
            var _ = round(target, commands);
            Reading before = Machine.read(region.pids());
            Map<String, HugeRun> results = new LinkedHashMap<>();
            for (int round = 1; round <= rounds; round++) {
                progress("round " + round + " of " + rounds);
                round(target, commands).forEach((line, now) -> results.merge(line, now, HugeRun::merge));
            }
            Usage usage = before.until(Machine.read(region.pids()));
            if (!quiet.isForced() && !quiet.accepts(usage)) {
                throw new NoisyMachineException(usage, quiet.coresMax());
            }
            String table = table(results, quiet.accepts(usage));
            spec.commandLine().getOut().println(table);
            spec.commandLine().getOut().flush();
            if (markdown != null) {
                MarkedSection.write(markdown, "huge", table);
            }
            if (!measuring.javaOpts().isEmpty()) {
                region.stop();
            }
            return 0;
        } catch (NoisyMachineException e) {
            progress("meridian bench: " + e.getMessage());
            return NoisyMachineException.STATUS;
        } finally {
            if (measuring.javaOpts().isEmpty()) {
                Folders.delete(folder);
            }
        }
    }

    private List<String> commands() {
        List<String> names =
                only.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList();
        for (String name : names) {
            if (!HugeValues.names().contains(name)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "unknown command " + name + "; the commands are " + String.join(", ", HugeValues.names()));
            }
        }
        return names.isEmpty() ? HugeValues.COMMANDS : HugeValues.named(names);
    }

    private void progress(String text) {
        PrintWriter progress = spec.commandLine().getErr();
        progress.println(text);
        progress.flush();
    }

    /** Recreates the values and runs each command once. */
    private Map<String, HugeRun> round(Target target, List<String> commands) throws IOException, InterruptedException {
        Map<String, HugeRun> results = new LinkedHashMap<>();
        try (RespClient client = RespClient.open(target, HugeRun.TIMEOUT)) {
            HugeValues.write(client, elements, commands);
            for (String line : commands) {
                HugeRun now = HugeRun.measure(target, client, line);
                results.put(line, now);
                progress("    " + line + ": " + row(now));
            }
        }
        return results;
    }

    private String table(Map<String, HugeRun> results, boolean isValid) {
        StringBuilder text =
                new StringBuilder(isValid ? "" : "**Not valid as a measurement**: other processes used the machine. ");
        text.append(String.format(
                Locale.ROOT,
                "Measured on %s with `bin/meridian bench huge%s` on %s: one node, with %,d elements in "
                        + "each value (250,000 in a `part`) and, for commands on the keyspace, %,d small keys. "
                        + "At each consistency level, %d "
                        + "clients each sent %d reads per second. Rounds: %d; the table shows the longest "
                        + "duration and the latency over all reads.%n%n",
                LocalDate.now(ZoneOffset.UTC),
                only.isEmpty() ? "" : " --only " + String.join(",", only),
                Machine.description(),
                elements,
                elements,
                SteadyReads.CLIENTS,
                SteadyReads.RATE,
                rounds));
        text.append("| command | duration |");
        HugeRun.LEVELS.forEach(level -> text.append(" `GET`, ").append(level).append(": p50 | p99 | max |"));
        text.append("\n|---|---:|")
                .append("---:|---:|---:|".repeat(HugeRun.LEVELS.size()))
                .append('\n');
        results.forEach((line, now) -> text.append("| ")
                .append(line.equals(HugeValues.BASELINE) ? "baseline" : "`" + line + "`")
                .append(" | ")
                .append(row(now))
                .append(" |\n"));
        return text.toString();
    }

    private static String row(HugeRun results) {
        StringBuilder row = new StringBuilder(results.refusal().isEmpty() ? "" : "failed: " + results.refusal() + ", ");
        row.append(text(results.nanos()));
        for (Histogram reads : results.reads()) {
            row.append(" | ").append(text(reads.getValueAtPercentile(50)));
            row.append(" | ").append(text(reads.getValueAtPercentile(99)));
            row.append(" | ").append(text(reads.getMaxValue()));
        }
        return row.toString();
    }

    private static String text(long nanos) {
        return Nanos.text((double) nanos);
    }
}
