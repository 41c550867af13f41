// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.script.ScriptCache;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** Each database's cached scripts and its functions. */
public final class ScriptsPart implements DatabasePart {
    private static final int TAG = 1;
    private static final int MOVE_TAG = 2;
    private static final PartSpec SPEC =
            PartSpec.of("scripts", PartSpec.Scope.EVERY_GROUP, TAG).movedAs(MOVE_TAG);

    private final PartContext group;
    // Concurrent, because INFO reads the sizes without the lock.
    private final Map<Integer, ScriptCache> caches = new ConcurrentSkipListMap<>();

    ScriptsPart(PartContext group) {
        this.group = group;
    }

    /** A database's scripts, for reading only. */
    public ScriptCache of(int database) {
        return caches.getOrDefault(database, ScriptCache.NONE);
    }

    /** A database's scripts, for modification by a log entry. */
    public ScriptCache toChange(int database) {
        ScriptCache texts =
                caches.computeIfAbsent(database, _ -> new ScriptCache(group.memory(), group.budget()::reserve));
        // A restore must not fail once it has emptied the database.
        texts.limit(
                group.restoreLocks().isHeld(database)
                        ? Long.MAX_VALUE
                        : group.limitsOf(database).scriptBytes());
        return texts;
    }

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void freeze(SnapshotItems out) {
        // A replica that loaded a snapshot would not have the empty ones.
        caches.values().removeIf(ScriptCache::isEmpty);
        caches.forEach((database, texts) -> out.add(TAG, database, texts.frozen()::writeTo));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        toChange(database).readFrom(in);
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {
        ScriptCache.Frozen scripts = of(move.database()).frozen();
        // A group that already has keys of this database has received every loaded script and function.
        if (!move.isTargetServing() && move.markSent(MOVE_TAG, scripts)) {
            out.add(MOVE_TAG, scripts::writeTo);
        }
    }

    @Override
    public void receive(int tag, Arrival batch, ByteReader in) {
        toChange(batch.database()).replace(in);
    }

    @Override
    public void drop(int database) {
        Optional.ofNullable(caches.remove(database)).ifPresent(ScriptCache::clearAll);
    }

    @Override
    public void dropStaged(int database) {
        drop(DatabaseIds.stagingOf(database));
    }

    @Override
    public long chargedBytes(int database) {
        ScriptCache texts = of(database);
        return texts.memoryBytes() + texts.libraries().memoryBytes();
    }

    @Override
    public Runnable checkpoint(int database) {
        ScriptCache.Frozen saved = of(database).frozen();
        return () -> toChange(database).restore(saved);
    }

    /** A restore replaces the functions, and leaves the cached scripts. */
    @Override
    public void historyChanged(HistoryChange change) {
        boolean isReplaced = change.cause() == HistoryChange.Cause.REPLACED;
        if (isReplaced || change.cause() == HistoryChange.Cause.CLEARED) {
            ScriptCache restored = isReplaced ? of(DatabaseIds.stagingOf(change.database())) : ScriptCache.NONE;
            toChange(change.database()).libraries().adopt(restored.libraries());
        }
    }
}
