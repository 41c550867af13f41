// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import java.util.Locale;

/** One client of the workload. A region has at most one in each role. */
public record Client(Role role, String region) {
    /** What a client does. */
    public enum Role {
        IDEMPOTENT,
        TRANSACTIONAL,
        /** Writes a key and calls TOPIC.ADD in one MULTI. */
        BRIDGE,
        /** Appends the records up to which the run is checked. */
        SENTINEL,
        /** Reads all partitions throughout the run, without a group. */
        ASSIGNED,
        /** Reads all partitions from their start, after the faults. */
        FINAL,
        /** A member of the group that uses the classic protocol. */
        CLASSIC_MEMBER,
        /** A member of the group that uses the protocol of KIP-848. */
        KIP_848_MEMBER,
        /** Reads committed offsets. */
        OBSERVER;

        public boolean isMember() {
            return this == CLASSIC_MEMBER || this == KIP_848_MEMBER;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The unique value of this producer's record. */
    public String valueOf(int number) {
        return this + "#" + number;
    }

    /** Who must read every record: a member's group, or else the client itself. */
    public String reader() {
        return role.isMember() ? role.toString() : toString();
    }

    @Override
    public String toString() {
        return role + "." + region;
    }
}
