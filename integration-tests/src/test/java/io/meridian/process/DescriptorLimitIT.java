// SPDX-License-Identifier: Apache-2.0
package io.meridian.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.testkit.Await;
import io.meridian.testkit.Configs;
import io.meridian.testkit.ServerProcess;
import io.meridian.testkit.SourceTree;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node whose clients have taken all of its file descriptors. */
@EnabledOnOs(OS.LINUX)
final class DescriptorLimitIT {
    private static final Path LAUNCHER = SourceTree.LAUNCHER;
    private static final Pattern RESP = Pattern.compile(" RESP [^ ]*:([0-9]+),");
    private static final int DESCRIPTORS = 300;

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void pausesBetweenFailedAcceptsAndRecovers() throws Exception {
        Path config =
                Files.writeString(folder.resolve("node.yaml"), Configs.singleNode("us-1", folder.resolve("data")));
        String script = "ulimit -n " + DESCRIPTORS + " && exec \"$0\" server --config \"$1\"";
        List<String> command = List.of("bash", "-c", script, LAUNCHER.toString(), config.toString());
        try (ServerProcess node = ServerProcess.start(command, Map.of("MERIDIAN_JAVA_OPTS", "-Xmx256m"))) {
            Matcher port = RESP.matcher(node.awaitLine(line -> line.contains(" has started")));
            assertThat(port.find()).isTrue();
            InetSocketAddress address =
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port.group(1)));
            assertThat(set(address)).isEqualTo("OK");

            List<Socket> sockets = new ArrayList<>();
            try {
                while (sockets.size() < DESCRIPTORS) {
                    sockets.add(new Socket(address.getAddress(), address.getPort()));
                }
                Await.until("a few failed accepts", () -> failedAccepts(node) >= 3);
            } finally {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }

            assertThat(set(address)).isEqualTo("OK");
            assertThat(failedAccepts(node)).isLessThan(100);
        }
    }

    private static String set(InetSocketAddress address) {
        try (Client client = Client.open("node", address, 3, "default", "a-very-secret-token")) {
            return client.run("SET k v");
        }
    }

    private static long failedAccepts(ServerProcess node) {
        return node.log()
                .lines()
                .filter(line -> line.contains("accept") && line.contains("Too many open files"))
                .count();
    }
}
