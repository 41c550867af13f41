// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.placement.KeyOwnership;
import org.jspecify.annotations.Nullable;

/**
 * A query that runs only if the group's users still allow its {@link Caller} the command. It is for a
 * leader: another replica may be behind the client's node, and lack a new user.
 */
public record CallerCheck(Caller caller, CommandTable commands, Args line, Query query) implements Query {
    /** Wraps a query, unless the caller is null. */
    public static Query around(Query query, @Nullable Caller caller, CommandTable commands, Args line) {
        return caller == null ? query : new CallerCheck(caller, commands, line, query);
    }

    /** The caller in a query that this class, and then perhaps {@link TokenCheck}, has wrapped; otherwise null. */
    public static @Nullable Caller callerIn(Query query) {
        Query inner = query instanceof TokenCheck check ? check.query() : query;
        return inner instanceof CallerCheck check ? check.caller : null;
    }

    @Override
    public Reply on(KeyspaceView keys) {
        if (caller.hasMissedChangeOf(keys.databases().find(keys.database()))) {
            return Errors.ACCESS_CHANGED;
        }
        KeyOwnership partial = keys.partialOwnership();
        boolean isMain = partial == null || partial.isMain();
        AclUsers users = isMain ? keys.users() : keys.copyOfUsers();
        Reply refusal = caller.isSubjectTo(users, isMain) ? caller.refusal(users, commands, line) : null;
        return refusal != null ? refusal : query.on(keys);
    }

    @Override
    public boolean isShort() {
        return query.isShort();
    }
}
