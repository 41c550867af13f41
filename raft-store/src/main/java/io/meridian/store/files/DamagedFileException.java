// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import java.nio.file.Path;

/** Thrown when a file is missing or differs from what was written, so that no setting or retry can help. */
public final class DamagedFileException extends StoreException {
    private static final long serialVersionUID = 1L;

    private final transient Path file;

    public DamagedFileException(Path file, String how) {
        super(file + " is damaged: " + how);
        this.file = file;
    }

    public static DamagedFileException missing(Path file) {
        return new DamagedFileException(file, "it is missing");
    }

    public Path file() {
        return file;
    }
}
