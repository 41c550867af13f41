// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.rest.message.RestLimits;
import io.meridian.router.testing.SingleNode;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slow and stopped readers on real sockets, whose buffers hide progress. */
class SlowSocketTest {
    /** Makes the minute that a client may read nothing take four seconds. */
    private static final int CLOCK_SPEED = 15;

    private static final int VALUE_BYTES = 2 << 20;
    /** JSON takes six bytes for a zero byte. */
    private static final int BODY_BYTES_MIN = 6 * (VALUE_BYTES - 1);

    private static final int STEP_BYTES = 12 << 10;

    @Test
    @Tag("long")
    void aSlowReaderIsKeptAndAStoppedOneIsDisconnected() throws Exception {
        RestLimits limits = new RestLimits(32 << 20, 32 << 20, 32 << 20, 4096, 10, 10, 4_000, 3_600_000);
        long start = System.nanoTime();
        try (RestFixture rest = new RestFixture(limits, () -> (System.nanoTime() - start) * CLOCK_SPEED)) {
            try (HttpPeer http = rest.connect()) {
                assertThat(http.ask("POST", "/setrange/k/" + (VALUE_BYTES - 1), "v")
                                .status())
                        .isEqualTo(200);
            }
            try (Socket slow = askForTheValue(rest);
                    Socket _ = askForTheValue(rest)) {
                int steps = 80;
                for (int i = 0; i < steps; i++) {
                    var _ = slow.getInputStream().readNBytes(STEP_BYTES);
                    // The pause is the slow link.
                    Thread.sleep(100);
                }

                int left = BODY_BYTES_MIN - steps * STEP_BYTES;
                assertThat(slow.getInputStream().readNBytes(left).length).isEqualTo(left);
                RestFixture.eventually(
                        "only the slow reader is left", () -> rest.server().connections() == 1);
            }
        }
    }

    private static Socket askForTheValue(RestFixture rest) throws IOException {
        Socket socket = new Socket();
        // A large receive buffer would reopen its window only rarely.
        socket.setReceiveBufferSize(32 << 10);
        socket.setSoTimeout(30_000);
        socket.connect(rest.server().address());
        String request = "GET /get/k HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + SingleNode.TOKEN + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return socket;
    }
}
