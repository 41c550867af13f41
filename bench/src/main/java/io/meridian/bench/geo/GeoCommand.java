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
            "Starts three regions of three nodes with round trips of 80, 180 and 120 ms between them, and prints beside"
                    + " their goals: how long far reads and writes take, how stale learners are, how many bytes cross"
                    + " between regions, and how soon writes go on after the leader is killed. Takes about five minutes.",
            "The status is 0 when all goals are met, 1 when one is missed, 75 when other processes disturbed."
        })
public final class GeoCommand implements Callable<Integer> {
    /** Nine nodes share the machine, of which each would else take half. */
    private static final String HEAP = "-Xms256m -Xmx1g ";

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--seconds",
            defaultValue = "8",
            description = "How long each of eight measurements takes. Default: 8.")
    private int seconds;

    @Option(names = "--kills", defaultValue = "7", description = "How often the leader is killed. Default: 7.")
    private int kills;

    @Option(
            names = "--move",
            description = "Measures a move of the database and a placed prefix instead, in about two minutes.")
    private boolean isMove;

    @Mixin
    private MeasuringOptions measuring;

    private boolean isMissed;
    private boolean isDisturbed;

    private interface Trial {
        List<Goal> run() throws IOException, InterruptedException;
    }

    // picocli fills the fields in.
    @SuppressWarnings("NullAway.Init")
    public GeoCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (seconds < 1 || kills < 1) {
            throw new ParameterException(spec.commandLine(), "--seconds and --kills are 1 at least");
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
        introduce();
        try (Cables cables = new Cables();
                MeridianRegion cluster =
                        MeridianRegion.startAmong(Cables.FAR, cables, launcher, folder, HEAP + measuring.javaOpts())) {
            if (isMove) {
                measureMove(cluster);
            } else {
                measureDistance(cluster, cables);
            }
        }
        // Not after a failure: the nodes' logs are there.
        Folders.delete(folder);
        if (isDisturbed && !measuring.quiet().isForced()) {
            return NoisyMachineException.STATUS;
        }
        return isMissed ? 1 : 0;
    }

    private void measureDistance(MeridianRegion cluster, Cables cables) throws IOException, InterruptedException {
        GeoTrials trials = new GeoTrials(cluster, cables, Duration.ofSeconds(seconds));
        trials.warmUp();
        print(Goal.HEADING);
        // First, because it also warms up the way of entries.
        for (Values values : Values.values()) {
            measure(() -> trials.bytes(values));
        }
        measure(trials::staleness);
        measure(trials::writes);
        measure(trials::reads);
        measure(() -> trials.failovers(kills));
    }

    private void measureMove(MeridianRegion cluster) throws IOException, InterruptedException {
        MoveTrials trials = new MoveTrials(cluster, Duration.ofSeconds(seconds), this::print);
        trials.warmUp();
        print(Goal.HEADING);
        measure(trials::move);
        measure(trials::place);
    }

    private void introduce() {
        print(Machine.description());
        print("Nine processes. Round trips: home to second 80 ms, home to third 180 ms, second to third 120 ms.");
        if (isMove) {
            print(MoveTrials.KEYS
                    + " keys of 100 B move from home to second, while a client at each node writes with pauses");
            print("of " + SteadyWrites.PAUSE_MILLIS + " ms. Then a prefix is placed in third.");
        } else {
            print("Bytes: all that TCP carries between home and a region, both ways, for each byte of keys (16 B) and");
            print("values that one client writes, " + GeoTrials.BATCH + " at a time. Random values do not compress.");
            print("Times: one command at a time on 100 B, beside a write every " + SteadyWrites.PAUSE_MILLIS + " ms.");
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
            print(goal.line() + (quiet.accepts(usage) ? "" : " (not valid: others used the machine)"));
        }
    }

    private void print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
