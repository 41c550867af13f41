// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

/** Thrown when a cold value cannot be read from this replica's disk. */
public final class ColdValueException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public ColdValueException(String message, Throwable cause) {
        super(message, cause);
    }
}
