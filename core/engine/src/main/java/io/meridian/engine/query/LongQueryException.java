// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.query;

/** Aborts a query that would hold its thread too long; the caller must run it again on a thread for long reads. */
public final class LongQueryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LongQueryException() {
        // No stack trace: this is control flow, not a failure.
        super("query too long for this thread", null, false, false);
    }
}
