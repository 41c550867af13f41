// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An archived log segment: all entries after one position and up to another, all of one term. Its name encodes that, so
 * a listing alone shows which histories exist.
 *
 * @param epoch the epoch of the leader that wrote it
 * @param lastMillis the agreed wall clock time of its last entry; 0 if it has only Raft's internal entries
 */
record ArchiveSegment(long incarnation, long epoch, Position after, Position last, long lastMillis) {
    /** Also matches the marker, and the leftovers of an interrupted write, which have an extra suffix. */
    static final Pattern NAME =
            Pattern.compile("([0-9a-f]{16})/(?:log|end)/(\\d{1,18})" + "-(\\d{1,18})".repeat(5) + "(\\..*)?");

    /** Parses a name that matched {@link #NAME}. */
    static ArchiveSegment of(Matcher name) {
        return new ArchiveSegment(
                HexFormat.fromHexDigitsToLong(name.group(1)),
                Long.parseLong(name.group(7)),
                new Position(Long.parseLong(name.group(2)), Long.parseLong(name.group(3))),
                new Position(Long.parseLong(name.group(4)), Long.parseLong(name.group(5))),
                Long.parseLong(name.group(6)));
    }

    String name() {
        return nameIn("log/");
    }

    /** The name of the empty file that marks this segment as a leader's last one, so that its loss is noticed. */
    String markerName() {
        return nameIn("end/");
    }

    private String nameIn(String folder) {
        return GroupFiles.folderOf(incarnation) + folder + after.index() + "-" + after.term() + "-" + last.index() + "-"
                + last.term() + "-" + lastMillis + "-" + epoch;
    }
}
