// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.string;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.ExpiryOption;
import org.jspecify.annotations.Nullable;

/** The options after SET's value, GETEX's key or MSETEX's pairs (t_string.c, parseExtendedStringArgumentsOrReply). */
final class StringOptions {
    private enum Of {
        SET,
        GETEX,
        MSETEX
    }

    private static final StringOptions NONE = new StringOptions();

    private boolean onlyIfAbsent;
    private boolean onlyIfPresent;
    private boolean returnsOldValue;
    private boolean keepsExpiry;
    private boolean persists;
    private @Nullable StringCondition condition;
    private @Nullable ExpiryOption expiry;

    private StringOptions() {}

    /** Parses SET's options: NX, XX or a condition; GET; and KEEPTTL or an expiry. */
    static StringOptions ofSet(Args args) {
        return args.count() == 3 ? NONE : parsed(new ArgReader(args, 3), Of.SET);
    }

    /** Parses GETEX's options: PERSIST or an expiry. */
    static StringOptions ofGetEx(Args args) {
        return args.count() == 2 ? NONE : parsed(new ArgReader(args, 2), Of.GETEX);
    }

    /** Parses MSETEX's options: NX or XX, and KEEPTTL or an expiry. */
    static StringOptions ofMsetEx(ArgReader reader) {
        return parsed(reader, Of.MSETEX);
    }

    boolean onlyIfAbsent() {
        return onlyIfAbsent;
    }

    boolean onlyIfPresent() {
        return onlyIfPresent;
    }

    /** The condition on the current value; null if there is none. */
    @Nullable
    StringCondition condition() {
        return condition;
    }

    boolean returnsOldValue() {
        return returnsOldValue;
    }

    boolean keepsExpiry() {
        return keepsExpiry;
    }

    boolean persists() {
        return persists;
    }

    @Nullable
    ExpiryOption expiry() {
        return expiry;
    }

    private static StringOptions parsed(ArgReader reader, Of command) {
        StringOptions options = new StringOptions();
        while (reader.hasNext()) {
            boolean isTaken = options.takeExpiry(reader)
                    || switch (command) {
                        case SET ->
                            options.takeChange(reader) || options.takeGet(reader) || options.takeCondition(reader);
                        case GETEX -> options.takePersist(reader);
                        case MSETEX -> options.takeChange(reader);
                    };
            if (!isTaken) {
                throw Errors.syntax();
            }
        }
        return options;
    }

    /** A repeated option of the same kind replaces the earlier one, as in Redis. */
    private boolean takeExpiry(ArgReader reader) {
        ExpiryOption option = keepsExpiry || persists ? null : ExpiryOption.take(reader);
        if (option == null) {
            return false;
        }
        if (expiry != null
                && (expiry.inSeconds() != option.inSeconds() || expiry.isAbsolute() != option.isAbsolute())) {
            throw Errors.syntax();
        }
        expiry = option;
        return true;
    }

    private boolean takeChange(ArgReader reader) {
        if (!onlyIfPresent && reader.take("NX")) {
            onlyIfAbsent = true;
        } else if (!onlyIfAbsent && reader.take("XX")) {
            onlyIfPresent = true;
        } else if (expiry == null && reader.take("KEEPTTL")) {
            keepsExpiry = true;
        } else {
            return false;
        }
        return true;
    }

    private boolean takeGet(ArgReader reader) {
        if (!reader.take("GET")) {
            return false;
        }
        returnsOldValue = true;
        return true;
    }

    /** A repeated condition also replaces the earlier one. */
    private boolean takeCondition(ArgReader reader) {
        StringCondition next = onlyIfAbsent || onlyIfPresent ? null : StringCondition.take(reader);
        if (next == null) {
            return false;
        }
        if (condition != null && condition.kind() != next.kind()) {
            throw Errors.syntax();
        }
        condition = next;
        return true;
    }

    private boolean takePersist(ArgReader reader) {
        if (expiry != null || !reader.take("PERSIST")) {
            return false;
        }
        persists = true;
        return true;
    }
}
