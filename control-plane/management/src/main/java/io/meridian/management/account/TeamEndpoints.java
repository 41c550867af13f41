// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.account;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.records.Timeline;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.audit.AuditTrail;
import io.meridian.management.identity.Account;
import io.meridian.management.identity.ApiKeys;
import io.meridian.management.identity.FailedLogins;
import io.meridian.management.identity.Invitations;
import io.meridian.management.identity.OwnerVersions;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.TeamRole;
import io.meridian.management.identity.Teams;
import io.meridian.management.json.Doc;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.TeamMemberRecord;
import io.meridian.proto.TeamRecord;
import io.meridian.time.NodeClock;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates and deletes teams, and changes their members. In a path, the id is a {@code team_id}.
 *
 * <p>Removing a member revokes its keys for the team. Database tokens that it has seen stay valid until they are
 * rotated.
 */
public final class TeamEndpoints {
    private final NodeClock clock;
    private final Directory directory;
    private final DatabaseRecords databases;
    private final AuditTrail trail;
    private final FailedLogins guesses;

    record CreateTeam(
            String teamName,
            @Doc("Has no effect.") @Nullable Boolean copyCc,

            @Doc("For operators: the account that will own the team.") @Nullable
            String account) {}

    record Team(
            String teamId,
            String teamName,
            boolean copyCc,
            @Doc("The caller's role.") String role) {}

    record AddMember(
            String teamId,

            @Doc("An account's e-mail address, or its name if it has none.")
            String memberEmail,

            @Doc("admin, dev or finance.") String memberRole) {}

    record RemoveMember(String teamId, String memberEmail) {}

    record TeamMember(
            String teamId,
            String teamName,
            String memberEmail,
            String memberRole,
            boolean copyCc,

            @Doc("The account's name, which also works as 'member_email'.")
            String account,

            @Doc("Whether the role comes from a group at the identity provider.")
            boolean fromGroup) {}

