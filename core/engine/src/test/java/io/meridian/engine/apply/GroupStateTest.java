// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CorruptEntryException;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.query.ReadContext;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.value.StringValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Applying entries to a group: replies, ordering, transactions, retries and time. */
class GroupStateTest {
    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);

    @Test
    void beforeGenesisAGroupIsEmptyAndRejectsWrites() {
        GroupState fresh = new GroupState(AllCommands.TABLE);
        assertThat(fresh.isInitialized()).isFalse();
        assertThat(fresh.view(3, 0, 0, 0).exists(Bytes.of("k"))).isFalse();
        assertThatThrownBy(() -> apply(fresh, entries.entry(10, entries.batch("SET k v"))))
                .isInstanceOf(CorruptEntryException.class);

        GroupState other = new GroupState(AllCommands.TABLE);
        apply(other, entries.genesis(5, 6));
        apply(other, entries.genesis(7, 8));

        assertThat(other.isInitialized()).isTrue();
        assertThat(other.incarnation()).isEqualTo(6);
        assertThat(other.appliedIndex()).isEqualTo(2);
    }

    @Test
    void piggybackedReadsRunAtTheirPositionAmongTheWrites() {
        CommandBatch batch = entries.batch("SET k 1", "GET k", "SET k 2", "GET k");

        List<Reply> replies = apply(state, entries.entry(10, batch), batch);

        assertThat(replies).containsExactly(Reply.OK, Reply.Bulk.of("1"), Reply.OK, Reply.Bulk.of("2"));
    }

    @Test
    void withoutTheBatchThereIsOneReplyPerWrite() {
        CommandBatch batch = entries.batch("SET k 1", "GET k", "SET k 2");

        assertThat(apply(state, entries.entry(10, batch))).containsExactly(Reply.OK, Reply.OK);
        assertThat(state.appliedIndex()).isEqualTo(1);
        assertThat(state.epochMillis()).isEqualTo(10);
        assertThat(get("k")).isEqualTo("2");
    }

    @Test
    void aRejectedCommandReturnsItsErrorAndLaterOnesRun() {
        CommandBatch batch = new CommandBatch(5, 1);
        Batches.write(batch, 0, 99, Args.of("SET", "k", "v"));
        Batches.write(batch, 0, 0, Args.of("SET", "k", "v"));
        Batches.write(batch, 0, 0, Args.of("INCR", "k"));
        Batches.write(batch, 0, 0, Args.of("SET", "k", "w"));

        assertThat(apply(state, entries.entry(10, batch)))
                .containsExactly(
                        new Reply.Failure("ERR DB index is out of range"), Reply.OK, Errors.NOT_AN_INTEGER, Reply.OK);
    }

    @Test
    void aReadInTheLogIsCorruption() {
        CommandBatch batch = new CommandBatch(5, 1);
        Batches.write(batch, 0, 0, Args.of("GET", "k"));

        assertThatThrownBy(() -> apply(state, entries.entry(10, batch))).isInstanceOf(CorruptEntryException.class);
    }

    /** Corruption that no checksum catches must be rejected as such, and never executed as something else. */
    @Test
    @Tag("long")
    void corruptItemsGetAReplyOrAreRejected() {
        Random random = new Random(9);
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            CommandBatch batch = entries.batch("SET key value", "SET k v");
            batch.transaction(
                    0, new Transaction(List.of(), List.of(new Transaction.Queued(0, Args.of("SET", "k", "v")))), false);
            ByteWriter bytes = batch.bytes();
            bytes.array()[random.nextInt(bytes.length())] = (byte) random.nextInt();
            GroupState fresh = GroupState.initialized(AllCommands.TABLE, 1, 2);
            try {
                assertThat(apply(fresh, entries.entry(10, batch))).hasSize(3);
            } catch (CorruptBytesException _) {
                refused++;
            }
        }
        assertThat(refused).isBetween(1_000, 19_000);
    }

    @Test
    void aWrongItemCountIsCorruption() {
        CommandBatch more = entries.batch("SET k 1");
        more.bytes().raw(more.bytes().toArray(), 0, more.bytes().length());
        Bytes entry = entries.entry(10, more);

        assertThatThrownBy(() -> apply(state, entry))
                .isInstanceOf(CorruptEntryException.class)
                .hasMessageContaining("data left after item");
    }

    @Test
    void aDuplicateBatchIsAppliedOnce() {
        CommandBatch first = entries.batch("SET k 1", "GET k");
        CommandBatch second = entries.batch("SET k 2");
        CommandBatch third = entries.batch("SET other 3");
        apply(state, entries.entry(10, first), first);
        apply(state, entries.entry(10, second), second);

        EntryCursor again = state.open(state.appliedIndex() + 1, entries.entry(10, first, third));
        assertThat(again.applyNext(first)).containsExactly(Reply.OK, Reply.Bulk.of("2"));
        assertThat(again.isDuplicate()).isTrue();
        assertThat(again.applyNext(third)).containsExactly(Reply.OK);
        assertThat(again.isDuplicate()).isFalse();
        assertThat(get("k")).isEqualTo("2");
    }

    /** The replies of its reads are stored too, because they are part of the entry. */
    @Test
    void aDuplicateTransactionReturnsItsOriginalReadReplies() {
        CommandBatch exec = new CommandBatch(3, 1);
        exec.transaction(
                0,
                new Transaction(
                        List.of(),
                        List.of(
                                new Transaction.Queued(0, Args.of("INCR", "n")),
                                new Transaction.Queued(0, Args.of("GET", "n")))),
                false);
        List<Reply> first = apply(state, entries.entry(10, exec), exec);
        apply(state, entries.entry(10, entries.batch("INCR n")));

        assertThat(apply(state, entries.entry(10, exec), exec)).isEqualTo(first);
    }

    @Test
    void anAcknowledgedBatchIsNotAppliedAgain() {
        CommandBatch late = entries.batch("SET k late");
        CommandBatch newer = entries.batch("SET k new");
        newer.ackedBelow(newer.sequence());
        apply(state, entries.entry(10, newer));

        List<Reply> replies = apply(state, entries.entry(10, late));

        assertThat(replies).hasSize(1);
        assertThat(((Reply.Failure) replies.getFirst()).line()).startsWith("UNKNOWN ");
        assertThat(get("k")).isEqualTo("new");
    }

    /** The next leader's clock may be far ahead while the batch's origin is still retrying. */
    @Test
    void deduplicationDoesNotDependOnClocks() {
        CommandBatch batch = entries.batch("INCR n");
        apply(state, entries.entry(10, batch));
        apply(state, entries.expire(10 + 24 * 3_600_000, 1));

        List<Reply> again = apply(state, entries.entry(11 + 24 * 3_600_000, batch));

        assertThat(again).containsExactly(Reply.ONE);
        assertThat(get("n")).isEqualTo("1");
    }

    /** As in Redis, barring hash bucket collisions: a key that was created and deleted has changed. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SET other 1                             | true
        DEL none                                | true
        DEL old                                 | true
        SET k 1                                 | false
        SET k 1, DEL k                          | false
        SET k 1 PX 1, PASS, SET other 1         | false
        SET k 1 PX 1, PASS, EXPIRE-NOW          | false
        SET k 1, EXPIRE k -1                    | false
        SET k 1, RENAME k other                 | false
        RENAME old k, RENAME k other            | false
        RENAME old other                        | true
        RPUSH k a, LPOP k                       | false
        HSET k f v, HDEL k f                    | false
        SET k 1, GETDEL k                       | false
        SET k 1, MOVE k 1                       | false
        SET k 1, FLUSHDB                        | false
        SET k 1, FLUSHALL                       | false
        SET k 1, SWAPDB 0 1                     | false
        SET k 1, SWAPDB 0 1, SWAPDB 0 1, DEL k  | false
        SWAPDB 2 3                              | true
        """)
    void watchDetectsAKeyThatWasCreatedAndDeleted(String lines, boolean runs) throws IOException {
        apply(state, entries.entry(10, entries.batch("SET old 1", "SET k 1", "DEL k", "SET k 1 PX 5")));
        apply(state, entries.expire(20, 10));
        long version = state.view(0, 0, 20, 0).versionOf(Bytes.of("k"));
        long millis = 20;
        for (String line : lines.split(", ", -1)) {
            switch (line) {
                case "PASS" -> millis += 100;
                case "EXPIRE-NOW" -> apply(state, entries.expire(millis, 10));
                default -> apply(state, entries.entry(millis, entries.batch(line)));
            }
        }
        CommandBatch exec = new CommandBatch(3, 1);
        exec.transaction(
                0,
                new Transaction(
                        List.of(new Transaction.Watch(0, Bytes.of("k"), version)),
                        List.of(new Transaction.Queued(0, Args.of("SET", "k", "mine")))),
                false);
        GroupState loaded = SnapshotTest.load(SnapshotTest.save(state));
        Bytes entry = entries.entry(millis, exec);

        List<Reply> replies = apply(state, entry);

        assertThat(replies).containsExactly(runs ? new Reply.Array(List.of(Reply.OK)) : Reply.NIL_ARRAY);
        assertThat(apply(loaded, entry)).as("on a replica from a snapshot").isEqualTo(replies);
        assertThat(loaded.digest()).isEqualTo(state.digest());
    }

    @Test
    void aTransactionRunsCompletelyOrNotAtAll() {
        apply(state, entries.entry(10, entries.batch("SET k 1")));
        long version = state.view(0, 0, 10, 0).versionOf(Bytes.of("k"));
        CommandBatch good = transaction(1, version);
        CommandBatch stale = transaction(2, version);

        assertThat(apply(state, entries.entry(11, good)))
                .containsExactly(new Reply.Array(List.of(Reply.OK, Reply.Bulk.of("2"), Errors.SYNTAX, Reply.NIL)));
        assertThat(apply(state, entries.entry(12, stale))).containsExactly(Reply.NIL_ARRAY);
        assertThat(get("k")).isEqualTo("2");
    }

    private CommandBatch transaction(long sequence, long version) {
        CommandBatch batch = new CommandBatch(3, sequence);
        batch.transaction(
                0,
                new Transaction(
                        List.of(new Transaction.Watch(0, Bytes.of("k"), version)),
                        List.of(
                                new Transaction.Queued(0, Args.of("SET", "k", "2")),
                                new Transaction.Queued(0, Args.of("GET", "k")),
                                new Transaction.Refused(Errors.SYNTAX),
                                new Transaction.Queued(1, Args.of("GET", "k")))),
                false);
        return batch;
    }

    /** One entry changes a key twice, and a client watches it in between. */
    @Test
    void everyChangeHasItsOwnVersion() {
        CommandBatch first = entries.batch("SET k 1");
        CommandBatch second = entries.batch("SET k 2");
        EntryCursor cursor = state.open(1, entries.entry(10, first, second));
        cursor.applyNext(null);
        long between = state.view(0, 0, 10, 0).versionOf(Bytes.of("k"));
        assertThat(state.appliedIndex()).isZero();
        cursor.applyNext(null);

        assertThat(state.view(0, 0, 10, 0).versionOf(Bytes.of("k"))).isGreaterThan(between);
        assertThat(between).isPositive();
        assertThat(state.appliedIndex()).isEqualTo(1);
    }

    @Test
    void expiredKeysAreHiddenFromEveryReadAndRemovedByAnEntry() {
        state.keyspace(0, 0, new io.meridian.engine.EntryContext(0, 10, 0))
                .put(Bytes.of("k"), new StringValue(Bytes.of("v")), 100);
        assertThat(state.view(0, 0, 99, 0).exists(Bytes.of("k"))).isTrue();

        assertHidden(state.view(0, 0, 100, 0), 1);
        assertThat(state.earliestExpiry()).isEqualTo(100);
        assertThat(apply(state, entries.expire(99, 10))).containsExactly(Reply.ZERO);
        assertThat(apply(state, entries.expire(100, 10))).containsExactly(Reply.ONE);
        assertThat(state.view(0, 0, 99, 0).size()).isZero();
        assertThat(state.earliestExpiry()).isEqualTo(KeyspaceView.NEVER);
    }

    /** Group time is 1,000 ms ahead: absolute expiries follow the agreed wall clock, and TTLs keep their length. */
    @Test
    void absoluteExpiriesUseTheAgreedClockAndTtlsUseGroupTime() {
        apply(state, entries.entry(5_000, entries.batch("SET before v PX 500")));
        List<Reply> replies = apply(
                state,
                entries.clockOffset(
                        5_100,
                        1_000,
                        entries.batch(
                                "SET date v PXAT 4200",
                                "SET gone v PXAT 4100",
                                "SET time v PX 100",
                                "PEXPIREAT before 4300",
                                "SET last v PXAT 9223372036854775807",
                                "SET far v PX 4000000000000000000")));
        assertThat(replies).containsExactly(Reply.OK, Reply.OK, Reply.OK, Reply.ONE, Reply.OK, Reply.OK);

        CommandBatch later = entries.batch(
                "PEXPIRETIME time",
                "PEXPIRETIME date",
                "PEXPIRETIME last",
                "PEXPIRETIME far",
                "PTTL far",
                "PTTL date",
                "PTTL before",
                "EXISTS gone",
                "SET k v");
        assertThat(apply(state, entries.entry(5_150, later), later))
                .containsExactly(
                        new Reply.Int(4_200),
                        new Reply.Int(4_200),
                        new Reply.Int(Long.MAX_VALUE),
                        new Reply.Int(4_000_000_000_000_004_100L),
                        new Reply.Int(3_999_999_999_999_999_950L),
                        new Reply.Int(50),
                        new Reply.Int(150),
                        Reply.ZERO,
                        Reply.OK);
    }

    @Test
    void aQueryFetchesTimeAndSeedLazilyAndOnce() {
        apply(state, entries.entry(10, entries.batch("SET lasts v", "SET ends v PX 90")));
        List<String> asked = new ArrayList<>();
        NumberedView view = state.view(0, 0, new ReadContext() {
            @Override
            public long nowMillis() {
                asked.add("time");
                return 100;
            }

            @Override
            public long settlingMillis() {
                return Long.MAX_VALUE;
            }

            @Override
            public long seed() {
                asked.add("chance");
                return 7;
            }
        });

        assertThat(view.find(Bytes.of("lasts"))).isPresent();
        assertThat(view.find(Bytes.of("none"))).isEmpty();
        assertThat(asked).isEmpty();

        assertThat(view.find(Bytes.of("ends"))).isEmpty();
        assertThat(view.sawUnconfirmedExpiry()).isTrue();
        assertThat(asked).containsExactly("time");

        assertThat(view.numbered(0).exists(Bytes.of("ends"))).isFalse();
        assertThat(view.randomKey()).contains(Bytes.of("lasts"));
        assertThat(asked).containsExactly("time", "chance");
    }

    @Test
    void anExpiryIsConfirmedByALaterEntryOrByTime() {
        apply(state, entries.entry(10, entries.batch("SET k v PX 90")));
        Bytes key = Bytes.of("k");
        NumberedView justEnded = state.view(0, 0, 100, 0);
        assertThat(justEnded.exists(key)).isFalse();
        assertThat(justEnded.sawUnconfirmedExpiry()).isTrue();
        NumberedView later = state.view(0, 0, 100 + GroupState.EXPIRY_GRACE_MILLIS, 0);
        assertThat(later.exists(key)).isFalse();
        assertThat(later.sawUnconfirmedExpiry()).isFalse();

        apply(state, entries.entry(100, entries.batch("SET other v")));

        // This node's clock estimate is earlier, but a write may already have seen the key as expired.
        NumberedView slow = state.view(0, 0, 50, 0);
        assertThat(slow.exists(key)).isFalse();
        assertThat(slow.sawUnconfirmedExpiry()).isFalse();
    }

    private static void assertHidden(NumberedView view, int size) {
        Bytes key = Bytes.of("k");
        assertThat(view.sawUnconfirmedExpiry()).isFalse();
        assertThat(view.find(key)).isEmpty();
        assertThat(view.sawUnconfirmedExpiry()).isTrue();
        assertThat(view.find(key, io.meridian.engine.family.list.ListValue.class))
                .isEmpty();
        assertThat(view.exists(key)).isFalse();
        assertThat(view.expiryOf(key)).isEmpty();
        assertThat(view.versionOf(key)).isNotPositive();
        assertThat(view.randomKey()).isEmpty();
        assertThat(view.size()).isEqualTo(size);
        view.forEach((_, _) -> {
            throw new AssertionError("an expired key is visible");
        });
        assertThat(view.scan(0, 10, (_, _) -> {
                    throw new AssertionError("an expired key is visible");
                }))
                .isZero();
        assertThat(view.numbered(0).find(key)).isEmpty();
    }

    @Test
    void fullMemoryRejectsOnlyCommandsThatAllocate() {
        apply(state, entries.entry(10, entries.batch("SET k 1", "SET other 1")));
        CommandBatch batch = entries.batch("SET k 2", "DEL other");
        CommandBatch transaction = new CommandBatch(3, 1);
        transaction.transaction(
                0,
                new Transaction(
                        List.of(),
                        List.of(
                                new Transaction.Queued(0, Args.of("DEL", "k")),
                                new Transaction.Refused(Errors.SYNTAX),
                                new Transaction.Queued(0, Args.of("SET", "k", "2")))),
                false);
        CommandBatch removal = new CommandBatch(3, 2);
        removal.transaction(
                0, new Transaction(List.of(), List.of(new Transaction.Queued(0, Args.of("EXISTS", "k")))), false);

        List<Reply> replies = apply(state, entries.full(11, batch, transaction, removal));

        assertThat(replies)
                .containsExactly(
                        Errors.OUT_OF_MEMORY,
                        Reply.ONE,
                        new Reply.Failure("EXECABORT Transaction discarded because of: OOM command not allowed when"
                                + " used memory > 'maxmemory'."),
                        new Reply.Array(List.of(Reply.ONE)));
        assertThat(get("k")).isEqualTo("1");
        assertThat(apply(state, entries.entry(12, batch)))
                .as("a retry after memory was freed")
                .containsExactly(Errors.OUT_OF_MEMORY, Reply.ONE);
        assertThat(apply(state, entries.entry(13, entries.batch("SET k 3")))).containsExactly(Reply.OK);
    }

    @Test
    void timeNeverGoesBack() {
        apply(state, entries.entry(50, entries.batch("SET k 1")));
        EntryCursor cursor = state.open(2, entries.entry(40, entries.batch("SET k 2")));

        assertThat(cursor.epochMillis()).isEqualTo(50);
        assertThatThrownBy(() -> state.open(1, entries.expire(60, 1))).isInstanceOf(IllegalArgumentException.class);
    }

    private String get(String key) {
        return state.view(0, 0, 0, 0)
                .find(Bytes.of(key), StringValue.class)
                .orElseThrow()
                .bytes()
                .toString();
    }

    /** Eight random picks after a write in one pipeline must not all return the same member. */
    @Test
    void eachPiggybackedReadHasItsOwnSeed() {
        String members = IntStream.range(0, 1_000).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        apply(state, entries.entry(1, entries.batch("SADD s " + members)));
        List<String> lines = new ArrayList<>(Collections.nCopies(8, "SRANDMEMBER s"));
        lines.addFirst("SET a b");
        CommandBatch batch = entries.batch(lines.toArray(String[]::new));

        List<Reply> replies = apply(state, entries.entry(2, batch), batch);

        assertThat(Set.copyOf(replies.subList(1, 9))).hasSizeGreaterThan(4);
    }

    /** A logged command that exhausts the heap would crash the node again on every restart. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SUNIONSTORE d s t",
                "ZUNIONSTORE d 2 s t",
                "ZRANGESTORE d z 0 -1",
                "SDIFFSTORE d s none",
                "COPY s d"
            })
    @Tag("long")
    void noCommandExceedsTheLeadersMemoryBudget(String line) {
        for (int i = 0; i < 5_000; i++) {
            apply(state, entries.entry(1, entries.batch("SADD s a" + i, "SADD t b" + i, "ZADD z 1 " + i)));
        }
        long before = state.memoryBytes();

        assertThat(apply(state, entries.withBudget(100_000, 2, entries.batch(line))))
                .containsExactly(Errors.OUT_OF_MEMORY);
        assertThat(state.memoryBytes()).isEqualTo(before);

        apply(state, entries.withBudget(10_000_000, 3, entries.batch(line)));
        assertThat(state.memoryBytes()).isGreaterThan(before);
    }

    /** As in Redis, because draining a queue frees memory. */
    @Test
    void aQueueCanBeReadWhileMemoryIsFull() {
        for (int i = 0; i < 20; i++) {
            String[] adds =
                    IntStream.range(0, 1_000).mapToObj(_ -> "XADD s * f v").toArray(String[]::new);
            apply(state, entries.entry(i, entries.batch(adds)));
        }
        apply(state, entries.entry(20, entries.batch("XGROUP CREATE s g 0")));

        List<Reply> all = apply(state, entries.full(21, entries.batch("XREADGROUP GROUP g c STREAMS s >")));

        assertThat(all).hasOnlyElementsOfType(Reply.Streams.class);
        assertThat(apply(state, entries.full(22, entries.batch("XACK s g 0-1", "XTRIM s MAXLEN 0"))))
                .containsExactly(Reply.ONE, Reply.Int.of(20_000));
    }

    /** Popping is how a client frees memory. */
    @Test
    void poppingNeedsNoFreeMemory() {
        for (int i = 0; i < 3_000; i++) {
            apply(state, entries.entry(1, entries.batch("RPUSH l " + i, "ZADD z 1 " + i)));
        }

        assertThat(apply(state, entries.full(2, entries.batch("LPOP l 2000", "ZPOPMIN z 2000"))))
                .noneMatch(Reply.Failure.class::isInstance);
    }
}
