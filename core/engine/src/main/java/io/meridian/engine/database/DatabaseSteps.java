// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.Bytes;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.notify.Effects;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated steps by which a group opens and drops managed databases (ADR 0076). Each can be repeated, and none
 * brings back a dropped database. Used under the group's exclusive lock.
 */
public final class DatabaseSteps {
    private final RecordTable records;
    private final OpenDatabases databases;
    private final Effects effects;
    private final Contents contents;

    /** What the group holds of its databases, besides the copies of their records. */
    public interface Contents {
        /** Whether all of a database's keys have moved away, and none is arriving or retained. */
        boolean hasLeft(int database);

        /** Forgets what ACL commands have changed about some users. */
        void resetUsers(int database, List<Bytes> names);

        /** The copy of a database's users; null in its main group, which has the original. */
        @Nullable
        AclUsers copyOfUsers(int database);

        void replaceUsers(int database, AclUsers users);

        /** Whether a database has never stored anything here, had no requests counted, and never moved. */
        boolean isUnused(int database);

        /** Frees a database's keys and all its other state. */
        void free(int database);
    }

    public DatabaseSteps(RecordTable records, OpenDatabases databases, Effects effects, Contents contents) {
        this.records = records;
        this.databases = databases;
        this.effects = effects;
        this.contents = contents;
    }

    /** See {@link RecordTable#apply}. */
    public boolean changeRecords(List<RecordTable.Step> steps, boolean mayExceedLimit) {
        boolean isApplied = records.apply(steps, mayExceedLimit);
        if (isApplied) {
            effects.catalogChanged(OpenDatabases.SYSTEM_ID, RecordTable.CHANGED);
        }
        return isApplied;
    }

    /**
     * Opens a database, or updates the copy of its record. Does nothing if the group has dropped the database, has a
     * later copy, or has given all of its keys away.
     */
    public void open(int database, DatabaseCopy copy) {
        DatabaseCopy old = databases.find(database);
        if (contents.hasLeft(database) || databases.isDropped(database) || (old != null && !copy.supersedes(old))) {
            return;
        }
        put(database, copy);
        if (copy.tokenGeneration() > (old == null ? 0 : old.tokenGeneration())) {
            contents.resetUsers(database, copy.users());
        }
    }

    /**
     * Stores the copy that a move brings.
     *
     * @param bringsUsers whether the database's ACL changes have just arrived with it
     */
    public void receive(int database, DatabaseCopy copy, boolean bringsUsers) {
        DatabaseCopy own = databases.find(database);
        if (own == null || copy.supersedes(own)) {
            put(database, copy);
        } else if (bringsUsers && own.tokenGeneration() > copy.tokenGeneration()) {
            // A rotation has overtaken the batch.
            contents.resetUsers(database, own.users());
        }
    }

    /**
     * Stores a copy of the main group's users in another group of the database, if it is later than the stored one.
     *
     * @return the version of a different copy that the group keeps instead; 0 if there is none
     */
    public long copyUsers(int database, AclUsers users) {
        AclUsers own = contents.copyOfUsers(database);
        if (own == null || contents.hasLeft(database) || databases.isDropped(database)) {
            return 0;
        }
        if (users.version() > own.version()) {
            contents.replaceUsers(database, users);
            return 0;
        }
        return own.encoded().equals(users.encoded()) ? 0 : own.version();
    }

    private void put(int database, DatabaseCopy copy) {
        databases.put(database, copy);
        effects.catalogChanged(OpenDatabases.SYSTEM_ID, OpenDatabases.CHANGED);
    }

    /** Drops a database if it is open here and no client has used it. */
    public void dropIfUnused(int database) {
        if (databases.find(database) != null && contents.isUnused(database)) {
            drop(database);
        }
    }

    /** Frees a database's keys and all its other state. The group then refuses its id for good. */
    public void drop(int database) {
        contents.free(database);
        databases.drop(database);
        effects.catalogChanged(OpenDatabases.SYSTEM_ID, OpenDatabases.CHANGED);
    }
}
