// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.Revocation;
import io.meridian.control.records.StoredRecord;
import io.meridian.control.records.Timeline;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.Relocation;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.proto.PlacementRecord;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, changes, deletes and adopts databases while the cluster runs (ADR 0076, docs/guides/databases.md).
 *
 * <p>It works on any node, and a change that has returned is visible through every node that reaches the metadata
 * group's leader. It checks nobody's rights. Thread-safe; its methods block, and throw {@link ControlException}.
 */
public final class ManagedDatabases {
    private static final Logger LOG = LoggerFactory.getLogger(ManagedDatabases.class);

    private final NodeClock clock;
    private final GroupCalls groups;
    private final RecordStore store;
    private final DatabaseRecords records;
    private final GroupRecords copies;
    private final Repairs repairs;
    private final TokenIssuer tokens;
    private final Creations creations;
    private final ConfiguredRecords configured;
    private volatile Predicate<DatabaseRecord> hasBackups = _ -> false;

    /**
     * The settings of one node.
     *
     * @param tokenKey the digest of the key from which tokens are derived; empty for random tokens
     * @param nodePolicy the eviction policy of configured databases that have none of their own
     */
    public record Settings(Optional<AccessToken> tokenKey, int databasesMax, EvictionPolicy nodePolicy) {}

    /** A database with the tokens that it has just been given. */
    public record Issued(DatabaseRecord record, DatabaseTokens tokens) {}

    /** Work that must be done before a deleted database's groups drop it. */
    @FunctionalInterface
    public interface DropHook {
        /**
         * Runs on any node, when clients can no longer use the database. If it throws, the drop waits and it runs
         * again. It may also run again after it has succeeded, concurrently or after the drop.
         */
        void run(DatabaseRecord record) throws IOException, InterruptedException, TimeoutException;
    }

    /** @param records must follow the store's copy */
    public ManagedDatabases(
            Settings settings, GroupCalls groups, RecordStore store, DatabaseRecords records, Catalog catalog) {
        this.clock = groups.clock();
        this.groups = groups;
        this.store = store;
        this.records = records;
        this.copies = new GroupRecords(groups);
        this.repairs = new Repairs(groups, store, records, copies);
        store.lost().onRecovery(DatabaseRecords.RECORD, (_, lost) -> repairs.recoverLost(DatabaseRecords.decode(lost)));
        this.tokens = new TokenIssuer(settings.tokenKey(), clock);
        this.creations = new Creations(groups, store, records, repairs, tokens, catalog, settings.databasesMax());
        this.configured =
                new ConfiguredRecords(groups.topology().cluster(), catalog.configured(), settings.nodePolicy());
    }

    /** This node's copy of the records, in any state. It may lag, and never blocks. */
    public DatabaseRecords records() {
        return records;
    }

    Repairs repairs() {
        return repairs;
    }

    /** Sets the allocator, before any database is created. It cannot exist earlier, because it reads the records. */
    public void allocator(GroupAllocator allocator) {
        creations.allocator(allocator);
    }

    /** Adds a hook. Every node must add the same ones, before it starts its {@link Reconciler}. */
    public void beforeDrop(DropHook hook) {
        repairs.beforeDrop(hook);
    }

    /** Sets how to tell whether a database has backups that its deletion would destroy. */
    public void protectBackups(Predicate<DatabaseRecord> test) {
        hasBackups = test;
    }

    /** See {@link #create(DatabaseRecord, String, Consumer, BiConsumer)}. */
    public Issued create(DatabaseRecord draft, String requestId) {
        return create(draft, requestId, _ -> {}, (_, _) -> {});
    }

    /**
     * Creates a database, and returns once this node serves it.
     *
     * @param draft needs a label, an owner and a home region. Its id, UUID, name, state, first group and users are
     *     ignored
     * @param requestId a repeated request with this id, owner and label returns the same database; empty for none
     * @param beforeGroup gets the draft with its UUID before a group is found or added for it, which a repeated request
     *     skips; may throw to refuse
     * @param alsoDo checks or changes other records in the transaction that first writes this one; may throw to refuse
     */
    public Issued create(
            DatabaseRecord draft,
            String requestId,
            Consumer<DatabaseRecord> beforeGroup,
            BiConsumer<DatabaseRecord, RecordBatch> alsoDo) {
        return creations.create(draft, requestId, beforeGroup, alsoDo);
    }

