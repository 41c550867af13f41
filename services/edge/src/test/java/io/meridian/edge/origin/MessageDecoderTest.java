// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageDecoderTest {
    private static List<Reply> decode(String... pieces) {
        List<Reply> messages = new ArrayList<>();
        MessageDecoder decoder = new MessageDecoder(messages::add);
        for (String piece : pieces) {
            decoder.decode(Unpooled.wrappedBuffer(piece.getBytes(StandardCharsets.UTF_8)));
        }
        return messages;
    }

    private static String bulk(int length) {
        return "$" + length + "\r\n" + "x".repeat(length) + "\r\n";
    }

    @Test
    void messagesMayBeSplitAnywhere() {
        String input = ">2\r\n$4\r\na\r\nb\r\n*3\r\n$0\r\n\r\n_\r\n*0\r\n+OK\r\n-ERR no\r\n:-7\r\n";
        Reply nested = new Reply.Array(List.of(Reply.Bulk.of(""), Reply.NIL, Reply.EMPTY_ARRAY));
        for (int at = 0; at <= input.length(); at++) {
            assertThat(decode(input.substring(0, at), input.substring(at)))
                    .containsExactly(
                            new Reply.Push(List.of(Reply.Bulk.of("a\r\nb"), nested)),
                            Reply.OK,
                            new Reply.Failure("ERR no"),
                            Reply.Int.of(-7));
        }
    }

    @Test
    void stringsBeyondAMessagesLimitAreSkipped() {
        int limit = MessageDecoder.MESSAGE_BYTES_MAX;
        assertThat(decode(bulk(limit)).getFirst()).isInstanceOf(Reply.Bulk.class);
        assertThat(decode("*2\r\n", bulk(1), bulk(limit), bulk(1)))
                .containsExactly(
                        new Reply.Array(List.of(Reply.Bulk.of("x"), MessageDecoder.SKIPPED)), Reply.Bulk.of("x"));
    }

    @Test
    void malformedInputIsRejected() {
        for (String input : List.of(
                "HTTP/1.1 400\r\n",
                ":x\r\n",
                "$-2\r\n",
                "*-2\r\n",
                "*1\r\n".repeat(5),
                "*99999\r\n" + "_\r\n".repeat(20_000))) {
            assertThatThrownBy(() -> decode(input)).isInstanceOf(CorruptBytesException.class);
        }
    }
}
