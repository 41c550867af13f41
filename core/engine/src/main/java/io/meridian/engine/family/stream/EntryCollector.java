// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.List;

/** Collects entries for a reply, up to the requested count. */
final class EntryCollector {
    private final long limit;
    private final StreamReplyBudget budget;
    private final Bytes stream;
    private final List<Reply> replies = new ArrayList<>();

    /** @param limit the maximum number of entries; 0 for no limit */
    EntryCollector(long limit, StreamReplyBudget budget) {
        this(limit, budget, Bytes.EMPTY);
    }

    /** Collects entries that follow their stream's name in the reply. */
    EntryCollector(long limit, StreamReplyBudget budget, Bytes stream) {
        this.limit = limit;
        this.budget = budget;
        this.stream = stream;
    }

    /** See {@link StreamReplyBudget#chargeSeek}. */
    void chargeSeek() {
        budget.chargeSeek();
    }

    /** Adds an entry, and returns whether to continue. */
    boolean add(StreamEntry entry) {
        budget.count(entry);
        return add(entry.reply());
    }

    /** Adds an entry with its idle time in milliseconds and its previous delivery count. */
    boolean add(StreamEntry entry, long idleMillis, long deliveryCount) {
        budget.count(entry);
        return add(entry.reply(idleMillis, deliveryCount));
    }

    /** Adds only an ID. */
    boolean add(StreamId id) {
        budget.countId();
        return add(id.reply());
    }

    /** Adds a pending entry that has been deleted from the stream. */
    boolean addDeleted(StreamId id) {
        budget.countId();
        return add(new Reply.Array(List.of(id.reply(), Reply.NIL_ARRAY)));
    }

    private boolean add(Reply reply) {
        if (replies.isEmpty()) {
            budget.begin(stream);
        }
        replies.add(reply);
        return isOpen();
    }

    /** Ends the reply, for later streams too. */
    void end() {
        budget.end();
    }

    /** Whether more entries may be added. */
    boolean isOpen() {
        return (limit == 0 || replies.size() < limit) && !budget.isExhausted();
    }

    boolean isEmpty() {
        return replies.isEmpty();
    }

    Reply reply() {
        return new Reply.Array(replies);
    }
}
