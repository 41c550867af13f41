// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import io.meridian.bench.client.Http;
import io.meridian.bench.client.Target;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An edge node, started from the distribution. */
public final class EdgeServer implements AutoCloseable {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    private final int resp = Ports.next();
    private final int rest = Ports.next();
    private final int admin = Ports.next();
    private final Target origin;
    private final ServerProcess process;

    /**
     * Starts the edge without waiting for it.
     *
     * @param origin its only origin, and the credentials for its clients
     * @param folder an existing folder for its log
     * @param javaOpts extra JVM options; may be empty
     */
    public EdgeServer(Target origin, int cacheMebibytes, Path launcher, Path folder, String javaOpts)
            throws IOException {
        this.origin = origin;
        String options =
                "edge --origin redis://%s:%d --bind %s --resp-port %d --rest-port %d --admin-port %d --cache-size %dMiB"
                        .formatted(Target.HOST, origin.port(), Target.HOST, resp, rest, admin, cacheMebibytes);
        List<String> command = Stream.concat(Stream.of(launcher.toString()), Stream.of(options.split(" ")))
                .toList();
        Map<String, String> environment = javaOpts.isEmpty() ? Map.of() : Map.of("MERIDIAN_JAVA_OPTS", javaOpts);
        this.process = ServerProcess.start("edge", command, environment, folder);
    }

    public void awaitReady() throws InterruptedException {
        Await.retry("the edge to be ready", READY_TIMEOUT, () -> {
            process.requireAlive();
            return Http.isOk(admin, "/readyz");
        });
    }

    public Target target() {
        return new Target(resp, origin.user(), origin.token());
    }

    public int restPort() {
        return rest;
    }

    public long pid() {
        return process.pid();
    }

    /** The reads that it has served from its cache. */
    public long hits() throws IOException {
        return metric("hits_total");
    }

    /** The memory that its cache takes, by its own account. */
    public long cacheBytes() throws IOException {
        return metric("cache_bytes");
    }

    private long metric(String name) throws IOException {
        Matcher line = Pattern.compile("(?m)^meridian_edge_" + name + "(?:\\{.*})? (\\S+)$")
                .matcher(Http.get(admin, "metrics"));
        if (!line.find()) {
            throw new IOException("the edge has no metric meridian_edge_" + name);
        }
        return (long) Double.parseDouble(line.group(1));
    }

    /** Stops the edge gracefully, so that a profiler in it can write its recording. */
    public void stop() throws InterruptedException {
        process.stop();
    }

    @Override
    public void close() {
        process.close();
    }
}
