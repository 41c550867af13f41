// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.string;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.Xxh3;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A condition on a key's string for SET and DELEX: IFEQ, IFNE, IFDEQ or IFDNE.
 *
 * @param operand the string or digest to compare with, as the client sent it
 */
record StringCondition(Kind kind, Bytes operand) {
    private static final int DIGEST_CHARACTERS = 16;
    private static final Reply.Failure NO_DIGEST =
            new Reply.Failure("ERR must be exactly " + DIGEST_CHARACTERS + " hexadecimal characters");

    /** The conditions, named like their options. */
    enum Kind {
        IFEQ(false, true),
        IFNE(false, false),
        IFDEQ(true, true),
        IFDNE(true, false);

        private final boolean isOfDigests;
        private final boolean wantsEqual;

        Kind(boolean isOfDigests, boolean wantsEqual) {
            this.isOfDigests = isOfDigests;
            this.wantsEqual = wantsEqual;
        }
    }

    /** Consumes a condition if it comes next; otherwise returns null. */
    static @Nullable StringCondition take(ArgReader reader) {
        for (Kind kind : Kind.values()) {
            if (reader.take(kind.name(), 1)) {
                return new StringCondition(kind, reader.next());
            }
        }
        return null;
    }

    /**
     * Whether a key's string meets the condition. A missing key differs from every string. Rejects other types with
     * WRONGTYPE.
     */
    boolean isMet(KeyspaceView keys, Bytes key) {
        return keys.find(key, StringValue.class)
                .map(value -> isMetBy(keys, value.peek()))
                .orElse(!kind.wantsEqual);
    }

    /**
     * Whether a string meets the condition. As in Redis, a digest of the wrong length is rejected only at this point.
     */
    boolean isMetBy(KeyspaceView keys, Bytes string) {
        if (!kind.isOfDigests) {
            return string.equals(operand) == kind.wantsEqual;
        }
        if (operand.length() != DIGEST_CHARACTERS) {
            throw new CommandException(NO_DIGEST);
        }
        return operand.isWord(Casing.upper(digest(keys, string))) == kind.wantsEqual;
    }

    /** The digest that DIGEST returns: 16 lower-case hexadecimal digits. */
    static String digest(KeyspaceView keys, Bytes string) {
        keys.chargeWork(string.length() / Value.BYTES_PER_WORK_UNIT);
        return HexFormat.of().toHexDigits(Xxh3.hash(string));
    }
}
