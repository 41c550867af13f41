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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A redis-server or valkey-server with an append-only file; automatic snapshots and AOF rewrites are off, because they
 * would slow it down.
 */
public final class RedisServer implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ServerProcess process;
    private final int port;

    private RedisServer(ServerProcess process, int port) {
        this.process = process;
        this.port = port;
    }

    /**
     * Starts the server, and returns once it responds.
     *
     * @param program {@code redis-server} or a compatible executable
     * @param options options in addition to the persistence settings
     * @param appendFsync {@code everysec} or {@code always}
     * @param folder its data folder; created if missing
     */
    public static RedisServer start(String program, List<String> options, String appendFsync, Path folder)
            throws IOException, InterruptedException {
        return start(program, options, appendFsync, Map.of(), folder);
    }

    /** Starts the server with additional environment variables. */
    static RedisServer start(
            String program, List<String> options, String appendFsync, Map<String, String> environment, Path folder)
            throws IOException, InterruptedException {
        Files.createDirectories(folder);
        int port = Ports.next();
        List<String> command = new ArrayList<>(List.of(
                program,
                "--port",
                Integer.toString(port),
                "--bind",
                Target.HOST,
                "--dir",
                folder.toAbsolutePath().toString(),
                "--appendonly",
                "yes",
                "--appendfsync",
                appendFsync,
                "--auto-aof-rewrite-percentage",
                "0",
                "--save",
                ""));
        command.addAll(options);
        ServerProcess process = ServerProcess.start(
                Path.of(program).getFileName().toString(), Cores.inUse().asOnlyServer(command), environment, folder);
        RedisServer server = new RedisServer(process, port);
        try {
            Await.retry(program, START_TIMEOUT, () -> {
                process.requireAlive();
                return server.call("PING").equals("PONG");
            });
            return server;
        } catch (InterruptedException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    public Target target() {
        return Target.open(port);
    }

    public long pid() {
        return process.pid();
    }

    /** Suspends the process until {@link #resume}, so that it uses no CPU. */
    public void pause() throws IOException, InterruptedException {
        process.signal("STOP");
    }

    public void resume() throws IOException, InterruptedException {
        process.signal("CONT");
    }

    /** The {@code used_memory} that the server reports, in bytes. */
    public long usedMemory() throws IOException {
        return Long.parseLong(info("memory", "used_memory"));
    }

    /** Starts saving a snapshot in a child process. */
    public void startSnapshot() throws IOException {
        call("BGSAVE");
    }

    /** The number of snapshots completed; throws IOException if the last one failed. */
    public long snapshotsSaved() throws IOException {
        // The server counts a snapshot when it starts.
        long started = Long.parseLong(info("persistence", "rdb_saves"));
        long running = Long.parseLong(info("persistence", "rdb_bgsave_in_progress"));
        if (!info("persistence", "rdb_last_bgsave_status").equals("ok")) {
            throw new IOException("BGSAVE failed");
        }
        return started - running;
    }

    public String version() throws IOException {
        return info("server", "redis_version");
    }

    private String info(String section, String field) throws IOException {
        try (RespClient client = RespClient.open(target(), TIMEOUT)) {
            return client.info(section, field);
        }
    }

    private String call(String... args) throws IOException {
        try (RespClient client = RespClient.open(target(), TIMEOUT)) {
            return client.call(args).orElse("");
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
