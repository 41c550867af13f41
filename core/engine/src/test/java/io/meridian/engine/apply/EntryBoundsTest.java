// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.family.set.SetValue;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.testing.Allocated;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits on the memory and the replies of one log entry. */
class EntryBoundsTest {
    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);

    @ParameterizedTest
    @ValueSource(strings = {"SET k", "RPUSH l", "PUBLISH c", "EVAL return(redis.call('ECHO',ARGV[1])) 0"})
    void anIdleGroupDoesNotKeepItsLastEntry(String command) {
        WeakReference<byte[]> entry = applyAndForget(command + " " + "x".repeat(100_000));

        System.gc();

        assertThat(entry.refersTo(null)).as("the entry has been collected").isTrue();
        assertThat(state.appliedIndex()).isPositive();
    }

    private WeakReference<byte[]> applyAndForget(String command) {
        Entries once = new Entries();
        Bytes entry = once.entry(1, once.batch(command));
        assertThat(apply(state, entry)).noneMatch(Reply.Failure.class::isInstance);
        return new WeakReference<>(entry.array());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XREADGROUP GROUP g c STREAMS s >",
                "XCLAIM s g c 0 1-1 FORCE",
                "XAUTOCLAIM s g new 0 0",
                "XNACK s g FAIL IDS 1 1-1 FORCE",
                "RENAME s longer",
                "SMOVE set other a"
            })
    void anOverdrawnDatabaseAcceptsOnlyRemovals(String line) {
        apply(state, entries.entry(1, entries.batch("XADD s 1-1 f v", "XGROUP CREATE s g 0", "SADD set a b")));

        assertThat(apply(state, entries.overdrawn(Section.Overdrawn.ALL, 2, entries.batch(line))))
                .containsExactly(Errors.OUT_OF_MEMORY);
        assertThat(apply(state, entries.overdrawn(77, 3, entries.batch(line))))
                .noneMatch(Reply.Failure.class::isInstance);
        String[] removing = {
            "XACK s g 1-1",
            "XDEL s 1-1",
            "XTRIM s MAXLEN 0",
            "LTRIM l 0 1",
            "ZREMRANGEBYRANK z 0 1",
            "SPOP set",
            "EVAL return(redis.call('DEL',KEYS[1])) 1 s",
            "FLUSHALL"
        };
        assertThat(apply(state, entries.overdrawn(Section.Overdrawn.ALL, 4, entries.batch(removing))))
                .noneMatch(Reply.Failure.class::isInstance);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'XREADGROUP','GROUP','g','c','STREAMS','s','>'",
                "'XCLAIM','s','g','c',0,'1-1','FORCE'",
                "'XNACK','s','g','FAIL','IDS',1,'1-1','FORCE'"
            })
    void memoryFreedByAScriptCannotFundPendingEntriesWhileOverdrawn(String words) {
        String[] made = {
            "XADD s 1-1 f v", "XGROUP CREATE s g 0", "XGROUP CREATECONSUMER s g c", "SET k " + "v".repeat(999)
        };
        apply(state, entries.entry(1, entries.batch(made)));
        String script = "EVAL redis.call('DEL','k')return(redis.pcall(" + words + ")) 0";

        assertThat(apply(state, entries.overdrawn(Section.Overdrawn.ALL, 2, entries.batch(script))))
                .containsExactly(Errors.OUT_OF_MEMORY);
    }

    /** Otherwise each script could free and respend the previous one's excess, without bound. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis.call('ZADD','z',unpack(numbers))",
                "redis.call('SADD','z','x',unpack(numbers))",
                "redis.call('HSET','z',unpack(numbers))",
                "redis.call('HSETEX','z','EX',99,'FIELDS',1000,unpack(numbers))",
                "redis.call('RPUSH','z',unpack(numbers))",
                "redis.call('PFADD','z',unpack(numbers))",
                "for\ti=1,129\tdo\tredis.call('ZADD','z',1,i)end",
                "redis.call('JSON.SET','z','$','['..('1.5,'):rep(2000)..'1]')",
                "redis.call('XADD','z','*','f','v')",
                "redis.call('SETRANGE','z',50000,('x'):rep(50000))",
                "redis.call('XGROUP','CREATE','z','g',0,'MKSTREAM')",
                "redis.call('JSON.SET','z','$',cjson.encode(numbers))"
            })
    @Tag("long")
    void noScriptGrowsAnOverdrawnDatabase(String makes) {
        String numbers = "EVAL local\tnumbers={}for\ti=1,2000\tdo\tnumbers[i]=i\tend;";
        for (int padding = 1; padding < 200_000; padding += 1 + padding / 8) {
            assertThat(apply(state, entries.entry(1, entries.batch("FLUSHALL", numbers + makes + " 0"))))
                    .noneMatch(Reply.Failure.class::isInstance);
            long before = state.memoryBytes();
            String pads = "redis.call('DEL','z')redis.call('SET','p',('p'):rep(" + padding + "))";

            apply(state, entries.overdrawn(Section.Overdrawn.ALL, 1, entries.batch(numbers + pads + makes + " 0")));

            assertThat(state.memoryBytes()).as("beside %d bytes", padding).isLessThanOrEqualTo(before);
        }
    }

    /** Many clients share a batch, and one client's write may have been rejected. */
    @Test
    void aRetryWithDroppedRepliesDoesNotReportARejectedWriteAsApplied() {
        apply(state, entries.entry(1, entries.batch("SETRANGE long 100000 x", "RPUSH list a")));
        CommandBatch twice = entries.batch("GETDEL long", "INCR list");
        apply(state, entries.entry(2, twice));

        assertThat(apply(state, entries.entry(3, twice)).getLast())
                .isInstanceOfSatisfying(
                        Reply.Failure.class, lost -> assertThat(lost.kind()).isEqualTo(FailureKind.UNKNOWN));
    }

    @Test
    void anOverdrawnDatabaseDoesNotStopAWriteMidway() {
        apply(state, entries.entry(1, entries.batch("SET tmp v", "RPUSH jobs " + "j".repeat(1_000))));
        String moves = "EVAL redis.call('RPOP','jobs')return(redis.call('LPUSH','taken','j')) 0";

        assertThat(apply(state, entries.overdrawn(Section.Overdrawn.ALL, 2, entries.batch(moves))))
                .containsExactly(Reply.ONE);
        assertThat(apply(
                        state,
                        entries.overdrawn(Section.Overdrawn.ALL, 3, entries.transaction("RENAME tmp live", "DEL tmp"))))
                .containsExactly(Errors.execAborted(Errors.OUT_OF_MEMORY.line()));
    }

    /** Keeping it might mean copying it, on every replica and again on each replay. */
    @Test
    void aSingleHugeReplyIsNotRetained() {
        List<Reply> parts = List.of(
                new Reply.Bulk(Bytes.of(new byte[1 << 20], 0, 100_000)),
                new Reply.Bulk(Bytes.of(new byte[1 << 20], 0, 100_000)));
        Reply huge = new Reply.Array(Collections.nCopies(15_000, new Reply.Array(parts)));

        assertThat(new ReplyBudget().written(huge)).isInstanceOf(Reply.Failure.class);
    }

    /** Otherwise a 2,000-byte entry could allocate several GiB before its leader checks its memory. */
    @Test
    void shortCommandsCannotAllocateMuchInOneEntry() {
        apply(state, entries.entry(10, entries.batch("SETRANGE a " + ((48 << 20) - 1) + " x")));

        List<Reply> replies = apply(
                state, entries.entry(11, entries.batch("COPY a b", "COPY a c", "SETRANGE d 50000000 x", "SET e 1")));

        assertThat(replies).containsExactly(Reply.ONE, Errors.OUT_OF_MEMORY, Errors.OUT_OF_MEMORY, Reply.OK);
        assertThat(apply(state, entries.entry(12, entries.batch("COPY a c")))).containsExactly(Reply.ONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SUNIONSTORE t s",
                "ZUNIONSTORE t 1 s",
                "ZRANGESTORE t z 0 -1",
                "GEOSEARCHSTORE t z FROMLONLAT -180 -85 BYRADIUS 10 km"
            })
    @Tag("long")
    void anOversizedValueIsRejectedBeforeItIsBuilt(String store) {
        int memberBytes = 1 << 20;
        SetValue set = new SetValue(1);
        SortedSetValue sorted = new SortedSetValue(1);
        for (int i = 0; i < 40; i++) {
            Bytes member = Bytes.of(i + "m".repeat(memberBytes));
            set.add(member);
            sorted.put(member, i);
        }
        Keyspace keys = state.keyspace(0, 0, new EntryContext(0, 10, 0));
        keys.put(Bytes.of("s"), set, KeyspaceView.NEVER);
        keys.put(Bytes.of("z"), sorted, KeyspaceView.NEVER);
        int before = 60 << 20;
        List<Reply> replies = new ArrayList<>();

        long bytes = Allocated.during(() -> replies.addAll(apply(
                state, entries.entry(10, entries.batch("SETRANGE a " + (before - 1) + " x", store)))));

        assertThat(replies).containsExactly(Reply.Int.of(before), Errors.OUT_OF_MEMORY);
        assertThat(bytes).isLessThan(before + 10L * memberBytes);
        assertThat(apply(state, entries.entry(11, entries.batch(store)))).containsExactly(Reply.Int.of(40));
    }

    /** Otherwise a short script of renames could copy for hours. */
    @Test
    void renamingALongStringDoesNotCopyIt() {
        int length = 16 << 20;
        apply(state, entries.entry(10, entries.batch("SETRANGE a " + (length - 1) + " x")));
        CommandBatch moves = entries.batch("RENAME a b", "RENAMENX b a", "MOVE a 1");

        long bytes = Allocated.during(() -> apply(state, entries.entry(11, moves)));

        assertThat(bytes).isLessThan(length);
        assertThat(state.view(0, 1, 11, 0).find(Bytes.of("a"))).isPresent();
    }

    private void fillStream(int size, int groups) {
        for (int i = 0; i < groups; i++) {
            apply(state, entries.entry(10, entries.batch("XGROUP CREATE s g" + i + " 0 MKSTREAM")));
        }
        String[] lines = new String[1_000];
        Arrays.fill(lines, "XADD s * f v");
        for (int i = 0; i < size; i += lines.length) {
            apply(state, entries.entry(11 + i, entries.batch(lines)));
        }
    }

    private List<Reply> readByAllGroups(int groups, String streams) {
        String[] lines = new String[groups];
        Arrays.setAll(lines, i -> "XREADGROUP GROUP g" + i + " c MAXSIZE 1 STREAMS" + streams);
        return apply(state, entries.entry(10, entries.batch(lines)));
    }

    /** Each reply has only some of the entries. */
    @Test
    @Tag("long")
    void manyGroupsCanReadALongStreamInOneEntry() {
        fillStream(120_000, 13);

        assertThat(readByAllGroups(13, " s >")).hasOnlyElementsOfType(Reply.Streams.class);
    }

    /** Each reader gets some of the entries. */
    @Test
    void aStreamCanBeReadAfterTheEntryBudgetIsSpent() {
        fillStream(2_000, 1);
        String take = "SETRANGE a " + ((64 << 20) - 1) + " x";
        String read = "XREADGROUP GROUP g0 c STREAMS s >";

        List<Reply> replies = apply(state, entries.entry(3_000, entries.batch(take, read, read, read)));

        assertThat(replies.subList(1, 3)).hasOnlyElementsOfType(Reply.Streams.class);
        assertThat(replies.getLast()).isEqualTo(Reply.NIL_ARRAY);
    }

    @Test
    void namingAStreamRepeatedlyTakesNoMoreMemory() {
        fillStream(2_000, 2);

        assertThat(readByAllGroups(2, " s".repeat(1_000) + " >".repeat(1_000)))
                .hasOnlyElementsOfType(Reply.Streams.class);
    }

    /** Unrelated clients share an entry. */
    @Test
    void aSmallWriteIsNotRejectedBecauseOfOthers() {
        apply(state, entries.entry(10, entries.batch("SETRANGE a " + ((64 << 20) - 1) + " x", "RPUSH l a b c")));
        CommandBatch transaction = new CommandBatch(3, 1);
        Transaction.Queued small = new Transaction.Queued(0, Args.of("SETRANGE", "t", "30000", "x"));
        Transaction.Queued next = new Transaction.Queued(1, Args.of("SETRANGE", "t", "30000", "x"));
        Transaction.Queued third = new Transaction.Queued(2, Args.of("SETRANGE", "t", "30000", "x"));
        transaction.transaction(0, new Transaction(List.of(), List.of(small, next, third)), false);

        List<Reply> replies = apply(
                state,
                entries.entry(
                        11,
                        entries.batch("COPY a b", "SETRANGE fresh 1 x", "SETRANGE other 65536 x", "LPOP l 2"),
                        entries.batch("SETRANGE much 65537 x"),
                        transaction));

        assertThat(replies.subList(0, 3)).containsExactly(Reply.ONE, Reply.Int.of(2), Reply.Int.of(65537));
        assertThat(replies.get(3)).isInstanceOf(Reply.Array.class);
        assertThat(replies.get(4)).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(((Reply.Array) replies.get(5)).items())
                .as("a transaction has one share")
                .containsExactly(Reply.Int.of(30001), Reply.Int.of(30001), Errors.OUT_OF_MEMORY);
    }

    /**
     * Each returns a string that the next command replaces with a copy, so 2,000 bytes could otherwise pin several GiB.
     */
    @Test
    @Tag("long")
    void theWriteRepliesOfAnEntryAreBounded() {
        apply(state, entries.entry(10, entries.batch("SETRANGE a " + ((60 << 20) - 1) + " x")));
        String[] lines = new String[40];
        for (int i = 0; i < lines.length; i += 2) {
            lines[i] = "GETEX a";
            lines[i + 1] = "SETRANGE a 0 " + (char) ('a' + i / 2);
        }
        CommandBatch one = entries.batch(Arrays.copyOf(lines, 20));
        CommandBatch other = entries.batch(Arrays.copyOfRange(lines, 20, 40));
        Bytes entry = entries.entry(11, one, other);

        List<Reply> replies = apply(state, entry);

        assertThat(replies).filteredOn(Reply.Bulk.class::isInstance).hasSize(4);
        assertThat(((Reply.Failure) replies.get(8)).line())
                .isEqualTo("UNKNOWN applied, but the replies of its entry take more than 256 MiB together");
        assertThat(replies.getLast()).isEqualTo(Reply.Int.of(60 << 20));
        assertThat(apply(state, entries.entry(12, entries.batch("GETEX a")))).hasOnlyElementsOfType(Reply.Bulk.class);
    }

    @Test
    @Tag("long")
    void popsAreBounded() {
        int most = 1 << 20;
        ListValue list = new ListValue();
        for (int i = 0; i < 3 * most; i++) {
            list.pushLast(Bytes.of("e"));
        }
        state.keyspace(0, 0, new EntryContext(0, 10, 0)).put(Bytes.of("l"), list, KeyspaceView.NEVER);

        List<Reply> replies = apply(
                state,
                entries.entry(
                        10,
                        entries.batch(
                                "LPOP l " + (most + 1), "RPOP l " + most, "LMPOP 1 l LEFT COUNT " + most, "RPOP l 9")));

        assertThat(replies.getFirst())
                .isEqualTo(
                        new Reply.Failure("ERR the reply would have more than 1048576 items: ask for less at a time"));
        assertThat(((Reply.Array) replies.get(1)).items()).hasSize(most);
        assertThat(replies.get(2)).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(((Reply.Array) replies.get(3)).items()).hasSize(9);
        assertThat(apply(state, entries.entry(11, entries.batch("LPUSHX l e"))))
                .containsExactly(Reply.Int.of(2L * most - 9 + 1));
    }

    /** The copies exist alongside the elements that the reply still holds. */
    @Test
    void movedElementsReserveMemoryForTheirCopies() {
        Bytes element = Bytes.of("e".repeat(1 << 20));
        ListValue list = new ListValue();
        for (int i = 0; i < 40; i++) {
            list.pushLast(element);
        }
        state.keyspace(0, 0, new EntryContext(0, 10, 0)).put(Bytes.of("l"), list, KeyspaceView.NEVER);
        String all = "LMOVEM l m LEFT RIGHT COUNT 100 BULK";

        assertThat(apply(state, entries.withBudget(30 << 20, 10, entries.batch(all))))
                .containsExactly(Errors.OUT_OF_MEMORY);
        List<Reply> replies =
                apply(state, entries.entry(11, entries.batch(all, "LMOVEM m l RIGHT LEFT EXACTLY 30 OBO")));

        assertThat(((Reply.Array) replies.getFirst()).items()).hasSize(40);
        assertThat(replies.getLast()).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(apply(state, entries.entry(12, entries.batch("LPUSHX m e")))).containsExactly(Reply.Int.of(41));
    }

    /** Every replica would have to build this reply, and again on each replay. */
    @Test
    @Tag("long")
    void aReadIsRejectedOnlyAboveTheItemLimit() {
        int most = 1 << 20;
        ListValue list = new ListValue();
        for (int i = 0; i <= most; i++) {
            list.pushLast(Bytes.of("e"));
        }
        state.keyspace(0, 0, new EntryContext(0, 10, 0)).put(Bytes.of("l"), list, KeyspaceView.NEVER);
        CommandBatch batch = new CommandBatch(3, 1);
        batch.transaction(
                0,
                new Transaction(
                        List.of(),
                        List.of(
                                new Transaction.Queued(0, Args.of("LRANGE", "l", "0", "-1")),
                                new Transaction.Queued(0, Args.of("LPOS", "l", "e", "COUNT", "0")),
                                new Transaction.Queued(0, Args.of("LRANGE", "l", "1", "-1")))),
                false);

        List<Reply> replies =
                ((Reply.Array) apply(state, entries.entry(10, batch)).getFirst()).items();

        Reply.Failure refused =
                new Reply.Failure("ERR the reply would have more than 1048576 items: ask for less at a time");
        assertThat(replies.subList(0, 2)).containsExactly(refused, refused);
        assertThat(((Reply.Array) replies.get(2)).items()).hasSize(most);
    }

    @Test
    void theRepliesOfATransactionAreBounded() {
        apply(state, entries.entry(10, entries.batch("SETRANGE a " + ((40 << 20) - 1) + " x", "SET small 1")));
        List<Transaction.Step> queued = new ArrayList<>();
        for (String line :
                List.of("GET small", "GET a", "SET small 2", "GET a", "GET small", "GETDEL a", "INCR small")) {
            queued.add(new Transaction.Queued(0, Args.of(line.split(" "))));
        }
        CommandBatch batch = new CommandBatch(3, 1);
        batch.transaction(0, new Transaction(List.of(), queued), false);

        List<Reply> replies =
                ((Reply.Array) apply(state, entries.entry(11, batch)).getFirst()).items();

        assertThat(replies.get(0)).isEqualTo(Reply.Bulk.of("1"));
        assertThat(((Reply.Bulk) replies.get(1)).bytes().length()).isEqualTo(40 << 20);
        assertThat(replies.get(2)).isEqualTo(Reply.OK);
        assertThat(replies.get(3)).isEqualTo(ReplyBudget.SPENT);
        assertThat(replies.get(4)).isEqualTo(ReplyBudget.SPENT);
        assertThat(((Reply.Failure) replies.get(5)).line()).startsWith("UNKNOWN applied,");
        assertThat(replies.get(6)).isEqualTo(new Reply.Int(3));
        assertThat(apply(state, entries.entry(12, entries.batch("DEL a")))).containsExactly(Reply.ZERO);
    }

    /** Each reply spends the whole budget again, and 33 times 64 MiB would underflow an int. */
    @Test
    void largeWriteRepliesDoNotUnderflowTheReplyBudget() {
        apply(state, entries.entry(10, entries.batch("SETRANGE a " + ((64 << 20) - 1) + " x", "SET small 1")));
        List<Transaction.Step> queued = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            queued.add(new Transaction.Queued(0, Args.of("GETEX", "a")));
            queued.add(new Transaction.Queued(0, Args.of("GET", "small")));
        }
        CommandBatch batch = new CommandBatch(3, 1);
        batch.transaction(0, new Transaction(List.of(), queued), false);

        List<Reply> replies =
                ((Reply.Array) apply(state, entries.entry(11, batch)).getFirst()).items();

        assertThat(replies.getFirst()).isInstanceOf(Reply.Bulk.class);
        for (int i = 1; i < replies.size(); i += 2) {
            assertThat(replies.get(i)).as("read %s", i).isEqualTo(ReplyBudget.SPENT);
        }
    }

    @Test
    void randomPicksInATransactionAreBounded() {
        apply(state, entries.entry(10, entries.batch("HSET h f v")));
        Transaction.Queued pick = new Transaction.Queued(0, Args.of("HRANDFIELD", "h", "-524288"));
        CommandBatch batch = new CommandBatch(3, 1);
        batch.transaction(0, new Transaction(List.of(), Collections.nCopies(100, pick)), false);

        List<Reply> replies =
                ((Reply.Array) apply(state, entries.entry(11, batch)).getFirst()).items();

        assertThat(replies).filteredOn(Reply.Array.class::isInstance).hasSize(1);
        assertThat(replies.getLast()).isEqualTo(ReplyBudget.SPENT);
    }

    /** A maximum-size string, alone and next to another. */
    @Test
    void oneLargeReplyIsAlwaysReturned() {
        apply(state, entries.entry(10, entries.batch("SETRANGE a " + ((64 << 20) - 1) + " x")));
        CommandBatch batch = entries.batch("GET a", "SET k 1", "GET a", "GET k");

        List<Reply> replies = apply(state, entries.entry(11, batch), batch);

        assertThat(((Reply.Bulk) replies.getFirst()).bytes().length()).isEqualTo(64 << 20);
        assertThat(replies.subList(1, 4)).containsExactly(Reply.OK, ReplyBudget.SPENT, ReplyBudget.SPENT);
    }

    /** A bug in a read must not stop all replicas. */
    @Test
    void anInternalErrorFailsOnlyItsRead() {
        Reply reply = new ReplyBudget()
                .read(
                        _ -> {
                            throw new IllegalStateException("a defect");
                        },
                        state.view(0, 0, 10, 0));

        assertThat(reply).isEqualTo(new Reply.Failure("ERR internal error: IllegalStateException"));
    }

    /** Stack depth depends on what the JVM has compiled, so replicas would store different replies. */
    @Test
    void aStackOverflowNeverBecomesAReplicatedReply() {
        Command.Query deep = _ -> {
            throw new StackOverflowError();
        };
        KeyspaceView keys = state.view(0, 0, 10, 0);

        assertThat(new ReplyBudget().read(deep, keys))
                .isEqualTo(new Reply.Failure("ERR internal error: StackOverflowError"));
        assertThatThrownBy(() -> new ReplyBudget().replicated(deep, keys)).isInstanceOf(StackOverflowError.class);
    }
}
