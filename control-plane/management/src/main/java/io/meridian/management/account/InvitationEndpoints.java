// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.account;

import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Invitations;
import io.meridian.management.identity.OwnerVersions;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.Principal;
import io.meridian.management.identity.TeamRole;
import io.meridian.management.identity.Teams;
import io.meridian.management.json.Doc;
import io.meridian.proto.InvitationRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Invites people by their e-mail addresses. No mail is sent: an invitation takes effect when a person with that
 * verified address next signs in. In a path, the id is an {@code invitation_id}.
 */
public final class InvitationEndpoints {
    private final Directory directory;

    record Invite(
            String email,

            @Doc("The team that the person joins. Only an operator may leave it out.") @Nullable
            String teamId,

            @Doc("admin, dev or finance; dev by default.") @Nullable
            String role) {}

    record Invitation(
            String invitationId,
            String email,
            @Nullable String teamId,
            @Nullable String role,
            String invitedBy,
            @Doc("Unix time in seconds.") long expiryTime) {}

    public InvitationEndpoints(Directory directory) {
        this.directory = directory;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named(
                                "listInvitations",
                                "Lists the open invitations that the caller manages.",
                                Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, "/v2/invitations")
                        .returnsList(
                                Invitation.class,
                                call -> managedBy(call.principal())
                                        .filter(directory::isInForce)
                                        .map(InvitationEndpoints::viewOf)
                                        .toList()),
                Endpoint.named("invite", "Invites a person, or renews the invitation.", Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.POST, "/v2/invitation")
                        .returns(Invite.class, Invitation.class, this::invite),
                Endpoint.named("revokeInvitation", "Revokes an invitation.", Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.DELETE, "/v2/invitation/{id}")
                        .returnsOk(call -> call.revoke(() -> revoke(call))));
    }

    private Stream<InvitationRecord> managedBy(Principal caller) {
        Invitations invitations = directory.invitations();
        return caller.isOperator()
                ? invitations.open()
                : directory
                        .teams()
                        .visibleTo(caller)
                        .filter(team -> Teams.roleOf(team, caller)
                                .filter(TeamRole::managesMembers)
                                .isPresent())
                        .flatMap(team -> invitations.toTeam(team.getId()))
                        .filter(invitations::isOpen);
    }

    private Invitation invite(ApiCall call, Invite body) {
        String email = ApiErrors.requireEmail("email", body.email());
        String team = Objects.requireNonNullElse(body.teamId(), "");
        if (team.isEmpty() && !call.principal().isOperator()) {
            throw ApiErrors.invalid("'team_id' is missing: only an operator may invite to no team");
        }
        TeamRole role = TeamRole.parse(Objects.requireNonNullElse(body.role(), "dev"))
                .filter(parsed -> parsed != TeamRole.OWNER)
                .orElseThrow(() -> ApiErrors.invalid("'role' must be admin, dev or finance"));
        InvitationRecord invitation = InvitationRecord.newBuilder()
                .setId(Invitations.idOf(email, team))
                .setEmail(email)
                .setTeam(team)
                .setRole(team.isEmpty() ? "" : role.word())
                .setInvitedBy(call.principal().actor())
                .setInviter(
                        call.principal().isOperator() && !call.principal().isSession()
                                ? ""
                                : call.principal().name())
                .setByOperator(call.principal().isOperator())
                .setExpiresMillis(directory.store().clock().wallMillis() + Invitations.LIFETIME.toMillis())
                .build();
        directory.store().change(batch -> {
            if (!team.isEmpty()) {
                Directory.Membership found = directory.membership(call, batch, team);
                TeamEndpoints.requireManager(found);
                if (found.team().getMembersList().stream()
                        .anyMatch(member -> directory
                                .accounts()
                                .stored()
                                .find(member.getAccount())
                                .filter(account -> !account.getIssuer().isEmpty()
                                        && account.getEmail().equals(email))
                                .isPresent())) {
                    throw ApiErrors.conflict("this person is a member already");
                }
            }
            String owner = ownerOf(invitation);
            directory.versions().freeze(batch, owner);
            int others = 0;
            for (InvitationRecord other : directory.invitations().toTeam(team).toList()) {
                if (!directory.invitations().isOpen(other)) {
                    Invitations.delete(batch, other);
                } else if (!other.getId().equals(invitation.getId()) && directory.isInForce(other)) {
                    others++;
                }
            }
            if (others >= Invitations.OPEN_MAX) {
                throw ApiErrors.conflict(
                        "the limit of " + Invitations.OPEN_MAX + " open invitations is reached: revoke one");
            }
            OwnerVersions.add(batch, owner);
            Invitations.write(batch, invitation);
            batch.markAsGrant();
            call.audit(batch, owner, AuditAction.INVITE, invitation.getId(), email);
        });
        return viewOf(invitation);
    }

    private void revoke(ApiCall call) {
        directory.store().change(batch -> {
            InvitationRecord invitation = managedBy(call.principal())
                    .filter(candidate -> candidate.getId().equals(call.path("id")))
                    .findFirst()
                    .orElseThrow(() -> call.missing("invitation"));
            if (!directory.invitations().read(batch, invitation.getEmail()).contains(invitation)) {
                throw call.missing("invitation");
            }
            Invitations.delete(batch, invitation);
            batch.markAsRevocation();
            batch.markAsRelease();
            call.audit(
                    batch,
                    ownerOf(invitation),
                    AuditAction.REVOKE_INVITATION,
                    invitation.getId(),
                    invitation.getEmail());
        });
    }

    private static String ownerOf(InvitationRecord invitation) {
        return invitation.getTeam().isEmpty() ? Owners.OPERATORS : Owners.ofTeam(invitation.getTeam());
    }

    private static Invitation viewOf(InvitationRecord invitation) {
        boolean hasTeam = !invitation.getTeam().isEmpty();
        return new Invitation(
                invitation.getId(),
                invitation.getEmail(),
                hasTeam ? invitation.getTeam() : null,
                hasTeam ? invitation.getRole() : null,
                invitation.getInvitedBy(),
                TimeUnit.MILLISECONDS.toSeconds(invitation.getExpiresMillis()));
    }
}
