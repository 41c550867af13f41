// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.command.Replay;

/** See {@link TopicState#raiseEpoch}. Returns the database's leader epoch afterwards. */
@Replay.As(Replay.IGNORED)
public record RaiseEpoch() implements TopicOperation.Removal<Integer> {
    @Override
    public Integer run(TopicState state) {
        state.raiseEpoch();
        return state.totals().epoch();
    }
}
