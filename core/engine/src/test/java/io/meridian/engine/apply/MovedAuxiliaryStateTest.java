// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.NonceTable.Verdict;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.acl.SignatureCommands;
import io.meridian.engine.family.catalog.UserCopyCommands;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.Batches;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Used signatures, users and the last import follow the keys of a split database. */
class MovedAuxiliaryStateTest {
    private static final long NOW_SECONDS = 1_000;

    private final Group us = new Group("us/0", 1);
    private final Group eu = new Group("eu/0", 2);
    private final Group ap = new Group("ap/0", 3);
    private Layout layout = Layout.first(us.name);

    private static final class Group {
        final String name;
        final Entries entries = new Entries();
        final GroupState state;
        long revision;

        Group(String name, long seed) {
            this.name = name;
            this.state = GroupState.initialized(AllCommands.TABLE, seed, seed, FeatureLevels.LEVEL_4);
        }

        Reply write(Args line) {
            CommandBatch batch = entries.batch();
            Batches.write(batch, 0, 0, line);
            return Entries.apply(state, entries.clockOffset(NOW_SECONDS * 1_000, 0, batch), null, batch)
                    .getFirst();
        }

        Reply write(Caller caller, String key) {
            CommandBatch batch = entries.batch();
            batch.provenance(new Provenance(Provenance.NONE, Provenance.NONE, caller));
            Batches.write(batch, 0, 0, Args.of("SET", key, "v"));
            return Entries.apply(state, entries.clockOffset(NOW_SECONDS * 1_000, 0, batch), null, batch)
                    .getFirst();
        }

        void apply(Section section) {
            EntryWriter writer = new EntryWriter();
            writer.begin(NOW_SECONDS * 1_000, 1);
            writer.add(section);
            Entries.apply(state, writer.finish());
        }

        AclUsers users() {
            return state.users().getOrDefault(0, AclUsers.NONE);
        }

        /** Creates a user, and returns it as a node knows it that misses all later changes. */
        Caller create(String user) {
            assertThat(write(Args.of("ACL", "SETUSER", user, "on", "~*", "+set")))
                    .isEqualTo(Reply.OK);
            Bytes bytes = Bytes.of(user);
            AclUser created = users().find(bytes, Map.of()).orElseThrow();
            return Caller.of(
                            bytes, created.createdIndex(), created.rights(bytes).encoded(), "", false)
                    .at(users().version(), 0);
        }

        /** Returns the version of a copy that the group keeps instead. */
        long copy(AclUsers users) {
            CommandBatch batch = entries.batch();
            Batches.write(batch, OpenDatabases.SYSTEM_ID, 0, UserCopyCommands.copyLine(0, users.encoded()));
            Reply reply = Entries.apply(state, entries.clockOffset(NOW_SECONDS * 1_000, 0, batch), null, batch)
                    .getFirst();
            return UserCopyCommands.Copied.of(reply).keptVersion();
        }

        Verdict claim(long createdSeconds, long fingerprint, long nowSeconds) {
            Args line = SignatureCommands.claimLine(createdSeconds, fingerprint, nowSeconds);
            return SignatureCommands.verdictIn(write(SignatureCommands.forPart(line, 0)))
                    .orElseThrow();
        }

        /** A claim that the main group has accepted after a failover. */
        Verdict claimInNextEpoch(long fingerprint) {
            Args line = SignatureCommands.claimLine(NOW_SECONDS, fingerprint, NOW_SECONDS);
            return SignatureCommands.verdictIn(write(SignatureCommands.forPart(line, 1)))
                    .orElseThrow();
        }

        Verdict claim(long fingerprint) {
            return claim(NOW_SECONDS, fingerprint, NOW_SECONDS);
        }

        KeyOwnership take(Args line) {
            Reply reply = write(line);
            assertThat(reply).isInstanceOf(Reply.Bulk.class);
            KeyOwnership now = KeyOwnership.decoded(((Reply.Bulk) reply).bytes());
            revision = now.revision();
            return now;
        }

