// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps voters that are all empty from beginning their group while a learner has a copy of it: then they are not new,
 * but have all lost their disks.
 *
 * <p>A learner that cannot be reached is not waited for: a region must be able to begin before the others are there.
 * Safe for any thread.
 */
public final class CopiesElsewhere {
    // By learner that was asked: whether it has a copy, as far as it has said.
    private final Map<String, Boolean> learners = new HashMap<>();
    private boolean hasVoterCopy;

    /** Notes what a learner has said. */
    public synchronized void answered(String learner, boolean hasCopy) {
        learners.put(learner, hasCopy);
    }

    /** Notes that a learner has not answered. What it has said before still counts. */
    public synchronized void silent(String learner) {
        learners.putIfAbsent(learner, false);
    }

    /** Notes that another voter has a copy: the group goes on from that, and the learners' copies are of it. */
    public synchronized void voterHasCopy() {
        hasVoterCopy = true;
    }

    /** Those of the learners that have a copy, or have not been asked yet; the group may begin where there is none. */
    public synchronized List<String> toAsk(Collection<String> all) {
        return those(all, true);
    }

    /** Those of the learners for whose copy the group does not begin, by name. */
    public synchronized List<String> holders(Collection<String> all) {
        return those(all, false);
    }

    private List<String> those(Collection<String> all, boolean withUnasked) {
        return all.stream()
                .filter(learner -> !hasVoterCopy && learners.getOrDefault(learner, withUnasked))
                .sorted()
                .toList();
    }
}
