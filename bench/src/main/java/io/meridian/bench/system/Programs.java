// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Runs short-lived helper programs. */
final class Programs {
    private Programs() {}

    /** Runs a program in a folder until it exits; throws IOException with its output if it fails. */
    static void run(Path folder, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command[0] + " " + command[1] + " failed: " + output.strip());
        }
    }
}
