// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import com.google.protobuf.ByteString;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.proto.RestoreRecord;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.lost.Baseline;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.LostMoves;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/**
 * Finds what has happened to a database since its lost writes, and rules out their replay: a restore, an import, a
 * token rotation, or the replay of another folder. None of that needs more than feature level 3. Its methods throw
 * ControlException.
 */
public final class SurvivingHistory {
    /** Followed by a failover and a folder. The value is the time of that folder's first replay. */
    private static final String PREFIX = "replays/";

    /** Followed by a database id. The value is the time and the failover of its newest replayed folder. */
    private static final String NEWEST = "replayed-newest/";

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

    private void deleteOldRecords(RecordBatch batch, IntPredicate isDeleted) {
        records.stream(NEWEST)
                .map(StoredRecord::key)
                .filter(key -> isDeleted.test(Integer.parseInt(key.substring(NEWEST.length()))))
                .limit(RecordBatch.KEYS_MAX / 4)
                .forEach(batch::delete);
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
        private final long writtenMillis;
        // The same in the folders of all replicas of a group.
        private final Optional<LostMoves> origin;

        private Since(LostFolder lost) throws IOException {
            this.folder = lost.name();
            this.baselines = lost.baselines();
            this.writtenMillis = lost.writtenMillis();
            this.origin = lost.moves().values().stream().findAny();
        }

        Baseline baselineOf(int database) {
            return baselines.getOrDefault(database, Baseline.UNKNOWN);
        }

        Set<Integer> databases() {
            return baselines.keySet();
        }

        /** The time of a database's first lost write, or if that is unknown, the time at which it was saved. */
        long firstWriteMillis(int database) {
            long millis = baselineOf(database).firstWriteMillis();
            return millis == 0 ? writtenMillis : millis;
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
            if (origin.flatMap(lost -> groups.route(lost.group()))
                    .filter(route -> !route.view().hasIncarnation(then.incarnation()))
                    .isPresent()) {
                holds.add(Hold.OTHER_RESTORE);
            }
            if (compareWithNewest(
                            database.id(), records.get(NEWEST + database.id()).map(StoredRecord::value))
                    < 0) {
                holds.add(Hold.BEFORE_REPLAYED);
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

        /** The last restore and import in each of a database's groups. Blocks. */
        Map<String, LastLoads> lastLoadsOf(Database database) {
            Map<String, LastLoads> all = new HashMap<>();
            Layout layout = groups.layoutOf(database);
            for (String group : layout.groups()) {
                try {
                    all.put(group, lastLoadsIn(group, database));
                } catch (ControlException unanswered) {
                    // Another group stops the replay only at a write to its keys.
                    if (group.equals(layout.main())
                            || origin.filter(lost -> lost.group().equals(group)).isPresent()) {
                        throw unanswered;
                    }
                }
            }
            return all;
        }

        /** What ACL commands have changed about a database's users by now. Blocks. */
        AclUsers usersOf(Database database) {
            InternalProposer.Result answer =
                    groups.read(groups.layoutOf(database).main(), database.id(), Args.of("MERIDIAN", "USERS"));
            return answer.reply().equals(Errors.DATABASE_DELETED)
                    ? AclUsers.NONE
                    : AclUsers.readFrom(new ByteReader(GroupCalls.bulkOf(answer)));
        }

        LastLoads lastLoadsIn(String group, Database database) {
            return LastLoads.read(groups, group, database.id());
        }

        /** Whether a group refuses writes whose restore stamp is out of date. */
        boolean checksStamps(String group) {
            return groups.route(group)
                    .filter(route -> route.view().featureLevel() >= FeatureLevels.LEVEL_4)
                    .isPresent();
        }

        /** Whether the main group's last import, or the old group's last restore, is not that of the old replica. */
        boolean hasOtherLoad(Database database, Map<String, LastLoads> now) {
            Baseline then = baselineOf(database.id());
            LastLoads main = now.get(groups.layoutOf(database).main());
            LastLoads old = origin.map(lost -> now.get(lost.group())).orElse(null);
            return main == null
                    || (main.importId() != 0 && main.importId() != then.importId())
                    || (old != null && database.isManaged() && old.restoreId() != then.restoreId());
        }

        /** Tells the other nodes that a database's writes in the folder are being replayed. */
        void recordReplay(int database, IntPredicate isDeleted) {
            String key = prefix() + folder;
            if (hasRecords() && records.get(key).isEmpty()) {
                records.change(batch -> {
                    deleteOldRecords(batch, isDeleted);
                    batch.put(key, ByteString.copyFromUtf8(Long.toString(clock.millis())));
                });
            }
            String newest = NEWEST + database;
            if (hasRecords() && compareWithNewest(database, records.get(newest).map(StoredRecord::value)) > 0) {
                records.change(batch -> {
                    if (compareWithNewest(database, batch.get(newest)) > 0) {
                        batch.put(newest, ByteString.copyFromUtf8(firstWriteMillis(database) + " " + prefix()));
                    }
                });
            }
        }

        /** Positive if the folder's writes are newer than all replayed ones, and 0 if they are of the same failover. */
        private int compareWithNewest(int database, Optional<ByteString> newest) {
            return newest.map(value -> value.toStringUtf8().split(" ", 2))
                    .map(fields -> fields[1].equals(prefix())
                            ? 0
                            : Long.compare(firstWriteMillis(database), Long.parseLong(fields[0])))
                    .orElse(1);
        }

        private String prefix() {
            // Without a recorded origin, the name is the group's followed by a replica's id, or is unique.
            String group = folder.contains("-moved-") ? folder : folder.replaceFirst("-[^-]*$", "");
            return PREFIX
                    + origin.map(lost -> lost.group() + "@" + lost.epoch()).orElse(group) + "/";
        }
    }
}
