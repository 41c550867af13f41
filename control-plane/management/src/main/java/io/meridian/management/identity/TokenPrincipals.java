// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.engine.Bytes;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.queue.common.QueueToken;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.Access;
import java.util.Optional;
import java.util.function.Function;

/** Finds the caller that a database's token stands for. It accepts what the REST port accepts, and never blocks. */
public final class TokenPrincipals {
    private final Credentials credentials;
    private final ManagedDatabases databases;
    private final Function<Database, String> queueUserIds;

    public TokenPrincipals(
            Credentials credentials, ManagedDatabases databases, Function<Database, String> queueUserIds) {
        this.queueUserIds = queueUserIds;
        this.credentials = credentials;
        this.databases = databases;
    }

    /** Throws CommandException if this node cannot decide yet. It does not check where the client is. */
    public Optional<Principal> find(String token) {
        Optional<String> userId = QueueToken.parse(token).map(QueueToken::userId);
        return credentials
                .open(Bytes.of(QueueToken.unwrap(token)))
                .filter(access -> userId.isEmpty() || userId.get().equals(queueUserIds.apply(access.definition())))
                .map(this::principalOf);
    }

    private Principal principalOf(Access access) {
        Database database = access.definition();
        return new Principal(
                Principal.Kind.DATABASE_USER,
                access.user(),
                database.record().map(DatabaseRecord::getOwner).orElse(Owners.OPERATORS),
                TeamRole.DEV,
                database.users().stream().anyMatch(user -> user.name().equals(access.user()) && user.isReadOnly()),
                "DATABASE_TOKEN",
                Optional.of(new Principal.Token(databases.uuidOf(database), access)));
    }
}
