// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.UserRecord;
import java.util.function.Consumer;

/** Builds databases in group us/0 as if they had been created at run time. */
public final class CreatedDatabases {
    /** The lowest id of a created database. */
    public static final int FIRST_ID = 65_537;

    private CreatedDatabases() {}

    public static String nameOf(int id) {
        return "db-" + id;
    }

    /** The token of user "default" after this many rotations. */
    public static String token(int id, int generation) {
        return "mdb_" + id + "_" + Integer.toString(generation).repeat(43);
    }

    /** The token of user "default_ro". */
    public static String readOnlyToken(int id) {
        return "mdb_" + id + "_" + "r".repeat(43);
    }

    public static Database of(int id) {
        return of(id, _ -> {});
    }

    public static Database of(int id, Consumer<DatabaseRecord.Builder> change) {
        DatabaseRecord.Builder record = DatabaseRecord.newBuilder()
                .setId(id)
                .setUuid("uuid-" + id)
                .setName(nameOf(id))
                .setRevision(1)
                .setState(DatabaseRecord.State.ACTIVE)
                .setFirstGroup("us/0")
                .setRespConsistency("session")
                .setRestConsistency("eventual")
                .addUsers(user("default", token(id, 0)))
                .addUsers(user("default_ro", readOnlyToken(id)).setReadOnly(true));
        change.accept(record);
        return Database.of(record.build());
    }

    /** The database after one rotation of its default user's token. */
    public static Database rotated(int id) {
        return of(id, record -> record.setUsers(0, user("default", token(id, 1))));
    }

    private static UserRecord.Builder user(String name, String token) {
        return UserRecord.newBuilder()
                .setName(name)
                .setTokenSha256(AccessToken.of(token).sha256());
    }
}
