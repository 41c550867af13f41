// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.account;

import io.meridian.management.api.ApiCall;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditTrail;
import io.meridian.management.identity.Accounts;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.Principal;
import io.meridian.management.json.Doc;
import io.meridian.proto.AccountRecord;
import io.meridian.proto.AuditEntryRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Describes the caller, and shows its audit log. Changes, refused changes and wrong keys also go to the audit log of
 * the node that answered.
 */
public final class AccountEndpoints {
    private static final int AUDIT_ENTRIES_MAX = 1_000;

    private final Accounts accounts;
    private final AuditTrail trail;

    record Caller(
            String name,

            @Doc("The account's e-mail address, or else its name.")
            String email,

            boolean operator,
            boolean readOnly,

            @Doc("The owner whose databases the key opens; empty for a database's token.")
            String customerId,

            @Nullable String teamId,

            @Doc("The caller's role in that team.") @Nullable
            String role,

            @Doc("For a database's token: the only database that it opens. 'name' is then its user.") @Nullable
            String databaseId,

            @Doc("For a session: the role, admin or read, that it has with the suffix '.operator'.") @Nullable
            String operatorRole) {}

    record AuditEntry(
            String logId,
            String customerId,
            String actor,
            @Doc("Unix time in seconds.") long timestamp,
            int action,
            String actionString,
            @Doc("The credential that the actor used.") String source,
            @Doc("The id of what was changed.") String entity,
            @Doc("Its name, or what became of it.") String secondaryEntity,
            String readableFormat,
            String ip,

            @Doc("When the entry expires, as Unix time in seconds.")
            long ttl,

            @Doc("Always empty.") String reason) {}

    public AccountEndpoints(Accounts accounts, AuditTrail trail) {
        this.accounts = accounts;
        this.trail = trail;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named("getCaller", "Describes the caller.", Permission.VIEW_CALLER)
                        .at(HttpMethod.GET, "/v2/account")
                        .allowsDatabaseTokens()
                        .returns(Caller.class, this::describe),
                Endpoint.named(
                                "listAuditEntries",
                                "Lists the latest changes of the last 90 days, newest first.",
                                Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, "/v2/auditlogs")
                        .at(HttpMethod.GET, "/auditlogs")
                        .query("owner", "For operators: only this owner's changes.")
                        .query("limit", "The most entries to return; at most " + AUDIT_ENTRIES_MAX + ".")
                        .returnsList(AuditEntry.class, this::auditEntries));
    }

    private Caller describe(ApiCall call) {
        Principal caller = call.principal();
        return new Caller(
                caller.name(),
                caller.kind() == Principal.Kind.ACCOUNT || caller.isSession()
                        ? accounts.displayName(caller.name())
                        : caller.name(),
                caller.isOperator(),
                caller.isReadOnly(),
                caller.token().isPresent() ? "" : caller.owner(),
                caller.team().orElse(null),
                caller.team().isPresent() ? caller.role().word() : null,
                caller.token().map(Principal.Token::databaseId).orElse(null),
                accounts.stored()
                        .find(caller.name())
                        .map(AccountRecord::getOperatorRole)
                        .filter(role -> caller.isSession() && !role.isEmpty())
                        .orElse(null));
    }

    private List<AuditEntry> auditEntries(ApiCall call) {
        Principal caller = call.principal();
        Optional<String> owner = caller.isOperator() ? call.query("owner") : Optional.of(caller.owner());
        return trail.latest(owner, Math.min(AUDIT_ENTRIES_MAX, call.count("limit", AUDIT_ENTRIES_MAX))).stream()
                .map(this::viewOf)
                .toList();
    }

    /** Replaces a generated name, which means little to a reader, by the account's address. */
    private String readable(String actor) {
        String name = actor.substring(actor.indexOf(' ') + 1);
        return accounts.stored().find(name).isPresent() ? actor.replace(name, accounts.displayName(name)) : actor;
    }

    private AuditEntry viewOf(AuditEntryRecord entry) {
        long seconds = TimeUnit.MILLISECONDS.toSeconds(entry.getTimeMillis());
        return new AuditEntry(
                entry.getId(),
                entry.getOwner(),
                readable(entry.getActor()),
                seconds,
                entry.getAction(),
                entry.getActionName(),
                entry.getSource(),
                entry.getEntity(),
                entry.getDetail(),
                entry.getActionName() + " (" + entry.getDetail() + ") by " + readable(entry.getActor()),
                entry.getAddress(),
                seconds + AuditTrail.RETENTION.toSeconds(),
                "");
    }
}
