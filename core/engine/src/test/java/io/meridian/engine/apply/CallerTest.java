// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CallerCheck;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.testing.Golden;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A group refuses what a node has accepted with outdated users. */
class CallerTest {
    private static final Bytes BOB = Bytes.of("bob");
    private static final String DIGEST = AclUser.digestOf(Bytes.of("secret"));

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 1, FeatureLevels.LEVEL_4);

    private Reply apply(Consumer<CommandBatch> fill) {
        CommandBatch batch = entries.batch();
        fill.accept(batch);
        return Entries.apply(state, entries.entry(1_000, batch), batch).getLast();
    }

    private void acl(String line) {
        Reply reply = apply(batch -> Batches.write(batch, 0, 0, Args.of(("ACL " + line).split(" "))));
        assertThat(reply).isNotInstanceOf(Reply.Failure.class);
    }

    private Caller bob() {
        AclUser user =
                state.users().getOrDefault(0, AclUsers.NONE).find(BOB, Map.of()).orElseThrow();
        return Caller.of(BOB, user.createdIndex(), user.rights(BOB).encoded(), DIGEST, false);
    }

    private Reply write(Caller caller, String line) {
        return apply(batch -> {
            batch.provenance(new Provenance(Provenance.NONE, Provenance.NONE, caller));
            Batches.write(batch, 0, 0, Args.of(line.split(" ")));
        });
    }

    private Reply read(Caller caller, String line) {
        return CallerCheck.around(_ -> Reply.OK, caller, AllCommands.TABLE, Args.of(line.split(" ")))
                .on(state.view(0, 0, state.epochMillis(), 0));
    }

    @Test
    void aDeletedUserIsRefusedEvenIfItsNameIsReused() {
        acl("SETUSER bob on >secret ~* +@all");
        Caller old = bob();
        assertThat(write(old, "INCR n")).isEqualTo(Reply.ONE);

        acl("DELUSER bob");
        assertThat(write(old, "INCR n")).isEqualTo(Errors.USER_REVOKED);
        assertThat(read(old, "GET n")).isEqualTo(Errors.USER_REVOKED);

        acl("SETUSER bob on >secret ~* +@all");
        assertThat(write(old, "INCR n")).isEqualTo(Errors.USER_REVOKED);
        assertThat(write(bob(), "INCR n")).isEqualTo(Reply.Int.of(2));
    }

    @Test
    void changedRulesRefuseOnlyWhatTheyMayDeny() {
        acl("SETUSER bob on >secret ~a* ~b* +set +get +eval");
        Caller old = bob();
        acl("SETUSER bob resetkeys ~a* +incr");

        assertThat(write(old, "SET a 1")).isEqualTo(Reply.OK);
        assertThat(read(old, "GET a")).isEqualTo(Reply.OK);
        assertThat(write(old, "SET b 1")).isEqualTo(Errors.RIGHTS_CHANGED);
        assertThat(read(old, "GET b")).isEqualTo(Errors.RIGHTS_CHANGED);
        assertThat(write(old, "EVAL return(1) 0")).isEqualTo(Errors.RIGHTS_CHANGED);
        assertThat(write(bob(), "EVAL return(1) 0")).isNotInstanceOf(Reply.Failure.class);
        List<Transaction.Step> steps = List.of(
                new Transaction.Queued(0, Args.of("SET", "a", "2")),
                new Transaction.Queued(0, Args.of("SET", "b", "2")));
        assertThat(apply(batch -> {
                    batch.provenance(new Provenance(Provenance.NONE, Provenance.NONE, old));
                    batch.transaction(0, new Transaction(List.of(), steps), false);
                }))
                .isEqualTo(Errors.RIGHTS_CHANGED);
    }

    @Test
    void aConnectionOutlivesItsPasswordButARequestDoesNot() {
        acl("SETUSER bob on >secret ~* +@all");
        Caller connection = bob();
        Caller request = connection.needingPassword();
        acl("SETUSER bob >other");
        assertThat(write(request, "SET k v")).isEqualTo(Reply.OK);

        for (String change : List.of("off", "on <secret")) {
            acl("SETUSER bob " + change);
            assertThat(write(connection, "SET k v")).isEqualTo(Reply.OK);
            assertThat(write(request, "SET k v")).isEqualTo(Errors.USER_REVOKED);
        }
    }

    @Test
    void aConfiguredUserPassesUntilItIsDeleted() {
        Caller configured = Caller.of(BOB, 0, Bytes.EMPTY, DIGEST, true);
        assertThat(write(configured, "SET k v")).isEqualTo(Reply.OK);

        Args delete = Args.of("ACL", "DELUSER", "bob");
        delete.attach(AclUsers.encoded(Map.of(BOB, AclUser.NEW)));
        assertThat(apply(batch -> Batches.write(batch, 0, 0, delete))).isEqualTo(Reply.ONE);

        assertThat(write(configured, "SET k v")).isEqualTo(Errors.USER_REVOKED);
    }

    @Test
    void aStricterRecordRefusesOnlyTheCallersThatItMayExclude() {
        Caller user = Caller.of(BOB, 0, Bytes.EMPTY, DIGEST, false);

        update(3, 0, 1);
        assertThat(write(Caller.ofCredential(BOB, 0), "SET k v")).isEqualTo(Errors.ACCESS_CHANGED);
        assertThat(write(Caller.ofCredential(BOB, 1), "SET k v")).isEqualTo(Reply.OK);
        assertThat(write(user, "SET k v")).isEqualTo(Reply.OK);

        update(4, 1, 2);
        assertThat(write(user, "SET k v")).isEqualTo(Errors.ACCESS_CHANGED);
        assertThat(read(user, "GET k")).isEqualTo(Errors.ACCESS_CHANGED);
        assertThat(write(user.at(0, 1), "SET k v")).isEqualTo(Reply.OK);
    }

    private void update(long revision, long policy, long credentials) {
        DatabaseCopy copy = new DatabaseCopy(
                Bytes.of("uuid"), revision, 0, Long.MAX_VALUE, 0, List.of(), Bytes.EMPTY, policy, credentials);
        Reply reply =
                apply(batch -> Batches.write(batch, OpenDatabases.SYSTEM_ID, 0, CatalogCommands.updateLine(0, copy)));
        assertThat(reply).isNotInstanceOf(Reply.Failure.class);
    }

    @Test
    void theCallerIsLoggedFromLevelFour() {
        Caller caller = Caller.of(BOB, 7, Bytes.of("rights"), DIGEST, true).at(5, 3);
        CommandBatch batch = entries.batch();
        batch.provenance(new Provenance(2, 1_798_609_200, caller));
        Batches.write(batch, 0, 0, Args.of("INCR", "n"));
        Bytes item = batch.bytes().toBytes();

        Golden.assertSame("item-caller", item);
        assertThat(batch.featureLevel()).isEqualTo(FeatureLevels.LEVEL_4);
        assertThat(CommandCodec.provenanceOf(CommandCodec.withoutSignature(item)))
                .isEqualTo(new Provenance(2, Provenance.NONE, caller));
        assertThat(Caller.decoded(Caller.encoded(caller))).isEqualTo(caller);
    }
}
