// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.NextVersion;
import io.meridian.engine.testing.Batches;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How two versions handle each other's entries and snapshots, when one has an extra command and option. */
class FeatureLevelTest {
    private final Entries entries = new Entries();
    private final GroupState older = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private final GroupState newer = GroupState.initialized(NextVersion.TABLE, 1, 2);

    @Test
    void theLevelStartsAtTheBaseAndNeverDecreases() {
        assertThat(newer.featureLevel()).isEqualTo(FeatureLevels.BASE);

        apply(newer, entries.level(NextVersion.LEVEL, "99.1.0"));
        apply(newer, entries.level(FeatureLevels.BASE, "0.1.0"));

        assertThat(newer.featureLevel()).isEqualTo(NextVersion.LEVEL);
        assertThat(newer.appliedIndex()).isEqualTo(2);
    }

    /** Replies are stored for deduplication, so they are replicated state too. */
    @Test
    void semanticsChangeWithTheLevelAndNotWithTheVersion() {
        Bytes before = entries.entry(10, entries.batch("GETSET k v"));

        assertThat(apply(newer, before)).isEqualTo(apply(older, before)).containsExactly(Reply.NIL);
        assertThat(newer.digest()).isEqualTo(older.digest());
        apply(newer, entries.level(NextVersion.LEVEL, "99.1.0"));
        assertThat(apply(newer, entries.entry(10, entries.batch("GETSET other v"))))
                .containsExactly(new Reply.Bulk(Bytes.EMPTY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT k v", "GETSET k v LOUD"})
    void aclDryRunKnowsOnlyTheCommandsOfTheLevel(String line) {
        Args dryRun = Args.of(("ACL DRYRUN bob " + line).split(" "));
        dryRun.attach(AclUsers.encoded(Map.of(Bytes.of("bob"), AclUser.NEW)));
        CommandBatch batch = new CommandBatch(5, 1);
        batch.transaction(0, new Transaction(List.of(), List.of(new Transaction.Queued(0, dryRun))), false);
        Bytes entry = entries.entry(10, batch);

        assertThat(apply(newer, entry))
                .isEqualTo(apply(older, entry))
                .asString()
                .doesNotContain("User 'bob'");
    }

    @Test
    void anUnknownLevelStopsTheReplicaAndNamesTheRequiredVersion() {
        Bytes entry = entries.level(NextVersion.LEVEL, "99.1.0");

        assertThatThrownBy(() -> apply(older, entry))
                .isInstanceOf(NewerVersionException.class)
                .hasMessage(
                        "the group is at level %d, and this version of Meridian knows level %d: start 99.1.0 or newer",
                        NextVersion.LEVEL, NextVersion.LEVEL - 1);
        assertThat(older.appliedIndex()).isZero();
    }

    /** If such a command reaches the log anyway, replying with an error and continuing would make replicas diverge. */
    @ParameterizedTest
    @ValueSource(strings = {"PUT k v", "GETSET k v LOUD"})
    void anUnknownCommandOrOptionIsNeverSkipped(String line) {
        Args args = Args.of(line.split(" "));
        CommandBatch alone = new CommandBatch(5, 1);
        Batches.write(alone, 0, 0, args);
        CommandBatch queued = new CommandBatch(5, 1);
        queued.transaction(0, new Transaction(List.of(), List.of(new Transaction.Queued(0, args))), false);

        for (CommandBatch batch : List.of(alone, queued)) {
            Bytes entry = entries.entry(10, batch);
            GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
            assertThatThrownBy(() -> apply(state, entry))
                    .isInstanceOf(NewerVersionException.class)
                    .hasMessageEndingWith("is unknown to this version of Meridian: start a newer one");
        }
        assertThat(apply(newer, entries.entry(10, alone))).doesNotHaveAnyElementsOfTypes(Reply.Failure.class);
    }

    @Test
    void aBatchKnowsItsRequiredLevel() {
        assertThat(levelOf("GETSET k v")).isEqualTo(FeatureLevels.BASE);
        assertThat(levelOf("GETSET k v LOUD")).isEqualTo(NextVersion.LEVEL);
        assertThat(levelOf("PUT k v")).isEqualTo(NextVersion.LEVEL);
        assertThat(levelOf("SET a b", "PUT k v", "SET c d")).isEqualTo(NextVersion.LEVEL);
    }

    private static int levelOf(String... lines) {
        CommandBatch alone = new CommandBatch(5, 1);
        CommandBatch queued = new CommandBatch(5, 1);
        queued.transaction(
                0,
                new Transaction(
                        List.of(),
                        List.<Transaction.Step>copyOf(List.of(lines).stream()
                                .map(line -> new Transaction.Queued(0, parsed(line)))
                                .toList())),
                false);
        for (String line : lines) {
            Batches.write(alone, 0, 0, parsed(line));
        }
        assertThat(received(queued, NextVersion.TABLE).featureLevel())
                .isEqualTo(queued.featureLevel())
                .isEqualTo(alone.featureLevel());
        return received(alone, NextVersion.TABLE).featureLevel();
    }

    private static Args parsed(String line) {
        Args args = Args.of(line.split(" "));
        var _ = NextVersion.TABLE.require(args).parser().parse(args);
        return args;
    }

    /** The batch as another node receives it. */
    private static CommandBatch received(CommandBatch batch, CommandTable there) {
        return CommandBatch.received(
                batch.origin(),
                batch.sequence(),
                Bytes.of(batch.bytes().toArray()),
                batch.writes(),
                batch.items(),
                there);
    }

    /** An entry that the leader itself cannot apply stops its whole group permanently. */
    @Test
    void aLeaderRejectsForwardedWritesThatItCouldNotApply() {
        CommandBatch unknown = new CommandBatch(5, 1);
        Batches.write(unknown, 0, 0, Args.of("PUT", "k", "v"));
        CommandBatch read = new CommandBatch(5, 1);
        Batches.write(read, 0, 0, Args.of("GET", "k"));
        CommandBatch database = new CommandBatch(5, 1);
        Batches.write(database, DatabaseMap.IDS_MAX, 0, Args.of("SET", "k", "v"));
        CommandBatch local = new CommandBatch(5, 1);
        local.transaction(
                0, new Transaction(List.of(), List.of(new Transaction.Queued(0, Args.of("CLIENT", "ID")))), false);

        for (CommandBatch batch : List.of(unknown, read, database, local)) {
            assertThatThrownBy(() -> received(batch, AllCommands.TABLE)).isInstanceOf(CorruptBytesException.class);
        }
    }

    @Test
    void aSnapshotOfAnUnknownLevelIsRejected() throws IOException {
        byte[] base = SnapshotTest.save(newer).toArray();
        apply(newer, entries.level(NextVersion.LEVEL, "99.1.0"));
        byte[] raised = SnapshotTest.save(newer).toArray();

        assertThat(SnapshotTest.load(base).featureLevel()).isEqualTo(FeatureLevels.BASE);
        GroupState loaded = SnapshotReader.read(new ByteArrayInputStream(raised), NextVersion.TABLE, Runnable::run);
        assertThat(loaded.featureLevel()).isEqualTo(NextVersion.LEVEL);
        assertThat(loaded.digest())
                .isEqualTo(newer.digest())
                .isNotEqualTo(SnapshotTest.load(base).digest());
        assertThatThrownBy(() -> SnapshotTest.load(raised))
                .isInstanceOf(NewerVersionException.class)
                .hasMessageEndingWith("start 99.1.0 or newer");
    }
}
