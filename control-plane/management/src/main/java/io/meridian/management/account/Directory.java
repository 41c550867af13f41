// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.account;

import io.meridian.control.operation.Operator;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.Casing;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Account;
import io.meridian.management.identity.Accounts;
import io.meridian.management.identity.ApiKeys;
import io.meridian.management.identity.Invitations;
import io.meridian.management.identity.OwnerLimits;
import io.meridian.management.identity.OwnerVersions;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Principal;
import io.meridian.management.identity.Sessions;
import io.meridian.management.identity.StoredAccounts;
import io.meridian.management.identity.TeamRole;
import io.meridian.management.identity.Teams;
import io.meridian.proto.InvitationRecord;
import io.meridian.proto.TeamRecord;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The accounts, teams and keys of a cluster, with the lookups that enforce what a caller may see. */
public record Directory(
        RecordStore store,
        Accounts accounts,
        Teams teams,
        ApiKeys keys,
        Sessions sessions,
        Invitations invitations,
        OwnerVersions versions,
        OwnerLimits limits,
        List<Operator> operators) {
    public Directory(RecordStore store, Accounts accounts, OwnerLimits limits, List<Operator> operators) {
        this(
                store,
                accounts,
                new Teams(store),
                new ApiKeys(store),
                new Sessions(store),
                new Invitations(store),
                new OwnerVersions(store),
                limits,
                List.copyOf(operators));
    }

    /** A team, with the caller's role in it. */
    public record Membership(TeamRecord team, TeamRole role) {
        public String owner() {
            return Owners.ofTeam(team.getId());
        }
    }

    /** Finds a team of the caller. Any other team is reported as missing. */
    public Membership membership(ApiCall call, String teamId) {
        return teams.find(teamId).flatMap(team -> membership(call, team)).orElseThrow(() -> call.missing("team"));
    }

    /** The same in a transaction, which then fails if the team changes. */
    public Membership membership(ApiCall call, RecordBatch batch, String teamId) {
        return Teams.read(batch, teamId)
                .flatMap(team -> membership(call, team))
                .orElseThrow(() -> call.missing("team"));
    }

    private static Optional<Membership> membership(ApiCall call, TeamRecord team) {
        return Teams.roleOf(team, call.principal()).map(role -> new Membership(team, role));
    }

    /** Finds an account by its name or e-mail address. */
    public Account account(String name) {
        return accounts.find(name)
                .orElseThrow(
                        () -> ApiErrors.notFound(
                                "there is no such account: an operator adds accounts in the console, or under 'management.accounts'"));
    }

    /** The account for which a caller acts: an operator must name one, and an account can name only itself. */
    String actingAccount(ApiCall call, @Nullable String named) {
        Principal caller = call.principal();
        if (caller.isOperator()) {
            if (named == null) {
                throw ApiErrors.invalid("'account' is missing: an operator must name the account");
            }
            return account(named).name();
        }
        if (named != null && !account(caller.name()).isNamed(named)) {
            throw ApiErrors.forbidden("only an operator may act for another account");
        }
        return caller.name();
    }

    /** Removes a member. Its keys for the team are deleted too, so that adding it again does not revive them. */
    public void removeMember(ApiCall call, RecordBatch batch, TeamRecord team, String account) {
        String owner = Owners.ofTeam(team.getId());
        versions.freeze(batch, owner);
        keys.ownedBy(owner).filter(key -> key.getAccount().equals(account)).forEach(key -> ApiKeys.revoke(batch, key));
        Teams.write(batch, Teams.without(team, account));
        dropInvitation(batch, team.getId(), account);
        dropInvitationsBy(batch, account, Optional.of(team.getId()));
        batch.markAsRevocation();
        batch.markAsRelease();
        call.audit(batch, owner, AuditAction.REMOVE_MEMBER, team.getId(), account);
    }

    /** Deletes a member's invitation to its team, which would otherwise undo a later removal. */
    void dropInvitation(RecordBatch batch, String team, String account) {
        invitations.read(batch, Casing.lower(accounts.displayName(account))).stream()
                .filter(invitation -> invitation.getTeam().equals(team))
                .forEach(invitation -> Invitations.delete(batch, invitation));
    }

    /** Deletes the invitations that an account has issued to a team, or else all of them. */
    void dropInvitationsBy(RecordBatch batch, String account, Optional<String> team) {
        team.map(invitations::toTeam)
                .orElseGet(invitations::open)
                .filter(invitation -> invitation.getInviter().equals(account))
                // Any others do not fit into the transaction, and are not in force.
                .limit(2 * Invitations.OPEN_MAX)
                .forEach(invitation -> Invitations.delete(batch, invitation));
    }

    /** Whether an invitation's author could still issue it. */
    public boolean isInForce(InvitationRecord invitation) {
        String inviter = invitation.getInviter();
        if (inviter.isEmpty()) {
            return operators.stream()
                    .map(Principal::ofOperator)
                    .anyMatch(operator ->
                            !operator.isReadOnly() && operator.actor().equals(invitation.getInvitedBy()));
        }
        if (invitation.getByOperator()) {
            return accounts.stored()
                    .find(inviter)
                    .filter(account ->
                            !account.getDisabled() && account.getOperatorRole().equals("admin"))
                    .isPresent();
        }
        return accounts.find(inviter).isPresent()
                && teams.find(invitation.getTeam())
                        .flatMap(team -> Teams.roleOf(team, inviter))
                        .filter(TeamRole::managesMembers)
                        .isPresent();
    }

    /** Throws if the cluster has no room for another account. */
    public void requireRoomForAccount() {
        if (accounts.stored().isFull()) {
            throw ApiErrors.conflict("the limit of " + StoredAccounts.ACCOUNTS_MAX
                    + " accounts is reached: an operator must delete one");
        }
    }

    /** Throws unless there is room for one more. */
    public static void requireRoom(long count, int limit, String what, String setting) {
        if (count >= limit) {
            throw ApiErrors.conflict("the limit of " + limit + " " + what
                    + " is reached: remove one, or ask an operator to raise 'management.per-owner." + setting + "'");
        }
    }
}