    /** The configured databases that have not been adopted, without an owner and at revision 0. Does not block. */
    public List<DatabaseRecord> listConfigured() {
        return configured.all().stream()
                .filter(this::isUnadopted)
                .map(this::describe)
                .toList();
    }

    /** An active database, or a configured one as {@link #listConfigured} describes it. Does not block. */
    public Optional<DatabaseRecord> find(String uuid) {
        return findActive(uuid).or(() -> findConfigured(uuid).map(this::describe));
    }

    /** The UUID of a managed or configured database. */
    public String uuidOf(Database database) {
        return database.record().map(DatabaseRecord::getUuid).orElseGet(() -> configured.uuidOf(database));
    }

    /** Whether a database can have the level {@code region}, and has a weaker default. Does not block. */
    public boolean shouldUseRegionLevel(DatabaseRecord record) {
        return groups.supportsRegionLevel() && Database.of(record).hasDefaultBelowRegion();
    }

    /** The tokens that this node can show again: those that were derived from its token key. Does not block. */
    public DatabaseTokens tokensOf(DatabaseRecord record) {
        return tokens.recover(record);
    }

    private Optional<DatabaseRecord> findActive(String uuid) {
        return records.find(uuid).filter(record -> record.getState() == State.ACTIVE);
    }

    private Optional<Database> findConfigured(String uuid) {
        return configured.find(uuid).filter(this::isUnadopted);
    }

    private boolean isUnadopted(Database database) {
        return records.find(database.id()).isEmpty() && !records.isGone(database.id());
    }

    private DatabaseRecord describe(Database database) {
        GroupId main = GroupId.parse(groups.layoutOf(database).main());
        Topology now = groups.topology();
        return RegionSurvivalDays.initial(configured.recordOf(
                database,
                ConfiguredRecords.placementOf(main, now).toBuilder()
                        .setSurvivesRegion(now.findGroup(main)
                                .filter(database.placement()::survivesRegionIn)
                                .isPresent())
                        .build()));
    }

    private ControlException missing(String uuid) {
        return findConfigured(uuid)
                .map(database -> notAdopted(database.name()))
                .orElseGet(() -> Kind.NOT_FOUND.error("there is no such database"));
    }

    /** The error for a change of a configured database. */
    public static ControlException notAdopted(String name) {
        return Kind.CONFLICT.error(
                "database " + name + " is defined in the nodes' configuration files: change it there, "
                        + "or run 'meridian admin adopt-database " + name + "' first");
    }

    /** See {@link #update(String, UnaryOperator, Consumer)}. */
    public DatabaseRecord update(String uuid, UnaryOperator<DatabaseRecord> change) {
        return update(uuid, change, _ -> {});
    }

    /**
     * Changes a database's settings, and returns its new record.
     *
     * @param change runs again after a conflict, and may throw to refuse. It must leave the id, UUID, name, revision,
     *     state, first group and users as they are
     * @param alsoDo checks or changes other records in the same transaction
     */
    public DatabaseRecord update(String uuid, UnaryOperator<DatabaseRecord> change, Consumer<RecordBatch> alsoDo) {
        Map<String, ControlException> down = new HashMap<>();
        int id = beginChange(uuid, down);
        DatabaseRecord updated = store.computeAfterSync(batch -> {
            DatabaseRecord before = readActive(batch, id, uuid);
            DatabaseRecord after = FormerOwners.recorded(before, change.apply(before), groups.today());
            after = RegionSurvivalDays.recorded(before, after, groups.today());
            alsoDo.accept(batch);
            if (after.equals(before)) {
                return before;
            }
            if (!after.getPlacement().equals(before.getPlacement())) {
                RecordRules.checkPlacement(after.getPlacement(), groups.topology());
                after = after.toBuilder()
                        .setRelocation(relocationFor(before, after))
                        .build();
            }
            if (hasLevel4(before)) {
                after = RecordRules.withGenerations(before, after);
            } else if (after.getReadOnlyTopics() != before.getReadOnlyTopics()) {
                throw Kind.INVALID.error(
                        "the read-only token's topics can be set from feature level 4: finish the upgrade");
            }
            RecordRules.checkUpdate(before, after);
            if (!RecordRules.namesRegionLevel(before)) {
                RecordRules.checkLevels(after, groups);
            }
            return writeNext(batch, after.toBuilder());
        });
        // The change is in effect. If a group misses its copy, the reconciler sends it again.
        var _ = copies.open(updated, copies.servingGroups(updated), down);
        return updated;
    }

