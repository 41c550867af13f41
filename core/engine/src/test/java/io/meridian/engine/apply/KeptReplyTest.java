// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Allocated;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An entry's replies retain about as much memory as they are charged, even if the values change between them.
 *
 * <p>Otherwise a transaction of a few thousand bytes could fill the heap of every replica.
 */
final class KeptReplyTest {
    private static final int PAIRS = 200;
    // The overhead per item that the limits assume.
    private static final int ITEM_BYTES = 64;

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SETRANGE string 0 %d; GETRANGE string 0 8191",
                "SETRANGE string 0 %d; GETRANGE string 100 100",
                "SETRANGE short 0 %d; GETRANGE short 100 100",
                "LSET list 0 %d; LINDEX list 1",
                "LSET list 0 %d; LRANGE list 1 2",
                "LPUSH list %d; RPOP list",
                "LPUSH list %d; LMPOP 1 list RIGHT",
                "HSET hash f0 %d; HGET hash f1",
                "HSET hash f0 %d; HMGET hash f1 f2",
                "HSET hash f0 %d; HRANDFIELD hash 1 WITHVALUES",
                "HSET hash f%d %d; HGETDEL hash FIELDS 1 f%d",
                "SADD set n%d; SRANDMEMBER set",
                "SADD set n%d; SPOP set",
                "ZADD zset %d m0; ZRANGE zset 1 1",
                "ZADD zset %d m0; ZPOPMAX zset",
                "XADD stream * f %d; XRANGE stream - + COUNT 1",
                "JSON.SET doc $.a %d; JSON.GET doc $.b"
            })
    void aSliceDoesNotPinTheWholeValue(String pair) {
        fill();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < PAIRS; i++) {
            for (String line : pair.split("; ", 2)) {
                lines.add(line.replace("%d", "" + (100 + i)));
            }
        }
        CommandBatch transaction = new CommandBatch(3, 1);
        List<Transaction.Step> steps = lines.stream()
                .<Transaction.Step>map(line -> new Transaction.Queued(0, Args.of(line.split(" "))))
                .toList();
        transaction.transaction(0, new Transaction(List.of(), steps), false);
        CommandBatch plain = entries.batch(lines.toArray(String[]::new));

        assertKeepsLittle(
                ((Reply.Array) apply(state, entries.entry(11, transaction)).getFirst()).items());
        assertKeepsLittle(apply(state, entries.entry(12, plain), plain));
    }

    @Test
    void readingASubstringDoesNotForceTheNextWriteToCopy() {
        fill();
        String[] lines = new String[2 * PAIRS];
        for (int i = 0; i < lines.length; i += 2) {
            lines[i] = "GETRANGE string 0 8191";
            lines[i + 1] = "SETRANGE string 0 " + i;
        }
        CommandBatch plain = entries.batch(lines);
        Bytes entry = entries.entry(11, plain);

        long bytes = Allocated.during(() -> apply(state, entry, plain));

        assertThat(bytes).isLessThan(PAIRS * 20_000L);
    }

    private static void assertKeepsLittle(List<Reply> replies) {
        assertThat(replies).hasSize(2 * PAIRS).noneMatch(Reply.Failure.class::isInstance);
        Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
        replies.forEach(reply -> collect(reply, arrays));

        assertThat(arrays.stream().mapToLong(array -> array.length).sum())
                .isLessThanOrEqualTo(2 * ReplySize.of(new Reply.Array(replies), ITEM_BYTES, Long.MAX_VALUE));
    }

    private static void collect(Reply reply, Set<byte[]> arrays) {
        switch (reply) {
            case Reply.Text text -> arrays.add(text.bytes().array());
            case Reply.Aggregate many -> many.items().forEach(item -> collect(item, arrays));
            default -> {}
        }
    }

    private void fill() {
        String members = each("m%d");
        List<Reply> replies = apply(
                state,
                entries.entry(
                        10,
                        entries.batch(
                                "SETRANGE string 1000000 x",
                                "SETRANGE short 4000 x",
                                "RPUSH list " + each("element-%d"),
                                "HSET hash " + each("f%d value-%d"),
                                "SADD set " + members,
                                "ZADD zset " + each("%d m%d"),
                                "JSON.SET doc $ {\"a\":1,\"b\":2,\"c\":\"" + "x".repeat(4000) + "\"}"),
                        entries.batch(Stream.generate(() -> "XADD stream * f value")
                                .limit(100)
                                .toArray(String[]::new))));
        assertThat(replies).noneMatch(Reply.Failure.class::isInstance);
    }

    private static String each(String format) {
        return IntStream.range(0, 100)
                .mapToObj(i -> format.replace("%d", "" + i))
                .collect(Collectors.joining(" "));
    }
}
