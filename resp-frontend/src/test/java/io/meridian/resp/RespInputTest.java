// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.router.common.RequestBudget;
import io.meridian.time.NodeClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RespInputTest {
    private static final int VALUE_BYTES = 1 << 20;

    private final RespInput input = new RespInput(
            2 * VALUE_BYTES,
            new RespLoop(
                    new InputBudget(1 << 20, 1 << 20),
                    new RequestBudget(NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN)),
                    NodeClock.ofSystem()));
    private final List<Integer> valueLengths = new ArrayList<>();

    private boolean consumeAll() {
        try {
            for (; input.next(); input.consume()) {
                valueLengths.add(input.args().bytesAt(2).length());
            }
            return true;
        } catch (RespProtocolException broken) {
            throw new AssertionError(broken);
        }
    }

    /** The next command may wait long for its budget, and no budget covers the array meanwhile. */
    @Test
    void aLargeArrayIsFreedEvenIfAnotherLargeCommandHasBegunInIt() {
        String command = "*4\r\n$3\r\nSET\r\n$1\r\nk\r\n$%d\r\n%s\r\n$2\r\nXX\r\n"
                .formatted(VALUE_BYTES, "v".repeat(VALUE_BYTES));
        ByteBuf pipeline = Unpooled.copiedBuffer(command.repeat(2), US_ASCII);
        input.setAuthenticated(true);

        while (valueLengths.isEmpty()) {
            input.feed(pipeline.readSlice(50_000), this::consumeAll);
        }
        assertThat(input.isLarge()).isFalse();
        assertThat(input.args().count())
                .as("arguments that keep the array alive")
                .isZero();

        input.feed(pipeline, this::consumeAll);
        assertThat(valueLengths).containsExactly(VALUE_BYTES, VALUE_BYTES);
    }

    @Test
    void aLargeArrayIsFreedIfTheNextCommandEndsWithinItsFirstLine() {
        String command = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$%d\r\n%s\r\n".formatted(VALUE_BYTES, "v".repeat(VALUE_BYTES));

        feedInReads(command + "*3");

        assertThat(valueLengths).containsExactly(VALUE_BYTES);
        assertThat(input.args().array().length).isLessThan(VALUE_BYTES);
    }

    @Test
    void aLongArgumentListIsFreedEvenIfAShortCommandFollowsInTheSameRead() {
        int count = 100_000;

        feedInReads("*" + count + "\r\n" + "$1\r\nv\r\n".repeat(count) + "SET k v\r\n");

        assertThat(valueLengths).containsExactly(1, 1);
        assertThat(input.args().capacity()).isLessThan(count);
    }

    private void feedInReads(String text) {
        input.setAuthenticated(true);
        ByteBuf bytes = Unpooled.copiedBuffer(text, US_ASCII);
        while (bytes.isReadable()) {
            input.feed(bytes.readSlice(Math.min(50_000, bytes.readableBytes())), this::consumeAll);
        }
    }
}
