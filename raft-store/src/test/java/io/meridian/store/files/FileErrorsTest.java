// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class FileErrorsTest {
    @TempDir
    private Path folder;

    @Test
    void fileExceptionsBecomeReadableMessages() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "x");
        Path missing = folder.resolve("missing");

        assertThat(messageOf(() -> Files.createDirectories(file))).isEqualTo(file + " is a file, not a folder");
        assertThat(messageOf(() -> Files.readString(missing))).isEqualTo("there is no " + missing);
        assertThat(messageOf(() -> Files.createDirectories(file.resolve("a")))).isEqualTo(file + "/a: Not a directory");
        // The test may run as root, to which nothing is denied.
        assertThat(FileErrors.text(new AccessDeniedException("/var/lib/meridian")))
                .isEqualTo("no permission for /var/lib/meridian");
        assertThat(FileErrors.text(new IOException("No space left on device"))).isEqualTo("No space left on device");
    }

    /** Nothing is mapped at address 0, and Linux answers a read from there with EIO. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void onlyEioIsADeviceError() {
        assertThat(catchThrowableOfType(IOException.class, () -> Files.readAllBytes(Path.of("/proc/self/mem"))))
                .matches(FileErrors::isDeviceError);
        assertThat(FileErrors.isDeviceError(catchThrowableOfType(IOException.class, () -> Files.readAllBytes(folder))))
                .isFalse();
    }

    /** A quota does not limit root, so the C library's text stands in for a real failure. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aUsedUpQuotaCountsAsAFullDisk() {
        assertThat(new IOException("No space left on device")).matches(FileErrors::isDiskFull);
        assertThat(new IOException("vote.tmp: Disk quota exceeded")).matches(FileErrors::isDiskFull);
        assertThat(FileErrors.isDiskFull(new IOException("Input/output error"))).isFalse();
    }

    private static String messageOf(ThrowingCallable doing) {
        return FileErrors.text(catchThrowableOfType(IOException.class, doing));
    }
}
