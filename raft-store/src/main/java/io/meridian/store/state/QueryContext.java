// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.keyspace.ReadContext;
import io.meridian.store.time.GroupClock;

/** Supplies the time and the random seed of queries that run outside an entry. */
record QueryContext(AppliedState state, GroupClock clock) implements ReadContext {
    @Override
    public long nowMillis() {
        return clock.millis();
    }

    @Override
    public long settlingMillis() {
        boolean isEntryDue = state.lock().isWriterWaiting() || state.visibleIndex() > state.appliedIndex();
        return isEntryDue ? Long.MAX_VALUE : GroupState.EXPIRY_GRACE_MILLIS;
    }

    @Override
    public long seed() {
        return state.seed();
    }
}
