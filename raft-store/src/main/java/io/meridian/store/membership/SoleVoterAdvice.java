// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.meridian.store.common.Membership;
import io.meridian.store.transport.PeerRegions;

/** Tells the operator how a group continues after its only voter has lost its disk, since no leader can readmit it. */
final class SoleVoterAdvice {
    private SoleVoterAdvice() {}

    /** The remedies, as a clause that starts in lower case. */
    static String of(Membership group, PeerRegions regions) {
        String putBack = "put its data directory back as it was when the node stopped, not an older copy. Otherwise ";
        if (group.learners().isEmpty()) {
            return putBack + "only backups have the group's data: restore each of its databases into a new one with "
                    + "another home, delete the old ones, and run 'bin/meridian admin remove-group " + group.group()
                    + "'; see 'A group with one voter' in docs/operations/members.md";
        }
        return putBack + "run 'bin/meridian admin failover --group " + group.group() + " --to "
                + regions.regionOf(group.voters().getFirst()).orElse("REGION")
                + "', which continues from the best copy on another node";
    }
}
