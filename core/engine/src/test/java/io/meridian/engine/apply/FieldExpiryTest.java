// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.eviction.RemovalCounts;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.keyspace.NumberedView;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Expired hash fields are hidden immediately, and removed by log entries. */
class FieldExpiryTest {
    private static final Bytes KEY = Bytes.of("h");

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);

    private void run(long millis, String... commands) {
        apply(state, entries.entry(millis, entries.batch(commands)));
    }

    private static Reply read(NumberedView view, String line) {
        Args args = Args.of(line.split(" "));
        return ((Command.Read) AllCommands.TABLE.require(args))
                .parser()
                .parse(args)
                .on(view);
    }

    /** A read has to go to the leader only if something that it hides has only just expired. */
    @Test
    void aReadThatHidesAFieldReportsWhetherTheExpiryIsConfirmed() {
        run(1_000, "HSET h a 1 b 2 c 3", "HPEXPIREAT h 1100 FIELDS 1 a", "HPEXPIREAT h 1500 FIELDS 1 b");

        for (String line : new String[] {"HGET h a", "HLEN h", "HKEYS h", "HSCAN h 0", "HRANDFIELD h 1"}) {
            NumberedView view = state.view(0, 0, 1_100, 0);
            read(view, line);
            assertThat(view.sawUnconfirmedExpiry()).as(line).isTrue();
        }
        NumberedView other = state.view(0, 0, 1_100, 0);
        assertThat(read(other, "HGET h c")).isEqualTo(Reply.Bulk.of("3"));
        assertThat(read(other, "HGET h b")).isEqualTo(Reply.Bulk.of("2"));
        assertThat(other.sawUnconfirmedExpiry()).isFalse();
        NumberedView later = state.view(0, 0, 1_100 + GroupState.EXPIRY_GRACE_MILLIS, 0);
        assertThat(read(later, "HGET h a")).isEqualTo(Reply.NIL);
        assertThat(later.sawUnconfirmedExpiry()).isFalse();
        assertThat(read(later, "HLEN h")).isEqualTo(Reply.ONE);
        assertThat(later.sawUnconfirmedExpiry()).as("b has just expired").isTrue();
    }

    @Test
    void entriesRemoveFieldsAFewAtATime() {
        run(10, "HSETEX h PXAT 100 FIELDS 3 a 1 b 1 c 1", "HSETEX h PXAT 200 FIELDS 1 d 1", "HSET h e 1");
        run(10, "SET k v PXAT 100");

        assertThat(state.earliestExpiry()).isEqualTo(100);
        assertThat(apply(state, entries.expire(99, 10))).containsExactly(Reply.ZERO);
        assertThat(apply(state, entries.expire(100, 3))).containsExactly(Reply.Int.of(3));
        assertThat(state.earliestExpiry()).isEqualTo(100);
        assertThat(apply(state, entries.expire(100, 3))).containsExactly(Reply.ONE);
        assertThat(state.earliestExpiry()).isEqualTo(200);
        assertThat(apply(state, entries.expire(300, 3))).containsExactly(Reply.ONE);
        assertThat(state.earliestExpiry()).isEqualTo(KeyspaceView.NEVER);
        assertThat(read(state.view(0, 0, 0, 0), "HKEYS h"))
                .isEqualTo(new Reply.Array(java.util.List.of(Reply.Bulk.of("e"))));
    }

    @Test
    void aHashWhoseFieldsHaveAllExpiredIsRemovedInOneStep() {
        run(10, "HSETEX h PXAT 100 FIELDS 3 a 1 b 1 c 1");
        assertThat(state.view(0, 0, 99, 0).exists(KEY)).isTrue();
        assertThat(state.view(0, 0, 100, 0).exists(KEY)).isFalse();

        assertThat(apply(state, entries.expire(100, 2))).containsExactly(Reply.ONE);

        assertThat(state.size()).isZero();
        assertThat(state.memoryBytes()).isZero();
        assertThat(state.earliestExpiry()).isEqualTo(KeyspaceView.NEVER);
    }

    /** The counters survive a snapshot install and the group's genesis entry. */
    @Test
    void eachReplicaCountsItsOwnRemovals() throws IOException {
        run(10, "HSETEX h PXAT 100 FIELDS 3 a 1 b 1 c 1", "HSETEX few PXAT 100 FIELDS 1 a 1", "HSET few b 1");
        run(10, "SET k v PXAT 100");
        Bytes saved = SnapshotTest.save(state).toBytes();
        apply(state, entries.expire(100, 10));
        assertThat(state.removalCounts()).isEqualTo(new RemovalCounts(1, 4, 0));

        GroupState loaded = SnapshotTest.load(saved.toArray());
        assertThat(loaded.removalCounts()).isEqualTo(RemovalCounts.NONE);
        loaded.replace(state);
        apply(loaded, entries.expire(100, 10));

        assertThat(loaded.removalCounts()).isEqualTo(new RemovalCounts(2, 8, 0));
        GroupState unbegun = new GroupState(AllCommands.TABLE);
        unbegun.replace(loaded);
        apply(unbegun, entries.genesis(1, 2));
        assertThat(unbegun.removalCounts()).isEqualTo(loaded.removalCounts());
    }

    @Test
    void aHashMayExpireBeforeItsFields() {
        run(10, "HSETEX h PXAT 100 FIELDS 1 a 1", "HSET h b 1", "PEXPIREAT h 50");
        assertThat(state.earliestExpiry()).isEqualTo(50);
        assertThat(state.view(0, 0, 10, 0).expiringSize()).isEqualTo(1);
        assertThat(state.view(0, 0, 10, 0).fieldExpiringSize()).isEqualTo(1);

        assertThat(apply(state, entries.expire(60, 10))).containsExactly(Reply.ONE);

        assertThat(state.earliestExpiry()).isEqualTo(KeyspaceView.NEVER);
    }

    @Test
    void fieldExpiryCountsAsAChangeForWatch() {
        run(10, "HSETEX h PXAT 100 FIELDS 1 a 1", "HSET h b 1");
        long version = state.view(0, 0, 10, 0).versionOf(KEY);
        apply(state, entries.expire(99, 10));
        assertThat(state.view(0, 0, 99, 0).isUnchanged(KEY, version)).isTrue();
        apply(state, entries.expire(100, 10));
        assertThat(state.view(0, 0, 100, 0).isUnchanged(KEY, version)).isFalse();
    }

    @Test
    void aSnapshotKeepsFieldExpiries() throws IOException {
        run(10, "HSETEX small PXAT 100 FIELDS 1 a 1", "HSET small b 1");
        run(10, "HSETEX large PXAT 90 FIELDS 1 a " + "x".repeat(100), "HSET large b 1");
        run(10, "HEXPIRE listed 10 FIELDS 1 a", "HSET listed a 1", "HEXPIRE listed 10 FIELDS 1 none");

        GroupState loaded = SnapshotTest.load(SnapshotTest.save(state));

        assertThat(loaded.digest()).isEqualTo(state.digest());
        assertThat(loaded.memoryBytes()).isEqualTo(state.memoryBytes());
        assertThat(read(loaded.view(0, 0, 0, 0), "OBJECT ENCODING listed")).isEqualTo(Reply.Bulk.of("listpackex"));
        for (GroupState each : new GroupState[] {state, loaded}) {
            assertThat(each.earliestExpiry()).isEqualTo(90);
            assertThat(apply(each, entries.expire(100, 10))).containsExactly(Reply.Int.of(2));
        }
        assertThat(loaded.digest()).isEqualTo(state.digest());
        assertThat(loaded.memoryBytes()).isEqualTo(state.memoryBytes());
    }
}
