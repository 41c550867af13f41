// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import java.util.Objects;

/** A refused or failed request to the control plane. Its message is fit for the caller, and contains no secret. */
public final class ControlException extends RuntimeException {
    private final Kind kind;

    /** Why a request failed. It has had no effect, unless the kind is {@link #UNKNOWN}. */
    public enum Kind {
        /** The request is malformed. */
        INVALID,
        NOT_FOUND,
        /** The request contradicts the current state, or exceeds a limit. */
        CONFLICT,
        /** Some nodes run a version that lacks the feature. */
        NEEDS_UPGRADE,
        /** A group has no leader or accepts no writes; a retry may succeed. */
        UNAVAILABLE,
        /** The request may have taken effect, or may still. */
        UNKNOWN;

        public ControlException error(String message) {
            return new ControlException(this, message);
        }
    }

    public ControlException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }

    /** Restores the thread's interrupt flag, and returns the error for the caller. */
    public static ControlException interrupted(Kind kind) {
        Thread.currentThread().interrupt();
        return kind.error("the node is stopping");
    }
}
