// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Digest;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.keyspace.Flushes;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.SigningKeyOperations;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the rest of the engine does with a database that has a queue. */
class HiddenKeysTest {
    private static final long DELAY = 60_000;

    private final TestQueue queue = new TestQueue();
    private final RedisCli redis = queue.redis;
    private final GroupState state = redis.state();

    private void publishDelayed() {
        queue.publish(new Publication(spec("later"), DELAY, 0, Optional.empty()));
    }

    private KeyspaceView view() {
        return state.view(0, 0, redis.nowMillis(), 0);
    }

    @Test
    void noRedisCommandSeesOrRemovesThem() {
        publishDelayed();
        long bytes = state.memoryBytes();

        redis.run("DBSIZE").is(0);
        redis.run("RANDOMKEY").isNil();
        redis.run("KEYS *").is(new Reply.Array(List.of()));
        redis.run("SCAN 0").is(new Reply.Array(List.of(Reply.Bulk.of("0"), new Reply.Array(List.of()))));
        redis.run("SET k v").is(Reply.OK);
        for (String line :
                List.of("SWAPDB 0 16", "MOVE k 16", "COPY k k DB 16", "EVAL 'return redis.call(\"SELECT\", 16)' 0")) {
            assertThat(redis.reply(CommandLine.split(line))).as(line).asString().contains("out of range");
        }
        assertThat(view().usageOf(0, 0, 0).keys()).isOne();
        List.of("SWAPDB 0 15", "FLUSHDB", "FLUSHALL", "MERIDIAN IMPORT-BEGIN 1 EMPTY", "MERIDIAN IMPORT-BEGIN 2 FLUSH")
                .forEach(line -> redis.run(line).is(Reply.OK));

        assertThat(List.of(
                        state.memoryBytes(0),
                        view().hiddenBytes(),
                        view().usageOf(0, 0, 0).bytes()))
                .containsOnly(bytes);
        redis.pass(DELAY);
        assertThat(TestQueue.bodies(queue.claim())).containsExactly("later");
    }

    @Test
    void theirChangesReachNoSubscriberAndAbortNoTransaction() {
        Bytes watched = Bytes.of("k");
        long version = view().versionOf(watched);
        redis.listen();

        for (int i = 0; i < 100; i++) {
            queue.publish(spec("a"));
            queue.respond(queue.claim().getFirst(), 200);
        }

        assertThat(state.effects().take().enqueue()).isEmpty();
        assertThat(view().isUnchanged(watched, version)).isTrue();
    }

    @Test
    void theyAreNeverEvicted() {
        publishDelayed();
        redis.run("SET k v").is(Reply.OK);

        for (EvictionPolicy policy : EvictionPolicy.values()) {
            assertThat(state.victims(0, policy, Long.MAX_VALUE / 2, 100, 1)).satisfies(victims -> {
                assertThat(victims.count()).isEqualTo(policy.evicts() && !policy.isVolatile() ? 1 : 0);
                assertThat(victims.isExhaustive()).isTrue();
            });
        }
    }

    @Test
    void aSnapshotThatIsSavedDuringChangesHasTheEarlierQueue() throws IOException {
        for (int i = 0; i < 200; i++) {
            queue.publish(spec("m" + i));
        }
        publishDelayed();
        Digest before = state.digest();
        long bytes = state.memoryBytes();
        SnapshotCursor cursor = state.beginSnapshot();
        ByteWriter file = new ByteWriter(256);
        for (boolean more = true; more; ) {
            queue.claim().stream().limit(10).forEach(delivery -> queue.respond(delivery, 200));
            more = cursor.take(2_000);
            cursor.write(block -> file.raw(block.array(), block.offset(), block.length()));
        }
        cursor.close();

        GroupState loaded = SnapshotTest.load(file.toArray());

        assertThat(loaded.digest()).isEqualTo(before).isNotEqualTo(state.digest());
        assertThat(loaded.memoryBytes()).isEqualTo(bytes);
        assertThat(QueueCommands.stateOf(loaded.view(0, 0, 0, 0))
                        .tables()
                        .rows(QueueTables.MESSAGES, Key.ROOT)
                        .map(row -> row.value().number()))
                .hasSize(201)
                .isSorted();
    }

    @Test
    void aSleepersAlarmSurvivesARestart() throws IOException {
        publishDelayed();
        queue.run(new SigningKeyOperations.InitSigningKeys(new SigningKeys("secret-1", "secret-2")));
        SleepingReplica replica = new SleepingReplica(state, true);
        assertThat(replica.sleep(0)).isTrue();

        replica.restart();

        SleepingKeys stub = Objects.requireNonNull(replica.state.residency().stubOf(0));
        assertThat(replica.state.view(0, 0, 0, 0).alarms().of(0)).isEqualTo(redis.nowMillis() + DELAY);
        assertThat(stub.keyCount()).isZero();
        assertThat(stub.toString()).doesNotContain("secret-");
        assertThat(replica.wakes).isZero();
    }

    @Test
    void deletingADatabaseRemovesItsAlarmAwakeOrAsleep() {
        SleepingReplica replica = new SleepingReplica(state, true);
        for (boolean isAsleep : List.of(false, true)) {
            publishDelayed();
            assertThat(!isAsleep || replica.sleep(0)).isTrue();

            new Flushes(state.keys()).dropDatabase(0);

            assertThat(view().alarms().earliest(_ -> false)).isEqualTo(Alarms.NEVER);
            assertThat(List.of(state.memoryBytes(), state.size())).containsOnly(0L);
        }
    }

    @Test
    void aFullOrThrottledDatabaseRefusesPublishesButSettles() {
        queue.publish(spec("a"));
        Publish publish = new Publish(List.of(Publication.of(spec("b"))));

        assertThat(applyWith(new Section.Budget(0), publish)).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(applyWith(new Section.Overdrawn(0), sync(1, 1))).isInstanceOf(Reply.Bulk.class);
        assertThat(applyWith(new Section.ScriptLimit(0, 0, true), publish)).isEqualTo(ScriptBudget.EXHAUSTED);
        assertThat(applyWith(new Section.ScriptLimit(0, 0, true), sync(2, 1))).isInstanceOf(Reply.Bulk.class);
    }

    @Test
    void aFullDiskAdmitsOnlyASyncThatStartsNothing() {
        assertThat(addsNothing(sync(1, 0))).isTrue();
        assertThat(addsNothing(sync(1, 1))).isFalse();
        assertThat(addsNothing(new Publish(List.of()))).isFalse();
    }

    private static Sync sync(long sequence, int claimsMax) {
        return new Sync(1, sequence, List.of(), Optional.empty(), claimsMax, claimsMax > 0);
    }

    private static boolean addsNothing(QueueOperation<?> operation) {
        return AllCommands.TABLE
                .require(QueueCommands.lineOf(operation, QueueLimits.INITIAL))
                .spec()
                .addsNothing();
    }

    private Reply applyWith(Section section, QueueOperation<?> operation) {
        CommandBatch batch = new CommandBatch(2, state.appliedIndex() + 1);
        Batches.write(batch, 0, 0, QueueCommands.lineOf(operation, QueueLimits.INITIAL));
        EntryWriter writer = new EntryWriter();
        writer.begin(redis.nowMillis(), 1);
        writer.add(section);
        writer.add(batch);
        return Entries.apply(state, writer.finish()).getLast();
    }
}
