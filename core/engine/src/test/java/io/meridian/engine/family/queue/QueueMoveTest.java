// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.queue.QueuePart;
import io.meridian.engine.queue.SigningKeyOperations;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.usage.QueueUsage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Moves a database with a queue between two groups, with the mover's steps. */
class QueueMoveTest {
    private static final Layout FIRST = Layout.first("us/0");
    private static final Layout MOVED = FIRST.moved(Bytes.EMPTY, "eu/0");
    private static final Layout SPLIT = FIRST.moved(Bytes.of("eu:"), "eu/0");

    private final Group us = new Group("us/0");
    private final Group eu = new Group("eu/0");
    private final QueueTraffic traffic = new QueueTraffic(1);

    private static final class Group {
        final String name;
        final TestQueue queue = new TestQueue();
        long revision;

        Group(String name) {
            this.name = name;
        }

        Reply reply(Args line) {
            return queue.redis.reply(line.bytesFrom(0));
        }

        KeyOwnership send(Args line) {
            KeyOwnership now = KeyOwnership.decoded(((Reply.Bulk) reply(line)).bytes());
            revision = now.revision();
            return now;
        }

        KeyOwnership step(Step step, Layout layout) {
            return send(MoveCommands.line(step, name, revision, layout));
        }

        void adopt(Layout layout) {
            KeyOwnership now = step(Step.ADOPT, layout);
            while (now.stage() != KeyOwnership.Stage.SETTLED) {
                now = step(Step.SWEEP, layout);
            }
        }

        void receive(OutboundKeys.Batch batch) {
            ByteWriter out = new ByteWriter(256);
            batch.writeTo(out);
            send(MoveCommands.line(revision, out.toBytes(), true));
        }

        void receiveAllButTheEnd(OutboundKeys.Batch batch) {
            batch.writeTo(ByteWriter.chunked(20_000, full -> {
                send(MoveCommands.line(revision, full.toBytes(), false));
                full.clear();
            }));
        }

        long hiddenBytes() {
            return queue.redis.state().databases().hiddenBytes(0);
        }

        List<HiddenKeyspace.Entry> rows() {
            HiddenKeyspace keys = queue.redis.state().view(0, 0, 0, 0).hiddenKeys();
            List<HiddenKeyspace.Entry> rows = new ArrayList<>();
            for (HiddenKeyspace.Entry row = keys.lower(Bytes.of(new byte[] {-1, -1}));
                    row != null;
                    row = keys.lower(row.key())) {
                rows.add(row);
            }
            return rows;
        }

        Bytes usage() {
            QueueUsage usage = queue.state().totals().usage();
            assertThat(usage.days()).isNotEmpty();
            ByteWriter out = new ByteWriter(64);
            usage.writeTo(out);
            return out.toBytes();
        }

        void assertServesNoQueue() {
            assertThat(queue.nextAlarm()).isEqualTo(Alarms.NEVER);
            assertThatThrownBy(queue::state).hasMessage(Errors.KEYS_MOVING.line());
            queue.redis
                    .state()
                    .view(0, 0, 0, 0)
                    .part(QueuePart.class)
                    .forEachServed((_, database) -> fail("reports the queue of " + database));
            assertThatThrownBy(() -> queue.sync(1, 1)).hasMessage(Errors.KEYS_MOVING.line());
            assertThatThrownBy(() -> queue.publish(spec("a"))).hasMessage(Errors.KEYS_MOVING.line());
        }
    }

    private void work(Group group, int operations) {
        for (int i = 0; i < operations; i++) {
            us.queue.redis.pass(50);
            eu.queue.redis.pass(50);
            traffic.step(group::reply);
        }
    }

    private static OutboundKeys begin(Group source, Group target, Layout from, Layout to) {
        source.adopt(from);
        target.adopt(from);
        target.step(Step.EXPECT, from);
        return source.queue.redis.state().beginOutboundKeys(0, from, to, target.name);
    }

    private static void copy(OutboundKeys outbound, Group target) {
        while (!outbound.isScanComplete()) {
            target.receive(outbound.takeNext());
        }
        target.receive(outbound.takeRound(0));
        assertThat(outbound.failure()).isEmpty();
    }

    /** Moves the main group while its queue keeps changing. */
    private void moveQueue(Group source, Group target, Layout from, Layout to) {
        OutboundKeys outbound = begin(source, target, from, to);
        while (!outbound.isScanComplete()) {
            target.receive(outbound.takeNext());
            work(source, 10);
        }
        copy(outbound, target);
        work(source, 30);
        List<HiddenKeyspace.Entry> rows = source.rows();
        long alarm = source.queue.nextAlarm();
        Bytes usage = source.usage();
        target.assertServesNoQueue();

        source.step(Step.LEAVE, to);
        copy(outbound, target);
        source.assertServesNoQueue();
        target.assertServesNoQueue();
        target.step(Step.OPEN, to);
        outbound.close();

        assertThat(target.rows()).isNotEmpty().isEqualTo(rows);
        assertThat(target.usage()).isEqualTo(usage);
        assertThat(target.queue.nextAlarm()).isEqualTo(alarm).isNotEqualTo(Alarms.NEVER);
        assertThat(target.hiddenBytes()).isEqualTo(source.hiddenBytes());
        source.adopt(to);
        assertThat(source.queue
                        .redis
                        .state()
                        .view(0, 0, 0, 0)
                        .usageOf(0, 0, Long.MAX_VALUE)
                        .queue()
                        .isEmpty())
                .isTrue();
        assertThat(source.hiddenBytes()).isZero();
        source.assertServesNoQueue();
        work(target, 30);
    }

