// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.server.cli.DemoAccount;
import io.meridian.server.demo.DemoCheck;
import io.meridian.server.demo.DemoCluster;
import io.meridian.server.demo.DemoEdge;
import io.meridian.server.demo.DemoFolder;
import io.meridian.server.demo.DemoInput;
import io.meridian.server.demo.DemoPage;
import io.meridian.server.demo.DemoProgress;
import io.meridian.server.demo.DemoSettings;
import io.meridian.server.demo.WideArea;
import io.meridian.server.log.Logs;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code meridian demo}: runs a whole cluster in this process until a signal stops it. */
@Command(
        name = "demo",
        description = "Runs a multi-region cluster in one process, for trying out or as a self-check.",
        footer = "%nWhile it runs, it reads the lines 'kill NODE|REGION' and 'start NODE|REGION' from standard "
                + "input.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class DemoCommand implements Callable<Integer> {
    /** How long start-up may go without progress. */
    private static final int START_SECONDS = 60;

    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(10);

    private static final int KAFKA_PORT = 9092;

    private static final Path TEMPORARY_FOLDERS = Path.of(System.getProperty("java.io.tmpdir"));

    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Option(
            names = "--resp-port",
            paramLabel = "PORT",
            description = "RESP port of the first node; node j of region i uses this + 10·i + j (default: "
                    + "6379; 0: any free ports)")
    private int respPort = 6379;

    @Option(
            names = "--rest-port",
            paramLabel = "PORT",
            description = "The same for REST (default: 8080; 0: any free ports)")
    private int restPort = 8080;

    @Option(
            names = "--kafka-port",
            paramLabel = "PORT",
            description = "The same for Kafka; 0: any free ports (default: 9092; any free ports if one is taken, or "
                    + "if --resp-port or --rest-port is 0)")
    private @Nullable Integer kafkaPort;

    @Option(
            names = "--console-port",
            paramLabel = "PORT",
            description = "The first node's port for the console and the management API; 0: any free port (default: "
                    + "8000; any free port if that is taken, or if --rest-port is 0)")
    private @Nullable Integer consolePort;

    @Option(
            names = "--data",
            paramLabel = "FOLDER",
            description = "Data folder (default: a temporary folder, deleted when the demo stops)")
    private @Nullable Path data;

    @Option(
            names = "--regions",
            paramLabel = "NAME",
            split = ",",
            description = "Region names (default: us-east,eu-west,ap-south)")
    private List<String> regions = List.of("us-east", "eu-west", "ap-south");

    @Option(names = "--nodes-per-region", paramLabel = "N", description = "From 1 to 10 (default: 3)")
    private int nodesPerRegion = 3;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Groups per region, each with a database; from 1 to 8 (default: 1)")
    private int groups = 1;

    @Option(
            names = "--wan",
            paramLabel = "realistic|none",
            converter = WideAreaConverter.class,
            description = "Latency between regions: like a public cloud's, or none (default: realistic)")
    private WideArea wideArea = WideArea.REALISTIC;

    @Option(
            names = "--edge",
            description = "Also start an edge node, a round trip of 80 ms from the first region, on the ports of one "
                    + "more region")
    private boolean hasEdge;

    @Option(
            names = "--check",
            description = "Run a self-check on free ports: write, read at each consistency level, kill a region "
                    + "and a leader, verify, and exit with 0, with 1 after a violation, or with 69 if it could not "
                    + "finish")
    private boolean check;

    @Option(names = "--dry-run", hidden = true, description = "Only validate the options, folder and ports")
    private boolean dryRun;

    @Override
    public Integer call() throws StartException, IOException, InterruptedException {
        DemoSettings settings = settings();
        if (dryRun) {
            if (data != null && Files.exists(data)) {
                DemoFolder.acquire(folder(), settings).close();
            }
            DemoCluster.requireFreePorts(settings);
            return ExitCode.OK;
        }
        if (data == null) {
            // Checked before the temporary folder is created; otherwise a failure would leave it behind with a useless
            // log.
            DemoCluster.requireFreePorts(settings);
            for (Path left : DemoFolder.deleteAbandoned(TEMPORARY_FOLDERS)) {
                out().println("Deleted " + left + ", left behind by a demo that was killed.");
            }
        }
        CountDownLatch stopping = new CountDownLatch(1);
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(stopping, stopped), "stop"));
        try {
            Path folder = folder();
            try (DemoFolder taken = DemoFolder.acquire(folder, settings)) {
                if (data == null) {
                    taken.markForDeletion();
                }
                return call(settings, folder, taken, stopping);
            }
        } finally {
            stopped.countDown();
        }
    }

    private int call(DemoSettings settings, Path folder, DemoFolder taken, CountDownLatch stopping)
            throws StartException, IOException, InterruptedException {
        boolean hasSucceeded = false;
        try {
            Logs.toFile(folder.resolve("demo.log"));
            int status = run(settings, folder, stopping);
            hasSucceeded = status == ExitCode.OK;
            return status;
        } finally {
            cleanUp(folder, taken, hasSucceeded);
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private DemoSettings settings() {
        if (check && hasEdge) {
            throw new ParameterException(spec.commandLine(), "--check does not cover an edge; leave out --edge");
        }
        try {
            DemoSettings settings = new DemoSettings(
                    regions,
                    nodesPerRegion,
                    groups,
                    check ? 0 : respPort,
                    check ? 0 : restPort,
                    check || kafkaPort == null ? 0 : kafkaPort,
                    0,
                    wideArea);
            if (consolePort != null && !check) {
                settings = settings.withConsolePort(consolePort);
            } else if (settings.restPort() != 0) {
                settings = DemoCluster.preferConsolePort(settings, DemoAccount.PORT);
            }
            boolean prefersDefault = kafkaPort == null && settings.respPort() != 0 && settings.restPort() != 0;
            return prefersDefault ? DemoCluster.preferKafkaPort(settings, KAFKA_PORT) : settings;
        } catch (IllegalArgumentException refused) {
            throw new ParameterException(spec.commandLine(), String.valueOf(refused.getMessage()), refused);
        }
    }

    private Path folder() throws StartException {
        try {
            return data == null ? DemoFolder.makeTemporary(TEMPORARY_FOLDERS) : Files.createDirectories(data);
        } catch (IOException failed) {
            throw new StartException(ExitCode.IO, "cannot create the data folder: " + FileErrors.text(failed), failed);
        }
    }

    /** Runs until a signal arrives or the check finishes, and returns the exit status. */
    private int run(DemoSettings settings, Path folder, CountDownLatch stopping)
            throws StartException, IOException, InterruptedException {
        PrintWriter out = out();
        long started = System.nanoTime();
        out.println("Starting " + settings.size() + " in this process ...");
        out.flush();
        try (DemoProgress progress = new DemoProgress(out, PROGRESS_PERIOD);
                DemoCluster cluster = DemoCluster.start(
                        settings, folder, starting -> progress.step(() -> "starting: " + starting.status()))) {
            if (!cluster.awaitServing(START_SECONDS, stopping)) {
                if (stopping.getCount() == 0) {
                    return ExitCode.OK;
                }
                throw new StartException(
                        ExitCode.UNAVAILABLE,
                        "the cluster is not serving and has stopped making progress: " + cluster.status());
            }
            out.printf(Locale.ROOT, "Serving after %.1f s.%n%n", (System.nanoTime() - started) / 1e9);
            if (check) {
                return new DemoCheck(cluster, out, progress, stopping).run();
            }
            progress.stop();
            serve(cluster, stopping);
            return ExitCode.OK;
        }
    }

    private void serve(DemoCluster cluster, CountDownLatch stopping)
            throws StartException, IOException, InterruptedException {
        PrintWriter out = out();
        try (DemoEdge edge = hasEdge ? DemoEdge.start(cluster) : null) {
            DemoPage page = new DemoPage(cluster, out);
            page.table();
            try {
                page.tour();
            } catch (IOException slow) {
                out.printf("The sample commands did not finish: %s%n%n", slow.getMessage());
            }
            if (edge != null) {
                edge.describe(out);
            }
            page.linesToPaste();
            page.console();
            out.flush();
            new DemoInput(cluster, out).follow(System.in);
            stopping.await();
            out.println("stopping");
            out.flush();
        }
    }

    /** Deletes a temporary folder, unless the demo failed and its log is needed. */
    private void cleanUp(Path folder, DemoFolder taken, boolean hasSucceeded) throws IOException {
        if (data == null && hasSucceeded) {
            DemoFolder.delete(folder);
        } else {
            taken.keep();
            PrintWriter out = out();
            out.println("The data, configurations and the log are in " + folder);
            out.flush();
        }
    }

    /** Starts the shutdown, and keeps the process alive until everything is closed. */
    private static void shutDown(CountDownLatch stopping, CountDownLatch stopped) {
        stopping.countDown();
        try {
            stopped.await();
            Logs.flush();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Parses the values of {@code --wan}. */
    static final class WideAreaConverter implements ITypeConverter<WideArea> {
        @Override
        public WideArea convert(String word) {
            return switch (word) {
                case "realistic" -> WideArea.REALISTIC;
                case "none" -> WideArea.NONE;
                default -> throw new TypeConversionException("'" + word + "' is neither 'realistic' nor 'none'");
            };
        }
    }
}
