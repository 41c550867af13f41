// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.registry;

import static io.meridian.router.edge.registry.EdgeRegistry.EDGES_MAX;
import static io.meridian.router.edge.registry.EdgeRegistry.EDGES_PER_NETWORK_MAX;
import static io.meridian.router.edge.registry.EdgeRegistry.EXPIRY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.router.edge.protocol.EdgeHello;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EdgeRegistryTest {
    private long nanos;
    private final EdgeRegistry registry = new EdgeRegistry(() -> nanos);

    private void probe(String name, String address) {
        registry.record(new EdgeHello(name, "1.0", Map.of()), InetAddress.ofLiteral(address));
    }

    private List<String> listed() {
        return registry.entries().stream()
                .map(entry -> entry.hello().name() + "@" + entry.address())
                .toList();
    }

    @Test
    void anEdgeExpiresUnlessItProbesAgain() {
        probe("lima", "192.0.2.1");
        probe("oslo", "192.0.2.2");
        nanos += EXPIRY_NANOS - 1;
        probe("lima", "192.0.2.1");
        assertThat(listed()).hasSize(2);

        nanos++;

        assertThat(listed()).containsExactly("lima@192.0.2.1");
    }

    @Test
    void anotherAddressCannotReplaceAnEdge() {
        probe("lima", "192.0.2.1");
        probe("lima", "192.0.2.2");

        assertThat(listed()).containsExactly("lima@192.0.2.1", "lima@192.0.2.2");
    }

    @Test
    void oneNetworkCannotFillTheRegistry() {
        for (int i = 0; i < EDGES_MAX; i++) {
            probe("edge-" + i, "2001:db8::" + i);
        }
        probe("lima", "2001:db8:1::1");

        assertThat(listed()).hasSize(EDGES_PER_NETWORK_MAX + 1).contains("lima@2001:db8:1::1");
    }

    @Test
    void aFullRegistryKeepsItsEdgesAndTakesNoOthers() {
        for (int i = 0; i < EDGES_MAX; i++) {
            probe("edge", "192.0.2." + i);
        }
        nanos++;
        probe("late", "198.51.100.1");
        probe("edge", "192.0.2.0");
        assertThat(listed()).hasSize(EDGES_MAX).doesNotContain("late@198.51.100.1");

        nanos = EXPIRY_NANOS;
        probe("late", "198.51.100.1");

        assertThat(listed()).containsExactly("edge@192.0.2.0", "late@198.51.100.1");
    }
}
