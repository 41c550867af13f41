// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.Timeline;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.User;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.proto.UserRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates databases in three steps: a record that no client can use yet, the opening in its group, and the activation
 * of the record. Thread-safe; its methods block, and throw {@link ControlException}.
 *
 * <p>Limit (management): Managed databases | {management.databases-max} per cluster, and
 * {management.per-owner.databases} per owner, of which {management.per-owner.dedicated} may be dedicated | A creation
 * is refused
 */
final class Creations {
    private static final int REQUEST_ID_CHARS_MAX = 128;

    /** How often a creation starts again because its group was closed, or its id turned out to be in use. */
    private static final int ATTEMPTS_MAX = 3;

    private final GroupCalls groups;
    private final RecordStore store;
    private final DatabaseRecords records;
    private final GroupRecords copies;
    private final Repairs repairs;
    private final IdAllocator ids;
    private final TokenIssuer tokens;
    private final Catalog catalog;
    private final int databasesMax;

    private volatile @Nullable GroupAllocator allocator;

    Creations(
            GroupCalls groups,
            RecordStore store,
            DatabaseRecords records,
            Repairs repairs,
            TokenIssuer tokens,
            Catalog catalog,
            int databasesMax) {
        this.groups = groups;
        this.store = store;
        this.records = records;
        this.copies = new GroupRecords(groups);
        this.repairs = repairs;
        this.ids = new IdAllocator(groups, store, copies);
        this.tokens = tokens;
        this.catalog = catalog;
        this.databasesMax = databasesMax;
    }

    void allocator(GroupAllocator only) {
        allocator = only;
    }

    private GroupAllocator allocator() {
        return Objects.requireNonNull(allocator);
    }

