// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import com.google.protobuf.ByteString;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.metadata.Database;
import io.meridian.proto.RestoreRecord;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.lost.Baseline;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.LostMoves;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Finds what has happened to a database since its lost writes, and rules out their replay: a restore, an import, a
 * token rotation, or a replay at another node. None of that needs more than feature level 3. Its methods throw
 * ControlException.
 */
public final class SurvivingHistory {
    /** Followed by a failover and a folder. The value is the time of that folder's first replay. */
    private static final String PREFIX = "replays/";

    /** Half of the hour for which a database keeps idempotency keys at least; the rest allows for clock skew. */
    private static final Duration DEDUPLICATED = Duration.ofMinutes(30);

    /** A Bloom filter of the failovers whose records were deleted. A false positive only holds writes back. */
    private static final String DELETED = "replays-deleted";

    private static final int DELETED_BITS = 1 << 16;
    private static final Duration RETENTION = Duration.ofDays(30);

    private final GroupCalls groups;
    private final RecordStore records;
    private final IntFunction<Optional<RestoreRecord>> lastRestores;
    private final InstantSource clock;

    /** @param lastRestores by database id, from this node's copy of the records */
    public SurvivingHistory(
            GroupCalls groups,
            RecordStore records,
            IntFunction<Optional<RestoreRecord>> lastRestores,
            InstantSource clock) {
        this.groups = groups;
        this.records = records;
        this.lastRestores = lastRestores;
        this.clock = clock;
    }

    /** Brings this node's records up to date. */
    void sync() {
        if (hasRecords()) {
            records.sync();
        }
    }

    private boolean hasRecords() {
        // The node may still be copying the metadata group, and not know its level.
        return records.revision() > 0 || groups.hasLevel(groups.metadataGroup());
    }

    private long ageMillisOf(StoredRecord replay) {
        return clock.millis() - Long.parseLong(replay.value().toStringUtf8());
    }

    private void deleteOldRecords(RecordBatch batch) {
        List<String> old = records.stream(PREFIX)
                .filter(replay -> ageMillisOf(replay) > RETENTION.toMillis())
                .limit(RecordBatch.KEYS_MAX / 2)
                .map(StoredRecord::key)
                .toList();
        if (!old.isEmpty()) {
            BitSet deleted = bitsOf(batch.get(DELETED));
            for (String key : old) {
                deleted.set(bitOf(key.substring(0, key.lastIndexOf('/') + 1)));
                batch.delete(key);
            }
            batch.put(DELETED, ByteString.copyFrom(deleted.toByteArray()));
        }
    }

    private static BitSet bitsOf(Optional<ByteString> stored) {
        return BitSet.valueOf(stored.orElse(ByteString.EMPTY).asReadOnlyByteBuffer());
    }

    private static int bitOf(String prefix) {
        return Math.floorMod(prefix.hashCode(), DELETED_BITS);
    }

    /** The history as it concerns one folder. */
    Since since(LostFolder folder) throws IOException {
        return new Since(folder);
    }

    /** Compares the databases of one folder with their current state. */
    final class Since {
        private final String folder;
        private final Map<Integer, Baseline> baselines;
        // The same in the folders of all replicas of a group.
        private final Optional<LostMoves> origin;

        private Since(LostFolder lost) throws IOException {
            this.folder = lost.name();
            this.baselines = lost.baselines();
            this.origin = lost.moves().values().stream().findAny();
        }

        Baseline baselineOf(int database) {
            return baselines.getOrDefault(database, Baseline.UNKNOWN);
        }

        /** The holds that this node's records show. Does not block. */
        Set<Hold> recordedHolds(Database database) {
            Baseline then = baselineOf(database.id());
            Set<Hold> holds = EnumSet.noneOf(Hold.class);
            if (database.tokenGeneration() > then.tokenGeneration()) {
                holds.add(Hold.ROTATED);
            }
            // The record follows a database that moves; a group's lock does not.
            if (lastRestores
                    .apply(database.id())
                    .filter(restore ->
                            restore.getState() != RestoreRecord.State.FAILED && restore.getId() != then.restoreId())
                    .isPresent()) {
                holds.add(Hold.OTHER_RESTORE);
            }
            if (records.stream(prefix()).anyMatch(this::isOldReplayElsewhere)
                    || bitsOf(records.get(DELETED).map(StoredRecord::value)).get(bitOf(prefix()))) {
                holds.add(Hold.REPLAYED_ELSEWHERE);
            }
            return holds;
        }

        private boolean isOldReplayElsewhere(StoredRecord replay) {
            return !replay.key().equals(prefix() + folder) && Math.abs(ageMillisOf(replay)) > DEDUPLICATED.toMillis();
        }

        long nowMillis() {
            return clock.millis();
        }

        /** Whether the idempotency keys of writes that were sent at this time are certain to exist still. */
        boolean isDeduplicated(long sentMillis) {
            return Math.abs(clock.millis() - sentMillis) <= DEDUPLICATED.toMillis();
        }

        /** Whether the database's main group has an import that the old replica did not have as its last. */
        boolean hasOtherImport(Database database) {
            String main = groups.layoutOf(database).main();
            InternalProposer.Result status =
                    groups.read(main, OpenDatabases.SYSTEM_ID, RestoreCommands.statusLine(database.id()));
            if (status.reply() instanceof Reply.Failure failure
                    && (failure.equals(Errors.DATABASE_DELETED)
                            || failure.equals(Errors.DATABASE_NOT_OPEN)
                            || !groups.hasLevel(main))) {
                return false;
            }
            long id = RestoreCommands.importIdIn(GroupCalls.bulkOf(status));
            return id != 0 && id != baselineOf(database.id()).importId();
        }

        /** Whether the group that lost the writes has been restored, or has another last restore of the database. */
        boolean hasOtherRestoreInGroup(Database database) {
            GroupRoute route =
                    origin.map(LostMoves::group).flatMap(groups::route).orElse(null);
            if (route == null) {
                return false;
            }
            Baseline then = baselineOf(database.id());
            if (!route.view().hasIncarnation(then.incarnation())) {
                return true;
            }
            if (!database.isManaged() || !groups.layoutOf(database).has(route.name())) {
                return false;
            }
            Args status = RestoreCommands.statusLine(database.id());
            Bytes lock = GroupCalls.bulkOf(groups.read(route.name(), OpenDatabases.SYSTEM_ID, status));
            return RestoreLock.readFrom(new ByteReader(lock)).id() != then.restoreId();
        }

        /** Tells the other nodes that the folder is being replayed. */
        void recordReplay() {
            String key = prefix() + folder;
            if (hasRecords() && records.get(key).isEmpty()) {
                records.change(batch -> {
                    deleteOldRecords(batch);
                    batch.put(key, ByteString.copyFromUtf8(Long.toString(clock.millis())));
                });
            }
        }

        private String prefix() {
            // Without a recorded origin, the name is the group's followed by a replica's id, or is unique.
            String group = folder.contains("-moved-") ? folder : folder.replaceFirst("-[^-]*$", "");
            return PREFIX
                    + origin.map(lost -> lost.group() + "@" + lost.epoch()).orElse(group) + "/";
        }
    }
}
