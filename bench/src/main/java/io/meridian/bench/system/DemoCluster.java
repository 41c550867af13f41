// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Three regions of three nodes in one process: {@code bin/meridian demo}. */
public final class DemoCluster implements AutoCloseable {
    private static final int REGIONS = 3;
    private static final int NODES = 3;
    // Node j of region i listens on the first port + REGION_PORTS * i + j.
    private static final int REGION_PORTS = 10;
    private static final int PORTS = REGION_PORTS * REGIONS;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ServerProcess process;
    private final int firstPort;

    /** The simulated latency between regions, named as in the demo's {@code --wan} option. */
    public enum Wan {
        NONE,
        REALISTIC
    }

    private DemoCluster(ServerProcess process, int firstPort) {
        this.process = process;
        this.firstPort = firstPort;
    }

    /**
     * Starts the demo, and returns once all nine nodes respond.
     *
     * @param launcher the distribution's {@code bin/meridian}
     */
    public static DemoCluster start(Path launcher, Path folder, String javaOpts, Wan wan)
            throws IOException, InterruptedException {
        Files.createDirectories(folder);
        int resp = Ports.first(PORTS);
        int rest = Ports.first(PORTS);
        List<String> command = List.of(
                launcher.toString(),
                "demo",
                "--resp-port",
                Integer.toString(resp),
                "--rest-port",
                Integer.toString(rest),
                "--kafka-port",
                "0",
                "--console-port",
                "0",
                "--data",
                folder.resolve("data").toAbsolutePath().toString(),
                "--wan",
                wan.name().toLowerCase(Locale.ROOT));
        Map<String, String> environment = javaOpts.isEmpty() ? Map.of() : Map.of("MERIDIAN_JAVA_OPTS", javaOpts);
        DemoCluster demo = new DemoCluster(
                ServerProcess.start("demo", Cores.inUse().asOnlyServer(command), environment, folder), resp);
        try {
            for (int region = 0; region < REGIONS; region++) {
                for (int node = 0; node < NODES; node++) {
                    int port = resp + REGION_PORTS * region + node;
                    Await.retry("the demo on port " + port, START_TIMEOUT, () -> {
                        demo.process.requireAlive();
                        return answers(port);
                    });
                }
            }
            return demo;
        } catch (InterruptedException | RuntimeException e) {
            demo.close();
            throw e;
        }
    }

    private static boolean answers(int port) throws IOException {
        try (RespClient client = RespClient.open(Target.open(port), TIMEOUT)) {
            return client.call("PING").isPresent();
        } catch (IOException e) {
            // The node is up; it only requires authentication.
            if (String.valueOf(e.getMessage()).contains("NOAUTH")) {
                return true;
            }
            throw e;
        }
    }

    /** A node in eu-west, a 76 ms round trip from the home region of its default database. */
    public Target secondRegion() {
        return Target.open(firstPort + REGION_PORTS);
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.close();
    }
}
