// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Turns file exceptions into readable messages; many of Java's contain only the file's name. */
public final class FileErrors {
    /** Appended to the reason when a replica stops on a failed write, since it does not recover on its own. */
    public static final String RESTART = "; free space or fix the disk, then restart the node";

    private FileErrors() {}

    /**
     * Whether the device has failed ({@code EIO}), as at a bad sector. Java reports only the C library's text, so this
     * is false if that is translated.
     */
    public static boolean isDeviceError(IOException failed) {
        String text = String.valueOf(failed.getMessage());
        return text.endsWith("Input/output error") || text.endsWith("I/O error");
    }

    /** The reason, worded to follow "… cannot be used: ". */
    public static String text(IOException failed) {
        return switch (failed) {
            case AccessDeniedException denied -> "no permission for " + denied.getFile();
            case FileAlreadyExistsException taken -> taken.getFile() + " is a file, not a folder";
            case NoSuchFileException missing -> "there is no " + missing.getFile();
            // Includes the system's own message, such as "Read-only file system".
            case FileSystemException other when other.getReason() != null -> String.valueOf(other.getMessage());
            default -> Objects.requireNonNullElse(failed.getMessage(), failed.toString());
        };
    }
}
