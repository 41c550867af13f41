// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

/** Aborts an attempt at a move; the message tells the operator why. */
final class MoveException extends RuntimeException {
    private final boolean isFatal;

    private MoveException(String reason, boolean isFatal) {
        super(reason, null, false, false);
        this.isFatal = isFatal;
    }

    /** A failure after which another attempt may succeed. */
    static MoveException retryable(String reason) {
        return new MoveException(reason, false);
    }

    /** A failure that aborts the move. */
    static MoveException fatal(String reason) {
        return new MoveException(reason, true);
    }

    /** The database has just been created or deleted, or is missing from this node's configuration. */
    static MoveException unknownDatabase(int id) {
        return retryable("this node's catalog lacks database " + id);
    }

    boolean isFatal() {
        return isFatal;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