    /** See {@link ManagedDatabases#create(DatabaseRecord, String, Consumer, BiConsumer)}. */
    ManagedDatabases.Issued create(
            DatabaseRecord wanted,
            String requestId,
            Consumer<DatabaseRecord> beforeGroup,
            BiConsumer<DatabaseRecord, RecordBatch> alsoDo) {
        groups.requireLevel(groups.metadataGroup());
        DatabaseRecord draft = draftOf(wanted, requestId);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            store.sync();
            Timeline timeline = store.timeline();
            // Checked before a group is allocated, which may create one, and again when the record is written.
            ManagedDatabases.Issued begun =
                    repetitionOf(store.newBatch(), draft).orElseGet(() -> begin(draft, beforeGroup, alsoDo));
            Optional<DatabaseRecord> active = complete(begun.record(), timeline);
            if (active.isPresent()) {
                boolean isRotated =
                        active.get().getTokenGeneration() != begun.record().getTokenGeneration();
                return new ManagedDatabases.Issued(
                        active.get(), isRotated ? tokens.recover(active.get()) : begun.tokens());
            }
        }
        throw Kind.UNAVAILABLE.error("no group accepted the database, and nothing was created");
    }

    /** Validates a request, and fills in the defaults. The id, the name and the group are placeholders. */
    private DatabaseRecord draftOf(DatabaseRecord wanted, String requestId) {
        if (!requestId.isEmpty()) {
            RecordRules.checkText("a request id", requestId, REQUEST_ID_CHARS_MAX);
        }
        RecordRules.checkPlacement(wanted.getPlacement(), groups.topology());
        DatabaseRecord.Builder draft = wanted.toBuilder()
                .setId(0)
                .setName("draft")
                .setFirstGroup(groups.metadataGroup())
                .setRequestId(CreateRequests.digestOf(wanted, requestId))
                .setRevision(RecordRules.FIRST_ACTIVE_REVISION - 1)
                .setState(State.CREATING)
                .clearRelocation()
                .clearTokenGeneration()
                .clearUsers();
        boolean hasRegionLevel = groups.supportsRegionLevel();
        if (draft.getRespConsistency().isEmpty()) {
            draft.setRespConsistency((hasRegionLevel ? Consistency.REGION : Consistency.SESSION).text());
        }
        if (draft.getRestConsistency().isEmpty()) {
            draft.setRestConsistency((hasRegionLevel ? Consistency.REGION : Consistency.EVENTUAL).text());
        }
        RecordRules.check(draft.build());
        RecordRules.checkLevels(draft.build(), groups);
        return draft.build();
    }

    /**
     * The database that an earlier attempt of this request made. Throws if another has its label, or there is no room.
     */
    private Optional<ManagedDatabases.Issued> repetitionOf(RecordBatch batch, DatabaseRecord draft) {
        Optional<DatabaseRecord> earlier = CreateRequests.find(batch, draft.getRequestId());
        if (earlier.isPresent()) {
            if (!earlier.get().getOwner().equals(draft.getOwner())) {
                throw Kind.CONFLICT.error("this request has already created a database, which now has another owner");
            }
            return earlier.map(record -> new ManagedDatabases.Issued(record, tokens.recover(record)));
        }
        if (CreateRequests.isDeleted(batch, draft.getRequestId(), groups.clock().wallMillis())) {
            throw Kind.CONFLICT.error("this request has already created a database, which has since been deleted");
        }
        if (DatabaseRecords.holderOfLabel(batch, draft).isPresent()) {
            throw DatabaseRecords.labelTaken(draft);
        }
        if (records.size() >= databasesMax && records.countUndeleted(Long.MAX_VALUE) >= databasesMax) {
            throw limitReached();
        }
        return Optional.empty();
    }

    private ControlException limitReached() {
        return Kind.CONFLICT.error("the cluster has reached its limit of " + databasesMax
                + " managed databases: delete some, or raise management.databases-max");
    }

    /**
     * Whether concurrent creations have taken the last places before this one's record was written. Counting afterwards
     * keeps creations from conflicting on a counter.
     */
    private boolean exceedsLimit(int id) {
        if (records.find(id).isEmpty()) {
            store.sync();
        }
        return records.size() > databasesMax && records.countUndeleted(records.storedRevision(id)) > databasesMax;
    }

    private ManagedDatabases.Issued begin(
            DatabaseRecord draft,
            Consumer<DatabaseRecord> beforeGroup,
            BiConsumer<DatabaseRecord, RecordBatch> alsoDo) {
        DatabaseRecord.Builder record = RegionSurvivalDays.initial(draft).toBuilder()
                .setUuid(UUID.randomUUID().toString());
        beforeGroup.accept(record.build());
        String group = allocator().allocate(record.build()).toString();
        groups.requireLevel(group);
        do {
            record.setId(nextId()).setName(RecordRules.nameOf(draft.getLabel(), record.getId()));
        } while (catalog.find(record.getName()).isPresent());
        record.setFirstGroup(group)
                .setCreatedMillis(groups.clock().wallMillis())
                .addUsers(UserRecord.newBuilder().setName(User.DEFAULT))
                .addUsers(UserRecord.newBuilder().setName(User.READER).setReadOnly(true))
                .addUsers(UserRecord.newBuilder().setName(User.QUEUE_READER).setReadOnly(true));
        DatabaseTokens issued = tokens.issue(record);
        ManagedDatabases.Issued fresh = new ManagedDatabases.Issued(record.build(), issued);
        return store.computeAfterSync(batch -> repetitionOf(batch, draft).orElseGet(() -> {
            if (DatabaseRecords.read(batch, record.getId()).isPresent() || records.isGone(record.getId())) {
                throw Kind.UNAVAILABLE.error("the cluster is recovering its databases, and nothing was created");
            }
            alsoDo.accept(fresh.record(), batch);
            DatabaseRecords.write(batch, fresh.record(), groups.clock());
            return fresh;
        }));
    }

    private int nextId() {
        try {
            return ids.next();
        } catch (ControlException failed) {
            // Whether ids were reserved does not matter to the caller.
            throw failed.kind() == Kind.UNKNOWN
                    ? Kind.UNAVAILABLE.error("the metadata group does not answer, and nothing was created")
                    : failed;
        }
    }

    /**
     * Opens and activates a database. Empty if it was withdrawn, and the creation should start again.
     *
     * @param timeline as it was before the record was written: a later one may have no record to withdraw
     */
    private Optional<DatabaseRecord> complete(DatabaseRecord record, Timeline timeline) {
        if (record.getState() == State.ACTIVE) {
            return Optional.of(record);
        }
        DatabaseRecord active = record.toBuilder()
                .setState(State.ACTIVE)
                .setRevision(RecordRules.FIRST_ACTIVE_REVISION)
                .build();
        GroupRecords.Responses opened;
        Optional<DatabaseRecord> completed;
        try {
            if (exceedsLimit(record.getId()) || !allocator().accepts(record)) {
                return repairs.withdraw(record.getId());
            }
            opened = copies.open(active, List.of(record.getFirstGroup()), new HashMap<>());
            completed = activateOrWithdraw(active, opened);
            if (completed.isEmpty() && opened.mayHaveOpened(record.getUuid())) {
                // If a failover loses the withdrawal, the record is rebuilt from the copy that the group may have.
                store.confirm(timeline);
            }
        } catch (ControlException failed) {
            throw Kind.UNKNOWN.error("the creation was interrupted, and the cluster will either finish or undo it: "
                    + failed.getMessage());
        }
        if (completed.isEmpty() && !opened.isComplete()) {
            throw Kind.UNAVAILABLE.error("nothing was created, because group " + record.getFirstGroup()
                    + " has no leader or accepts no writes");
        }
        return completed;
    }

    private Optional<DatabaseRecord> activateOrWithdraw(DatabaseRecord active, GroupRecords.Responses opened) {
        int id = active.getId();
        DatabaseRecord copy = opened.copies().get(active.getFirstGroup());
        if (copy == null) {
            return repairs.withdraw(id);
        }
        if (!copy.getUuid().equals(active.getUuid())) {
            // The group has another database with this id. Withdrawing would drop it, so it takes over the record.
            repairs.learn(id, opened);
            return Optional.empty();
        }
        return store.computeAfterSync(batch -> {
            Optional<DatabaseRecord> now = DatabaseRecords.read(batch, id);
            if (now.isEmpty() ? records.isGone(id) : now.get().getState() != State.CREATING) {
                return now.filter(record -> record.getState() == State.ACTIVE);
            }
            DatabaseRecords.write(batch, active, groups.clock());
            return Optional.of(active);
        });
    }
}
