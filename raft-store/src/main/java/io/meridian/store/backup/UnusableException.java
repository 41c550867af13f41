// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import java.io.IOException;

/** Thrown when a backup target's content is unusable: a file is damaged, or the requested state is missing. */
public final class UnusableException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean lacksKey;

    public UnusableException(String message) {
        this(message, false);
    }

    private UnusableException(String message, boolean lacksKey) {
        super(message);
        this.lacksKey = lacksKey;
    }

    /** For a file that may be intact, but is not encrypted with any of this node's keys. */
    public static UnusableException ofMissingKey(String message) {
        return new UnusableException(message, true);
    }

    public boolean lacksKey() {
        return lacksKey;
    }
}
