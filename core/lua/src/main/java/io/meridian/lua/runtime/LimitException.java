// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/** A script exceeded one of its limits. {@code pcall} cannot catch this. */
public final class LimitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isOfHost;

    LimitException(String message) {
        this(message, false);
    }

    private LimitException(String message, boolean isOfHost) {
        super(message, null, false, false);
        this.isOfHost = isOfHost;
    }

    static LimitException ofHost() {
        return new LimitException("the host has no memory for the script", true);
    }

    /** Whether the script was within its limits, but its host {@linkplain Budget#drawFrom refused} memory. */
    public boolean isOfHost() {
        return isOfHost;
    }
}
