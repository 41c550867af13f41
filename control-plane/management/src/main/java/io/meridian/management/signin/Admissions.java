// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.signin;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordBatch;
import io.meridian.management.account.Directory;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Invitations;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Principal;
import io.meridian.management.identity.StoredAccounts;
import io.meridian.management.identity.TeamRole;
import io.meridian.management.identity.Teams;
import io.meridian.management.signin.SignInConfig.Group;
import io.meridian.proto.AccountRecord;
import io.meridian.proto.InvitationRecord;
import io.meridian.proto.TeamMemberRecord;
import io.meridian.proto.TeamRecord;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the operator's rules to a person who signs in: its account, its operator role and its teams. */
final class Admissions {
    private static final Logger LOG = LoggerFactory.getLogger(Admissions.class);

    private static final int SIGN_UP_KEYS = 64;

    private final SignInConfig config;
    private final Directory directory;

    Admissions(SignInConfig config, Directory directory) {
        this.config = config;
        this.directory = directory;
    }

    /**
     * Returns the person's account if the rules admit it. Commit the batch in either case, because it also takes away
     * what a person no longer has a right to.
     */
    Optional<AccountRecord> admit(ApiCall anonymous, RecordBatch batch, Identity person) {
        String name = nameOf(batch, person);
        Optional<AccountRecord> known = StoredAccounts.read(batch, name);
        if (known.filter(account -> account.getDisabled() || !isOf(account, person))
                .isPresent()) {
            throw ApiErrors.forbidden("this account is disabled: ask an operator");
        }
        List<Group> groups = config.groups().stream()
                .filter(group -> person.groups().contains(group.value()))
                .toList();
        List<InvitationRecord> invitations = directory.invitations().read(batch, person.email()).stream()
                .filter(directory::isInForce)
                .toList();
        boolean isInvited = known.filter(AccountRecord::getInvited).isPresent()
                || invitations.stream().anyMatch(one -> one.getByOperator() || config.teamInvitationsAdmit());
        boolean isAdmitted = isInvited
                || !groups.isEmpty()
                || config.domains().stream().anyMatch(domain -> person.email().endsWith("@" + domain));
        if (known.isEmpty() && !isAdmitted) {
            return Optional.empty();
        }
        ApiCall call = anonymous.as(Principal.ofSession(name));
        AccountRecord account = known.orElseGet(() -> create(call, batch, person)).toBuilder()
                .setEmail(person.email())
                .setInvited(isInvited)
                .setOperatorRole(operatorRoleOf(groups))
                .build();
        StoredAccounts.write(batch, account);
        if (known.isEmpty()) {
            batch.put(signUpKeyOf(person), ByteString.copyFromUtf8(name));
        }
        if (known.map(AccountRecord::getOperatorRole)
                .filter(role -> !role.isEmpty() && !role.equals(account.getOperatorRole()))
                .isPresent()) {
            batch.markAsRevocation();
        }
        followGroups(call, batch, groups);
        if (!isAdmitted) {
            directory.sessions().revokeAll(batch, name);
            return Optional.empty();
        }
        // Read again, because leaving a group's team has deleted any invitation to it.
        directory.invitations().read(batch, person.email()).stream()
                .filter(invitations::contains)
                .forEach(invitation -> accept(call, batch, invitation));
        return Optional.of(account);
    }

    private String nameOf(RecordBatch batch, Identity person) {
        return findNameOf(person)
                .or(() -> {
                    // The batch does not cover the search, so it must conflict with another sign-up of this person.
                    var _ = batch.get(signUpKeyOf(person));
                    return findNameOf(person);
                })
                .orElseGet(() -> StoredAccounts.nameFor(person.email(), person.issuer() + " " + person.subject()));
    }

    private Optional<String> findNameOf(Identity person) {
        return directory
                .accounts()
                .stored()
                .all()
                .filter(account -> isOf(account, person))
                .map(AccountRecord::getName)
                .findFirst();
    }

    /** A record that each sign-up of this person changes. People share these, so that none needs to be deleted. */
    private static String signUpKeyOf(Identity person) {
        return "sign-up/" + Math.floorMod(person.subject().hashCode(), SIGN_UP_KEYS);
    }

    private static boolean isOf(AccountRecord account, Identity person) {
        return account.getIssuer().equals(person.issuer())
                && account.getSubject().equals(person.subject());
    }

