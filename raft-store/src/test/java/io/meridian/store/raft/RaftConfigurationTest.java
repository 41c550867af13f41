// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.Configuration;
import io.meridian.store.common.Membership;
import io.meridian.store.transport.PeerTransport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RaftConfigurationTest {
    /** Otherwise the node would silently wait for a majority of voters that it cannot reach. */
    @Test
    void aConfigurationThatLacksVotersOfTheGroupIsReported() {
        RaftConfiguration configuration =
                new RaftConfiguration(new Membership("here/0", List.of("a"), List.of("far")), "a", "far"::equals);
        assertThat(configuration.degradation()).isEmpty();

        configuration.update(new Configuration(
                Stream.of("a", "b", "c").map(PeerTransport::peerId).toList()));

        assertThat(configuration.degradation())
                .hasValue("has a configuration without b, c, and group here/0 has these voters:"
                        + " start it with the configuration of the other nodes");
        configuration.update(new Configuration(List.of(PeerTransport.peerId("a"))));
        assertThat(configuration.degradation()).isEmpty();
    }
}
