// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameScannerTest {
    private final FrameScanner scanner = new FrameScanner();

    @Test
    void findsTheEndOfAFrameAtEverySplit() {
        List<String> frames = List.of(
                "+OK\r\n",
                "-ERR 12 $5\r\n",
                ":-7\r\n",
                "_\r\n",
                "$-1\r\n",
                "*-1\r\n",
                "*0\r\n",
                "$0\r\n\r\n",
                "$6\r\n*1\r\n\r\n\r\n",
                "=5\r\ntxt:a\r\n",
                "%2\r\n+a\r\n~2\r\n#t\r\n,-1.5e3\r\n+b\r\n*2\r\n*0\r\n*1\r\n$1\r\nx\r\n",
                ">2\r\n$10\r\ninvalidate\r\n_\r\n");
        for (String frame : frames) {
            for (int split = 0; split < frame.length(); split++) {
                ByteBuf rest = bytes(frame.substring(split) + "+next\r\n");
                scanner.begin();

                assertThat(scanner.scan(bytes(frame.substring(0, split))))
                        .as(frame)
                        .isFalse();
                assertThat(scanner.scan(rest)).as(frame).isTrue();
                assertThat(rest.toString(ISO_8859_1)).as(frame).isEqualTo("+next\r\n");
            }
        }
    }

    @Test
    void notesOnlyTheErrorsAmongAFramesOwnElements() {
        scan("*3\r\n*1\r\n-ERR nested\r\n-ERR own\r\n+OK\r\n");

        assertThat(List.of(scanner.isErrorAt(0), scanner.isErrorAt(1), scanner.isErrorAt(2)))
                .containsExactly(false, true, false);
    }

    @Test
    void tellsAConfirmationFromAMessage() {
        scan("*3\r\n$11\r\nunsubscribe\r\n$-1\r\n:0\r\n");
        assertThat(scanner.confirmedCount()).isZero();

        scan("*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\n2\r\n");
        assertThat(scanner.confirmedCount()).isNegative();

        scan(">2\r\n$21\r\ntracking-redir-broken\r\n:7\r\n");
        assertThat(scanner.confirmedCount()).isNegative();
    }

    private void scan(String frame) {
        scanner.begin();
        assertThat(scanner.scan(bytes(frame))).isTrue();
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(ISO_8859_1));
    }
}