    /** A group that this node does not hear from counts as upgraded, or a revocation would not wait for it. */
    private boolean hasLevel4(DatabaseRecord record) {
        return groups.route(groups.metadataGroup())
                        .filter(route -> route.view().featureLevel() >= FeatureLevels.LEVEL_4)
                        .isPresent()
                && copies.servingGroups(record).stream()
                        .flatMap(group -> groups.route(group).stream())
                        .noneMatch(route ->
                                route.view().hasState() && route.view().featureLevel() < FeatureLevels.LEVEL_4);
    }

    /**
     * Returns once a database's groups refuse the clients that this record excludes, whichever node admits them, and
     * that is safe from the loss of a region. Otherwise it reports an unknown outcome.
     */
    public void confirmExclusions(DatabaseRecord record) {
        if (record.getCredentialGeneration() == 0) {
            return;
        }
        GroupRecords.Responses opened = copies.open(record, copies.servingGroups(record), new HashMap<>());
        if (!opened.isComplete()) {
            throw Kind.UNKNOWN.error("the change is in effect, except at nodes that have missed it: repeat the request"
                    + " when the group of database " + record.getName() + " is back; " + opened.reason());
        }
        confirmCopies(opened);
    }

    private void confirmCopies(GroupRecords.Responses opened) {
        opened.copies().keySet().stream()
                .flatMap(group -> Stream.ofNullable(opened.entries().get(group)))
                .forEach(entry -> new Revocation(groups, entry).confirm());
    }

    /** See {@link #rotateTokens(String, BiConsumer)}. */
    public Issued rotateTokens(String uuid) {
        return rotateTokens(uuid, (_, _) -> {});
    }

    /**
     * Gives the record's users new tokens, undoes what ACL commands have changed about them, and disconnects their
     * clients. Users that ACL SETUSER has created are not affected. Returns once the rotation is safe from the loss
     * of a region.
     *
     * @param alsoDo checks or changes other records in the same transaction. If the outcome is unknown, the tokens of
     *     its last run are the ones that may be in effect
     */
    public Issued rotateTokens(String uuid, BiConsumer<Issued, RecordBatch> alsoDo) {
        Map<String, ControlException> down = new HashMap<>();
        int id = beginChange(uuid, down);
        RecordStore.Revoked<Issued> revoked = store.beginRevocation(batch -> {
            DatabaseRecord.Builder record = readActive(batch, id, uuid).toBuilder();
            DatabaseTokens issued = tokens.issue(record);
            alsoDo.accept(new Issued(record.build(), issued), batch);
            // A full disk must not keep a leaked token valid.
            batch.markAsRelease();
            return new Issued(writeNext(batch, record), issued);
        });
        Issued rotated = revoked.result();
        GroupRecords.Responses opened = copies.open(rotated.record(), copies.servingGroups(rotated.record()), down);
        if (!opened.isComplete()) {
            throw Kind.UNKNOWN.error("the tokens were replaced, but passwords that ACL SETUSER gave their users stay"
                    + " valid until the database's group is back: " + opened.reason());
        }
        revoked.revocation().confirm();
        // A failover of the database's group would bring back the passwords that ACL SETUSER gave these users.
        confirmCopies(opened);
        return rotated;
    }

    /** Returns a database's id, once its record has whatever the metadata group has lost and its groups have not. */
    private int beginChange(String uuid, Map<String, ControlException> down) {
        store.sync();
        DatabaseRecord record = findActive(uuid).orElseThrow(() -> missing(uuid));
        repairs.learn(record.getId(), copies.inspect(record.getId(), copies.servingGroups(record), down));
        return record.getId();
    }

