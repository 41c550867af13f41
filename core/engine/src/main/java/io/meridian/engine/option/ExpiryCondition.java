// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.option;

import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.KeyspaceView;

/** The NX, XX, GT and LT options, which compare a new expiry with the current one. */
public record ExpiryCondition(boolean onlyIfNone, boolean onlyIfSome, boolean onlyIfLater, boolean onlyIfEarlier) {
    public static final ExpiryCondition NONE = new ExpiryCondition(false, false, false, false);

    private static final Reply.Failure NX_AND_OTHERS =
            new Reply.Failure("ERR NX and XX, GT or LT options at the same time are not compatible");
    private static final Reply.Failure GT_AND_LT =
            new Reply.Failure("ERR GT and LT options at the same time are not compatible");

    /** Consumes the next argument if it is one of the four options; otherwise returns {@link #NONE}. */
    public static ExpiryCondition takeOne(ArgReader words) {
        boolean nx = words.take("NX");
        boolean xx = !nx && words.take("XX");
        boolean gt = !nx && !xx && words.take("GT");
        boolean lt = !nx && !xx && !gt && words.take("LT");
        return nx || xx || gt || lt ? new ExpiryCondition(nx, xx, gt, lt) : NONE;
    }

    /** Consumes all remaining arguments; rejects unknown and conflicting options. */
    public static ExpiryCondition takeAll(ArgReader words) {
        ExpiryCondition all = NONE;
        while (words.hasNext()) {
            ExpiryCondition next = takeOne(words);
            if (next.equals(NONE)) {
                throw new CommandException(Errors.quoting("ERR Unsupported option ", words.next(), ""));
            }
            all = all.and(next);
        }
        if (all.onlyIfNone && (all.onlyIfSome || all.onlyIfLater || all.onlyIfEarlier)) {
            throw new CommandException(NX_AND_OTHERS);
        }
        if (all.onlyIfLater && all.onlyIfEarlier) {
            throw new CommandException(GT_AND_LT);
        }
        return all;
    }

    private ExpiryCondition and(ExpiryCondition other) {
        return new ExpiryCondition(
                onlyIfNone || other.onlyIfNone,
                onlyIfSome || other.onlyIfSome,
                onlyIfLater || other.onlyIfLater,
                onlyIfEarlier || other.onlyIfEarlier);
    }

    /** Whether the new expiry may replace the current one. {@link KeyspaceView#NEVER} counts as the latest expiry. */
    public boolean allows(long currentMillis, long nextMillis) {
        boolean hasExpiry = currentMillis != KeyspaceView.NEVER;
        return !(onlyIfNone && hasExpiry)
                && !(onlyIfSome && !hasExpiry)
                && !(onlyIfLater && nextMillis <= currentMillis)
                && !(onlyIfEarlier && nextMillis >= currentMillis);
    }
}
