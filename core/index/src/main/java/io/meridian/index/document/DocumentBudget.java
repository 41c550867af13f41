// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.document;

import io.meridian.engine.CommandException;
import io.meridian.engine.SipHash;
import java.util.SplittableRandom;
import org.apache.lucene.internal.hppc.LongHashSet;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/** Bounds the memory for indexing one document, of which a schema may index each part many times. */
public final class DocumentBudget {
    /**
     * Limit (search): What is indexed of one document | {BYTES_MAX}, and {VALUES_MAX} values or tags, summed over its
     * fields | The document is left out, and counted as a failure
     */
    private static final long BYTES_MAX = 8L << 20;

    public static final int VALUES_MAX = 65_536;

    /**
     * Limit (search): Different words of one document | {WORDS_MAX}, with their stems, summed over its text fields |
     * The document is left out, and counted as a failure
     */
    public static final int WORDS_MAX = 500_000;

    /** With an unknown key, no text can be written whose words collide. */
    private static final long SEED = new SplittableRandom().nextLong();

    private long bytes;
    private long values;
    private @Nullable LongHashSet words;

    /** Throws CommandException if the document gets too large. */
    public void charge(long moreValues, long moreBytes) {
        values += moreValues;
        bytes += moreBytes;
        if (values > VALUES_MAX || bytes > BYTES_MAX) {
            throw new CommandException(
                    "ERR the document's fields exceed " + BYTES_MAX + " bytes or " + VALUES_MAX + " values");
        }
    }

    /**
     * Counts a word of a field, after all of the document has been charged. Lucene takes about 70 bytes for each
     * different one, and cannot flush within a document. Throws CommandException if there are too many.
     */
    public void chargeWord(String field, BytesRef term) {
        if (bytes + values <= WORDS_MAX) {
            return;
        }
        words = words == null ? new LongHashSet() : words;
        words.add(new SipHash(SEED, field.hashCode()).hash(term.bytes, term.offset, term.length));
        if (words.size() > WORDS_MAX) {
            throw new CommandException("ERR the document has more than " + WORDS_MAX + " different words");
        }
    }
}
