// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.KeyspaceView;

/**
 * What one reply may hold. A range is answered whole, or refused. A client that reads on and on gets a part, whose size
 * it may set itself, and the rest when it asks again.
 */
final class Portion {
    private static final long BYTES_MAX = 4 << 20;
    // In RESP, the type and the ends of lines of a string, and of an array, beside their lengths.
    private static final int BULK_BYTES = 1 + 2 + 2;
    private static final int ARRAY_BYTES = 1 + 2;

    // An entry that is looked for by its id takes as long as so many that follow one another.
    private static final int SOUGHT_LOOKS = 16;

    private final KeyspaceView keys;
    private final boolean isWhole;
    private final long entriesMax;
    private final long writtenMax;
    private long items;
    private long bytes;
    private long entries;
    // The bytes of the reply in RESP, as far as it is made.
    private long written;
    private boolean isEnded;

    /** @param isWhole whether the command is refused when it would answer more */
    Portion(KeyspaceView keys, boolean isWhole) {
        this(keys, isWhole, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * Makes a portion for several streams together.
     *
     * @param entriesMax how many entries there may be (MAXCOUNT)
     * @param writtenMax behind how many bytes there is no other (MAXSIZE)
     */
    Portion(KeyspaceView keys, long entriesMax, long writtenMax) {
        this(keys, false, entriesMax, writtenMax);
    }

    private Portion(KeyspaceView keys, boolean isWhole, long entriesMax, long writtenMax) {
        this.keys = keys;
        this.isWhole = isWhole;
        this.entriesMax = entriesMax;
        this.writtenMax = writtenMax;
    }

    /** Whether there is to be nothing more. */
    boolean isSpent() {
        return !isWhole
                && (isEnded
                        || bytes >= BYTES_MAX
                        || items >= Reply.ITEMS_MAX / 2
                        || entries >= entriesMax
                        || (entries > 0 && written >= writtenMax));
    }

    /** Ends the reply here, even if there is room for more. */
    void end() {
        isEnded = true;
    }

    /** An entry is about to be looked for by its id, whether it is there or not. */
    void seeks() {
        keys.looksAt(SOUGHT_LOOKS);
    }

    /**
     * Counts what a reply tells of one thing in so many items, without their content; refuses the command when it is
     * too much.
     */
    void take(long moreItems) {
        keys.looksAt(1);
        items += moreItems;
        if (isWhole) {
            Reply.checkItems(items);
        }
    }

    /** Counts the name of a stream whose entries follow. */
    void begin(Bytes key) {
        written += ARRAY_BYTES + 1 + bulkBytes(key.length());
    }

    /** Counts an entry. */
    void take(StreamEntry entry) {
        take(3 + entry.pairs().size());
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

    /** Counts an entry of which only the id is told. */
    void takeId() {
        take(1);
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
