// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import io.meridian.engine.entry.Visibility.ReadIndex;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Backpressure;
import io.meridian.router.route.GroupRoute;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds a session's read back until it has a read index, at the levels that need one. That index becomes the session's
 * minimum index, so the read then runs like one at the level {@code session}. Confined to the event loop.
 *
 * <p>An index is valid for every command that the client had sent before its round began. So a pipeline needs one
 * round, and the frontend must call {@link #reset} whenever it has received more.
 */
public final class ReadIndexGate {
    private final ReadRounds rounds;
    private final MinIndexes minIndexes;
    private final Backpressure backpressure;
    // The rounds that have ended since the last reset, including failed ones; usually one.
    private final List<ReadRounds.Round> ended = new ArrayList<>(1);
    private ReadRounds.@Nullable Round awaited;

    ReadIndexGate(ReadRounds rounds, MinIndexes minIndexes, Backpressure backpressure) {
        this.rounds = rounds;
        this.minIndexes = minIndexes;
        this.backpressure = backpressure;
    }

    /** Forgets the indexes, so that the next read fetches another. */
    public void reset() {
        ended.clear();
        awaited = null;
    }

    /** Whether a read must be offered again, once the session is resumed. */
    public boolean mustWait(GroupRoute route, Consistency level) {
        if (isWaiting()) {
            return true;
        }
        adoptAwaited();
        if (ReadRounds.find(ended, route, level.isLinearizable()) == null) {
            awaited = rounds.join(route, level.isLinearizable(), backpressure);
        }
        if (isWaiting()) {
            return true;
        }
        adoptAwaited();
        return false;
    }

    public boolean isWaiting() {
        return awaited != null && !awaited.isDone();
    }

    private void adoptAwaited() {
        ReadRounds.Round round = awaited;
        if (round != null) {
            assert round.isDone() : "a read passes before its round has ended";
            awaited = null;
            ended.add(round);
            ReadIndex found = round.index();
            if (found != null) {
                minIndexes.raise(round.route, found.incarnation(), found.index());
                assert minIndexes.index(round.route) >= found.index() : "the session stays below its read index";
            }
        }
    }

    /** The index that the session's minimum index covers for a read; null if only the leader can answer it. */
    public @Nullable ReadIndex indexFor(GroupRoute route, Consistency level) {
        ReadRounds.Round round = ReadRounds.find(ended, route, level.isLinearizable());
        return round == null ? null : round.index();
    }
}
