// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.placement.Locations;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.Timeline;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.management.account.Directory;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.OwnerLimits;
import io.meridian.management.identity.OwnerVersions;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Teams;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.PlacementRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Changes databases for a caller. The check of the owner, the owner's limits and the audit entry are part of each
 * change's transaction, so they hold even if another node moves the database or deletes its team meanwhile.
 */
public final class DatabaseChanges {
    /** Further below the limit than this, an owner's creations run in parallel: too few are in flight to exceed it. */
    private static final int PARALLEL_MARGIN = 256;

    /** Stands for a database that has no id yet. */
    private static final DatabaseRecord ANY_CREATED =
            DatabaseRecord.newBuilder().setId(OpenDatabases.SYSTEM_ID + 1).build();

    private final ManagedDatabases databases;
    private final DatabaseLookup lookup;
    private final DatabaseOptions options;
    private final Directory directory;
    private final Locations locations;
    private final DatabaseStates states;
    private final GroupClaims claims;
    private final RegionClaims regionClaims;

    public DatabaseChanges(
            ManagedDatabases databases,
            DatabaseLookup lookup,
            DatabaseOptions options,
            Directory directory,
            Locations locations,
            DatabaseStates states) {
        this.locations = locations;
        this.states = states;
        this.claims = new GroupClaims(
                directory.store(),
                databases.records(),
                locations,
                directory.limits().dedicated());
        this.regionClaims = new RegionClaims(directory, databases.records(), locations);
        this.databases = databases;
        this.lookup = lookup;
        this.options = options;
        this.directory = directory;
    }

    ManagedDatabases.Issued create(ApiCall call, String requestId, Consumer<DatabaseEdit> settings) {
        DatabaseEdit edit = new DatabaseEdit(
                DatabaseRecord.getDefaultInstance(),
                PlacementRecord.getDefaultInstance(),
                states.defaultLimits(ANY_CREATED),
                call.principal(),
                options);
        settings.accept(edit);
        String account = call.principal().name();
        List<String> claimed = new ArrayList<>();
        Consumer<DatabaseRecord> beforeGroup = draft -> {
            locations.requireLevelFor(draft.getPlacement());
            // Checked before the transaction too, because a group may be added for the database first.
            requireRoom(call, draft, true, draft.getPlacement().getDedicated());
            if (draft.getPlacement().getDedicated() && !call.principal().isOperator()) {
                claims.begin(account, draft.getUuid());
                claimed.add(draft.getUuid());
            }
            if (regionClaims.isNeededFor(draft.getPlacement())
                    && !call.principal().isOperator()) {
                directory.store().change(batch -> regionClaims.add(batch, account, draft.getPlacement()));
            }
        };
        try {
            return databases.create(edit.draft(), requestId, beforeGroup, (record, batch) -> {
                admit(call, batch, record, true, record.getPlacement().getDedicated());
                call.audit(batch, record.getOwner(), AuditAction.CREATE_DATABASE, record.getUuid(), record.getLabel());
            });
        } finally {
            claimed.forEach(uuid -> claims.settle(account, uuid));
        }
    }

    DatabaseRecord update(ApiCall call, String id, Consumer<DatabaseEdit> changes) {
        return update(call, id, changes, _ -> {});
    }

    /** @param check runs in the transaction, and may throw to refuse */
    DatabaseRecord update(ApiCall call, String id, Consumer<DatabaseEdit> changes, Consumer<RecordBatch> check) {
        AtomicReference<Consumer<RecordBatch>> rest = new AtomicReference<>(_ -> {});
        AtomicBoolean mayRevoke = new AtomicBoolean();
        Timeline seen = directory.store().timeline();
        DatabaseRecord updated = databases.update(
                lookup.requireManaged(call, id).getUuid(),
                before -> {
                    requireOwner(call, before);
                    DatabaseEdit edit = new DatabaseEdit(
                            before,
                            Placements.promised(before, locations.of(before)),
                            states.defaultLimits(before),
                            call.principal(),
                            options);
                    changes.accept(edit);
                    mayRevoke.set(edit.mayRevoke());
                    DatabaseRecord after = edit.result(locations);
                    rest.set(check.andThen(batch -> completeUpdate(call, batch, before, after, edit.summary())));
                    return after;
                },
                batch -> rest.get().accept(batch));
        if (mayRevoke.get()) {
            directory.store().confirm(seen);
            databases.confirmExclusions(updated);
        }
        return updated;
    }

    private void completeUpdate(
            ApiCall call, RecordBatch batch, DatabaseRecord before, DatabaseRecord after, String summary) {
        if (after.equals(before)) {
            return;
        }
        boolean isMove = !after.getOwner().equals(before.getOwner());
        boolean addsDedicated = after.getPlacement().getDedicated()
                && (isMove || !before.getPlacement().getDedicated());
        if (isMove || addsDedicated) {
            admit(call, batch, after, isMove, addsDedicated);
        }
        if (after.getPlacement().getDedicated()
                && !before.getPlacement().getDedicated()
                && !call.principal().isOperator()) {
            claims.add(batch, call.principal().name(), after.getUuid());
        }
        boolean isRelocated = after.getRelocation() != DatabaseRecord.Relocation.NONE
                && (after.getRelocation() != before.getRelocation()
                        || !after.getPlacement().equals(before.getPlacement()));
        if (isRelocated
                && regionClaims.isNeededFor(after.getPlacement())
                && !call.principal().isOperator()) {
            regionClaims.add(batch, call.principal().name(), after.getPlacement());
        }
        AuditAction action = isMove ? AuditAction.MOVE_DATABASE : AuditAction.UPDATE_DATABASE;
        String detail = after.getLabel() + ": " + summary;
        Stream.of(before.getOwner(), after.getOwner())
                .distinct()
                .forEach(owner -> call.audit(batch, owner, action, after.getUuid(), detail));
    }