    private void movePrefix(Group source, Group target, Layout from, Layout to) {
        OutboundKeys outbound = begin(source, target, from, to);
        source.step(Step.LEAVE, to);
        copy(outbound, target);
        target.step(Step.OPEN, to);
        outbound.close();
        source.adopt(to);
    }

    @Test
    void aBusyQueueMovesAwayAndBack() {
        work(us, 600);

        moveQueue(us, eu, FIRST, MOVED);
        moveQueue(eu, us, MOVED, MOVED.moved(Bytes.EMPTY, "us/0"));
    }

    @Test
    void aQueueThatAppearsDuringTheCopyMoves() {
        moveQueue(us, eu, FIRST, MOVED);
    }

    @Test
    void theQueueStaysInTheMainGroupWhenAPrefixMovesAwayAndBack() {
        work(us, 50);
        List<HiddenKeyspace.Entry> rows = us.rows();

        movePrefix(us, eu, FIRST, SPLIT);
        assertThat(eu.hiddenBytes()).isZero();
        eu.assertServesNoQueue();
        movePrefix(eu, us, SPLIT, SPLIT.moved(Bytes.of("eu:"), "us/0"));

        assertThat(us.rows()).isEqualTo(rows);
        assertThat(us.queue.nextAlarm()).isNotEqualTo(Alarms.NEVER);
    }

    @Test
    void theQueueMovesToAGroupThatHasAPrefix() {
        Layout staying = MOVED.moved(Bytes.of("us:"), "us/0");
        work(us, 50);
        moveQueue(us, eu, FIRST, MOVED);
        movePrefix(eu, us, MOVED, staying);
        us.queue.redis.run("SET us:1 v").is(Reply.OK);

        moveQueue(eu, us, staying, staying.moved(Bytes.EMPTY, "us/0"));

        us.queue.redis.run("EXISTS us:1").is(1);
    }

    @Test
    void aSourceThatKeepsAPrefixLosesOnlyItsQueue() {
        us.queue.redis.run("SET us:1 v").is(Reply.OK);
        work(us, 50);

        moveQueue(us, eu, FIRST, MOVED.moved(Bytes.of("us:"), "us/0"));

        us.queue.redis.run("EXISTS us:1").is(1);
    }

    @Test
    void anAbortedMoveReturnsTheQueueAndLeavesNoCopy() {
        work(us, 50);
        long alarm = us.queue.nextAlarm();
        OutboundKeys outbound = begin(us, eu, FIRST, MOVED);
        us.step(Step.LEAVE, MOVED);
        copy(outbound, eu);

        us.step(Step.STAY, FIRST);
        eu.adopt(FIRST);

        assertThat(us.queue.nextAlarm()).isEqualTo(alarm);
        assertThat(eu.hiddenBytes()).isZero();
        work(us, 20);
    }

    @Test
    void aFallbackToAWholeCopyKeepsTheStateOfItsLastCompleteRound() {
        work(us, 200);
        us.queue.redis.run("MSET debit 1 credit 1").is(Reply.OK);
        OutboundKeys outbound = begin(us, eu, FIRST, MOVED);
        copy(outbound, eu);
        List<HiddenKeyspace.Entry> rows = us.rows();
        Bytes usage = us.usage();

        work(us, 200);
        us.queue.redis.run("SETRANGE debit 500000 x").is(500_001);
        us.queue.redis.run("SETRANGE credit 500000 x").is(500_001);
        eu.receiveAllButTheEnd(outbound.takeRound(0));
        eu.step(Step.OPEN, MOVED);

        assertThat(eu.rows()).isEqualTo(rows);
        assertThat(eu.usage()).isEqualTo(usage);
        eu.queue.redis.run("STRLEN debit").is(1);
        work(eu, 50);
    }

    @Test
    void aFallbackToAnIncompleteCopyStartsAnEmptyQueueWithTheSameSigningKeys() {
        SigningKeys keys = us.queue.run(new SigningKeyOperations.InitSigningKeys(new SigningKeys("a", "b")));
        work(us, 50);
        OutboundKeys outbound = begin(us, eu, FIRST, MOVED);
        while (!outbound.isScanComplete()) {
            eu.receive(outbound.takeNext());
        }

        eu.step(Step.OPEN, MOVED);

        assertThat(eu.rows()).hasSize(1);
        assertThat(eu.queue.run(new SigningKeyOperations.ReadSigningKeys())).contains(keys);
        eu.queue.publish(spec("new"));
        assertThat(TestQueue.bodies(eu.queue.claim())).containsExactly("new");
    }
}
