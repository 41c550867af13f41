// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.common.ControlException;
import io.meridian.engine.CommandException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Ends an attempt at a backup or a restore. Its message is for the database's owner, and its cause for the log. */
final class JobException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isPermanent;

    private JobException(String message, @Nullable Throwable cause, boolean isPermanent) {
        super(message, cause);
        this.isPermanent = isPermanent;
    }

    /** A failure that another attempt would meet too. */
    static JobException permanent(String message) {
        return new JobException(message, null, true);
    }

    static JobException permanent(String message, Throwable cause) {
        return new JobException(message, cause, true);
    }

    static JobException retryable(String message) {
        return new JobException(message, null, false);
    }

    static JobException retryable(String message, Throwable cause) {
        return new JobException(message, cause, false);
    }

    /** Classifies any failure of an attempt. */
    static JobException of(Throwable failure) {
        return switch (failure) {
            case JobException known -> known;
            case ControlException unavailable -> retryable(unavailable.getMessage());
            case CommandException refused -> retryable(refused.reply().line());
            // The way in which a walk over a database gives up.
            case IllegalStateException aborted -> retryable(String.valueOf(aborted.getMessage()), aborted);
            default -> retryable("an internal error occurred: see the nodes' logs", failure);
        };
    }

    boolean isPermanent() {
        return isPermanent;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
