// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.option.ArgReader;
import org.jspecify.annotations.Nullable;

/** The trimming options of XADD and XTRIM, such as {@code MAXLEN ~ 1000}. */
final class TrimOptions {
    private static final Reply.Failure TWICE =
            new Reply.Failure("ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
    private static final Reply.Failure NEGATIVE_LENGTH = new Reply.Failure("ERR The MAXLEN argument must be >= 0.");
    private static final Reply.Failure NEGATIVE_LIMIT = new Reply.Failure("ERR The LIMIT argument must be >= 0.");
    private static final Reply.Failure LIMIT_ALONE =
            new Reply.Failure("ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
    private static final Reply.Failure EXACT_LIMIT =
            new Reply.Failure("ERR syntax error, LIMIT cannot be used without the special ~ option");
    private static final Reply.Failure NOTHING =
            new Reply.Failure("ERR syntax error, XTRIM must be called with a trimming strategy");

    private enum Strategy {
        NOTHING,
        LENGTH,
        ID
    }

    private Strategy strategy = Strategy.NOTHING;
    private boolean isApproximate;
    private long length;
    private StreamId minId = StreamId.ZERO;
    private long limit;
    private boolean isLimited;
    private @Nullable DeletePolicy references;

    /** Consumes one of these options if it comes next. */
    boolean take(ArgReader reader) {
        if (reader.take("MAXLEN", 1)) {
            begin(reader, Strategy.LENGTH);
            length = reader.nextLong();
            if (length < 0) {
                throw new CommandException(NEGATIVE_LENGTH);
            }
        } else if (reader.take("MINID", 1)) {
            begin(reader, Strategy.ID);
            minId = StreamId.parse(reader.next());
        } else if (reader.take("LIMIT", 1)) {
            limit = reader.nextLong();
            if (limit < 0) {
                throw new CommandException(NEGATIVE_LIMIT);
            }
            isLimited = true;
        } else {
            DeletePolicy given = references;
            references = DeletePolicy.take(reader, given);
            return references != given;
        }
        return true;
    }

    private void begin(ArgReader reader, Strategy what) {
        if (strategy != Strategy.NOTHING) {
            throw new CommandException(TWICE);
        }
        strategy = what;
        isApproximate = reader.take("~", 1);
        if (!isApproximate) {
            var _ = reader.take("=", 1);
        }
    }

    /** Rejects incompatible options. Call this after the last one. */
    void check(boolean isNeeded) {
        if (limit > 0 && strategy == Strategy.NOTHING) {
            throw new CommandException(LIMIT_ALONE);
        }
        if (isNeeded && strategy == Strategy.NOTHING) {
            throw new CommandException(NOTHING);
        }
        if (isLimited && !isApproximate) {
            throw new CommandException(EXACT_LIMIT);
        }
        if (isApproximate && !isLimited) {
            limit = 100L * StreamBlock.ENTRIES_MAX;
        }
    }

    /** Whether trimming is approximate (~), which removes only whole blocks and is cheap. */
    boolean isApproximate() {
        return isApproximate;
    }

    /** Whether removing this many entries would exceed LIMIT. */
    boolean isBeyondLimit(long entries) {
        return limit > 0 && entries > limit;
    }

    /** How to treat entries that consumer groups still need. */
    DeletePolicy references() {
        return references == null ? DeletePolicy.KEEPREF : references;
    }

    /** Whether a stream of this length needs no more trimming, whatever its IDs. */
    boolean isDone(long entries) {
        return strategy == Strategy.NOTHING || (strategy == Strategy.LENGTH && entries <= length);
    }

    /** Whether the whole first block is to be removed. */
    boolean removesAll(long entries, StreamBlock block) {
        return strategy == Strategy.ID ? minId.isAfter(block.highest()) : entries - block.count >= length;
    }

    /**
     * Whether an entry is to be removed from a stream of this length, given that earlier entries were removed or are
     * kept for another reason.
     */
    boolean removes(long entries, StreamId id) {
        return strategy == Strategy.ID ? minId.isAfter(id) : entries > length;
    }

    /** The number of entries to remove from the first block, if it is not removed whole. */
    int countToRemove(long entries, StreamBlock block) {
        if (strategy == Strategy.LENGTH) {
            return (int) (entries - length);
        }
        int[] offsets = block.offsets();
        int toRemove = 0;
        while (toRemove < offsets.length && minId.isAfter(block.id(offsets[toRemove]))) {
            toRemove++;
        }
        return toRemove;
    }
}
