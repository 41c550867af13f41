// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.engine.CommandException;
import io.meridian.proto.DatabaseRecord;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A caller's access to one database's data, as one of that database's users. Thread-safe; nothing here blocks. */
public final class DataGrant {
    private final DatabaseRecord record;
    private final Access access;
    private final ClientOrigin origin;
    private final String actor;
    private final BooleanSupplier isCallerValid;
    private final Credentials credentials;

    DataGrant(
            DatabaseRecord record,
            Access access,
            ClientOrigin origin,
            String actor,
            BooleanSupplier isCallerValid,
            Credentials credentials) {
        this.record = record;
        this.access = access;
        this.origin = origin;
        this.actor = actor;
        this.isCallerValid = isCallerValid;
        this.credentials = credentials;
    }

    public DatabaseRecord record() {
        return record;
    }

    /** The access when the request arrived. */
    public Access access() {
        return access;
    }

    public ClientOrigin origin() {
        return origin;
    }

    /** The account or operator that acts as the user; empty for the user's own token. */
    public String actor() {
        return actor;
    }

    /** Whether the caller's key is still valid, and still opens the database. This ignores the database's user. */
    public boolean isCallerValid() {
        return isCallerValid.getAsBoolean();
    }

    /**
     * The access as it is now. Empty if the key was revoked, the token rotated, the database deleted or the address
     * excluded, or if this node can no longer tell.
     */
    public Optional<Access> current() {
        if (!isCallerValid()) {
            return Optional.empty();
        }
        try {
            return (access.isCurrent() ? Optional.of(access) : credentials.reopened(access))
                    .filter(now -> origin.refusal(
                                    now.database(), now.definition().access())
                            .isEmpty());
        } catch (CommandException _) {
            return Optional.empty();
        }
    }
}
