// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import io.meridian.engine.Bytes;
import io.meridian.engine.command.Permissions;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.Provenance;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.User;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.KafkaCredentialRecord;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a credential grants: access to one database as one user.
 *
 * @param databaseId the database's id in log entries; never reused
 * @param permissions the commands, keys and channels that the user may use
 * @param rights the encoded permissions that are attached to a script; empty if everything is allowed
 * @param isProvisional whether this node has not caught up yet, so the user comes from the configuration and will
 *     be looked up again
 * @param isUnverified whether the users were also unknown when the client authenticated; its password is checked
 *     again once they are known
 * @param born distinguishes successive users of the same name, see {@link io.meridian.engine.acl.AclUser}
 * @param usersVersion the replicated version of the users, see {@link io.meridian.engine.acl.AclUsers#version}
 * @param digest the digest of the password that was used; empty if there was none
 * @param version the version of the database's users and settings at the time of the lookup
 * @param level the user's own consistency level, which overrides the database's defaults
 * @param definition the database's settings at the time of the lookup
 * @param isReadOnlyKey whether a read-only API key acts as the user, which limits {@code permissions}
 */
public record Access(
        String user,
        int databaseId,
        Permissions permissions,
        Bytes rights,
        boolean isProvisional,
        boolean isUnverified,
        long born,
        long usersVersion,
        String digest,
        Version version,
        Optional<Consistency> level,
        Database definition,
        boolean isReadOnlyKey) {
    /**
     * A version of one database's users and settings.
     *
     * @param latest rises with each change; negative once the node no longer follows the changes
     */
    public record Version(AtomicLong latest, long seen) {}

    /** Whether neither the database nor its users have changed since the lookup; cheap enough for every command. */
    public boolean isCurrent() {
        return version.seen >= 0 && version.latest.get() == version.seen;
    }

    /** Whether this is a created database's read-only token. Anybody may have it. */
    public boolean isPublic() {
        return definition.isCreated() && user.equals(User.READER) && !isReadOnlyKey;
    }

    /** Whether notifications and tracking must not show this client the names of keys. */
    public boolean hidesKeyNames() {
        return isPublic() && permissions.hideKeyNamesIn(databaseId());
    }

    /** This access for a read-only API key, which has other permissions than its user. */
    public Access forReadOnlyKey(Permissions limited) {
        return new Access(
                user,
                databaseId,
                limited,
                rights,
                isProvisional,
                isUnverified,
                born,
                usersVersion,
                digest,
                version,
                level,
                definition,
                true);
    }

    /**
     * See {@link Provenance#tokenGeneration}. Users that ACL SETUSER has created have none. A configured database's
     * tokens have generation 0, because it may have been adopted.
     */
    public long tokenGeneration() {
        return definition.hasUser(user) ? definition.tokenGeneration() : Provenance.NONE;
    }

    /**
     * The user as its group checks it.
     *
     * @param needsPassword see {@link Caller#needsPassword}
     */
    public Caller caller(boolean needsPassword) {
        DatabaseRecord record = definition.record().orElse(DatabaseRecord.getDefaultInstance());
        for (KafkaCredentialRecord credential : definition.kafkaCredentials()) {
            if (credential.getUser().equals(user)) {
                return Caller.ofCredential(Bytes.of(user), record.getCredentialGeneration());
            }
        }
        return Caller.of(Bytes.of(user), born, rights, digest, needsPassword)
                .at(usersVersion, record.getPolicyGeneration());
    }

    /** The database's name. */
    public String database() {
        return definition.name();
    }

    /** The database's default level for RESP. */
    public Consistency respLevel() {
        return definition.resp();
    }

    /** The database's default level for REST. */
    public Consistency restLevel() {
        return definition.rest();
    }

    /** The consistency level of a new session on the given frontend. */
    public Consistency levelFor(Frontend frontend) {
        return level.orElse(frontend.defaultLevel(this));
    }
}
