// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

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
final class CopiesElsewhere {
    /** So many questions must fail before a learner counts as out of reach: one is lost to any short cut. */
    private static final int FAILURES_MAX = 3;

    // By learner: how many questions have failed; 0 for one that has last said that it is starting.
    private final Map<String, Integer> failures = new HashMap<>();
    // By learner that was asked: whether it has a copy, as far as it has said.
    private final Map<String, Boolean> learners = new HashMap<>();
    private boolean hasVoterCopy;

    /** Notes what a learner has said. */
    synchronized void answered(String learner, boolean hasCopy) {
        learners.put(learner, hasCopy);
    }

    /**
     * Notes that a learner has not answered. What it has said before still counts.
     *
     * @return true once, when it is no longer waited for
     */
    synchronized boolean failed(String learner) {
        return failures.merge(learner, 1, Integer::sum) >= FAILURES_MAX && learners.putIfAbsent(learner, false) == null;
    }

    /** Notes that a learner runs, and cannot tell yet. */
    synchronized void noteStarting(String learner) {
        failures.put(learner, 0);
    }

    /** Those of the learners that were starting when they were last asked, by name. */
    synchronized List<String> starting(Collection<String> all) {
        return toAsk(all).stream()
                .filter(learner -> failures.getOrDefault(learner, 1) == 0)
                .toList();
    }

    /** Notes that another voter has a copy: the group goes on from that, and the learners' copies are of it. */
    synchronized void voterHasCopy() {
        hasVoterCopy = true;
    }

    /** The learners that have a copy, or are still to answer; the group may begin when there are none. */
    synchronized List<String> toAsk(Collection<String> all) {
        return those(all, true);
    }

    /** Those of the learners for whose copy the group does not begin, by name. */
    synchronized List<String> holders(Collection<String> all) {
        return those(all, false);
    }

    private List<String> those(Collection<String> all, boolean withUnasked) {
        return all.stream()
                .filter(learner -> !hasVoterCopy && learners.getOrDefault(learner, withUnasked))
                .sorted()
                .toList();
    }
}
