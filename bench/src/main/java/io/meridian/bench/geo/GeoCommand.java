// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.geo;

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
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bin/meridian bench geo}. */
@Command(
        name = "geo",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts three regions of three nodes, with round trips of 80, 180 and 120 ms between "
                    + "them, and checks these against their goals: remote read and write latency, learner "
                    + "staleness, cross-region traffic, and failover time after the leader is killed. Takes "
                    + "about five minutes.",
            "Exit status: 0 if all goals are met, 1 if one is missed, 75 if other processes "
                    + "disturbed the measurement."
        })
public final class GeoCommand implements Callable<Integer> {
    /** Nine nodes share the machine, and by default each could take half of its memory. */
    public static final String HEAP = "-Xms256m -Xmx1g ";

    /** Keeps the database in the home's first group, and a further group's traffic out of the counted bytes. */
    private static final String SETTINGS = "placement.spread-metadata: false\n";

    @Spec
    private CommandSpec spec;

    @Option(names = "--seconds", defaultValue = "8", description = "Duration of each measurement. Default: 8.")
    private int seconds;

    @Option(names = "--kills", defaultValue = "7", description = "Number of times to kill the leader. Default: 7.")
    private int kills;

    @Option(
            names = "--move",
            description = "Measure a database move and a prefix placement instead. Takes about two minutes.")
    private boolean isMove;

    @Option(
            names = "--region-reads",
            description = "Measure only the rate and the traffic of reads at the level region in a read region.")
    private boolean isRegionReads;

    @Mixin
    private MeasuringOptions measuring;

    private boolean isMissed;
    private boolean isDisturbed;

    private interface Trial {
        List<Goal> run() throws IOException, InterruptedException;
    }

    // picocli injects the fields.
    @SuppressWarnings("NullAway.Init")
    public GeoCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (seconds < 1 || kills < 1) {
            throw new ParameterException(spec.commandLine(), "--seconds and --kills must be at least 1");
        }
        if (isMove && isRegionReads) {
            throw new ParameterException(spec.commandLine(), "--move cannot be combined with --region-reads");
        }
        Path root = Path.of(System.getProperty("meridian.root", "")).toAbsolutePath();
        Path launcher = root.resolve("server/target/meridian/bin/meridian");
        Path folder = root.resolve("bench/target/geo");
        try {
            measuring.quiet().await();
        } catch (NoisyMachineException e) {
            spec.commandLine().getErr().println("meridian bench: " + e.getMessage());
            return NoisyMachineException.STATUS;
        }
        Folders.delete(folder);
        printSetup();
        try (SimulatedWan wan = new SimulatedWan();
                MeridianRegion cluster = MeridianRegion.startWithRegions(
                        SimulatedWan.FAR, wan, SETTINGS, launcher, folder, HEAP + measuring.javaOpts())) {
            if (isMove) {
                measureMove(cluster);
            } else {
                measureDistance(cluster, wan);
            }
        }
        // Deliberately skipped after a failure, to keep the nodes' logs.
        Folders.delete(folder);
        if (isDisturbed && !measuring.quiet().isForced()) {
            return NoisyMachineException.STATUS;
        }
        return isMissed ? 1 : 0;
    }

    private void measureDistance(MeridianRegion cluster, SimulatedWan wan) throws IOException, InterruptedException {
        GeoTrials trials = new GeoTrials(cluster, wan, Duration.ofSeconds(seconds));
        trials.warmUp();
        print(Goal.HEADING);
        if (isRegionReads) {
            measure(trials::regionReads);
            return;
        }
        // Measure this first, because it also warms up replication.
        for (ValueKind values : ValueKind.values()) {
            measure(() -> trials.bytes(values));
        }
        measure(trials::staleness);
        measure(trials::writes);
        measure(trials::reads);
        measure(trials::regionReads);
        measure(() -> trials.failovers(kills));
    }

    private void measureMove(MeridianRegion cluster) throws IOException, InterruptedException {
        MoveTrials trials = new MoveTrials(cluster, Duration.ofSeconds(seconds), this::print);
        trials.warmUp();
        print(Goal.HEADING);
        measure(trials::move);
        measure(trials::place);
    }

    private void printSetup() {
        print(Machine.description());
        print("Nine processes. Round trips: home to second 80 ms, home to third 180 ms, second to third 120 ms.");
        if (isMove) {
            print(MoveTrials.KEYS + " keys of 100 B move from home to second, while one client per node writes with "
                    + "pauses");
            print("of " + SteadyWrites.PAUSE_MILLIS + " ms. Then a prefix is placed in third.");
        } else {
            print("Bytes: TCP payload between home and a region, in both directions, per byte of keys (16 " + "B) and");
            print("values that one client writes, " + GeoTrials.BATCH + " at a time. Random values do not compress.");
            print("Latency: one command at a time on 100 B values, with a background write every "
                    + SteadyWrites.PAUSE_MILLIS + " ms.");
        }
        print("Starting and warming up ...");
    }

    private void measure(Trial trial) throws IOException, InterruptedException {
        Reading before = Machine.read(List.of());
        List<Goal> goals = trial.run();
        Usage usage = before.until(Machine.read(List.of()));
        QuietRule quiet = measuring.quiet();
        isDisturbed |= !quiet.accepts(usage);
        for (Goal goal : goals) {
            isMissed |= !goal.isMet();
            print(goal.line() + (quiet.accepts(usage) ? "" : " (not valid: other processes used the machine)"));
        }
    }

    private void print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
