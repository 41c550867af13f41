// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.List;

/**
 * The error kinds that Meridian itself distinguishes, each with the prefix of its error line.
 *
 * <p>The kind is derived from the line, just as clients do it. A script may return any line; see
 * {@link Reply.Failure#ofScript}. The Javadoc of each kind is its text in docs/reference/errors.md.
 */
public enum FailureKind {
    /** The key holds a value of the wrong type, as in Redis. */
    WRONGTYPE("WRONGTYPE "),
    /** The write was applied once, but its reply is too large or no longer stored. <b>Do not repeat it.</b> */
    APPLIED("UNKNOWN applied, but "),
    /**
     * The write may have been applied, or may be applied later. <b>Read before you repeat it</b>, or repeat a REST
     * request with the same {@code Idempotency-Key}.
     *
     * <p>{@code UNKNOWN the change is in effect, but not yet safe …} is different: no other region has confirmed a
     * change of ACL users, so a failover could undo it. Repeat that change.
     */
    UNKNOWN("UNKNOWN "),
    /**
     * No node that could serve the command has answered. Retry, if necessary at another node.
     *
     * <p>While a group has no leader, a node retries a request for up to {@code timeouts.request} before it gives this
     * error.
     */
    CLUSTERDOWN("CLUSTERDOWN "),
    /**
     * The node does not yet have the state that it needs to answer, or the database is being restored. Retry, if
     * necessary at another node.
     */
    LOADING("LOADING "),
    /** The command was overtaken by a change, such as a move of its keys or new permissions of its user. Retry it. */
    TRYAGAIN("TRYAGAIN "),
    /** An operator must fix a problem first, usually the leader's full disk. Retrying is safe, but fails until then. */
    MISCONF("MISCONF "),
    /**
     * The database has used up a quota or its time budget, or the node is overloaded. Retry later; over REST, after
     * {@code Retry-After}.
     */
    BUSY("BUSY "),
    /**
     * There is not enough memory for what the command would add. Delete data, enable eviction, or raise the limit. If
     * the database is below its limit, retry.
     */
    OOM("OOM "),
    /** The command's keys have different homes, and it cannot run in parts. Send one command for each home. */
    CROSSREGION("CROSSREGION "),
    /**
     * The command exceeds {@code limits.request-bytes}, or its database's own limit. The message has the limit and the
     * actual size. Send less at a time.
     */
    REQUEST_TOO_LARGE("ERR max request size exceeded. Limit: "),
    /**
     * The reply of a read, or of a read-only transaction, exceeds {@code limits.reply-bytes} or its database's own
     * limit. The size in the message may be less than that of the full reply. Ask for less at a time.
     *
     * <p>As at Upstash, REST reports it as {@code ERR max request size exceeded}.
     */
    REPLY_TOO_LARGE("ERR max reply size exceeded. Limit: "),
    /**
     * Meridian does not have the command whose name follows in quotes. REST reports it as {@code ERR Command is not
     * available}.
     */
    NO_SUCH_COMMAND("ERR unknown command '"),
    /**
     * Any other error, such as {@code ERR}, {@code NOAUTH} or {@code NOPERM}. Most are as in Redis; these are
     * Meridian's own that need an explanation.
     */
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
