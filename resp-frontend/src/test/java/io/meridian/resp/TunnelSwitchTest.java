// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TunnelSwitchTest {
    @Test
    void withoutARestPortATunnelIsRefusedAndNothingBehindItRuns() {
        try (RespFixture resp = RespFixture.open();
                RawClient edge = resp.connect();
                RawClient other = resp.connect()) {
            edge.send("*3\r\n$8\r\nMERIDIAN\r\n$4\r\nEDGE\r\n$4\r\nHTTP\r\nSET city Lima\r\n");

            assertThat(edge.readToEnd())
                    .isEqualTo("-ERR this node has no open REST port, so it cannot serve MERIDIAN EDGE HTTP\r\n");
            assertThat(other.lines("EXISTS city").readLine()).isEqualTo(":0");
        }
    }
}
