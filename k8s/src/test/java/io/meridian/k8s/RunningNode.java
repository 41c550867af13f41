// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import io.meridian.testkit.Await;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A node process whose client and admin ports are free loopback ports. */
record RunningNode(Daemon daemon) implements AutoCloseable {
    /** @param javaOptions added to the options for a fast start and a small heap */
    static RunningNode start(List<String> command, Map<String, String> environment, String javaOptions)
            throws IOException {
        Map<String, String> all = new HashMap<>(environment);
        for (String port : List.of("RESP", "REST", "ADMIN")) {
            all.put("MERIDIAN_LISTEN_" + port, "127.0.0.1:0");
        }
        all.put("MERIDIAN_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xms64m -Xmx512m " + javaOptions);
        return new RunningNode(new Daemon(command, all));
    }

    String admin() throws Exception {
        return daemon.awaitInLog("has started: .*, admin ([0-9.]+:[0-9]+)");
    }

    String respPort() throws Exception {
        return daemon.awaitInLog("(?:has started|serves): .*RESP \\D*[0-9.]+:([0-9]+)");
    }

    void awaitReady() throws Exception {
        Await.slowlyUntil(
                () -> "the node is ready: " + Daemon.get(admin(), "/readyz").body() + daemon.log(),
                () -> Daemon.get(admin(), "/readyz").statusCode() == 200);
    }

    /** Sends a REST command in path form, such as {@code /get/key}, and returns the response body. */
    String command(String token, String path) throws Exception {
        String rest = daemon.awaitInLog("(?:has started|serves): .*, REST \\D*([0-9.]+:[0-9]+)");
        return Daemon.get(rest, path, "Authorization", "Bearer " + token).body();
    }

    /** Posts an admin operation and returns the HTTP status. */
    int post(String token, String path) throws Exception {
        return Daemon.post(admin(), path, token).statusCode();
    }

    String metrics() throws Exception {
        return Daemon.get(admin(), "/metrics").body();
    }

    @Override
    public void close() {
        daemon.close();
    }
}
