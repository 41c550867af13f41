// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Says in words what is wrong with a file: the message of many of Java's exceptions is only its name. */
public final class FileTrouble {
    /** Ends the reason for which a replica has stopped at a write: it does not go on by itself. */
    public static final String RESTART = "; make room or mend the disk, then restart the node";

    private FileTrouble() {}

    /** The reason as it stands behind "… cannot be used: ". */
    public static String text(IOException failed) {
        return switch (failed) {
            case AccessDeniedException denied -> "no permission for " + denied.getFile();
            case FileAlreadyExistsException taken -> taken.getFile() + " is a file, not a folder";
            case NoSuchFileException missing -> "there is no " + missing.getFile();
            // With the system's own words, such as "Read-only file system".
            case FileSystemException other when other.getReason() != null -> String.valueOf(other.getMessage());
            default -> Objects.requireNonNullElse(failed.getMessage(), failed.toString());
        };
    }
}
