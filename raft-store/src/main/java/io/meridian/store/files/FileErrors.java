// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.meridian.store.log.DamagedFileException;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Turns file exceptions into readable messages; many of Java's contain only the file's name. */
public final class FileErrors {
    /** Appended to the reason when a replica stops on a failed write, since it does not recover on its own. */
    public static final String RESTART = "; free space or fix the disk, then restart the node";

    // The same on Linux, macOS and the BSDs.
    private static final int EIO = 5;
    private static final int ENOSPC = 28;

    // macOS and the BSDs share the other number.
    private static final int EDQUOT = System.getProperty("os.name").equals("Linux") ? 122 : 69;

    private FileErrors() {}

    /** Whether the device has failed ({@code EIO}), as at a bad sector. Java reports only the C library's text. */
    public static boolean isDeviceError(IOException failed) {
        return String.valueOf(failed.getMessage()).endsWith(textOf(EIO));
    }

    /** Whether the disk is full ({@code ENOSPC}), or a quota on it is used up ({@code EDQUOT}). */
    public static boolean isDiskFull(IOException failed) {
        String message = String.valueOf(failed.getMessage());
        return message.endsWith(textOf(ENOSPC)) || message.endsWith(textOf(EDQUOT));
    }

    /** The C library's text for an error number, in the language of the process. */
    // The function returns a string of unknown length, and the launcher enables native access.
    @SuppressWarnings("restricted")
    private static String textOf(int errorNumber) {
        Linker linker = Linker.nativeLinker();
        MethodHandle strerror = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("strerror"),
                FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        try {
            MemorySegment text = ((MemorySegment) strerror.invokeExact(errorNumber)).reinterpret(Integer.MAX_VALUE);
            // Only some character sets can be read directly, and ISO 8859-1 keeps every byte.
            return new String(
                    text.getString(0, ISO_8859_1).getBytes(ISO_8859_1),
                    Charset.forName(System.getProperty("native.encoding")));
        } catch (Throwable failed) { // a method handle may throw anything
            throw new IllegalStateException("the C library has no text for error " + errorNumber, failed);
        }
    }

    /** A {@linkplain #isDeviceError device error} in a file or folder as damage; any other failure as it is. */
    public static IOException asDamageIfDeviceError(Path file, IOException failed) {
        return isDeviceError(failed) ? new DamagedFileException(file, "the disk cannot read it") : failed;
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
