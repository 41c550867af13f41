// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.history.Outcome;
import java.util.List;
import java.util.Locale;

/**
 * One request that concerns a tenant's database, and its outcome.
 *
 * @param process the id of the node's process; 0 if the node was down or restarted during the request
 * @param token the token that a data request used, or that a management request returned; otherwise empty
 * @param value depends on the {@link Kind}
 * @param values the list that a read returned
 * @param error empty if the request succeeded
 */
record Event(
        Kind kind,
        int tenant,
        String node,
        long process,
        long callNanos,
        long returnNanos,
        Outcome outcome,
        String token,
        String value,
        List<String> values,
        String error) {

    enum Kind {
        /** The value is the UUID that was returned. */
        CREATE,
        /** The value is the new label. */
        RENAME,
        ROTATE,
        /** A change of placement. */
        MOVE,
        DELETE,
        /** A lookup. It succeeds only if the node was up to date, and has no token if the database is missing. */
        SHOW,
        /** Appends the value to the database's list. */
        WRITE,
        /** Reads the list. The value, if any, is an acknowledged write of the same session. */
        READ,
        LINEARIZABLE_READ,
        /** A read with this database's id and another database's secret. */
        FORGED_READ
    }

    boolean isOk() {
        return outcome == Outcome.OK;
    }

    boolean mayHaveApplied() {
        return outcome != Outcome.FAIL;
    }

    boolean isRead() {
        return kind == Kind.READ || kind == Kind.LINEARIZABLE_READ;
    }

    boolean usesToken() {
        return isRead() || kind == Kind.WRITE;
    }

    boolean isChange() {
        return switch (kind) {
            case CREATE, RENAME, ROTATE, MOVE, DELETE -> true;
            case SHOW, WRITE, READ, LINEARIZABLE_READ, FORGED_READ -> false;
        };
    }

    /** Whether this is an acknowledged rotation or deletion. */
    boolean isRevocation() {
        return isOk() && (kind == Kind.ROTATE || kind == Kind.DELETE);
    }

    /** Whether the node rejected the token itself. */
    boolean isDenied() {
        return error.startsWith("WRONGPASS");
    }

    /** Whether this request returned before the other was sent. */
    boolean precedes(Event other) {
        return returnNanos < other.callNanos;
    }

    String describe() {
        return String.format(
                Locale.ROOT,
                "%n    %.3f..%.3f s  %s  %s %s %s -> %s %s%s",
                callNanos / 1e9,
                returnNanos / 1e9,
                node,
                kind,
                token,
                value,
                outcome,
                error,
                isRead() && isOk() ? values.size() + " values" : "");
    }
}
