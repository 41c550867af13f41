// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.proto.DatabaseRecord;

/** The admin operation that adopts a configured database; see docs/databases.md. */
public record AdoptOperation(ManagedDatabases databases) implements Operation {
    public void addTo(OperationRegistry operations) {
        operations.add("adopt-database", Operation.Role.ADMIN, this);
    }

    @Override
    public Outcome execute(Request request) {
        try {
            DatabaseRecord record =
                    databases.adopt(request.required("name"), request.required("owner"), request.isDryRun());
            String message = request.isDryRun()
                    ? "database " + record.getName() + " would be adopted with this node's settings and tokens"
                    : "database " + record.getName()
                            + " is managed: its entry in the configuration no longer applies, and may be removed";
            Table table = new Table("database", "id", "uuid", "owner");
            table.add(record.getName(), record.getId(), record.getUuid(), record.getOwner());
            return Outcome.done(message).with(table);
        } catch (ControlException failed) {
            return failed.kind() == Kind.UNKNOWN
                    ? new Outcome(Outcome.State.INCOMPLETE, failed.getMessage() + ". It is safe to repeat the command")
                    : Outcome.refused(failed.getMessage());
        }
    }
}
