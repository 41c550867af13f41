// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.DatabaseIds;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.RegionId;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one database's record and its groups' copies into agreement, and completes its deletion. Any node may do so at
 * any time, because every step is idempotent or a compare-and-set. Thread-safe; its methods block, and throw
 * {@link ControlException}.
 */
final class Repairs {
    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);

    private static final long CLOCK_MARGIN_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final NodeClock clock;
    private final GroupCalls groups;
    private final RecordStore store;
    private final DatabaseRecords records;
    private final GroupRecords copies;
    private final List<ManagedDatabases.DropHook> hooks = new CopyOnWriteArrayList<>();

    private enum Repair {
        NONE("its record is unchanged"),
        DELETED("a group has dropped it, so its deletion is recorded"),
        REBUILT("its record was rebuilt from its group's copy"),
        UPDATED("its record was updated from its group's copy"),
        DUPLICATE("its record was lost and its creation repeated, so it is dropped unless it has been used");

        final String description;

        Repair(String description) {
            this.description = description;
        }
    }

    Repairs(GroupCalls groups, RecordStore store, DatabaseRecords records, GroupRecords copies) {
        this.clock = groups.clock();
        this.groups = groups;
        this.store = store;
        this.records = records;
        this.copies = copies;
    }

    void beforeDrop(ManagedDatabases.DropHook hook) {
        hooks.add(hook);
    }

    /**
     * Does whatever a database still needs; throws if that is not possible yet. The caller has synced the store.
     *
     * @param holders groups that are known to have a copy, or to have dropped it
     * @param down see {@link GroupRecords#inspect}
     */
    void settle(int id, Set<String> holders, Map<String, ControlException> down) {
        if (!records.isDeleted(id)) {
            Set<String> asked = new TreeSet<>(holders);
            records.find(id).ifPresent(record -> asked.addAll(copies.servingGroups(record)));
            GroupRecords.Responses responses = copies.inspect(id, asked, down);
            learn(id, responses);
            if (!records.isDeleted(id)) {
                if (!responses.isComplete()
                        && records.find(id).filter(Repairs::isActive).isEmpty()) {
                    throw Kind.UNAVAILABLE.error(responses.reason());
                }
                records.find(id).ifPresent(record -> finishOrWithdraw(record, responses, down));
            }
        }
        if (records.isDeleted(id)) {
            GroupRecords.Responses dropped = drop(id, holders, down);
            if (!dropped.isComplete()) {
                throw Kind.UNAVAILABLE.error(dropped.reason());
            }
            forget(id);
        }
    }

    private static boolean isActive(DatabaseRecord record) {
        return record.getState() == State.ACTIVE;
    }

    private void finishOrWithdraw(
            DatabaseRecord record, GroupRecords.Responses responses, Map<String, ControlException> down) {
        if (!isActive(record)) {
            // Its group has no copy, or learn would have activated it. So nobody has been able to write to it.
            LOG.info("database {} was not created completely, and is withdrawn", record.getName());
            var _ = withdraw(record.getId());
            return;
        }
        Map<String, DatabaseRecord> held = responses.copies();
        List<String> outdated = copies.servingGroups(record).stream()
                .filter(group -> !record.equals(held.get(group)))
                .toList();
        GroupRecords.Responses opened = copies.open(record, outdated, down);
        if (!opened.isComplete()) {
            throw Kind.UNAVAILABLE.error(opened.reason());
        }
        for (String group : outdated) {
            if (!record.equals(opened.copies().get(group))) {
                throw Kind.UNAVAILABLE.error(
                        groups.exists(group)
                                ? "group " + group + " has not accepted the database's record"
                                : "the cluster has no group " + group + ", which has the database's keys");
            }
        }
    }

    /** Gives up a creation, unless it has been completed meanwhile; returns the record in that case. */
    Optional<DatabaseRecord> withdraw(int id) {
        return store.compute(batch -> {
            Optional<DatabaseRecord> now = DatabaseRecords.read(batch, id);
            now.filter(record -> record.getState() == State.CREATING)
                    .ifPresent(record -> DatabaseRecords.writeDeleting(batch, record, clock));
            return now.filter(Repairs::isActive);
        });
    }

    /**
     * Updates a record with whatever its groups know better: a drop, a later revision, or that it exists at all. A
     * database whose creation was repeated while its record was lost is dropped instead, unless it has been used.
     */
    void learn(int id, GroupRecords.Responses responses) {
        if (repair(id, responses, false) == Repair.DUPLICATE) {
            // The group decides, because a client that has the tokens may write at any moment.
            GroupRecords.Responses left =
                    copies.dropIfUnused(id, responses.copies().keySet());
            if (!left.isComplete()) {
                throw Kind.UNAVAILABLE.error(left.reason());
            }
            var _ = repair(id, left, true);
        }
    }

    private Repair repair(int id, GroupRecords.Responses responses, boolean keepsDuplicate) {
        Map<String, DatabaseRecord> held = responses.copies();
        Optional<DatabaseRecord> known = records.find(id).filter(record -> groups.exists(record.getFirstGroup()));
        if (!responses.isDropped() && held.values().stream().allMatch(copy -> known.equals(Optional.of(copy)))) {
            return Repair.NONE;
        }
        // The store is synced after the groups have answered, so a copy that is ahead of its record has survived a
        // loss.
        Repair repair = store.compute(batch -> {
            DatabaseRecord record = DatabaseRecords.read(batch, id).orElse(null);
            if (record == null ? records.isGone(id) : record.getState() == State.DELETING) {
                return Repair.NONE;
            }
            if (responses.isDropped()) {
                return learnDrop(batch, id, record);
            }
            // Without a record, wait for all groups: one that does not answer may have dropped the database.
            if (record == null && !responses.isComplete()) {
                return Repair.NONE;
            }
            return record == null && !keepsDuplicate && isDuplicate(batch, held)
                    ? Repair.DUPLICATE
                    : learnCopies(batch, record, responses);
        });
        if (repair != Repair.NONE) {
            LOG.info("database {}: {}", id, repair.description);
        }
        return repair;
    }

    /**
     * Brings back a created database whose record a failover has lost. If its group has lost it too, it starts empty,
     * and {@code replay-lost} has its writes. The caller has synced the store.
     */
    void recoverLost(DatabaseRecord lost) {
        int id = lost.getId();
        if (!DatabaseIds.isCreated(id) || !isActive(lost) || records.find(id).isPresent() || records.isGone(id)) {
            return;
        }
        String main = copies.servingGroups(lost).getFirst();
        if (groups.topology()
                .findGroup(GroupId.parse(main))
                .filter(group -> group.admits(lost.getUuid()))
                .isEmpty()) {
            return;
        }
        GroupRecords.Responses responses = copies.inspect(id, copies.servingGroups(lost), new HashMap<>());
        if (!responses.isComplete()) {
            throw Kind.UNAVAILABLE.error(responses.reason());
        }
        if (responses.isDropped() || !responses.copies().isEmpty()) {
            learn(id, responses);
            return;
        }
        store.change(batch -> {
            if (DatabaseRecords.read(batch, id).isEmpty()
                    && !records.isGone(id)
                    && !isDuplicate(batch, Map.of(main, lost))) {
                LOG.info("database {}: its record was recovered from this node's earlier copy", lost.getName());
                DatabaseRecords.write(batch, withFreeLabel(batch, lost), clock);
            }
        });
    }

    /** Whether a database without a record is as its creation left it, and another one has been made in its place. */
    private boolean isDuplicate(RecordBatch batch, Map<String, DatabaseRecord> held) {
        if (held.size() != 1) {
            return false;
        }
        String group = held.keySet().iterator().next();
        DatabaseRecord lost = held.values().iterator().next();
        if (!DatabaseIds.isCreated(lost.getId()) || lost.getRevision() != RecordRules.FIRST_ACTIVE_REVISION) {
            return false;
        }
        // An equal label does not show that the first response was lost, so the database may have lost writes.
        return CreateRequests.isRepeated(batch, lost, clock.wallMillis())
                || (CreateRequests.isRecreated(batch, lost) && !isFailedOverSince(group, lost.getCreatedMillis()));
    }

    /** Errs towards true, since the time may come from an unsynchronized clock. */
    private boolean isFailedOverSince(String group, long millis) {
        return groups.topology()
                .findGroup(GroupId.parse(group))
                .map(found -> found.lineage().getEpoch())
                .filter(epoch -> epoch.getNumber() != 0)
                .filter(epoch ->
                        epoch.getStartedMillis() == 0 || epoch.getStartedMillis() > millis - CLOCK_MARGIN_MILLIS)
                .isPresent();
    }

    private Repair learnDrop(RecordBatch batch, int id, @Nullable DatabaseRecord record) {
        if (record == null) {
            DatabaseRecords.writeGone(batch, id);
        } else {
            var _ = DatabaseRecords.writeDeleting(batch, record, clock);
        }
        return Repair.DELETED;
    }

    private Repair learnCopies(RecordBatch batch, @Nullable DatabaseRecord record, GroupRecords.Responses responses) {
        DatabaseRecord merged = record;
        for (DatabaseRecord copy : responses.copies().values()) {
            if (merged == null || merged.getState() == State.CREATING) {
                merged = copy;
            } else if (merged.getUuid().equals(copy.getUuid())) {
                merged = RecordRules.merge(merged, copy);
            }
        }
        if (merged == null) {
            return Repair.NONE;
        }
        merged = withExistingGroup(merged, responses);
        if (merged.equals(record)) {
            return Repair.NONE;
        }
        DatabaseRecords.write(batch, withFreeLabel(batch, merged), clock);
        return record == null ? Repair.REBUILT : Repair.UPDATED;
    }

    /** Follows a first group that was restored under another region's name. */
    private DatabaseRecord withExistingGroup(DatabaseRecord record, GroupRecords.Responses responses) {
        Set<String> holders = responses.copies().keySet();
        if (groups.exists(record.getFirstGroup())
                || holders.size() != 1
                || !responses.isFirstGroup(holders.iterator().next())
                || groups.layoutOf(Database.of(record)).generation() > 0) {
            return record;
        }
        GroupId group = GroupId.parse(holders.iterator().next());
        String home = groups.topology().group(group).home().name();
        List<String> readRegions = record.getPlacement().getReadRegionsList().stream()
                .filter(region -> !region.equals(home)
                        && !groups.topology().nodesOf(new RegionId(region)).isEmpty())
                .toList();
        return record.toBuilder()
                .setRevision(record.getRevision() + 1)
                .setFirstGroup(group.toString())
                .setPlacement(record.getPlacement().toBuilder()
                        .setHome(home)
                        .clearReadRegions()
                        .addAllReadRegions(readRegions))
                .build();
    }

    /** Another database may have taken the label while the record was lost; this one then goes by its fixed name. */
    private static DatabaseRecord withFreeLabel(RecordBatch batch, DatabaseRecord record) {
        DatabaseRecord renamed = record;
        for (int attempt = 1;
                DatabaseRecords.holderOfLabel(batch, renamed).orElse(record.getId()) != record.getId();
                attempt++) {
            renamed = record.toBuilder()
                    .setRevision(record.getRevision() + 1)
                    .setLabel(record.getName() + (attempt == 1 ? "" : "-" + attempt))
                    .build();
        }
        return renamed;
    }

    /**
     * Runs the hooks for a database that is being deleted, and then drops it in all groups that may have some of it.
     * Throws if a hook fails.
     */
    GroupRecords.Responses drop(int id, Set<String> holders, Map<String, ControlException> down) {
        Set<String> all = new LinkedHashSet<>();
        records.find(id).ifPresent(record -> {
            // A withdrawn database has never had a client.
            if (record.getRevision() > RecordRules.FIRST_ACTIVE_REVISION) {
                hooks.forEach(hook -> run(hook, record));
            }
            all.addAll(copies.servingGroups(record));
        });
        all.addAll(holders);
        all.addAll(copies.groupsInMoves(id));
        return copies.drop(id, all, down);
    }

    private static void run(ManagedDatabases.DropHook hook, DatabaseRecord record) {
        try {
            hook.run(record);
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNAVAILABLE);
        } catch (IOException | TimeoutException failed) {
            throw Kind.UNAVAILABLE.error(String.valueOf(failed.getMessage()));
        }
    }

    /** Removes the record of a database that all its groups have dropped. */
    void forget(int id) {
        var _ = store.computeAfterSync(batch -> {
            boolean isDeleting = DatabaseRecords.read(batch, id)
                    .filter(record -> record.getState() == State.DELETING)
                    .isPresent();
            if (isDeleting) {
                DatabaseRecords.writeGone(batch, id);
            }
            return isDeleting;
        });
    }
}
