// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A TLS port for one Redis or Valkey server, with a self-signed certificate.
 *
 * @param options the server's options that open the port
 */
public record RedisTls(int port, List<String> options) {
    /** The program that creates the certificate. */
    public static final String PROGRAM = "openssl";

    /** Creates the certificate in the folder, which is created if missing. */
    public static RedisTls create(Path folder) throws IOException, InterruptedException {
        String request = " req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
                + " -keyout key.pem -out certificate.pem";
        Program.runIn(Files.createDirectories(folder), (PROGRAM + request).split(" ", -1));
        int port = Ports.next();
        return new RedisTls(
                port,
                List.of(
                        "--tls-port", Integer.toString(port),
                        "--tls-cert-file",
                                folder.resolve("certificate.pem")
                                        .toAbsolutePath()
                                        .toString(),
                        "--tls-key-file",
                                folder.resolve("key.pem").toAbsolutePath().toString(),
                        "--tls-auth-clients", "no"));
    }
}
