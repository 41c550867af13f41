// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.Provenance;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.store.lost.InFlightWrites;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.ReplayProgress;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which writes of one folder a replay holds back. Not thread-safe; its methods throw ControlException. */
final class FolderHolds {
    private final LostFolder folder;
    private final SurvivingHistory.Since history;
    private final CopyCheck copies;
    private final Catalog catalog;
    private final Map<Integer, Set<Hold>> byDatabase = new HashMap<>();
    // By database and group, as of the check that found those holds.
    private final Map<Integer, Map<String, LastLoads>> loads = new HashMap<>();
    private final boolean hasUnknownOutcomes;
    private final ReplayProgress progress;
    private final InFlightWrites inFlight;
    // By database, as of its first use, so that the count and the replay agree.
    private final Map<Integer, Set<Long>> interrupted = new HashMap<>();
    private final Map<Integer, Long> lastBarriers = new HashMap<>();
    private final Set<Integer> withOldReplays = new HashSet<>();

    FolderHolds(LostFolder folder, SurvivingHistory history, CopyCheck copies, Catalog catalog) throws IOException {
        this.folder = folder;
        this.history = history.since(folder);
        this.copies = copies;
        this.catalog = catalog;
        this.hasUnknownOutcomes = folder.hasUnknownOutcomes();
        this.progress = folder.progress();
        this.inFlight = folder.inFlight();
    }

    LostFolder folder() {
        return folder;
    }

    ReplayProgress progress() {
        return progress;
    }

    SurvivingHistory.Since history() {
        return history;
    }

    RevokedCallers revokedCallers(CommandTable commands) {
        return new RevokedCallers(catalog, commands, history::usersOf);
    }

    /** Records a barrier at a 1-based position among its database's writes. Pass all of them first, in order. */
    void addBarrier(int database, long position) {
        lastBarriers.put(database, position);
    }

    /** Records that a database's writes include those of a replay, which may have been repeated at the new home. */
    void addLostReplay(int database) {
        if (!history.isDeduplicated(history.firstWriteMillis(database))) {
            withOldReplays.add(database);
        }
    }

    /** The reasons to hold back the write at a position. */
    Set<Hold> of(int database, long position) {
        Set<Hold> holds = EnumSet.noneOf(Hold.class);
        holds.addAll(byDatabase.computeIfAbsent(database, this::find));
        if (interrupted.computeIfAbsent(database, this::findInterrupted).contains(position)) {
            holds.add(Hold.INTERRUPTED);
        }
        if (hasUnknownOutcomes) {
            holds.add(Hold.UNKNOWN_OUTCOME);
        }
        if (withOldReplays.contains(database)) {
            holds.add(Hold.REPLAYED_ELSEWHERE);
        }
        long barrier = Math.max(
                lastBarriers.getOrDefault(database, -1L),
                history.baselineOf(database).writesBeforeRestore());
        if (barrier >= 0) {
            holds.add(position <= barrier ? Hold.BEFORE_BARRIER : Hold.AFTER_BARRIER);
        }
        return holds;
    }

    private Set<Long> findInterrupted(int database) {
        InFlightWrites.Batch batch = inFlight.of(database);
        return history.isDeduplicated(batch.sentMillis()) ? Set.of() : batch.positions();
    }

    /** The positions of the writes that may have been applied without being recorded. */
    Set<Long> inFlight(int database) {
        return inFlight.of(database).positions();
    }

    void saveInFlight(int database, Set<Long> positions) throws IOException {
        inFlight.save(database, positions, history.nowMillis());
    }

    private Set<Hold> find(int id) {
        Set<Hold> holds = EnumSet.noneOf(Hold.class);
        catalog.find(id).ifPresent(database -> {
            Map<String, LastLoads> now = history.lastLoadsOf(database);
            loads.put(id, now);
            holds.addAll(history.recordedHolds(database));
            if (history.hasOtherLoad(database, now)) {
                holds.add(Hold.OTHER_RESTORE);
            }
            if (copies.isInDoubt(folder, database)) {
                holds.add(Hold.MOVED);
            }
        });
        return holds;
    }

    /** A {@link BatchSender.Guard}: it stops a replay for which a new reason has come up. */
    @Nullable
    Provenance beforeBatch(Database database, String group) throws ReplayStoppedException {
        history.recordReplay(database.id(), catalog::isDeleted);
        for (Hold hold : history.recordedHolds(database)) {
            if (!byDatabase.getOrDefault(database.id(), Set.of()).contains(hold)) {
                throw new ReplayStoppedException("the remaining writes are held back: " + hold.reason());
            }
        }
        LastLoads checked = loads.getOrDefault(database.id(), Map.of()).get(group);
        if (checked == null) {
            throw new ReplayStoppedException(
                    "group " + group + " did not answer when the replay began, or keys of database " + database.name()
                            + " have moved there since");
        }
        // With it, the group refuses the writes after a rotation that this node has not heard of.
        long generation = database.isManaged() ? database.tokenGeneration() : Provenance.NONE;
        if (history.checksStamps(group)) {
            return new Provenance(generation, Provenance.NONE, null, checked.stamp());
        }
        if (!history.lastLoadsIn(group, database).equals(checked)) {
            throw new ReplayStoppedException("a restore or an import into " + database.name() + " has begun");
        }
        return database.isManaged() ? new Provenance(generation, Provenance.NONE) : null;
    }
}
