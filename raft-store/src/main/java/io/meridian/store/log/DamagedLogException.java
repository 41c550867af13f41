// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.io.IOException;

/** Thrown when a file of a log differs from what was written, as opposed to a failure to read it. */
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final String how;

    DamagedLogException(String file, String how) {
        super(file + " is damaged: " + how);
        this.file = file;
        this.how = how;
    }

    public String file() {
        return file;
    }

    public String how() {
        return how;
    }
}