        KeyOwnership step(Step step, Layout to) {
            return take(MoveCommands.line(step, name, revision, to));
        }

        void receive(OutboundKeys.Batch batch) {
            ByteWriter out = new ByteWriter(64);
            batch.writeTo(out);
            take(MoveCommands.line(revision, out.toBytes(), true));
        }
    }

    private void tidy() {
        for (Group group : List.of(us, eu, ap)) {
            KeyOwnership now = group.step(Step.ADOPT, layout);
            while (now.stage() != KeyOwnership.Stage.SETTLED) {
                now = group.step(Step.SWEEP, layout);
            }
        }
    }

    private void move(String prefix, Group source, Group target) {
        Layout to = layout.moved(Bytes.of(prefix), target.name);
        tidy();
        source.step(Step.STAY, layout);
        target.step(Step.EXPECT, layout);
        OutboundKeys outbound = source.state.beginOutboundKeys(0, layout, to, target.name);
        while (!outbound.isScanComplete()) {
            target.receive(outbound.takeNext());
        }
        target.receive(outbound.takeRound(source.state.epochMillis()));
        source.step(Step.LEAVE, to);
        target.receive(outbound.takeRound(source.state.epochMillis()));
        target.step(Step.OPEN, to);
        outbound.close();
        layout = to;
        tidy();
    }

