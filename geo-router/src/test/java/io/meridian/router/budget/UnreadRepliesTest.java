// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.router.budget.UnreadReplies.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class UnreadRepliesTest {
    private static final long LARGE = 10 << 20;

    private final NodeBudget node = NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN);
    private final UnreadReplies unread = new UnreadReplies(node);

    private static Reply another() {
        return new Reply.Bulk(Bytes.of(new byte[1]));
    }

    @Test
    void aStringThatManyClientsWaitForCountsOnce() {
        Bytes value = Bytes.of(new byte[1]);
        List<UnreadReplies.Held> all = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            all.add(Objects.requireNonNull(unread.tryHold(1, new Reply.Bulk(value), LARGE, Loss.RETRIABLE)));
        }
        assertThat(node.used()).isBetween(LARGE, LARGE + (1 << 16));

        all.forEach(UnreadReplies.Held::release);

        assertThat(node.used()).isZero();
    }

    @Test
    void readsAreRefusedBeforeTheRepliesToWritesAndANeighbourStillGetsItsReply() {
        assertThat(fill(Loss.RETRIABLE)).isEqualTo(6);
        assertThat(fill(Loss.PERMANENT)).isEqualTo(2);

        assertThat(unread.tryHold(2, another(), LARGE, Loss.RETRIABLE)).isNotNull();
    }

    private int fill(Loss loss) {
        int count = 0;
        while (unread.tryHold(1, another(), LARGE, loss) != null) {
            count++;
        }
        return count;
    }
}
