// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps bundles in the order of their sender across failures, wherever they pass: the lowest attempt that is still
 * taken from each.
 *
 * <p>When a bundle fails, later ones of the same attempt must not go on, because one before them did not; and when a
 * sender has come with a higher attempt, what is left of lower ones came too late. Remembers the senders heard of last.
 * Guarded by its owner's lock.
 *
 * @param <S> who counts the attempts: an origin, which does so for each group
 */
public final class Attempts<S> {
    /** How many senders are remembered. A sender is an event loop of a node: there are far fewer. */
    private static final int SENDERS_MAX = 16_384;

    private final Map<S, Integer> lowestTaken = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<S, Integer> eldest) {
            return size() > SENDERS_MAX;
        }
    };

    /** Refuses further bundles of this attempt, and of earlier ones. */
    public void failed(S sender, int attempt) {
        lowestTaken.merge(sender, attempt + 1, Math::max);
    }

    /** Whether a bundle of this attempt may go on; one that may ends what is left of lower attempts. */
    public boolean takes(S sender, int attempt) {
        return lowestTaken.merge(sender, attempt, Math::max) == attempt;
    }
}