    /** A home that the owner has not changed is not asked for again: a failover may have moved the database away. */
    private Relocation relocationFor(DatabaseRecord before, DatabaseRecord after) {
        PlacementRecord wanted = after.getPlacement();
        GroupId main = GroupId.parse(groups.layoutOf(Database.of(before)).main());
        String home = ConfiguredRecords.placementOf(main, groups.topology()).getHome();
        boolean isNewHome = !wanted.getHome().equals(before.getPlacement().getHome())
                && !wanted.getHome().equals(home);
        return isNewHome || after.getRelocation() == Relocation.NEW_HOME ? Relocation.NEW_HOME : Relocation.KEEP_HOME;
    }

    private DatabaseRecord readActive(RecordBatch batch, int id, String uuid) {
        return DatabaseRecords.read(batch, id)
                .filter(record ->
                        record.getState() == State.ACTIVE && record.getUuid().equals(uuid))
                .orElseThrow(() -> missing(uuid));
    }

    private DatabaseRecord writeNext(RecordBatch batch, DatabaseRecord.Builder record) {
        DatabaseRecord next = record.setRevision(record.getRevision() + 1).build();
        DatabaseRecords.write(batch, next, clock);
        return next;
    }

    /** See {@link #delete(String, BiConsumer)}. */
    public void delete(String uuid) {
        delete(uuid, (_, _) -> {});
    }

    /**
     * Deletes a database for good, and returns once the groups that served it have dropped its data, and the
     * deletion is safe from the loss of a region.
     *
     * @param alsoDo checks or changes other records in the transaction that starts the deletion
     */
    public void delete(String uuid, BiConsumer<DatabaseRecord, RecordBatch> alsoDo) {
        store.sync();
        if (records.find(uuid).isEmpty() && findConfigured(uuid).isEmpty()) {
            requireAllRecords();
        }
        findActive(uuid).filter(hasBackups).ifPresent(this::requireLiveCopy);
        store.revoke(
                () -> deleteAfterSync(uuid, alsoDo),
                failed -> failed instanceof ControlException refused && refused.kind() == Kind.NOT_FOUND);
    }

    /** An owner who deletes a database because it does not answer may not know that its backups go with it. */
    private void requireLiveCopy(DatabaseRecord record) {
        List<String> serving = copies.servingGroups(record);
        if (!serving.stream().allMatch(groups::exists)
                || !copies.inspect(record.getId(), serving, new HashMap<>()).isComplete()) {
            throw Kind.CONFLICT.error("the database does not answer, so its backups may be its only copy, and nothing"
                    + " was deleted: wait for it, or restore a backup into another database, delete the backups, and"
                    + " try again. To lock its clients out now, rotate its tokens");
        }
    }

    /**
     * Throws unless a database without a record certainly does not exist. After a failover or restore of the metadata
     * group, a group or region that has not answered since may have one whose record was lost.
     * The caller has just synced.
     */
    public void requireAllRecords() {
        Timeline timeline = store.timeline();
        Optional<StoredRecord> marker = store.get(Reconciler.RECONCILED);
        if (marker.isEmpty() && (timeline.epoch() == 0 || !groups.hasLevel(groups.metadataGroup()))) {
            return;
        }
        if (!marker.map(StoredRecord::value).equals(Optional.of(timeline.encoded()))) {
            throw Kind.UNAVAILABLE.error(
                    "no such database is known, but a group or region that has been unreachable since a failover or restore may have it: repeat the request when it is back, or removed");
        }
        // The node's copy may be in the middle of the update that brought the marker.
        store.sync();
    }