    public TeamEndpoints(Directory directory, DatabaseRecords databases, AuditTrail trail, NodeClock clock) {
        this.clock = clock;
        this.guesses = new FailedLogins(clock::nanos);
        this.directory = directory;
        this.databases = databases;
        this.trail = trail;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named("listTeams", "Lists the caller's teams.", Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, "/v2/teams")
                        .returnsList(Team.class, this::list),
                Endpoint.named("createTeam", "Creates a team that the caller owns.", Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.POST, "/v2/team")
                        .returns(CreateTeam.class, Team.class, this::create),
                Endpoint.named("deleteTeam", "Deletes a team that has no databases.", Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.DELETE, "/v2/team/{id}")
                        .returnsOk(call -> call.revoke(() -> delete(call))),
                Endpoint.named("listTeamMembers", "Lists a team's members.", Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, "/v2/teams/{id}")
                        .returnsList(TeamMember.class, this::members),
                Endpoint.named("addTeamMember", "Adds a member, or changes its role.", Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.POST, "/v2/teams/member")
                        .returns(AddMember.class, TeamMember.class, this::addMember),
                Endpoint.named(
                                "removeTeamMember",
                                "Removes a member, and revokes its keys for the team.",
                                Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.DELETE, "/v2/teams/member")
                        .returnsOk(RemoveMember.class, (call, body) -> call.revoke(() -> removeMember(call, body))));
    }

    private List<Team> list(ApiCall call) {
        return directory
                .teams()
                .visibleTo(call.principal())
                .sorted(Comparator.comparingLong(TeamRecord::getCreatedMillis))
                .flatMap(team -> Teams.roleOf(team, call.principal()).map(role -> viewOf(team, role)).stream())
                .toList();
    }

    private Team create(ApiCall call, CreateTeam body) {
        if (call.principal().team().isPresent()) {
            throw ApiErrors.forbidden("a team's key cannot create teams: use the account's own key");
        }
        String account = directory.actingAccount(call, body.account());
        TeamRecord team = TeamRecord.newBuilder()
                .setId(UUID.randomUUID().toString())
                .setName(ApiErrors.requireName("team_name", body.teamName()))
                .setCopyCc(Objects.requireNonNullElse(body.copyCc(), false))
                .setCreatedMillis(clock.wallMillis())
                .addMembers(member(account, TeamRole.OWNER))
                .build();
        Timeline seen = directory.store().timeline();
        boolean isNew = directory.store().compute(batch -> {
            directory.versions().freeze(batch, account);
            List<TeamRecord> owned = directory
                    .teams()
                    .of(account)
                    .filter(other -> Teams.ownerOf(other).equals(account))
                    .toList();
            Optional<TeamRecord> earlier = owned.stream()
                    .filter(other -> other.getName().equals(team.getName()))
                    .findFirst();
            call.unknownOutcomeField("team_id", earlier.orElse(team).getId());
            if (earlier.isPresent()) {
                return false;
            }
            Directory.requireRoom(owned.size(), directory.limits().teams(), "teams", "teams");
            OwnerVersions.add(batch, account);
            Teams.write(batch, team);
            batch.markAsGrant();
            call.audit(batch, account, AuditAction.CREATE_TEAM, team.getId(), team.getName());
            return true;
        });
        if (!isNew) {
            // This answer confirms an earlier attempt whose outcome was unknown.
            directory.store().confirm(seen);
            throw ApiErrors.conflict("the account already owns a team named '" + team.getName() + "'");
        }
        return viewOf(team, TeamRole.OWNER);
    }

    private void delete(ApiCall call) {
        directory.store().change(batch -> {
            Directory.Membership found = directory.membership(call, batch, call.path("id"));
            if (found.role() != TeamRole.OWNER) {
                throw ApiErrors.forbidden("only a team's owner may delete it");
            }
            String owner = found.owner();
            directory.versions().freeze(batch, owner);
            if (databases.ownedBy(owner).anyMatch(record -> record.getState() != DatabaseRecord.State.DELETING)) {
                throw ApiErrors.conflict("the team has databases: delete or move them first");
            }
            TeamRecord team = found.team();
            directory.keys().ownedBy(owner).forEach(key -> ApiKeys.revoke(batch, key));
            directory.invitations().toTeam(team.getId()).forEach(one -> Invitations.delete(batch, one));
            trail.clear(batch, owner);
            OwnerVersions.delete(batch, owner);
            Teams.delete(batch, team.getId());
            batch.markAsRevocation();
            batch.markAsRelease();
            call.audit(batch, Teams.ownerOf(team), AuditAction.DELETE_TEAM, team.getId(), team.getName());
        });
    }

    private List<TeamMember> members(ApiCall call) {
        TeamRecord team = directory.membership(call, call.path("id")).team();
        return team.getMembersList().stream()
                .map(member -> viewOf(team, member))
                .toList();
    }

    private TeamMember addMember(ApiCall call, AddMember body) {
        TeamRole role = TeamRole.parse(body.memberRole())
                .filter(parsed -> parsed != TeamRole.OWNER)
                .orElseThrow(() -> ApiErrors.invalid("'member_role' must be admin, dev or finance"));
        return directory.store().compute(batch -> {
            Directory.Membership found = directory.membership(call, batch, body.teamId());
            requireManager(found);
            TeamMemberRecord member = member(accountToAdd(call, found.team(), body.memberEmail()), role);
            requireNotOwner(found.team(), member.getAccount());
            if (found.team().getMembersList().stream()
                    .anyMatch(now -> now.getAccount().equals(member.getAccount()) && now.getFromGroup())) {
                throw ApiErrors.conflict(
                        "this member's role comes from a group at the identity provider: change it there");
            }
            directory.dropInvitation(batch, body.teamId(), member.getAccount());
            if (!role.managesMembers()) {
                directory.dropInvitationsBy(batch, member.getAccount(), Optional.of(body.teamId()));
            }
            List<TeamMemberRecord> others =
                    Teams.without(found.team(), member.getAccount()).getMembersList();
            if (others.size() == found.team().getMembersCount()) {
                Directory.requireRoom(others.size(), directory.limits().members(), "members", "members");
                batch.markAsGrant();
            } else {
                // The new role may have fewer permissions.
                batch.markAsRevocation();
            }
            Teams.write(
                    batch,
                    found.team().toBuilder()
                            .clearMembers()
                            .addAllMembers(others)
                            .addMembers(member)
                            .build());
            call.audit(
                    batch,
                    found.owner(),
                    AuditAction.ADD_MEMBER,
                    body.teamId(),
                    member.getAccount() + " as " + role.word());
            return viewOf(found.team(), member);
        });
    }

    /**
     * Adding an account reveals its e-mail address, and that it exists. So the caller must know the address already,
     * and may guess only slowly.
     */
    private String accountToAdd(ApiCall call, TeamRecord team, String named) {
        if (call.principal().isOperator()) {
            return directory.account(named).name();
        }
        Optional<Account> found = directory.accounts().find(named);
        if (found.filter(account -> team.getMembersList().stream()
                        .anyMatch(member -> member.getAccount().equals(account.name())))
                .isPresent()) {
            return found.get().name();
        }
        String caller = call.principal().name();
        long waitNanos = guesses.waitNanos(caller);
        if (waitNanos > 0) {
            throw ApiErrors.tooManyRequests(
                    "too many unknown accounts were named", TimeUnit.NANOSECONDS.toSeconds(waitNanos) + 1);
        }
        if (found.filter(account -> account.displayName().equalsIgnoreCase(named))
                .isEmpty()) {
            guesses.add(caller);
            throw ApiErrors.notFound(
                    "there is no such account: give its e-mail address, or its name if it has none. If several have the address, invite it");
        }
        return found.get().name();
    }

    private void removeMember(ApiCall call, RemoveMember body) {
        directory.store().change(batch -> {
            Directory.Membership found = directory.membership(call, batch, body.teamId());
            List<String> named = membersNamed(found.team(), body.memberEmail());
            if (!named.equals(List.of(call.principal().name()))) {
                requireManager(found);
            }
            if (named.isEmpty()) {
                throw call.missing("member");
            }
            if (named.size() > 1) {
                throw ApiErrors.conflict("several members have this address: give one of " + String.join(", ", named));
            }
            requireNotOwner(found.team(), named.getFirst());
            directory.removeMember(call, batch, found.team(), named.getFirst());
        });
    }

    /** It also finds accounts that have been disabled, or removed from the configuration. */
    private List<String> membersNamed(TeamRecord team, String named) {
        return team.getMembersList().stream()
                .map(TeamMemberRecord::getAccount)
                .filter(account -> account.equals(named)
                        || directory.accounts().displayName(account).equalsIgnoreCase(named))
                .toList();
    }

    static void requireManager(Directory.Membership membership) {
        if (!membership.role().managesMembers()) {
            throw ApiErrors.forbidden("only a team's owner and admins may change its members");
        }
    }

    private static void requireNotOwner(TeamRecord team, String account) {
        if (Teams.ownerOf(team).equals(account)) {
            throw ApiErrors.conflict("a team's owner cannot be removed or given another role");
        }
    }

    private static TeamMemberRecord member(String account, TeamRole role) {
        return TeamMemberRecord.newBuilder()
                .setAccount(account)
                .setRole(role.word())
                .build();
    }

    private static Team viewOf(TeamRecord team, TeamRole role) {
        return new Team(team.getId(), team.getName(), team.getCopyCc(), role.word());
    }

    private TeamMember viewOf(TeamRecord team, TeamMemberRecord member) {
        return new TeamMember(
                team.getId(),
                team.getName(),
                directory.accounts().displayName(member.getAccount()),
                member.getRole(),
                team.getCopyCc(),
                member.getAccount(),
                member.getFromGroup());
    }
}
