// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.testing;

import io.meridian.server.demo.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** A real S3 server (rclone) with one bucket in a folder. It verifies the signature of every request. */
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String ACCESS_KEY = "meridian";
    public static final String SECRET_KEY = "a-secret-of-s3";

    private static final Path PROGRAM = Path.of("..", "target", "rclone", "bin", "rclone");

    private final Process process;
    private final int port;

    private S3Server(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Starts the server. Skips the test if rclone is missing, even in CI, because not every machine can fetch it. */
    public static S3Server start(Path folder) throws IOException {
        if (!Files.isExecutable(PROGRAM)) {
            String missing = "LEFT OUT: backups in S3 (build/fetch rclone fetches a server)";
            System.err.println(missing);
            Assumptions.abort(missing);
        }
        Path buckets = folder.resolve("buckets");
        Files.createDirectories(buckets.resolve(BUCKET));
        int port = FreePorts.next();
        Process process = new ProcessBuilder(
                        PROGRAM.toString(),
                        "serve",
                        "s3",
                        "--config=",
                        "--addr=127.0.0.1:" + port,
                        "--auth-key=" + ACCESS_KEY + "," + SECRET_KEY,
                        buckets.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("rclone.log").toFile())
                .start();
        S3Server server = new S3Server(process, port);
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
        var _ = process.destroyForcibly().onExit().join();
    }
}