    @Test
    void aUserThatWasDeletedBeforeAMoveIsRefusedInEveryGroup() {
        Caller kept = us.create("ada");
        Caller deleted = us.create("bob");
        us.write(Args.of("ACL", "DELUSER", "bob"));

        move("a:", us, eu);
        assertThat(eu.write(deleted, "a:k")).isEqualTo(Errors.USER_REVOKED);
        assertThat(eu.write(kept, "a:k")).isEqualTo(Reply.OK);
        assertThat(eu.write(us.create("newer-than-the-copy"), "a:k")).isEqualTo(Reply.OK);

        move("a:", eu, ap);
        assertThat(ap.write(deleted, "a:k")).isEqualTo(Errors.USER_REVOKED);
        assertThat(eu.users().isEmpty()).isTrue();

        move("b:", us, eu);
        move("b:c:", eu, us);
        move("", us, ap);
        assertThat(us.write(deleted, "b:c:k")).isEqualTo(Errors.USER_REVOKED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyOfUsersFromALostHistoryRefusesNoValidUser(boolean isRestore) {
        Caller bob = us.create("bob");
        move("a:", us, eu);
        AclUsers lost = us.users().copy();
        lost.remove(Bytes.of("bob"), Map.of());
        lost.raiseVersion();
        assertThat(eu.copy(lost)).isZero();
        assertThat(eu.write(bob, "a:k")).isEqualTo(Errors.USER_REVOKED);

        if (isRestore) {
            us.state.resetForRestore();
            us.apply(new Section.Genesis(7, 7));
        } else {
            us.apply(new Section.Epoch(1));
        }

        assertThat(eu.write(bob.at(us.users().version(), 0), "a:k")).isEqualTo(Reply.OK);
    }

    @Test
    void theAbandonedMainGroupCannotReplaceACopyOfUsers() {
        Caller deleted = us.create("bob");
        move("a:", us, eu);
        AclUsers abandoned = us.users().copy();
        us.apply(new Section.Epoch(1));
        us.write(Args.of("ACL", "DELUSER", "bob"));
        assertThat(eu.copy(us.users())).isZero();

        for (int command = 0; command < 5; command++) {
            abandoned.raiseVersion();
        }

        assertThat(eu.copy(abandoned)).isEqualTo(us.users().version());
        assertThat(eu.write(deleted.at(abandoned.version(), 0), "a:k")).isEqualTo(Errors.USER_REVOKED);
    }

    @Test
    void anAbortedMoveOfTheMainGroupLeavesTheLaterCopyOfUsers() {
        Caller deleted = us.create("bob");
        move("a:", us, eu);
        eu.step(Step.EXPECT, layout);
        OutboundKeys outbound = us.state.beginOutboundKeys(0, layout, layout.moved(Bytes.EMPTY, eu.name), eu.name);
        OutboundKeys.Batch overtaken = outbound.takeRound(us.state.epochMillis());
        us.write(Args.of("ACL", "DELUSER", "bob"));
        assertThat(eu.copy(us.users())).isZero();

        eu.receive(overtaken);
        outbound.close();
        tidy();

        assertThat(eu.write(deleted, "a:k")).isEqualTo(Errors.USER_REVOKED);
    }

    @Test
    void signaturesFollowAPrefixAndBothGroupsKeepTheirOwn() {
        move("a:", us, eu);
        move("b:", us, eu);
        move("c:", us, ap);
        // More closed seconds than one table keeps ranges for.
        for (int i = 0; i < 8; i++) {
            eu.claim(100 + 20 * i, 0, 100 + 20 * i);
            ap.claim(110 + 20 * i, 0, 110 + 20 * i);
        }
        assertThat(List.of(eu.claim(1), ap.claim(2))).containsOnly(Verdict.ACCEPTED);

        move("a:", eu, ap);

        assertThat(List.of(ap.claim(1), ap.claim(2), eu.claim(1))).containsOnly(Verdict.REPLAYED);
        for (int second = 100; second <= 250; second += 10) {
            assertThat(ap.claim(second, 0, NOW_SECONDS)).isEqualTo(Verdict.EXPIRED);
        }
        assertThat(ap.claim(3)).isEqualTo(Verdict.ACCEPTED);
    }

    @Test
    void theSignaturesOfAMainGroupAreAddedToThoseOfItsTarget() {
        move("a:", us, eu);
        assertThat(List.of(us.claim(1), eu.claim(2))).containsOnly(Verdict.ACCEPTED);

        move("", us, eu);

        assertThat(List.of(eu.claim(1), eu.claim(2))).containsOnly(Verdict.REPLAYED);
        assertThat(us.state.memoryBytes()).isZero();
    }

    @Test
    void theLastImportFollowsTheMainGroup() {
        us.write(Args.of("MERIDIAN", "IMPORT-BEGIN", "7", "FLUSH"));
        us.write(Args.of("MERIDIAN", "IMPORT-END", "7"));

        move("", us, eu);

        assertThat(eu.state.view(0, 0, NOW_SECONDS * 1_000, 0).lastImportId(0)).isEqualTo(7);
    }

    @Test
    void aRequestThatWaitedForAPrefixToLeaveTheMainGroupIsAccepted() {
        assertThat(us.claim(1)).isEqualTo(Verdict.ACCEPTED);

        move("a:", us, eu);

        assertThat(List.of(eu.claim(1), eu.claim(1))).containsExactly(Verdict.ACCEPTED, Verdict.REPLAYED);
    }

    @Test
    void aPrefixThatLeavesTheMainGroupRefusesItsSignaturesFromAnotherEpoch() {
        assertThat(us.claim(1)).isEqualTo(Verdict.ACCEPTED);

        move("a:", us, eu);
        assertThat(eu.claimInNextEpoch(1)).isEqualTo(Verdict.REPLAYED);

        move("a:", eu, ap);
        assertThat(ap.claimInNextEpoch(1)).isEqualTo(Verdict.REPLAYED);
        assertThat(ap.claimInNextEpoch(2)).isEqualTo(Verdict.ACCEPTED);
    }

    @Test
    void aWaitingRequestIsRefusedIfAnotherEpochHasRunItInTheTarget() {
        move("a:", us, eu);
        assertThat(List.of(us.claim(1), eu.claimInNextEpoch(1))).containsOnly(Verdict.ACCEPTED);

        move("b:", us, eu);

        assertThat(eu.claim(1)).isEqualTo(Verdict.REPLAYED);
    }
}
