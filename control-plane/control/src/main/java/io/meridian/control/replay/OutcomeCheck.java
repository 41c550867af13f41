// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.control.common.Attempts;
import io.meridian.control.common.RetryPolicy;
import io.meridian.engine.command.CommandTable;
import io.meridian.store.Store;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.memory.HeapSpace;
import io.meridian.store.memory.WalkBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Excludes writes that the old group rejected from a node's folders of lost writes. Not thread-safe. */
final class OutcomeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomeCheck.class);

    /** The share of the heap that the old replica and the running ones may use together. */
    private static final int HEAP_PERCENT_MAX = 50;

    /** A failed check, as on a full disk, is too expensive to repeat every second. */
    private static final RetryPolicy RETRIES = RetryPolicy.every(Duration.ofMinutes(1));

    private final Store store;
    private final CommandTable commands;
    private final Attempts attempts;

    OutcomeCheck(Store store, CommandTable commands) {
        this.attempts = new Attempts(RETRIES, store.clock());
        this.store = store;
        this.commands = commands;
    }

    /** Checks a folder now; returns a warning if some outcomes stay unknown. */
    Optional<String> check(LostFolder folder) throws IOException {
        return folder.checkOutcomes(commands, this::fitsInHeap).map(warning -> folder.name() + ": " + warning);
    }

    /** Checks a new folder once it is complete; returns whether the folder has been checked, now or earlier. */
    boolean checkIfNew(LostFolder folder) throws IOException {
        if (attempts.isDue() && !folder.areOutcomesChecked() && !folder.isRespOnly() && !folder.lacksReplica()) {
            try {
                check(folder).ifPresent(warning -> LOG.warn("lost writes in {}", warning));
            } catch (IOException | RuntimeException failed) {
                attempts.fail(failed.toString());
                throw failed;
            }
        }
        return folder.areOutcomesChecked();
    }

    boolean fitsInHeap(long bytes) {
        WalkBudget walks = store.walkMemory();
        return bytes + store.memoryBytes() + walks.keptBytes() <= walks.heapBytes() / 100 * HEAP_PERCENT_MAX
                && !HeapSpace.ofProcess().isFull();
    }
}
