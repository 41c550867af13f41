// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The last restore drill of a cluster, as it is stored in the backup target.
 *
 * <pre>
 * result = verdict "\n" millis "\n" passedMillis "\n" problem      as text
 * </pre>
 *
 * @param millis when it ended
 * @param passedMillis when the last one that passed ended; 0 if none has
 * @param problem empty if it passed
 */
record DrillResult(Verdict verdict, long millis, long passedMillis, String problem) {
    /** Stored by name. */
    enum Verdict {
        PASSED,
        /** A restore would fail too, or lack data. */
        FAILED,
        /** The drill could not finish, which says nothing about the backups. */
        INCOMPLETE
    }

    byte[] encoded() {
        return (verdict + "\n" + millis + "\n" + passedMillis + "\n" + problem).getBytes(StandardCharsets.UTF_8);
    }

    /** Empty if the bytes are not a result. */
    static Optional<DrillResult> decoded(byte[] bytes) {
        String[] lines = new String(bytes, StandardCharsets.UTF_8).split("\n", 4);
        try {
            return lines.length < 4
                    ? Optional.empty()
                    : Optional.of(new DrillResult(
                            Verdict.valueOf(lines[0]), Long.parseLong(lines[1]), Long.parseLong(lines[2]), lines[3]));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
