// SPDX-License-Identifier: Apache-2.0
package io.meridian.damage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/** What happens to a file. It happens in place, so open handles, mappings and hard links see it too. */
enum Damage {
    MISSING,
    EMPTY,
    CUT_SHORT,
    BIT_CHANGED;

    /** Returns a description of what was done. */
    String applyTo(Path file, RandomGenerator random) throws IOException {
        if (this == MISSING) {
            Files.delete(file);
            return "deleted " + file;
        }
        byte[] content = Files.readAllBytes(file);
        // The zeros that a log preallocates are not content.
        int used = content.length;
        while (used > 0 && content[used - 1] == 0) {
            used--;
        }
        int at = this == EMPTY || used == 0 ? 0 : random.nextInt(used);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            if (this == BIT_CHANGED) {
                open.seek(at);
                open.write((used == 0 ? 0 : content[at]) ^ (1 << random.nextInt(Byte.SIZE)));
            } else {
                open.setLength(at);
            }
        }
        return "damaged " + file + " at byte " + at + " of " + used;
    }
}
