// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.inspect.MessageOperations.CancelMessages;
import io.meridian.engine.queue.model.Message;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.paging.Bulk;
import io.meridian.queue.paging.Page;
import java.util.Comparator;
import java.util.List;

/** Cancels many messages. An active one ends with its attempt, which may still succeed. */
public final class Cancellation {
    private static final String OUTCOME = "messages were canceled";

    private Cancellation() {}

    /**
     * Cancels the matches that exist now, and returns how many they were. It starts with the newest, because canceling
     * the head of a FIFO queue would release the next message for delivery.
     */
    public static long matching(QueueCall call, Filter filter) {
        Bulk bulk = new Bulk(call, OUTCOME);
        var _ = bulk.forEachPage(
                Page.ofMessages(filter, 0),
                Cursor.start(Listing.MESSAGES, false),
                Long.MAX_VALUE,
                matches -> bulk.inSteps(
                        matches.stream().map(match -> match.message().id()).toList(),
                        CancelMessages.IDS_MAX,
                        CancelMessages::new));
        return bulk.done();
    }

    static long named(QueueCall call, List<String> ids) {
        Bulk bulk = new Bulk(call, OUTCOME);
        List<String> newestFirst = ids.stream()
                .sorted(Comparator.comparingLong(Message::numberOf).reversed())
                .toList();
        bulk.inSteps(newestFirst, CancelMessages.IDS_MAX, CancelMessages::new);
        return bulk.done();
    }
}
