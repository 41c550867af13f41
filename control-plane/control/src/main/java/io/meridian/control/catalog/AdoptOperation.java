// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.proto.DatabaseRecord;
import java.util.function.UnaryOperator;

/**
 * The admin operation that adopts a configured database; see docs/guides/databases.md.
 *
 * @param owners yields the exact name of an owner; throws {@link ControlException} if there is no such owner
 */
public record AdoptOperation(ManagedDatabases databases, UnaryOperator<String> owners) implements Operation {
    /** The parameter that accepts an owner which this node does not know. */
    public static final String UNKNOWN_OWNER = "allow-unknown-owner";

    public void addTo(OperationRegistry operations) {
        operations.add("adopt-database", Operation.Role.ADMIN, this);
    }

    @Override
    public Outcome execute(Request request) {
        try {
            String name = request.required("name");
            DatabaseRecord record = databases.adopt(name, ownerOf(request), request.isDryRun());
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

    private String ownerOf(Request request) {
        String named = request.required("owner");
        try {
            return owners.apply(named);
        } catch (ControlException failed) {
            if (failed.kind() != Kind.NOT_FOUND) {
                throw failed;
            }
            if (request.has(UNKNOWN_OWNER)) {
                return named;
            }
            throw Kind.NOT_FOUND.error(failed.getMessage() + ". To use that name regardless, add --" + UNKNOWN_OWNER);
        }
    }
}
