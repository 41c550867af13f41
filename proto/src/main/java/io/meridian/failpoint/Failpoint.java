// SPDX-License-Identifier: Apache-2.0
package io.meridian.failpoint;

/** The places at which a test can inject a fault. */
public enum Failpoint {
    /** The mover has made the nodes hold a database's commands, and is about to switch its layout. */
    MOVE_HOLDS_COMMANDS,
    /** While armed, the disk seems to have too little space for writes, but enough for removals. */
    DISK_LOW,
    /** While armed, the disk seems to have too little space even for removals. */
    DISK_EXHAUSTED,

    /** While armed, values of any size and database go cold at random. */
    VALUES_GO_COLD
}
