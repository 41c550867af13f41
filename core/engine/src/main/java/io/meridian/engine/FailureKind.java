// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.List;

/**
 * The error kinds that Meridian itself distinguishes, each with the prefix of its error line.
 *
 * <p>The kind is derived from the line, just as clients do it. A script may return any line; see
 * {@link Reply.Failure#ofScript}.
 */
public enum FailureKind {
    /** The key holds a value of the wrong type. */
    WRONGTYPE("WRONGTYPE "),
    /** The write was applied but its reply is lost; do not retry. */
    APPLIED("UNKNOWN applied, but "),
    /** The write may have been applied, or may be applied later. */
    UNKNOWN("UNKNOWN "),
    /** No node that could serve the command answered; nothing was applied. */
    CLUSTERDOWN("CLUSTERDOWN "),
    /** The node is still loading the state that it needs to answer. */
    LOADING("LOADING "),
    /** The keys have moved to another group; nothing was applied. */
    TRYAGAIN("TRYAGAIN "),
    /** The group rejects writes until an operator fixes a problem. */
    MISCONF("MISCONF "),
    /** The node or group is overloaded. */
    BUSY("BUSY "),
    /** There is not enough memory for what the command would add. */
    OOM("OOM "),
    /** The command's keys are in different groups. */
    CROSSREGION("CROSSREGION "),
    /** The command exceeds the size limit; the detail has the limit and the actual size. */
    REQUEST_TOO_LARGE("ERR max request size exceeded. Limit: "),
    /** A read's reply exceeds the size limit; the detail has the limit and the actual size. */
    REPLY_TOO_LARGE("ERR max reply size exceeded. Limit: "),
    /** The command is unknown; the detail starts with its name, up to a quote. */
    NO_SUCH_COMMAND("ERR unknown command '"),
    /** Any other error; the detail is the whole line. */
    OTHER("");

    // The first match wins, so a kind must precede any kind whose prefix is a prefix of its own.
    private static final List<FailureKind> ALL = List.of(values());

    // ASCII only, so each character is one byte.
    private final String prefix;

    FailureKind(String prefix) {
        this.prefix = prefix;
    }

    /** Creates an error of this kind, with the detail after the prefix. */
    public Reply.Failure failure(String detail) {
        return new Reply.Failure(prefix + detail);
    }

    /** The prefix of this kind's error lines, for building a line with binary content. */
    public String prefix() {
        return prefix;
    }

    /** Whether a write that got this error was or may have been applied. */
    public boolean mayBeApplied() {
        return switch (this) {
            case APPLIED, UNKNOWN -> true;
            case WRONGTYPE,
                    CLUSTERDOWN,
                    LOADING,
                    TRYAGAIN,
                    MISCONF,
                    BUSY,
                    OOM,
                    CROSSREGION,
                    REQUEST_TOO_LARGE,
                    REPLY_TOO_LARGE,
                    NO_SUCH_COMMAND,
                    OTHER -> false;
        };
    }

    /** Whether the error describes the cluster's state, as opposed to a problem with the command. */
    boolean describesClusterState() {
        return switch (this) {
            case APPLIED, UNKNOWN, CLUSTERDOWN, LOADING, TRYAGAIN, MISCONF, BUSY -> true;
            case WRONGTYPE, OOM, CROSSREGION, REQUEST_TOO_LARGE, REPLY_TOO_LARGE, NO_SUCH_COMMAND, OTHER -> false;
        };
    }

    static FailureKind of(Bytes line) {
        for (FailureKind kind : ALL) {
            if (kind.matches(line)) {
                return kind;
            }
        }
        return OTHER;
    }

    private boolean matches(Bytes line) {
        // A code also matches when it is the whole line, without the trailing space.
        boolean isCodeAlone = line.length() == prefix.length() - 1 && prefix.indexOf(' ') == line.length();
        int length = isCodeAlone ? line.length() : prefix.length();
        if (line.length() < length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (line.at(i) != prefix.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
