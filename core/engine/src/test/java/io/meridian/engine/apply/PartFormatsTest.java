// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.acl.SignatureCommands;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.Golden;
import io.meridian.engine.testing.RedisCli;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Pins the bytes and the order of all parts in snapshots, digests, moves and stubs, which other versions compare. */
class PartFormatsTest {
    private static final int CREATED = OpenDatabases.SYSTEM_ID + 1;
    private static final DatabaseCopy COPY =
            new DatabaseCopy(Bytes.of("uuid"), 1, 1, 64 << 20, 0, List.of(), Bytes.EMPTY);

    private final StringBuilder text = new StringBuilder();

    @Test
    void theBytesOfAFilledGroupMatchEarlierVersions() {
        for (int level = FeatureLevels.LEVEL_3; level <= FeatureLevels.LEVEL_4; level++) {
            text.append("level ").append(level).append('\n');
            MovingGroup us = filled(level);
            MovingGroup eu = new MovingGroup("eu/0", GroupState.initialized(AllCommands.TABLE, 2, 2, level), 0);
            describe("filled", us);

            SleepingReplica replica = new SleepingReplica(us.state, true);
            assertThat(replica.sleep(0)).isTrue();
            describe("asleep", us);
            replica.wake(0);

            Layout layout = Layout.first(us.name);
            layout = move(layout, "a:", us, eu);
            us.apply(new Section.Epoch(2));
            layout = move(layout, "", us, eu);
            layout = move(layout, "b:", eu, us);
            var _ = move(layout, "", eu, us);

            succeeds(us.write(OpenDatabases.SYSTEM_ID, CatalogCommands.dropLine(0)));
            describe("deleted", us);
        }

        Golden.assertSameText("part-formats.txt", text.toString());
    }

    /** A group whose database 0 has every kind of state, except the key ownership that a move gives it. */
    static MovingGroup filled(int level) {
        RedisCli redis = RedisCli.atLevel(level);
        redis.nowIs(MovingGroup.MILLIS);
        TestTopics topics = new TestTopics(redis);
        var _ = topics.create("clicks", 2);
        var _ = topics.create("changes", 1);
        var _ = topics.append("clicks", 0, topics.batch("a", "b"));
        redis.run("TOPIC.FEED ADD changes a:*").is(Reply.OK);
        var _ = new TestQueue(redis).publish(TestQueue.spec("message"));

        MovingGroup group = new MovingGroup("us/0", redis.state(), 0);
        for (int database : List.of(0, CREATED, CREATED + 1)) {
            succeeds(group.write(OpenDatabases.SYSTEM_ID, CatalogCommands.openLine(database, COPY)));
            for (String line : List.of(
                    "MERIDIAN|IMPORT-BEGIN|7|FLUSH",
                    "MERIDIAN|IMPORT-END|7",
                    "MSET|a:1|one|b:1|two|c:1|three",
                    "SCRIPT|LOAD|return 1",
                    "FUNCTION|LOAD|#!lua name=library\nredis.register_function('f', function() end)",
                    "ACL|SETUSER|clerk|on",
                    "MERIDIAN|USED|node|1|2|3|4|5|6|20000|7|8",
                    "MERIDIAN|PUBSUB-REPORT|node|1|FULL|CHANNEL|news|1")) {
                succeeds(group.write(database, Args.of(line.split("\\|", -1))));
            }
            long second = MovingGroup.MILLIS / 1_000;
            succeeds(group.write(database, SignatureCommands.claimLine(second, 1, second)));
        }
        succeeds(group.write(new Transaction(
                List.of(),
                List.of(new Transaction.Queued(0, Args.of("INCR", "paid"))),
                new Transaction.IdempotencyKey(Bytes.of("payment"), 1, Long.MAX_VALUE))));
        succeeds(group.write(OpenDatabases.SYSTEM_ID, CatalogCommands.dropLine(CREATED + 1)));
        RecordTable.Step record =
                new RecordTable.Step(RecordTable.Action.PUT, Bytes.of("key"), RecordTable.ANY, Bytes.of("value"));
        succeeds(group.write(OpenDatabases.SYSTEM_ID, CatalogCommands.writeLine(List.of(record), false)));
        succeeds(group.write(
                CREATED, RestoreCommands.lockLine(1, 0, group.name, Layout.first(group.name), Bytes.EMPTY)));
        group.apply(new Section.Metadata(1, Bytes.of("metadata")));
        group.apply(new Section.Epoch(1));
        if (level >= FeatureLevels.LEVEL_5) {
            group.apply(new Section.QuorumChange("eu", 0, List.of("eu-1", "eu-2"), false));
        }
        return group;
    }

    private static void succeeds(Reply reply) {
        assertThat(reply).isNotInstanceOf(Reply.Failure.class);
    }

    private Layout move(Layout from, String prefix, MovingGroup source, MovingGroup target) {
        List<Bytes> batches = new ArrayList<>();
        Layout to = source.move(from, prefix, target, batches::add);
        text.append("move of '%s' to %s:".formatted(prefix, target.name));
        // An empty batch has only its clock offset.
        batches.stream()
                .filter(batch -> batch.length() > 1)
                .forEach(batch -> text.append(' ').append(checksumOf(batch)));
        text.append('\n');
        describe("source", source);
        describe("target", target);
        return to;
    }

    private void describe(String step, MovingGroup group) {
        GroupState state = group.state;
        text.append("%s: snapshot %s digest %s database %s usage %s bytes %d %d %d\n"
                .formatted(
                        step,
                        checksumOf(SnapshotTest.save(state).toBytes()),
                        state.digest(),
                        RollbackTest.finish(state.beginDigest(0)),
                        checksumOf(state.view(0, 0, 0, 0)
                                .usageOf(0, 0, Long.MAX_VALUE)
                                .encoded()),
                        state.memoryBytes(),
                        state.usedBytes(0),
                        state.usedBytes(CREATED)));
    }

    private static String checksumOf(Bytes bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes.toArray());
        return bytes.length() + "/" + Long.toHexString(sum.getValue());
    }
}
