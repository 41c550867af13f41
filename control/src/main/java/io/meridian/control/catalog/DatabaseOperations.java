// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.control.records.RecordStore;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import java.util.Locale;
import java.util.stream.Stream;

/** The admin operations that list managed databases and adopt configured ones; see docs/databases.md. */
public final class DatabaseOperations {
    private final RecordStore store;
    private final ManagedDatabases databases;

    public DatabaseOperations(RecordStore store, ManagedDatabases databases) {
        this.store = store;
        this.databases = databases;
    }

    public void addTo(OperationRegistry operations) {
        operations.add("list-databases", Operation.Role.READ, _ -> list());
        operations.add("adopt-database", Operation.Role.ADMIN, this::adopt);
    }

    private Outcome list() {
        boolean isCurrent = store.trySync();
        return Outcome.done(isCurrent ? "" : "the metadata group does not answer: this node may lack recent changes")
                .with(table(Stream.concat(
                        databases.listConfigured().stream(), databases.records().all())));
    }

    private static Table table(Stream<DatabaseRecord> records) {
        Table table = new Table("database", "id", "origin", "state", "home", "uuid", "owner", "label");
        records.forEach(record -> table.add(
                record.getName(),
                record.getId(),
                originOf(record),
                record.getState().name().toLowerCase(Locale.ROOT),
                record.getPlacement().getHome(),
                record.getUuid(),
                record.getOwner(),
                record.getLabel()));
        return table;
    }

    private static String originOf(DatabaseRecord record) {
        if (record.getId() > Database.CONFIGURED_ID_MAX) {
            return "created";
        }
        return record.getRevision() == 0 ? "configured" : "adopted";
    }

    private Outcome adopt(Operation.Request request) {
        try {
            DatabaseRecord record =
                    databases.adopt(request.required("name"), request.required("owner"), request.isDryRun());
            String message = request.isDryRun()
                    ? "database " + record.getName() + " would be adopted with this node's settings and tokens"
                    : "database " + record.getName()
                            + " is managed: its entry in the configuration no longer applies, and may be removed";
            return Outcome.done(message).with(table(Stream.of(record)));
        } catch (ControlException failed) {
            return failed.kind() == Kind.UNKNOWN
                    ? new Outcome(Outcome.State.INCOMPLETE, failed.getMessage() + ". It is safe to repeat the command")
                    : Outcome.refused(failed.getMessage());
        }
    }
}
