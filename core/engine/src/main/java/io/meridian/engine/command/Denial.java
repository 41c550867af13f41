// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Bytes;
import java.util.Locale;

/**
 * Why ACL rules forbid a user to run a command.
 *
 * @param subject the denied command name, key, channel or option
 */
public record Denial(Reason reason, String user, Bytes subject) {
    /**
     * The reasons in the order in which they are checked; with several selectors, the one that got furthest is
     * reported.
     */
    public enum Reason {
        COMMAND,
        KEY,
        CHANNEL,
        /** SORT's BY and GET patterns need read permission on all keys. */
        OPTION
    }

    /** The message for the client, without the error code. */
    public String text() {
        return switch (reason) {
            case COMMAND -> "User " + user + " has no permissions to run the '" + subject + "' command";
            case KEY -> "No permissions to access a key";
            case CHANNEL -> "No permissions to access a channel";
            case OPTION -> subject + " option of SORT denied due to insufficient ACL permissions.";
        };
    }

    /** The full error line. */
    public String line() {
        return (reason == Reason.OPTION ? "ERR " : "NOPERM ") + text();
    }

    /** The message for ACL DRYRUN. */
    public String detail() {
        return switch (reason) {
            case KEY, CHANNEL ->
                "User " + user + " has no permissions to access the '" + subject + "' "
                        + reason.name().toLowerCase(Locale.ROOT);
            case COMMAND, OPTION -> text();
        };
    }
}
