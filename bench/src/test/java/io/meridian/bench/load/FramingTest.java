// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FramingTest {
    @ParameterizedTest
    @ValueSource(strings = {"+OK\r\n", "$-1\r\n", "$4\r\n-a\r\n\r\n", "*0\r\n", "*2\r\n*1\r\n$1\r\na\r\n:1\r\n"})
    void aReplyIsCompleteOnlyWithItsLastByte(String reply) throws IOException {
        for (int length = 0; length <= reply.length(); length++) {
            assertThat(Framing.RESP.isComplete(reply.substring(0, length), 1)).isEqualTo(length == reply.length());
        }
    }

    @Test
    void aPipelineIsCompleteOnlyWithItsLastReply() throws IOException {
        assertThat(Framing.RESP.isComplete("+OK\r\n*2\r\n:1\r\n", 2)).isFalse();
        assertThat(Framing.RESP.isComplete("+OK\r\n*2\r\n:1\r\n:1\r\n", 2)).isTrue();
    }

    @Test
    void anErrorFailsTheRun() {
        assertThatThrownBy(() -> Framing.RESP.isComplete("*2\r\n:1\r\n-OOM full\r\n", 1))
                .hasMessageContaining("OOM");
        assertThatThrownBy(() -> Framing.HTTP.isComplete("HTTP/1.1 401 Unauthorized\r\n", 1))
                .hasMessageContaining("401");
        assertThatThrownBy(() -> Framing.HTTP.isComplete("HTTP/1.1 200 OK\r\n\r\n[{\"error\":\"NOSCRIPT\"}]", 1))
                .hasMessageContaining("NOSCRIPT");
    }
}
