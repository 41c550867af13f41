// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.entry.RetainedReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplyItemsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 4096, 4097, 20_000})
    void itemsOfAnyKindAreReturnedAsTheyWereAdded(int capacity) {
        List<Reply> expected = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            expected.add(new Reply.Bulk(Bytes.of("member:" + i).slice(i % 3, 3 + i % 5)));
            expected.add(new Reply.Real(i * -0.5 * (i % 7)));
            expected.add(i % 2 == 0 ? Reply.NIL : Reply.Int.of(i));
        }
        List<Reply> items = new ReplyItems(capacity);

        expected.forEach(items::add);

        assertThat(items).isEqualTo(expected);
        assertThatThrownBy(() -> items.get(expected.size())).isInstanceOf(IndexOutOfBoundsException.class);
        assertSameSize(items, expected, Long.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 129_999, 130_000, Long.MAX_VALUE})
    void theSizeIsThatOfAPlainList(long enough) {
        List<Reply> items = new ReplyItems();
        for (int i = 0; i < 5000; i++) {
            items.add(Reply.Bulk.of("ten bytes."));
            items.add(new Reply.Real(i));
        }

        assertSameSize(items, new ArrayList<>(items), enough);
    }

    @Test
    void aReplyIsCopiedOnlyIfItsTailPinsMuchMoreThanItsOwnSize() {
        Reply compact = longReply(() -> Bytes.of("member"));
        Reply pinning = longReply(() -> Bytes.of(new byte[1000], 0, 1));

        assertThat(RetainedReply.of(compact)).isSameAs(compact);
        assertThat(RetainedReply.of(pinning)).isEqualTo(pinning).isNotSameAs(pinning);
    }

    private static Reply longReply(Supplier<Bytes> tailItem) {
        List<Reply> items = new ReplyItems();
        for (int i = 0; i < 10_000; i++) {
            items.add(i < 4096 ? Reply.NIL : new Reply.Bulk(tailItem.get()));
        }
        return new Reply.Array(items);
    }

    private static void assertSameSize(List<Reply> items, List<Reply> plain, long enough) {
        assertThat(ReplySize.onWire(new Reply.Array(items), enough))
                .isEqualTo(ReplySize.onWire(new Reply.Array(plain), enough));
    }
}
