// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.control.operation.Operator;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.AccountRecord;
import io.meridian.proto.ApiKeyRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the caller that a credential stands for. It never blocks, and is as current as the node's copy of the records.
 *
 * <p>Only named operators count. Unlike the admin port, this accepts neither the peer secret nor, in a cluster without
 * any secret, everyone.
 */
public final class Principals {
    private final Accounts accounts;
    private final Map<AccessToken, Operator> operators = new HashMap<>();
    private final ApiKeys keys;
    private final Teams teams;
    private final Sessions sessions;

    public Principals(Accounts accounts, List<Operator> operators, ApiKeys keys, Teams teams, Sessions sessions) {
        this.sessions = sessions;
        this.accounts = accounts;
        this.keys = keys;
        this.teams = teams;
        operators.forEach(operator -> this.operators.put(operator.token(), operator));
    }

    public Optional<Principal> find(Credential credential) {
        return findGenerated(credential)
                .or(() -> findSession(credential))
                .or(() -> findAccount(credential))
                .or(() -> findOperator(credential));
    }

    private Optional<Principal> findSession(Credential credential) {
        return sessions.find(credential.secret())
                .flatMap(session -> accounts.stored().find(session.getAccount()))
                .filter(account -> !account.getDisabled() && isNamed(Account.of(account), credential))
                .flatMap(account -> credential.scope().isEmpty()
                        ? Optional.of(Principal.ofSession(account.getName()))
                        : inScope(account, credential.scope().get()));
    }

    private Optional<Principal> inScope(AccountRecord account, String scope) {
        String name = account.getName();
        if (!scope.equals(Sessions.OPERATOR_SCOPE)) {
            return teams.find(scope)
                    .flatMap(team -> Teams.roleOf(team, name))
                    .map(role -> new Principal(
                            Principal.Kind.ACCOUNT, name, Owners.ofTeam(scope), role, false, Principal.SESSION));
        }
        return Optional.of(account.getOperatorRole())
                .filter(role -> !role.isEmpty())
                .map(role -> new Principal(
                        Principal.Kind.OPERATOR,
                        name,
                        Owners.OPERATORS,
                        TeamRole.OWNER,
                        !role.equals("admin"),
                        Principal.SESSION));
    }

    private Optional<Principal> findGenerated(Credential credential) {
        return keys.find(credential.secret())
                .flatMap(key -> accounts.findQuickly(key.getAccount())
                        .filter(account -> isNamed(account, credential))
                        .flatMap(_ -> roleOf(key))
                        .map(role -> new Principal(
                                Principal.Kind.ACCOUNT,
                                key.getAccount(),
                                ApiKeys.ownerOf(key),
                                role,
                                key.getReadOnly(),
                                "API_KEY - " + key.getName())));
    }

    /** A team's key has the role that its account has now. */
    private Optional<TeamRole> roleOf(ApiKeyRecord key) {
        return key.getTeam().isEmpty()
                ? Optional.of(TeamRole.OWNER)
                : teams.find(key.getTeam()).flatMap(team -> Teams.roleOf(team, key.getAccount()));
    }

    private Optional<Principal> findAccount(Credential credential) {
        return accounts.withKey(credential.secret())
                .filter(account -> isNamed(account, credential))
                .map(account -> new Principal(
                        Principal.Kind.ACCOUNT,
                        account.name(),
                        account.name(),
                        TeamRole.OWNER,
                        account.isReadOnly(),
                        "CONFIGURED_KEY"));
    }

    private Optional<Principal> findOperator(Credential credential) {
        return Optional.ofNullable(operators.get(credential.secret()))
                .filter(operator ->
                        credential.name().map(operator.name()::equals).orElse(true))
                .map(Principal::ofOperator);
    }

    private static boolean isNamed(Account account, Credential credential) {
        return credential.name().map(account::isNamed).orElse(true);
    }

    /** The account that a failed login named, for the audit log; empty unless it exists, as it may be a secret. */
    public String claimedName(Credential credential) {
        return credential
                .name()
                .flatMap(accounts::findQuickly)
                .map(Account::name)
                .orElse("");
    }
}