    private AccountRecord create(ApiCall call, RecordBatch batch, Identity person) {
        directory.requireRoomForAccount();
        String name = call.principal().name();
        call.audit(batch, name, AuditAction.CREATE_ACCOUNT, name, person.email());
        // Its databases would have no owner if a failover lost it.
        batch.markAsGrant();
        return AccountRecord.newBuilder()
                .setName(name)
                .setIssuer(person.issuer())
                .setSubject(person.subject())
                .setCreatedMillis(directory.store().clock().wallMillis())
                .build();
    }

    private static String operatorRoleOf(List<Group> groups) {
        return groups.stream()
                .flatMap(group -> group.operatorRole().stream())
                .min(Comparator.naturalOrder())
                .map(role -> role.name().toLowerCase(Locale.ROOT))
                .orElse("");
    }

    /** Makes the roles that come from groups match these groups. A role that was given otherwise stays. */
    private void followGroups(ApiCall call, RecordBatch batch, List<Group> groups) {
        String account = call.principal().name();
        Set<String> wanted = new HashSet<>();
        for (Group group :
                groups.stream().sorted(Comparator.comparing(Group::role)).toList()) {
            if (group.team().isEmpty()) {
                continue;
            }
            TeamRecord team = teamNamed(batch, group.team().get());
            Optional<TeamMemberRecord> now = memberOf(team, account);
            // The strongest role comes first.
            if (wanted.add(team.getId())
                    && now.map(member -> member.getFromGroup()
                                    && !member.getRole().equals(group.role().word()))
                            .orElse(true)) {
                var _ = join(call, batch, team, group.role().word(), true);
            }
        }
        for (TeamRecord listed : directory.teams().of(account).toList()) {
            if (!wanted.contains(listed.getId()) && isFromGroup(listed, account)) {
                Teams.read(batch, listed.getId())
                        .filter(team -> isFromGroup(team, account))
                        .ifPresent(team -> directory.removeMember(call, batch, team, account));
            }
        }
    }

    /** The team of a rule, which the operators own. A new one is stored with its first member. */
    private TeamRecord teamNamed(RecordBatch batch, String name) {
        String id = UUID.nameUUIDFromBytes(("team of a group: " + name).getBytes(StandardCharsets.UTF_8))
                .toString();
        return Teams.read(batch, id)
                .orElseGet(() -> TeamRecord.newBuilder()
                        .setId(id)
                        .setName(name)
                        .setCreatedMillis(directory.store().clock().wallMillis())
                        .addMembers(TeamMemberRecord.newBuilder()
                                .setAccount(Owners.OPERATORS)
                                .setRole(TeamRole.OWNER.word()))
                        .build());
    }

    /** An invitation to a full team stays open. */
    private void accept(ApiCall call, RecordBatch batch, InvitationRecord invitation) {
        boolean isDone = Teams.read(batch, invitation.getTeam())
                .filter(team -> memberOf(team, call.principal().name()).isEmpty())
                .map(team -> join(call, batch, team, invitation.getRole(), false))
                .orElse(true);
        if (isDone) {
            Invitations.delete(batch, invitation);
        }
    }

    /** Returns false if the team is full. */
    private boolean join(ApiCall call, RecordBatch batch, TeamRecord team, String role, boolean isFromGroup) {
        String account = call.principal().name();
        TeamRecord others = Teams.without(team, account);
        if (memberOf(team, account).isEmpty()
                && team.getMembersCount() >= directory.limits().members()) {
            LOG.warn(
                    "account {} cannot join the full team {}: raise 'management.per-owner.members'",
                    account,
                    team.getId());
            return false;
        }
        Teams.write(
                batch,
                others.toBuilder()
                        .addMembers(TeamMemberRecord.newBuilder()
                                .setAccount(account)
                                .setRole(role)
                                .setFromGroup(isFromGroup))
                        .build());
        batch.markAsGrant();
        call.audit(batch, Owners.ofTeam(team.getId()), AuditAction.ADD_MEMBER, team.getId(), account + " as " + role);
        return true;
    }

    private static boolean isFromGroup(TeamRecord team, String account) {
        return memberOf(team, account).filter(TeamMemberRecord::getFromGroup).isPresent();
    }

    private static Optional<TeamMemberRecord> memberOf(TeamRecord team, String account) {
        return team.getMembersList().stream()
                .filter(member -> member.getAccount().equals(account))
                .findFirst();
    }
}