    ManagedDatabases.Issued rotateTokens(ApiCall call, String id) {
        return rotateTokens(call, id, _ -> {});
    }

    /** @param onIssue gets the new tokens before it is known whether they take effect */
    ManagedDatabases.Issued rotateTokens(ApiCall call, String id, Consumer<ManagedDatabases.Issued> onIssue) {
        return databases.rotateTokens(lookup.requireManaged(call, id).getUuid(), (issued, batch) -> {
            DatabaseRecord record = issued.record();
            requireOwner(call, record);
            // The old tokens may no longer work, and a node without a token key cannot show these again.
            issued.tokens().standard().ifPresent(token -> call.unknownOutcomeField("rest_token", token));
            issued.tokens().readOnly().ifPresent(token -> call.unknownOutcomeField("read_only_rest_token", token));
            Optional.ofNullable(DatabaseViews.furtherTokens(record, issued.tokens(), call.principal()))
                    .ifPresent(further -> call.unknownOutcomeField("user_tokens", further));
            onIssue.accept(issued);
            call.audit(batch, record.getOwner(), AuditAction.RESET_PASSWORD, record.getUuid(), record.getLabel());
        });
    }

    void delete(ApiCall call, String id) {
        // A 404 confirms a deletion. Another owner's database must get the same answer as an unknown one.
        if (databases
                        .records()
                        .find(id)
                        .filter(record -> call.principal().sees(record.getOwner()))
                        .isEmpty()
                && lookup.configured(call).noneMatch(record -> record.getUuid().equals(id))) {
            databases.requireAllRecords();
        }

        // A request that is repeated after an unknown outcome finishes the deletion.
        boolean isBegun = databases
                .records()
                .find(id)
                .filter(record -> record.getState() == DatabaseRecord.State.DELETING
                        && call.principal().sees(record.getOwner()))
                .isPresent();
        databases.delete(isBegun ? id : lookup.requireManaged(call, id).getUuid(), (record, batch) -> {
            requireOwner(call, record);
            call.audit(batch, record.getOwner(), AuditAction.DELETE_DATABASE, record.getUuid(), record.getLabel());
        });
    }

    private static void requireOwner(ApiCall call, DatabaseRecord record) {
        if (!call.principal().sees(record.getOwner())) {
            throw call.missing("database");
        }
    }

    /** The owner that a request names: only an operator may name another than the caller's. */
    String resolveOwner(ApiCall call, String named) {
        if (named.equals(call.principal().owner())) {
            return named;
        }
        if (!call.principal().isOperator()) {
            throw ApiErrors.forbidden("only an operator may set 'owner'");
        }
        return Owners.teamOf(named)
                .map(team -> directory.membership(call, team).owner())
                .orElseGet(() -> directory.account(named).name());
    }

    /** Makes a transaction that gives an owner a database, or a dedicated group, depend on the owner and its limits. */
    private void admit(ApiCall call, RecordBatch batch, DatabaseRecord record, boolean addsOne, boolean addsDedicated) {
        String owner = record.getOwner();
        if (Owners.teamOf(owner)
                .filter(team -> Teams.read(batch, team).isEmpty())
                .isPresent()) {
            throw call.missing("team");
        }
        boolean isNearLimit = addsDedicated
                || othersOf(record).count() + PARALLEL_MARGIN
                        >= directory.limits().databases();
        if (isNearLimit && !call.principal().isOperator()) {
            directory.versions().freeze(batch, owner);
            requireRoom(call, record, addsOne, addsDedicated);
        }
        OwnerVersions.add(batch, owner);
    }

    private void requireRoom(ApiCall call, DatabaseRecord record, boolean addsOne, boolean addsDedicated) {
        if (call.principal().isOperator()) {
            return;
        }
        OwnerLimits limits = directory.limits();
        if (addsOne) {
            Directory.requireRoom(othersOf(record).count(), limits.databases(), "databases", "databases");
        }
        if (addsDedicated) {
            long dedicated = othersOf(record)
                    .filter(other -> other.getPlacement().getDedicated())
                    .count();
            Directory.requireRoom(dedicated, limits.dedicated(), "dedicated databases", "dedicated");
        }
    }

    /** The owner's other databases. One with the same label is this one, or makes the catalog refuse the change. */
    private Stream<DatabaseRecord> othersOf(DatabaseRecord record) {
        return databases
                .records()
                .ownedBy(record.getOwner())
                .filter(other -> other.getState() != DatabaseRecord.State.DELETING
                        && !other.getLabel().equals(record.getLabel()));
    }
}
