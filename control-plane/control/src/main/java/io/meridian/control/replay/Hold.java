// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A reason why a replay holds writes back until the operator includes them (ADR 0072). */
enum Hold {
    BEFORE_BARRIER("they precede a lost restore, import or flush, which may have undone them"),
    AFTER_BARRIER("they follow a lost restore, import or flush, which is not replayed"),
    OTHER_RESTORE("the database may have had a restore or an import on only one side of the failover"),
    ROTATED("the database's token may have been rotated since, so review them first"),
    REVOKED("their user has since been deleted, or lacks the password or a permission, so review them first"),
    MOVED("a move may have copied them, and the record of its switch is gone"),
    UNKNOWN_OUTCOME("the old group may have refused some, and their clients may have repeated those"),
    TRANSACTION("they are committed Kafka transactions, whose application may have repeated them"),
    INTERRUPTED("an interrupted replay may have applied them, too long ago for duplicates to be recognized"),
    AFTER_PENDING("they follow writes that are still pending, in this folder or an older one"),
    BEFORE_REPLAYED("they are older than writes of another folder that have been replayed, and may overwrite them"),
    REPLAYED_ELSEWHERE("another node began to replay them too long ago for duplicates to be recognized");

    private final String reason;

    Hold(String reason) {
        this.reason = reason;
    }

    static Optional<Hold> named(String name) {
        return Arrays.stream(values())
                .filter(hold -> hold.toString().equals(name))
                .findFirst();
    }

    String reason() {
        return reason;
    }

    /** Its name for {@code --include}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
