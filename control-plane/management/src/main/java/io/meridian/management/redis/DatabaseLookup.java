// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.identity.Principal;
import io.meridian.proto.DatabaseRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the databases that a caller may see. Another owner's database looks like one that does not exist. */
public final class DatabaseLookup {
    private static final Pattern UUID_TEXT = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private final ManagedDatabases databases;

    public DatabaseLookup(ManagedDatabases databases) {
        this.databases = databases;
    }

    /** Whether a record only describes a database of the configuration files. No account sees those. */
    public static boolean isConfigured(DatabaseRecord record) {
        return record.getRevision() == 0;
    }

    /** An active database, by its UUID. It may be a {@linkplain #isConfigured configured} one. */
    public DatabaseRecord require(ApiCall call, String id) {
        return find(call.principal(), id)
                .orElseThrow(() -> UUID_TEXT.matcher(id).matches()
                        ? call.missing("database")
                        : ApiErrors.notFound("there is no such database: use its 'database_id', not its name"));
    }

    /** Like {@link #require}; it works on any thread. */
    Optional<DatabaseRecord> find(Principal caller, String id) {
        return databases.find(id).filter(record -> isVisible(record, caller));
    }

    /** Like {@link #require}, for a database that is to be changed, which a configured one cannot be. */
    public DatabaseRecord requireManaged(ApiCall call, String id) {
        DatabaseRecord record = require(call, id);
        if (isConfigured(record)) {
            throw ManagedDatabases.notAdopted(record.getName());
        }
        return record;
    }

    /** The configured databases first, then the others from the oldest. */
    public List<DatabaseRecord> visibleTo(ApiCall call) {
        Principal caller = call.principal();
        if (caller.token().isPresent()) {
            return find(caller, caller.token().get().databaseId()).stream().toList();
        }
        Stream<DatabaseRecord> candidates = caller.isOperator()
                ? databases.records().all()
                : databases.records().ownedBy(caller.owner());
        Stream<DatabaseRecord> managed = candidates
                .filter(record -> isVisible(record, caller))
                .sorted(Comparator.comparingLong(DatabaseRecord::getCreatedMillis));
        return Stream.concat(configured(call), managed).toList();
    }

    Stream<DatabaseRecord> configured(ApiCall call) {
        return call.principal().isOperator() ? databases.listConfigured().stream() : Stream.empty();
    }

    private static boolean isVisible(DatabaseRecord record, Principal caller) {
        return record.getState() == DatabaseRecord.State.ACTIVE && caller.sees(record);
    }
}
