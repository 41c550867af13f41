// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.expiry;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Threshold;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.entry.Section;
import io.meridian.store.propose.Batcher;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Removes expired keys by proposing Expire entries while this replica leads, like Redis' active expiry cycle. */
public final class ActiveExpiry {
    /** Removing this many keys takes about a millisecond. */
    private static final Threshold KEYS_MAX = new Threshold("expired keys per entry", 1_000, 2);

    private static final Threshold DATABASES_MAX = new Threshold("expiring databases per entry", 256, 1);

    /**
     * Serves wherever any entry will do. Below feature level 3 it removes expired keys of all databases; from then on
     * the leader logs it without naming any, so that none wakes.
     */
    public static final Section EXPIRE = new Section.Expire(KEYS_MAX.standard());

    private final Batcher batcher;
    private final AppliedState state;
    private final GroupClock clock;
    // True from a tick until all keys that had expired by then are removed. The applier thread continues the cycle.
    private final AtomicBoolean isExpiring = new AtomicBoolean();

    public ActiveExpiry(Batcher batcher, AppliedState state, GroupClock clock) {
        this.batcher = batcher;
        this.state = state;
        this.clock = clock;
    }

    /** A section that removes expired keys of this database. */
    public static Section sectionFor(int database, int groupLevel) {
        return groupLevel < FeatureLevels.LEVEL_3 ? EXPIRE : new Section.ExpireIn(KEYS_MAX.get(), List.of(database));
    }

    /**
     * Starts removing the keys that have expired by now. Keys that expire meanwhile are left to the next tick, or the
     * cycle might never finish.
     */
    public void expire() {
        if (isExpiring.compareAndSet(false, true)) {
            expireUntil(clock.millis());
        }
    }

    /** Proposes one entry after another until no key is left that had expired by that time. */
    private void expireUntil(long millis) {
        state.readSoon(group -> sectionFor(group, millis), section -> expireUntil(millis, section));
    }

    private static Optional<Section> sectionFor(GroupState group, long millis) {
        if (group.earliestExpiry() > millis) {
            return Optional.empty();
        }
        if (group.featureLevel() < FeatureLevels.LEVEL_3) {
            return Optional.of(EXPIRE);
        }
        List<Integer> due = group.activeExpiry().dueDatabases(millis, DATABASES_MAX.get());
        return due.isEmpty() ? Optional.empty() : Optional.of(new Section.ExpireIn(KEYS_MAX.get(), due));
    }

    private void expireUntil(long millis, Optional<Section> section) {
        if (batcher.isLeading() && state.failure() == null && section.isPresent()) {
            batcher.add(section.get(), wasApplied -> {
                if (wasApplied) {
                    expireUntil(millis);
                } else {
                    isExpiring.set(false); // The next tick retries.
                }
            });
        } else {
            isExpiring.set(false);
        }
    }
}
