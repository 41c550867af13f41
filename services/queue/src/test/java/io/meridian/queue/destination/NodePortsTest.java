// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class NodePortsTest {
    private final ProcessPorts own = new ProcessPorts();
    private final Map<String, String> dns = new ConcurrentHashMap<>();
    private List<NodeAddress> nodes = List.of(node("a", "198.51.100.1:7400"), node("b", "b.test:7401"));
    private long nanos;
    private final NodePorts ports = new NodePorts(own, () -> nodes, this::resolve, () -> nanos);

    @Test
    void aListenersPortIsClosedOnThisMachineAndOnEveryNodeUntilItStops() throws Exception {
        dns.put("b.test", "198.51.100.2");
        AutoCloseable listener = own.add(8080);
        assertThat(List.of("127.0.0.1", "127.0.0.9", "::1", "198.51.100.1", "198.51.100.2"))
                .allMatch(host -> contains(host, 8080) && contains(host, 7400) && contains(host, 7401))
                .noneMatch(host -> contains(host, 3000));
        assertThat(contains("198.51.100.3", 8080)).isFalse();

        listener.close();
        assertThat(contains("127.0.0.1", 8080)).isFalse();
    }

    @Test
    void aNodesNameIsFollowedAndKeepsItsAddressWhileDnsFails() {
        dns.put("b.test", "198.51.100.2");
        assertThat(contains("198.51.100.2", 7401)).isTrue();

        dns.put("b.test", "198.51.100.3");
        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(contains("198.51.100.3", 7401)).isTrue();
        assertThat(contains("198.51.100.2", 7401)).isFalse();

        dns.clear();
        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(contains("198.51.100.3", 7401)).isTrue();
    }

    @Test
    void aChangeOfTheTopologyCountsAtOnce() {
        dns.putAll(Map.of("b.test", "198.51.100.2", "c.test", "198.51.100.3"));
        assertThat(contains("198.51.100.3", 7400)).isFalse();
        nodes = List.of(node("c", "c.test:7400"));
        assertThat(contains("198.51.100.3", 7400)).isTrue();
        assertThat(contains("198.51.100.2", 7400)).isFalse();
    }

    private boolean contains(String literal, int port) {
        ports.whenCurrent(port).join();
        return ports.contains(InetAddress.ofLiteral(literal), port);
    }

    private List<InetAddress> resolve(String name) throws UnknownHostException {
        String literal = dns.get(name);
        if (literal == null) {
            throw new UnknownHostException(name);
        }
        return List.of(InetAddress.ofLiteral(literal));
    }

    private static NodeAddress node(String name, String peer) {
        return new NodeAddress(new NodeId(name), new RegionId("eu"), HostPort.parse(peer));
    }
}
