// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Lookups;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.Principal;
import io.meridian.metadata.Database;
import io.meridian.metadata.User;
import io.meridian.proto.DatabaseRecord;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.time.NodeClock;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides as which of a database's users a caller acts: a database's token as its own, a read-only key as the read-only
 * user (see {@link Credentials#forReadOnlyKey}), and any other caller as the standard user. For endpoints
 * with {@link Permission#USE_DATA}.
 */
public final class DataAccess {
    private final NodeClock clock;
    private final DatabaseLookup lookup;
    private final Credentials credentials;

    public DataAccess(DatabaseLookup lookup, Credentials credentials, NodeClock clock) {
        this.clock = clock;
        this.lookup = lookup;
        this.credentials = credentials;
    }

    /** Opens a database by its UUID. It may block, and throws an HttpException to refuse. */
    public DataGrant open(ApiCall call, String id) {
        return open(call, id, _ -> User.READER);
    }

    /** Like {@link #open(ApiCall, String)}, but a read-only key acts as the user that may read the queue. */
    DataGrant openQueue(ApiCall call, String id) {
        return open(call, id, QueueUsers::readerOf);
    }

    /** @param usualReader names the user as which a read-only key acts, if the database has it */
    private DataGrant open(ApiCall call, String id, Function<DatabaseRecord, String> usualReader) {
        Principal caller = call.principal();
        DatabaseRecord record = lookup.find(caller, id).orElseGet(() -> {
            call.refreshRecords();
            return lookup.require(call, id);
        });
        // A key is not a bearer token of the database, so a requirement to sign does not apply to it.
        ClientOrigin origin = ClientOrigin.at(call.request().peer().remote())
                .withUnsigned(caller.token().isPresent());
        Access access = caller.token()
                .map(Principal.Token::access)
                .orElseGet(() -> accessOf(call, record, usualReader.apply(record)));
        if (origin.refusal(access.database(), access.definition().access()).isPresent()) {
            throw ApiErrors.forbidden("the database's allow-list does not include your address, "
                    + call.request().peer().remote().getHostString() + ": add it to 'allowed_ips'");
        }
        String actor = caller.token().isPresent() ? "" : caller.actor();
        return new DataGrant(record, access, origin, actor, () -> mayUse(call, id), credentials);
    }

    /**
     * Adds a change of a database's data to its owner's audit log. That keeps only its latest entries, so a database's
     * token must not be able to push others out.
     */
    public static void audit(ApiCall call, DataGrant grant, AuditAction action, String detail) {
        if (call.principal().token().isEmpty()) {
            String owner = grant.record().getOwner();
            call.auditWithoutStalling(
                    owner.isEmpty() ? Owners.OPERATORS : owner,
                    action,
                    grant.record().getUuid(),
                    detail);
        }
    }

    private boolean mayUse(ApiCall call, String id) {
        return call.currentPrincipal()
                .filter(now -> now.refusal(Permission.USE_DATA).isEmpty())
                .flatMap(now -> lookup.find(now, id))
                .isPresent();
    }

    private Access accessOf(ApiCall call, DatabaseRecord record, String usualReader) {
        Database database = credentials
                .catalog()
                .find(record.getId())
                .or(() -> {
                    call.refreshRecords();
                    return credentials.catalog().find(record.getId());
                })
                .orElseThrow(() -> ApiErrors.unavailable("this node does not serve the database"));
        String user = call.principal().isReadOnly()
                ? userOf(database, true, usualReader)
                        .orElseThrow(() ->
                                ApiErrors.forbidden("the key is read-only, and the database has no read-only user"))
                : standardUserOf(database);
        return Lookups.await(() -> credentials.openAs(database.id(), user), clock)
                .map(access -> call.principal().isReadOnly() ? credentials.forReadOnlyKey(access) : access)
                .orElseThrow(() -> ApiErrors.forbidden("ACL commands have disabled the database's user '" + user
                        + "': enable it again, or reset the database's tokens"));
    }

    /** A configured database may name its users freely, or be open to clients without any. */
    private String standardUserOf(Database database) {
        boolean isOpen = credentials
                .catalog()
                .anonymous()
                .filter(open -> open.id() == database.id())
                .isPresent();
        return userOf(database, false, User.DEFAULT)
                .or(() -> isOpen ? Optional.empty() : userOf(database, true, User.READER))
                .orElse(User.DEFAULT);
    }

    /** The user with the usual name, or else the first of this kind. */
    private static Optional<String> userOf(Database database, boolean isReadOnly, String usual) {
        return database.users().stream()
                .filter(user -> user.isReadOnly() == isReadOnly)
                .map(User::name)
                .min(Comparator.comparing(name -> !name.equals(usual)));
    }
}
