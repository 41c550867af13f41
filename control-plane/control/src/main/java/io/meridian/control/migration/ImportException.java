// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.migration;

/** Aborts an import; the message tells the operator why. */
final class ImportException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isDataError;

    private ImportException(String message, boolean isDataError) {
        super(message);
        this.isDataError = isDataError;
    }

    /** The source has data that is corrupt, or that the cluster rejects. */
    static ImportException ofData(String message) {
        return new ImportException(message, true);
    }

    /** A server does not respond, or refuses the request. */
    static ImportException unavailable(String message) {
        return new ImportException(message, false);
    }

    /** The operator stopped the import before it reached a consistent state. */
    static ImportException interrupted() {
        return unavailable("the import was interrupted");
    }

    boolean isDataError() {
        return isDataError;
    }
}
