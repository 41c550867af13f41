// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.apply.GroupState;
import java.util.function.Function;

/** A group's state behind its lock. */
public interface LockedState {
    /** Runs a reader under the shared lock. */
    <T> T read(Function<GroupState, T> reader);

    /** Changes what is in memory, under the exclusive lock. The replicated state must stay the same. */
    <T> T change(Function<GroupState, T> action);

    /** For a state that only one thread uses. */
    record Private(GroupState state) implements LockedState {
        @Override
        public <T> T read(Function<GroupState, T> reader) {
            return reader.apply(state);
        }

        @Override
        public <T> T change(Function<GroupState, T> action) {
            return action.apply(state);
        }
    }
}
