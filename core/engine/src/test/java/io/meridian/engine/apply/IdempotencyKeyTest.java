// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Golden;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Transactions that are retried with an idempotency key, in other batches and from other nodes. */
final class IdempotencyKeyTest {
    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private long origin;

    private CommandBatch batch(String key, long content, String... lines) {
        CommandBatch batch = new CommandBatch(++origin, 1);
        List<Transaction.Step> steps = Stream.of(lines)
                .<Transaction.Step>map(line -> new Transaction.Queued(0, Args.of(line.split(" "))))
                .toList();
        Transaction.IdempotencyKey idempotent = new Transaction.IdempotencyKey(Bytes.of(key), content, Long.MAX_VALUE);
        batch.transaction(0, new Transaction(List.of(), steps, idempotent), false);
        return batch;
    }

    @Test
    void theEncodingMatchesEarlierVersions() {
        Golden.assertSame("item-repeatable", batch("key", 7, "INCR n").bytes().toBytes());
    }

    private static Reply array(Reply... items) {
        return new Reply.Array(List.of(items));
    }

    @Test
    void aRetryGetsTheOriginalReplyAndChangesNothing() {
        Reply first = array(new Reply.Int(1), Reply.Bulk.of("1"));
        assertThat(apply(state, entries.entry(10, batch("k", 7, "INCR n", "GET n"))))
                .containsExactly(first);
        apply(state, entries.entry(11, entries.batch("INCR n")));

        assertThat(apply(state, entries.entry(12, batch("k", 7, "INCR n", "GET n"))))
                .containsExactly(first);
        assertThat(apply(state, entries.entry(13, batch("k", 8, "INCR n"))))
                .containsExactly(Errors.IDEMPOTENCY_KEY_REUSED);
        assertThat(apply(state, entries.entry(14, batch("other", 7, "INCR n"))))
                .containsExactly(array(new Reply.Int(3)));
    }

    /** A request that changed nothing may succeed later with the same key. */
    @Test
    void aRejectedRequestIsNotRemembered() {
        apply(state, entries.entry(9, entries.batch("SET n x")));
        assertThat(apply(state, entries.entry(10, batch("k", 7, "INCR n"))))
                .containsExactly(array(Errors.NOT_AN_INTEGER));
        apply(state, entries.entry(11, entries.batch("SET n 5")));
        assertThat(apply(state, entries.entry(12, batch("k", 7, "INCR n")))).containsExactly(array(new Reply.Int(6)));
        assertThat(apply(state, entries.entry(13, batch("k", 7, "INCR n")))).containsExactly(array(new Reply.Int(6)));
    }

    /** Otherwise the client would believe that an applied write was rejected. */
    @Test
    void fullMemoryDoesNotChangeTheReplyToARetry() {
        CommandBatch write = batch("k", 7, "SET a b");
        assertThat(apply(state, entries.full(10, write)).getFirst()).isInstanceOf(Reply.Failure.class);
        assertThat(apply(state, entries.entry(11, batch("k", 7, "SET a b")))).containsExactly(array(Reply.OK));

        assertThat(apply(state, entries.full(12, batch("k", 7, "SET a b")))).containsExactly(array(Reply.OK));
    }

    @Test
    void anOversizedReplyIsDroppedButItsKeyIsKept() {
        apply(state, entries.entry(9, entries.batch("SETRANGE large 100000 x")));
        apply(state, entries.entry(10, batch("k", 7, "INCR n", "GET large")));

        assertThat(apply(state, entries.entry(11, batch("k", 7, "INCR n", "GET large"))))
                .containsExactly(FailureKind.APPLIED.failure("the answer to this request is not kept any more"));
        assertThat(apply(state, entries.entry(12, entries.batch("INCR n")))).containsExactly(new Reply.Int(2));
    }
}
