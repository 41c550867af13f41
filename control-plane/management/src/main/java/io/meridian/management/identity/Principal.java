// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Operator;
import io.meridian.http.Peer;
import io.meridian.proto.DatabaseRecord;
import io.meridian.router.common.Access;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * An authenticated caller.
 *
 * @param name of the account, the operator or the database's user
 * @param owner whose databases it acts on: see {@link Owners}. For a database's token, that database's owner
 * @param role its role in the team that the key is for; {@code OWNER} for any other key
 * @param source the credential, for audit logs
 * @param token what the credential opens, if it is a database's token
 */
public record Principal(
        Kind kind, String name, String owner, TeamRole role, boolean isReadOnly, String source, Optional<Token> token) {
    static final String SESSION = "SESSION";

    /** Where the caller is defined. */
    public enum Kind {
        ACCOUNT,
        OPERATOR,
        DATABASE_USER,
        /** A client without credentials, named by its IP address. */
        ANONYMOUS
    }

    /**
     * What a database's token opens.
     *
     * @param databaseId the database's UUID
     */
    public record Token(String databaseId, Access access) {}

    /** An account or an operator. */
    Principal(Kind kind, String name, String owner, TeamRole role, boolean isReadOnly, String source) {
        this(kind, name, owner, role, isReadOnly, source, Optional.empty());
    }

    /** A client that has presented no credential. */
    public static Principal anonymous(InetSocketAddress address) {
        return new Principal(Kind.ANONYMOUS, Peer.clientOf(address), "", TeamRole.FINANCE, true, "");
    }

    /** A person who has signed in, and acts on its own databases. */
    public static Principal ofSession(String account) {
        return new Principal(Kind.ACCOUNT, account, account, TeamRole.OWNER, false, SESSION);
    }

    /** An operator of the configuration. */
    public static Principal ofOperator(Operator operator) {
        boolean isReadOnly = operator.role() != Operation.Role.ADMIN;
        return new Principal(
                Kind.OPERATOR, operator.name(), Owners.OPERATORS, TeamRole.OWNER, isReadOnly, "OPERATOR_TOKEN");
    }

    public boolean isSession() {
        return source.equals(SESSION);
    }

    public boolean isOperator() {
        return kind == Kind.OPERATOR;
    }

    /** The team that the key is limited to. */
    public Optional<String> team() {
        return token.isPresent() ? Optional.empty() : Owners.teamOf(owner);
    }

    /** Whether it may see what belongs to an owner. */
    public boolean sees(String other) {
        return isOperator() || (kind == Kind.ACCOUNT && owner.equals(other));
    }

    public boolean sees(DatabaseRecord database) {
        return token.map(own -> own.databaseId().equals(database.getUuid())).orElseGet(() -> sees(database.getOwner()));
    }

    public boolean seesStandardTokens() {
        return token.isEmpty() && !isReadOnly;
    }

    /** An operator without the role {@code admin} may read no data, and so sees no token at all. */
    public boolean seesReadOnlyTokens() {
        return token.isEmpty() && (!isReadOnly || !isOperator());
    }

    /** Why it lacks a permission; empty if it has it. */
    public Optional<String> refusal(Permission permission) {
        if (permission == Permission.VIEW_CLUSTER && !isOperator()) {
            return Optional.of("only an operator may see the cluster");
        }
        if (permission == Permission.MANAGE_CLUSTER && !isOperator()) {
            return Optional.of("only an operator may do this");
        }
        if (isReadOnly && permission.isChange()) {
            // Upstash's MCP server looks for these first three words, and then hides its tools that write.
            return Optional.of("Readonly API key: "
                    + (isOperator() ? "changes require the role 'admin'" : "it cannot change anything"));
        }
        if (permission == Permission.USE_DATA && isOperator() && isReadOnly) {
            return Optional.of("access to a database's data requires the role 'admin'");
        }
        boolean needsDatabases = permission == Permission.VIEW_DATABASES
                || permission == Permission.MANAGE_DATABASES
                || permission == Permission.USE_DATA;
        return needsDatabases && !role.usesDatabases()
                ? Optional.of("the role '" + role.word() + "' has no access to databases")
                : Optional.empty();
    }

    /** The name in audit logs, which tells an account from an operator of the same name. */
    public String actor() {
        if (kind == Kind.ANONYMOUS) {
            return "";
        }
        return token.map(own -> "user " + own.access().database() + "/" + name)
                .orElseGet(() -> (isOperator() ? "operator " : "account ") + name);
    }

    /**
     * The limits on its concurrent requests. An owner's tokens share one, however many databases it creates. Neither
     * one database nor one token, which may be public, can use that up.
     */
    public List<Quota> quotas() {
        if (kind == Kind.ANONYMOUS) {
            return Quota.ofAnonymous(name);
        }
        return token.map(own -> List.of(
                        Quota.ofUser(actor()), Quota.ofDatabasesTokens(own.databaseId()), Quota.ofOwnersTokens(owner)))
                .orElseGet(() -> List.of(Quota.ofAccount(actor())));
    }
}
