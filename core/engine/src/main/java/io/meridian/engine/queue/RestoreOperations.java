// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.Attempt;

/** The operations that the restore of a backup needs. */
public final class RestoreOperations {
    private RestoreOperations() {}

    /** Counts the messages that have not ended, which a restore discards. */
    public record CountUnfinished() implements QueueOperation.Read<Long> {
        @Override
        public Long run(QueueState queue) {
            return queue.totals().unfinished;
        }
    }

    /**
     * Pauses a restored queue, whose messages may have been delivered since the backup, and whose original may still be
     * running. It also ends the backup's claims, so that no attempt from before the restore is recorded. The result is
     * false if the queue has never had anything to deliver, and so stays as it is.
     */
    @Replay.As(Replay.IGNORED)
    public record PauseRestored() implements QueueOperation.Write<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            if (queue.totals().lastNumber == 0
                    && queue.tables().first(QueueTables.ALARMS, Key.ROOT).isEmpty()) {
                return false;
            }
            queue.totals().pauseAfterRestore();
            queue.tables()
                    .rows(QueueTables.CLAIMS, Key.ROOT)
                    .map(Tables.Row::value)
                    // A canceled message ends when its lease does. Finishing it here would run the extensions, and a
                    // restore must not fail.
                    .filter(claim ->
                            !queue.messages().get(claim.message()).progress().isCancelRequested())
                    .forEach(claim -> new Settlement(queue).settle(Attempt.returned(claim, 0)));
            return true;
        }
    }
}
