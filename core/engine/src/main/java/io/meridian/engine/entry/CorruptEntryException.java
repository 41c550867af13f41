// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.CorruptBytesException;

/** Thrown for a corrupt log entry, or a command that must not be in the log. The replica must stop, never skip it. */
public final class CorruptEntryException extends CorruptBytesException {
    private static final long serialVersionUID = 1L;

    public CorruptEntryException(String message) {
        super(message);
    }
}
