// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.server.demo.DemoCluster;
import io.meridian.server.demo.DemoSettings;
import io.meridian.server.demo.RestartTraining;
import io.meridian.server.demo.TrainingRun;
import io.meridian.server.demo.WideArea;
import io.meridian.server.log.Logs;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meridian rehearse}: the AOT training run, which the launcher starts once after a build. */
@Command(
        name = "rehearse",
        description = "Runs a short training workload for the JVM's AOT cache (-XX:AOTCacheOutput).",
        hidden = true)
final class TrainingRunCommand implements Callable<Integer> {
    private static final int START_SECONDS = 60;

    @Option(names = "--data", paramLabel = "FOLDER", required = true, description = "Data folder for the nodes")
    private Path data = Path.of("");

    @Option(names = "--seconds", paramLabel = "N", description = "Duration (default: 10)")
    private int seconds = 10;

    @Override
    public Integer call() throws StartException, IOException, InterruptedException {
        Files.createDirectories(data);
        Logs.toFile(data.resolve("rehearsal.log"));
        DemoSettings settings = new DemoSettings(List.of("home", "afar"), 3, 0, 0, WideArea.NONE);
        // Every node loads all classes in the cache, and Kafka's are large.
        try (DemoCluster cluster = DemoCluster.startWithoutKafka(settings, data)) {
            if (!cluster.awaitServing(START_SECONDS)) {
                throw new StartException(
                        ExitCode.UNAVAILABLE, "the training run's nodes are not serving after " + START_SECONDS + " s");
            }
            new TrainingRun(cluster, seconds).run();
        }
        RestartTraining.run(data.resolve("restart"));
        return ExitCode.OK;
    }
}
