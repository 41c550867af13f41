// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a file is missing, differs from what was written, or lies on a bad part of the disk. */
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

    /** Throws for a {@linkplain FileErrors#isDeviceError device error} in a file or folder, and for no other. */
    public static void throwIfDeviceError(Path file, IOException failed) throws DamagedFileException {
        if (FileErrors.isDeviceError(failed)) {
            throw new DamagedFileException(file, "the disk cannot read it");
        }
    }

    public Path file() {
        return file;
    }
}
