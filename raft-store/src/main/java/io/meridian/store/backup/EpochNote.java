// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An empty file whose name says that a version of the topology still had the group in an epoch.
 *
 * <p>An epoch's number is the version that began it, but the highest number is not always the one that counts: where
 * two sides of a cut fail each other over, the topology with the higher version wins, with the earlier epoch of its own
 * side's group.
 */
record EpochNote(long incarnation, long epoch, long version) {
    /** Also matches what a write that was broken off has left: that has more behind the name. */
    static final Pattern NAME = Pattern.compile("([0-9a-f]{16})/epochs/(\\d{1,18})-(\\d{1,18})(\\..*)?");

    /** The note of a name that has matched {@link #NAME}. */
    static EpochNote of(Matcher name) {
        return new EpochNote(
                HexFormat.fromHexDigitsToLong(name.group(1)),
                Long.parseLong(name.group(2)),
                Long.parseLong(name.group(3)));
    }

    String name() {
        return GroupFiles.folderOf(incarnation) + "epochs/" + epoch + "-" + version;
    }

    boolean isOutdatedBy(EpochNote other) {
        return epoch == other.epoch && version < other.version;
    }
}
