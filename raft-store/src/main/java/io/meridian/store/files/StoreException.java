// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import org.jspecify.annotations.Nullable;

/** Thrown when a store or a replica cannot be opened. The message tells the operator why, and what to do. */
public sealed class StoreException extends Exception permits DamagedFileException, VoterMismatchException {
    private static final long serialVersionUID = 1L;

    public StoreException(String message) {
        super(message);
    }

    public StoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
