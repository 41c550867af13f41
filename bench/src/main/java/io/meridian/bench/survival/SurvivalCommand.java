// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.survival;

import io.meridian.bench.client.Http;
import io.meridian.bench.geo.GeoCommand;
import io.meridian.bench.geo.SimulatedWan;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.table.Results;
import io.meridian.bench.table.TableRun;
import io.meridian.bench.table.Workspace;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/meridian bench survival}. */
@Command(
        name = "survival",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures a database that survives a region beside one that survives a node, in three regions of three "
                    + "nodes: writes, reads, and the loss of the home region. Takes about five minutes.",
            TableRun.EXIT_STATUS_HELP
        })
public final class SurvivalCommand implements Callable<Integer> {
    private static final Duration SPREAD_TIMEOUT = Duration.ofMinutes(3);

    @Option(names = "--rounds", defaultValue = "3", description = "Number of rounds of the loads. Default: 3.")
    private int rounds;

    @Option(names = "--seconds", defaultValue = "4", description = "Duration of each load in a round. Default: 4.")
    private int seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "Time after which the warm-up ends, even if the JIT compilers are busy. Default: 60.")
    private int warmUpSeconds;

    @Mixin
    private final TableRun table;

    public SurvivalCommand() {
        this(new TableRun("survival"));
    }

    SurvivalCommand(TableRun table) {
        this.table = table;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        table.require(
                rounds >= 1 && seconds >= 1 && warmUpSeconds >= 0,
                "--warm-up must be at least 0, and all other numbers at least 1");
        return table.run(Column.TABLE, this::measure);
    }

    private void measure(Workspace workspace, Results results) throws IOException, InterruptedException {
        results.note(" The round trip from home to the nearest region is " + SpeedTrials.ROUND_TRIP_MILLIS + " ms.");
        try (SimulatedWan wan = new SimulatedWan();
                MeridianRegion cluster = MeridianRegion.startWithRegions(
                        SimulatedWan.FAR,
                        wan,
                        Column.SETTINGS,
                        workspace.launcher(),
                        workspace.folder(),
                        GeoCommand.HEAP + workspace.javaOpts())) {
            results.announce("waiting for the databases to reach their groups");
            // Both start in the metadata group, which is spread only after they have left it.
            int admin = cluster.voters().getFirst().adminPort();
            Await.retry("a spread metadata group", SPREAD_TIMEOUT, () -> {
                Http.runToCompletion(admin, "spread-metadata");
                return true;
            });
            results.announce("warming up");
            SpeedTrials speed = new SpeedTrials(cluster, Duration.ofSeconds(seconds));
            results.attempt("loads", () -> {
                speed.warmUp(Duration.ofSeconds(warmUpSeconds));
                for (int round = 0; round < rounds; round++) {
                    speed.round(results);
                }
            });
            OutageTrial.run(cluster, wan::cutOffHome, Figure.CUT_LOST, Figure.CUT_RESUMED, results);
            wan.reconnectHome();
            results.announce("waiting for the leader to return home");
            OutageTrial.run(
                    cluster,
                    () -> cluster.voters().forEach(cluster::kill),
                    Figure.KILL_LOST,
                    Figure.KILL_RESUMED,
                    results);
        }
    }
}
