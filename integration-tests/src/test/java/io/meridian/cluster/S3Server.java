// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A real S3 server (rclone) with one bucket in a folder. It verifies the signature of every request. */
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String ACCESS_KEY = "meridian";
    public static final String SECRET_KEY = "a-secret-of-s3";

    private final ServerProcess process;
    private final int port;

    private S3Server(ServerProcess process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Starts the server, and waits until it listens. */
    public static S3Server start(Path folder) throws IOException {
        Program rclone = Program.requireFetched("rclone", "rclone/bin/rclone");
        Path buckets = folder.resolve("buckets");
        Files.createDirectories(buckets.resolve(BUCKET));
        int port = Ports.next();
        List<String> command = List.of(
                rclone.path().toString(),
                "serve",
                "s3",
                "--config=",
                "--addr=127.0.0.1:" + port,
                "--auth-key=" + ACCESS_KEY + "," + SECRET_KEY,
                buckets.toAbsolutePath().toString());
        S3Server server = new S3Server(ServerProcess.start("rclone", command, Map.of(), folder), port);
        try {
            Await.until("the S3 server is listening", server::isListening);
            return server;
        } catch (AssertionError late) {
            server.close();
            throw late;
        }
    }

    private boolean isListening() {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + port);
    }

    @Override
    public void close() {
        process.close();
    }
}
