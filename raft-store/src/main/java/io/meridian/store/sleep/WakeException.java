// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.engine.Reply;

/** Thrown when a sleeping database cannot be loaded on this replica; it stays asleep. */
public final class WakeException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final transient Reply.Failure reply;

    WakeException(Reply.Failure reply) {
        super(reply.line());
        this.reply = reply;
    }

    /** The error for clients. */
    public Reply.Failure reply() {
        return reply;
    }
}
