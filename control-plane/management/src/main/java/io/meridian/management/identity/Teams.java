// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordIndex;
import io.meridian.control.records.RecordStore;
import io.meridian.proto.TeamMemberRecord;
import io.meridian.proto.TeamRecord;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The teams, stored as {@code team/ID}. Reads use the node's copy of the records, and never block.
 *
 * <p>Limit (management): Teams | {management.per-owner.teams} per account, with {management.per-owner.members} members
 * each | 409
 */
public final class Teams {
    private static final String PREFIX = "team/";

    private final RecordStore store;
    private final RecordIndex<TeamRecord> byMember;

    public Teams(RecordStore store) {
        this.store = store;
        this.byMember = new RecordIndex<>(
                store,
                PREFIX,
                Teams::parse,
                team -> team.getMembersList().stream()
                        .map(TeamMemberRecord::getAccount)
                        .toList());
    }

    public Optional<TeamRecord> find(String id) {
        return find(store, id);
    }

    /** For callers without an instance, each of which keeps an index for as long as the store lives. */
    static Optional<TeamRecord> find(RecordStore store, String id) {
        return store.get(PREFIX + id).map(stored -> parse(stored.value()));
    }

    /** The teams of which an account is a member. */
    public Stream<TeamRecord> of(String account) {
        return byMember.of(account);
    }

    /** The teams in which a caller has a role. */
    public Stream<TeamRecord> visibleTo(Principal caller) {
        return caller.isOperator()
                ? byMember.all()
                : of(caller.name()).filter(team -> roleOf(team, caller).isPresent());
    }

    /** Reads a team in a transaction, which then fails if the team changes. */
    public static Optional<TeamRecord> read(RecordBatch batch, String id) {
        return batch.get(PREFIX + id).map(Teams::parse);
    }

    public static void write(RecordBatch batch, TeamRecord team) {
        batch.put(PREFIX + team.getId(), team.toByteString());
    }

    public static void delete(RecordBatch batch, String id) {
        batch.delete(PREFIX + id);
    }

    /** An account's role; empty if it is not a member. */
    public static Optional<TeamRole> roleOf(TeamRecord team, String account) {
        return team.getMembersList().stream()
                .filter(member -> member.getAccount().equals(account))
                .findFirst()
                .flatMap(member -> TeamRole.parse(member.getRole()));
    }

    /** The role in which a caller acts on a team; empty if it may not know that the team exists. */
    public static Optional<TeamRole> roleOf(TeamRecord team, Principal caller) {
        if (caller.isOperator()) {
            return Optional.of(TeamRole.OWNER);
        }
        boolean isInScope = caller.team().map(team.getId()::equals).orElse(true);
        return isInScope ? roleOf(team, caller.name()) : Optional.empty();
    }

    /** The team without a member. */
    public static TeamRecord without(TeamRecord team, String account) {
        return team.toBuilder()
                .clearMembers()
                .addAllMembers(team.getMembersList().stream()
                        .filter(member -> !member.getAccount().equals(account))
                        .toList())
                .build();
    }

    /** The account that owns a team; {@link Owners#OPERATORS} for one that was made for a provider's group. */
    public static String ownerOf(TeamRecord team) {
        return team.getMembers(0).getAccount();
    }

    private static TeamRecord parse(ByteString value) {
        return Stored.parse(TeamRecord.parser(), value);
    }
}
