// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** What the JDK has no method for. */
public final class Folders {
    private Folders() {}

    /** Makes the names in a folder durable: those that were made, changed or deleted. */
    public static void sync(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
