// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.queue.model.QueueLimits;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A transaction stores its messages together with its other writes, or is rejected before it changes anything. */
class RehearsalTest {
    private static final String PUBLISH = "QUEUE.PUBLISH https://example.com job";
    private static final long MILLIS = 1_000_000;

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_3);

    private Reply apply(Bytes entry) {
        return Entries.apply(state, entry).getLast();
    }

    private Reply exec(List<String> commands) {
        return apply(entries.entry(MILLIS, entries.transaction(commands.toArray(String[]::new))));
    }

    private long unfinished() {
        return QueueCommands.stateOf(state.view(0, 0, MILLIS, 0))
                .totals()
                .current()
                .unfinished();
    }

    private void assertAborted(Reply reply, String reason) {
        assertThat(reply).asString().contains("EXECABORT", reason);
        assertThat(state.view(0, 0, MILLIS, 0)
                        .usageOf(0, 0, Long.MAX_VALUE)
                        .queue()
                        .isEmpty())
                .as("nothing is billed")
                .isTrue();
        assertThat(state.size()).isZero();
        assertThat(state.view(0, 0, MILLIS, 0).alarms().of(0)).isEqualTo(Alarms.NEVER);
    }

    @Test
    void eachMessageIsStoredOnceAndAlikeOnEveryReplica() {
        Bytes entry = entries.entry(
                MILLIS, entries.transaction("SET order 1", PUBLISH + " DEDUP a", PUBLISH + " DEDUP a", PUBLISH));
        GroupState replica = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_3);

        List<Reply> replies = ((Reply.Array) apply(entry)).items();

        assertThat(replies.get(1)).isEqualTo(replies.get(2)).isNotEqualTo(replies.get(3));
        assertThat(unfinished()).isEqualTo(2);
        assertThat(Entries.apply(replica, entry)).containsExactly(new Reply.Array(replies));
        assertThat(replica.digest()).isEqualTo(state.digest());
    }

    @Test
    void refusedMessageAbortsTheCommandsBeforeIt() {
        assertAborted(exec(List.of("SET order 1", PUBLISH, PUBLISH + " RETRIES 101")), "quota maxRetries");
        assertAborted(exec(List.of("SET order 1", PUBLISH, "QUEUE.PUBLISH nobody job")), "group nobody not found");
    }

    @Test
    void quotaThatOnlyAllMessagesTogetherExceedAborts() {
        List<String> commands = IntStream.rangeClosed(0, QueueLimits.INITIAL.queues())
                .mapToObj(i -> PUBLISH + " QUEUE q" + i)
                .toList();

        assertAborted(exec(commands), "quota maxQueues");
        assertThat(exec(commands.subList(1, commands.size()))).isInstanceOf(Reply.Array.class);
    }

    @Test
    void scriptCannotTakeTheQuotaOfARehearsedMessage() {
        String script = "EVAL for\ti=1," + QueueLimits.INITIAL.queues()
                + "\tdo\tredis.call('QUEUE.PUBLISH','https://example.com','job','QUEUE','q'..i)end 0";

        Reply reply = exec(List.of("SET order 1", script, PUBLISH + " QUEUE last"));

        assertThat(((Reply.Array) reply).items()).noneMatch(Reply.Failure.class::isInstance);
        assertThat(unfinished()).isEqualTo(QueueLimits.INITIAL.queues() + 1);
    }

    @Test
    @Tag("long")
    void transactionIsBoundedInMessages() {
        assertAborted(exec(Collections.nCopies(20_000, PUBLISH)), "too many or too large messages");
        assertThat(exec(Collections.nCopies(2_000, PUBLISH))).isInstanceOf(Reply.Array.class);
        assertThat(unfinished()).isEqualTo(2_000);
    }

    @Test
    void fullMemoryRefusesAMessageAndItsTransaction() {
        assertThat(apply(entries.full(MILLIS, entries.batch(PUBLISH)))).isEqualTo(Errors.OUT_OF_MEMORY);
        assertAborted(apply(entries.full(MILLIS, entries.transaction("DEL order", PUBLISH))), "OOM");
    }

    @Test
    void scriptInAFullDatabaseRunsCompletelyOrNotAtAll() {
        String script = "EVAL redis.call('DEL','order')return(redis.call('QUEUE.PUBLISH','https://example.com','j')) 0";
        var _ = exec(List.of("SET order 1"));

        assertThat(apply(entries.overdrawn(0, MILLIS, entries.batch(script))))
                .asString()
                .contains("OOM");
        assertThat(state.view(0, 0, MILLIS, 0).exists(Bytes.of("order"))).isTrue();
        assertThat(apply(entries.full(MILLIS, entries.batch(script)))).isInstanceOf(Reply.Bulk.class);
        assertThat(unfinished()).isOne();
    }
}
