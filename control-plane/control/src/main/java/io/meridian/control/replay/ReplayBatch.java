// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.control.replay.RoutedWrite.Refusable;
import io.meridian.engine.Bytes;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive writes of one database that go to one group in one entry.
 *
 * <p>A group that runs out of memory or script budget rejects some writes of an entry and applies others. Rejected
 * writes are resent later, so a write may not join a batch if it could overtake one with the same key. An EVALSHA
 * stays pending if its script is missing, so only calls of the same script may follow it.
 */
final class ReplayBatch {
    private final List<RoutedWrite> writes = new ArrayList<>();
    private final Set<Bytes> refusableKeys = new HashSet<>();
    private Refusable refusable = Refusable.NEVER;
    private boolean mayTouchAnyKey;

    /** Adds the next write, unless it has to wait for the next batch. The first one is always added. */
    boolean add(RoutedWrite write) {
        if (!writes.isEmpty() && (!hasSameGroup(write) || mayOvertake(write) || mayOvertakeScript(write))) {
            return false;
        }
        writes.add(write);
        if (write.refusable() != Refusable.NEVER) {
            refusableKeys.addAll(write.keys());
            mayTouchAnyKey |= write.keys().isEmpty();
            refusable = Collections.max(List.of(refusable, write.refusable()));
        }
        return true;
    }

    private boolean hasSameGroup(RoutedWrite write) {
        return write.byGroup().size() == 1 && write.byGroup().keySet().equals(groups());
    }

    private boolean mayOvertake(RoutedWrite write) {
        return write.refusable().compareTo(refusable) < 0
                && (mayTouchAnyKey || write.keys().isEmpty() || !Collections.disjoint(refusableKeys, write.keys()));
    }

    private boolean mayOvertakeScript(RoutedWrite write) {
        Bytes last = writes.getLast().digest();
        return !last.isEmpty() && !last.equals(write.digest());
    }

    int size() {
        return writes.size();
    }

    /** One group; several only for a batch of one write. */
    Set<String> groups() {
        return writes.getFirst().byGroup().keySet();
    }

    /** Adds one transaction per write to the command batch for one of the groups. */
    void fill(CommandBatch commands, String group, int database, @Nullable Provenance provenance) {
        for (RoutedWrite write : writes) {
            Transaction transaction = write.byGroup().get(group);
            if (transaction != null) {
                commands.provenance(provenance);
                commands.transaction(database, transaction, false);
            }
        }
    }
}
