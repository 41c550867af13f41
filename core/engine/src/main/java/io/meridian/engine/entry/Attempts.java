// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Preserves each sender's batch order across failures, by tracking the lowest attempt that is still accepted.
 *
 * <p>After a batch fails, later batches of the same attempt must be rejected, or they would overtake it. Once a higher
 * attempt arrives, leftovers of lower attempts are stale. Only the most recently seen senders are remembered. Guarded
 * by its owner's lock.
 *
 * @param <S> the sender that numbers the attempts: an origin, which does so per group
 */
public final class Attempts<S> {
    /** The number of senders remembered. A sender is an event loop of a node, so there are far fewer. */
    private static final int SENDERS_MAX = 16_384;

    private final Map<S, Integer> lowestAccepted = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<S, Integer> eldest) {
            return size() > SENDERS_MAX;
        }
    };

    /** Rejects further batches of this attempt and earlier ones. */
    public void failed(S sender, int attempt) {
        lowestAccepted.merge(sender, attempt + 1, Math::max);
    }

    /** Whether a batch of this attempt may proceed; accepting one rejects all lower attempts from then on. */
    public boolean accepts(S sender, int attempt) {
        return lowestAccepted.merge(sender, attempt, Math::max) == attempt;
    }
}
