// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.List;

/**
 * The kinds of failures that Meridian itself tells apart, each with the words that its line begins with.
 *
 * <p>The kind is read from the line, as clients read it. A script may answer any line: see {@link
 * Reply.Failure#ofScript}.
 */
public enum FailureKind {
    /** A key holds another type of value than the command is for. */
    WRONGTYPE("WRONGTYPE "),
    /** A write was applied, but its reply is lost: there is no use in sending it again. */
    APPLIED("UNKNOWN applied, but "),
    /** A write may have been applied, or may be later. */
    UNKNOWN("UNKNOWN "),
    /** Nobody answered who could, and nothing was applied. */
    CLUSTERDOWN("CLUSTERDOWN "),
    /** A node does not have yet what it needs for an answer. */
    LOADING("LOADING "),
    /** Keys have gone to another group, and nothing was applied. */
    TRYAGAIN("TRYAGAIN "),
    /** A group takes no writes before somebody has mended something. */
    MISCONF("MISCONF "),
    /** There was too much else to do, or to answer, at once. */
    BUSY("BUSY "),
    /** There is no room for what a command would add. */
    OOM("OOM "),
    /** A command needs keys that several groups serve. */
    CROSSREGION("CROSSREGION "),
    /** A command takes more bytes than allowed; the detail tells both sizes. */
    REQUEST_TOO_LARGE("ERR max request size exceeded. Limit: "),
    /** A read's reply takes more bytes than allowed; the detail tells both sizes. */
    REPLY_TOO_LARGE("ERR max reply size exceeded. Limit: "),
    /** No command has the name that stands in the detail, up to a quote. */
    NO_SUCH_COMMAND("ERR unknown command '"),
    /** Any other failure; the detail is its whole line. */
    OTHER("");

    // The first that fits counts: a kind stands before one whose beginning is a part of its own.
    private static final List<FailureKind> ALL = List.of(values());

    // ASCII, so that a character is a byte.
    private final String beginning;

    FailureKind(String beginning) {
        this.beginning = beginning;
    }

    /** A failure of this kind, with this behind its beginning. */
    public Reply.Failure failure(String detail) {
        return new Reply.Failure(beginning + detail);
    }

    /** The words that a line of this kind begins with, for one that goes on with bytes that are no text. */
    public String beginning() {
        return beginning;
    }

    /** Whether a write that has such an answer was applied all the same, or may have been. */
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

    /** Whether it tells how the cluster is, rather than what is wrong with a command. */
    boolean isOfTheCluster() {
        return switch (this) {
            case APPLIED, UNKNOWN, CLUSTERDOWN, LOADING, TRYAGAIN, MISCONF, BUSY -> true;
            case WRONGTYPE, OOM, CROSSREGION, REQUEST_TOO_LARGE, REPLY_TOO_LARGE, NO_SUCH_COMMAND, OTHER -> false;
        };
    }

    static FailureKind of(Bytes line) {
        for (FailureKind kind : ALL) {
            if (kind.begins(line)) {
                return kind;
            }
        }
        return OTHER;
    }

    private boolean begins(Bytes line) {
        // A code counts also where it is the whole line, without the blank behind it.
        boolean isCodeAlone = line.length() == beginning.length() - 1 && beginning.indexOf(' ') == line.length();
        int length = isCodeAlone ? line.length() : beginning.length();
        if (line.length() < length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (line.at(i) != beginning.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