    private void deleteAfterSync(String uuid, BiConsumer<DatabaseRecord, RecordBatch> alsoDo) {
        RecordStore.Revoked<DatabaseRecord> revoked = store.beginRevocation(batch -> {
            DatabaseRecord record = records.find(uuid)
                    .flatMap(found -> DatabaseRecords.read(batch, found.getId()))
                    .filter(found -> found.getState() != State.CREATING)
                    .orElseThrow(() -> missing(uuid));
            if (record.getState() == State.ACTIVE) {
                requireNotMoving(record);
                alsoDo.accept(record, batch);
            }
            return DatabaseRecords.writeDeleting(batch, record, clock);
        });
        DatabaseRecord deleting = revoked.result();
        List<String> serving = copies.servingGroups(deleting);
        GroupRecords.Responses dropped;
        try {
            dropped = repairs.drop(deleting.getId(), Set.of(), new HashMap<>());
        } catch (ControlException failed) {
            throw unfinishedDeletion(failed.getMessage());
        }
        if (serving.stream().anyMatch(dropped.failures()::containsKey)) {
            throw unfinishedDeletion(dropped.reason());
        }
        // The record alone suffices: no node serves the database, and a group that loses the drop is told again.
        revoked.revocation().confirm();
        try {
            if (dropped.isComplete()) {
                repairs.forget(deleting.getId());
            }
        } catch (ControlException failed) {
            LOG.debug("the reconciler will remove the record of {}: {}", deleting.getName(), failed.getMessage());
        }
    }

    /** A move that nobody has asked for does not count: it ends with the deletion. */
    private void requireNotMoving(DatabaseRecord record) {
        if (groups.topology()
                .move()
                .filter(move -> move.getDatabase() == record.getId())
                .filter(move -> !move.getIsAutomatic() || record.getRelocation() != DatabaseRecord.Relocation.NONE)
                .isPresent()) {
            throw Kind.CONFLICT.error(
                    "the database is moving to another group, and nothing was deleted: try again when the move has ended");
        }
    }

    private static ControlException unfinishedDeletion(String reason) {
        return Kind.UNKNOWN.error(
                "the database no longer accepts clients, and the cluster will delete its data as soon as it can: "
                        + reason);
    }

    /**
     * Turns a configured database into a managed one, with the data, id, name, settings and tokens that it has on this
     * node. Returns its record once that is safe from the loss of a region, also if it had been adopted for this owner
     * before.
     *
     * @param isDryRun whether only to check, and to return the record that would be written
     */
    public DatabaseRecord adopt(String name, String owner, boolean isDryRun) {
        groups.requireLevel(groups.metadataGroup());
        store.sync();
        Database database = configured.all().stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow(() -> Kind.NOT_FOUND.error("this node's configuration has no such database"));
        int id = database.id();
        DatabaseRecord record = describe(database).toBuilder()
                .setOwner(owner)
                .setRevision(RecordRules.FIRST_ACTIVE_REVISION)
                .setCreatedMillis(clock.wallMillis())
                .build();
        RecordRules.check(record);
        RecordRules.checkLevels(record, groups);
        List<String> serving = copies.servingGroups(record);
        serving.forEach(groups::requireLevel);
        // The metadata group may have lost an earlier adoption, and a rotation or deletion after it.
        GroupRecords.Responses responses = copies.inspect(id, serving, new HashMap<>());
        if (!responses.isComplete()) {
            throw Kind.UNAVAILABLE.error(responses.reason());
        }
        repairs.learn(id, responses);
        if (isDryRun) {
            return writeAdopted(store.newBatch(), record);
        }
        RecordStore.Revoked<DatabaseRecord> adopted = store.beginRevocation(batch -> writeAdopted(batch, record));
        var _ = copies.open(adopted.result(), serving, new HashMap<>());
        // The operator may now remove the entry from the files, and the record is then the only definition.
        adopted.revocation().confirm();
        return adopted.result();
    }

    private DatabaseRecord writeAdopted(RecordBatch batch, DatabaseRecord record) {
        Optional<DatabaseRecord> earlier = DatabaseRecords.read(batch, record.getId());
        if (records.isDeleted(record.getId())) {
            throw Kind.CONFLICT.error(
                    "database " + record.getName() + " has been deleted: remove it from the configuration");
        }
        if (earlier.isEmpty()) {
            DatabaseRecords.write(batch, record, clock);
        } else if (!earlier.get().getOwner().equals(record.getOwner())) {
            throw Kind.CONFLICT.error("database " + record.getName() + " is already managed, and belongs to "
                    + earlier.get().getOwner()
                    + "; an operator can change that with 'meridian database update --owner'");
        }
        return earlier.orElse(record);
    }
}
