// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.util.function.LongConsumer;

/** Refuses a command once the parts of its reply together are too large. */
final class ReplyLimit {
    /** A number or a string in a reply, with its part of the row around it. */
    private static final int ITEM_BYTES = 56;

    private LongConsumer memory = _ -> {};
    private long items;
    private long bytes;

    /** Has the heap of all further parts charged. */
    void chargeTo(LongConsumer account) {
        memory = account;
    }

    /** Charges heap that is not part of the reply. */
    void addWorkingBytes(long count) {
        memory.accept(count);
    }

    void addItems(long count) {
        items += count;
        Reply.checkItems(items);
        memory.accept(count * ITEM_BYTES);
    }

    void addString(Bytes string) {
        addItems(1);
        bytes += string.length();
        Reply.checkBytes(bytes);
    }
}
