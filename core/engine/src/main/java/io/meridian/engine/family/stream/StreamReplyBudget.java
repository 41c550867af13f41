// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.KeyspaceView;

/**
 * Limits the size of a stream reply. A range is either returned in full or rejected. A read with a cursor returns a
 * partial result, whose size the client may set, and the client gets the rest with its next call.
 */
final class StreamReplyBudget {
    private static final long BYTES_MAX = 4 << 20;
    // The RESP overhead of a bulk string and of an array, excluding the length digits.
    private static final int BULK_BYTES = 1 + 2 + 2;
    private static final int ARRAY_BYTES = 1 + 2;

    // The work units for looking up an entry by ID.
    private static final int SOUGHT_WORK_UNITS = 16;

    private final KeyspaceView keys;
    private final boolean isAllOrNothing;
    private final long entriesMax;
    private final long writtenMax;
    private long items;
    private long bytes;
    private long entries;
    // The RESP size of the reply so far.
    private long written;
    private boolean isClosed;

    /**
     * @param isAllOrNothing whether to reject the command, instead of truncating the reply, when the limit is
     *     reached
     */
    StreamReplyBudget(KeyspaceView keys, boolean isAllOrNothing) {
        this(keys, isAllOrNothing, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * Creates a budget that several streams share.
     *
     * @param entriesMax the maximum number of entries (MAXCOUNT)
     * @param writtenMax the reply size after which no more entries are added (MAXSIZE)
     */
    StreamReplyBudget(KeyspaceView keys, long entriesMax, long writtenMax) {
        this(keys, false, entriesMax, writtenMax);
    }

    private StreamReplyBudget(KeyspaceView keys, boolean isAllOrNothing, long entriesMax, long writtenMax) {
        this.keys = keys;
        this.isAllOrNothing = isAllOrNothing;
        this.entriesMax = entriesMax;
        this.writtenMax = writtenMax;
    }

    /** Whether nothing more may be added. */
    boolean isExhausted() {
        return !isAllOrNothing
                && (isClosed
                        || bytes >= BYTES_MAX
                        || items >= Reply.ITEMS_MAX / 2
                        || entries >= entriesMax
                        || (entries > 0 && written >= writtenMax));
    }

    /** Ends the reply here, even if the limit has not been reached. */
    void end() {
        isClosed = true;
    }

    /** Charges for looking up an entry by ID, whether or not it exists. */
    void chargeSeek() {
        keys.chargeWork(SOUGHT_WORK_UNITS);
    }

    /** Counts reply items, excluding their content. Rejects the command if there are too many. */
    void count(long moreItems) {
        keys.chargeWork(1);
        keys.expectMemory(moreItems * Reply.ITEM_BYTES);
        items += moreItems;
        if (isAllOrNothing) {
            Reply.checkItems(items);
        }
    }

    /** Counts the name of a stream whose entries follow. */
    void begin(Bytes key) {
        written += ARRAY_BYTES + 1 + bulkBytes(key.length());
    }

    /** Counts an entry. */
    void count(StreamEntry entry) {
        count(3 + entry.pairs().size());
        entries++;
        written += 2 * ARRAY_BYTES
                + 1
                + digits(entry.pairs().size())
                + bulkBytes(entry.id().toString().length());
        for (int i = 0; i < entry.pairs().size(); i++) {
            int length = entry.pairs().get(i).length();
            bytes += length;
            written += bulkBytes(length);
        }
    }

    /** Counts an entry that is returned as an ID only. */
    void countId() {
        count(1);
        entries++;
    }

    private static long bulkBytes(int length) {
        return BULK_BYTES + digits(length) + (long) length;
    }

    private static int digits(int length) {
        int digits = 1;
        for (int rest = length; rest >= 10; rest /= 10) {
            digits++;
        }
        return digits;
    }
}
