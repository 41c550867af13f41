// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.router.peer.CutOffDetector;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import io.meridian.testkit.Link;
import io.meridian.testkit.Ports;
import io.meridian.testkit.TcpProxy;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clients of a node that is cut off, behind a balancer that is slower to notice than they are. */
final class CutOffNodeIT {
    private static final int GOAWAY = 7;

    @TempDir
    private Path folder;

    @Test
    void aClientThatReturnsAtOnceIsDisconnectedAgain() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3), folder)) {
            String follower = cluster.awaitLeader("us").equals("us-1") ? "us-2" : "us-1";
            try (Socket first = logIn(cluster.resp(follower), "us")) {
                cluster.isolate(follower);
                assertThat(first.getInputStream().read()).isEqualTo(-1);
            }

            try (Socket second = logIn(cluster.resp(follower), "us")) {
                assertThat(second.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    /** Node.js' fetch uses HTTP/2, and sends its retries over the same connection. */
    @Test
    void anHttp2ClientIsToldToGoAway() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3), folder)) {
            String follower = cluster.awaitLeader("us").equals("us-1") ? "us-2" : "us-1";
            URI rest = URI.create(cluster.restUrl(follower));
            try (Socket socket = new Socket(rest.getHost(), rest.getPort())) {
                socket.setSoTimeout(30_000);
                // The preface, and an empty SETTINGS frame.
                socket.getOutputStream()
                        .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                                .getBytes(StandardCharsets.US_ASCII));
                cluster.isolate(follower);

                DataInputStream frames = new DataInputStream(socket.getInputStream());
                for (int head = frames.readInt(); (head & 0xFF) != GOAWAY; head = frames.readInt()) {
                    frames.skipNBytes(5 + (head >>> 8));
                }
                assertThat(cluster.node(follower).router().cutOffDetector().reason())
                        .isPresent();
            }
        }
    }

    /** The follower forwards a write to the leader of one group, and must ask that node about the other's leader. */
    @Test
    @Tag("long")
    void aLargeForwardedWriteDoesNotHideALostLeader() throws Exception {
        // The write outlasts the test, unless it times out.
        ClusterPlan plan = ClusterPlan.oneRegion(3).withGroups(2).with("timeouts: {request: 5m}");
        List<TcpProxy> proxies = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.start(plan, folder, List.of())) {
            for (String node : plan.nodes()) {
                proxies.add(startBehindSlowProxy(cluster, node));
            }
            cluster.awaitServing();
            Await.until(
                    "the groups have different leaders",
                    () -> followers(cluster).size() == 1);
            String follower = followers(cluster).getFirst();

            try (Socket client = logIn(cluster.resp(follower), "in-1")) {
                String value = "x".repeat(8 << 20);
                client.getOutputStream()
                        .write(("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + value.length() + "\r\n" + value + "\r\n")
                                .getBytes(StandardCharsets.US_ASCII));
                cluster.cut(follower, cluster.awaitLeader("us"));

                CutOffDetector detector = cluster.node(follower).router().cutOffDetector();
                Await.until("the follower is cut off", () -> detector.reason().isPresent());
                assertThat(detector.reason().orElseThrow()).contains("unlike other nodes of its region");
            }
        } finally {
            proxies.forEach(TcpProxy::close);
        }
    }

    private static List<String> followers(LocalCluster cluster) {
        return cluster.plan().nodes().stream()
                .filter(node -> cluster.node(node).store().replicas().stream().noneMatch(Replica::isLeader))
                .toList();
    }

    /** Each connection from another node carries 50 kB/s, so only what shares one with a large write waits for it. */
    private static TcpProxy startBehindSlowProxy(LocalCluster cluster, String node) throws Exception {
        String advertised = cluster.peer(node);
        int port = Ports.next();
        cluster.editConfiguration(node, yaml -> yaml.replace("  peer: " + advertised, "  peer: 127.0.0.1:" + port));
        cluster.start(node);
        Link slow = Link.filtered(bytes -> {
            LockSupport.parkNanos(20_000L * bytes.length);
            return Link.Action.FORWARD;
        });
        InetAddress host = InetAddress.getLoopbackAddress();
        return TcpProxy.open(
                new InetSocketAddress(host, URI.create("tcp://" + advertised).getPort()),
                new InetSocketAddress(host, port),
                slow,
                new Link());
    }

    private static Socket logIn(InetSocketAddress node, String database) throws IOException {
        Socket socket = new Socket(node.getAddress(), node.getPort());
        socket.setSoTimeout(30_000);
        socket.getOutputStream()
                .write(("AUTH " + LocalCluster.token(database) + "\r\n").getBytes(StandardCharsets.UTF_8));
        assertThat(socket.getInputStream().readNBytes(5)).asString().isEqualTo("+OK\r\n");
        return socket;
    }
}
