// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.server.node.StartException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the lines {@code kill NODE|REGION} and {@code start NODE|REGION}. */
public final class DemoInput {
    private static final Logger LOG = LoggerFactory.getLogger(DemoInput.class);

    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);

    private final DemoCluster cluster;
    private final PrintWriter out;

    public DemoInput(DemoCluster cluster, PrintWriter out) {
        this.cluster = cluster;
        this.out = out;
    }

    /** Reads on a daemon thread until the input ends, which does not stop the demo. */
    public void follow(InputStream input) {
        BufferedReader lines = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
        var _ = Thread.ofPlatform().daemon().name("demo-input").start(() -> {
            try {
                readAll(lines);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void readAll(BufferedReader lines) throws InterruptedException {
        while (true) {
            String line;
            try {
                line = lines.readLine();
            } catch (IOException _) {
                // A background job cannot read its terminal, and is not told when it returns to the foreground. The
                // launcher ignores SIGTTIN, which would otherwise suspend the process here.
                Thread.sleep(RETRY);
                continue;
            }
            if (line == null) {
                return;
            }
            if (!line.isBlank()) {
                out.println(execute(line));
                out.flush();
            }
        }
    }

    String execute(String line) throws InterruptedException {
        String[] words = line.strip().split("\\s+", -1);
        if (words.length != 2 || !(words[0].equals("kill") || words[0].equals("start"))) {
            return "Type 'kill NODE|REGION' or 'start NODE|REGION'. Ctrl-C stops the demo.";
        }
        String verb = words[0];
        String name = words[1];
        List<String> regions = cluster.settings().regions();
        String refusal = "Cannot " + verb + " " + name + ": ";
        if (cluster.names(name).isEmpty()) {
            return refusal + "the nodes are " + String.join(", ", cluster.names()) + "; the regions are "
                    + String.join(", ", regions) + ".";
        }
        try {
            if (verb.equals("kill")) {
                if (regions.contains(name)) {
                    awaitSettled();
                }
                return cluster.kill(name)
                        ? "Killed " + name + ". 'start " + name + "' brings it back."
                        : refusal + "it is not running.";
            }
            List<String> started = cluster.restart(name).stream()
                    .map(member -> "Started " + member.name() + ": " + endpoints(member))
                    .toList();
            return started.isEmpty()
                    ? refusal + "it is already running."
                    : String.join(System.lineSeparator(), started);
        } catch (StartException | RuntimeException failed) {
            LOG.error("cannot {} {}", verb, name, failed);
            return refusal + failed.getMessage();
        }
    }

    /** The demo serves before its control plane can survive a region. */
    private void awaitSettled() throws InterruptedException {
        if (!cluster.isSettled()) {
            out.println("Waiting up to " + SETTLE_TIMEOUT.toSeconds() + " s for the cluster to place its voters ...");
            out.flush();
        }
        long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
        while (!cluster.isSettled() && System.nanoTime() - deadline < 0) {
            Thread.sleep(RETRY);
        }
    }

    private static String endpoints(DemoCluster.Member member) {
        if (!member.node().isServing()) {
            return "it is not serving yet; http://" + member.admin() + "/readyz says why.";
        }
        return "RESP 127.0.0.1:" + member.resp().getPort() + ", REST http://127.0.0.1:"
                + member.rest().getPort() + ", console " + member.consoleUrl() + "/console/";
    }
}
