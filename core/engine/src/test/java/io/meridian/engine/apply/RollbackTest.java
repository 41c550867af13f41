// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Digest;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Flag;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.Draw;
import io.meridian.engine.testing.differential.Families;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A rollback restores every kind of value exactly, and leaves no effect behind. */
final class RollbackTest {
    private static final String ENDLESS = "EVAL 'while true do end' 0";

    /** Writes to the values that {@link #fill} creates; # is a random number, and ~ a text of a random length. */
    private static final List<String> LARGE_WRITES = List.of("""
            HSET hash f# ~ n# ~;HDEL hash f# f# n#;HPEXPIRE hash 9000000 FIELDS 2 f# f#;HPERSIST hash FIELDS 1 f#
            HSET short f# #;HDEL short f# f#;HPEXPIRE short 9000000 FIELDS 1 f#
            SADD set f# n#;SREM set f# f#;SPOP set 3;SMOVE set other f#
            ZADD zset # f# # n#;ZREM zset f#;ZPOPMIN zset 2;ZINCRBY zset # f#;ZREMRANGEBYRANK zset 190 199
            LPUSH list ~ ~;RPUSH list ~;LPOP list 9;RPOP list 9;LSET list # ~;LINSERT list BEFORE f# ~;LREM list 1 f#
            LTRIM list 7 -8;LMOVE list list LEFT RIGHT
            XADD stream * f ~;XADD stream MAXLEN 2990 * f v;XDEL stream #-1;XTRIM stream MINID #;XTRIM stream MINID # DELREF
            XREADGROUP GROUP g c# COUNT 3 STREAMS stream >;XREADGROUP GROUP g c1 COUNT 3 STREAMS stream >;XACK stream g #-1
            XCLAIM stream g c2 0 #-1;XGROUP DELCONSUMER stream g c#;XGROUP CREATE stream g# 0;XGROUP DESTROY stream g#
            XADD stream IDMP p # * f v;XADD stream IDMP p# # * f v;XCFGSET stream IDMP-MAXSIZE 1#
            SETRANGE string 1#0 ~;APPEND string ~;SETBIT string 1#00 1;SETRANGE string2 # ~
            JSON.SET json $.object.f# #;JSON.DEL json $.object.f#;JSON.ARRAPPEND json $.array #;JSON.ARRPOP json $.array #
            JSON.ARRINSERT json $.array # 1 2;JSON.NUMINCRBY json $.nested[*].f# 1;JSON.NUMINCRBY json $.array[*] 1
            JSON.ARRTRIM json $.array 1 -2;JSON.SET json $.nested[1].n# #;JSON.MERGE json $.object {"f#":null}
            PEXPIRE zset 9000000;PERSIST zset;PEXPIRE string 9000000;SET small# ~;DEL small#
            """.split("[;\n]"));

    /** Writes that would leave too little for the next round, unless they are rolled back. */
    private static final List<String> DESTRUCTIVE_WRITES = List.of("""
            DEL hash zset;SET list x;RENAME string string2;RENAME other set;RENAME set other;MOVE stream 1;SWAPDB 0 1
            FLUSHDB;FLUSHALL;LTRIM list 1 0;LPOP list 2500;ZREMRANGEBYRANK zset 5 2500;SPOP set 2500;XTRIM stream MAXLEN 1
            JSON.DEL json $.nested[0];JSON.DEL json $.nested[*].*;JSON.CLEAR json $.*;JSON.DEL json $.object
            SCRIPT FLUSH;FUNCTION FLUSH;COPY list hash REPLACE
            """.split("[;\n]"));

    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2, FeatureLevels.LEVEL_4);
    private final EntryWriter writer = new EntryWriter();
    private long sequence;

    private static Args line(String text) {
        return Args.of(CommandLine.split(text));
    }

    private Bytes entryOf(List<Args> lines) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        batch.transaction(
                0,
                new Transaction(
                        List.of(),
                        lines.stream()
                                .<Transaction.Step>map(args -> new Transaction.Queued(0, args))
                                .toList()),
                false);
        writer.begin(1_000_000, sequence);
        writer.add(new Section.ScriptLimit(0, ScriptBudget.SCRIPT_STEPS_MIN, false));
        writer.add(batch);
        return writer.finish();
    }

    private Reply run(String text) {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        Batches.write(batch, 0, 0, Args.of(CommandLine.split(text)));
        writer.begin(1_000_000, sequence);
        writer.add(batch);
        return Entries.apply(state, writer.finish()).getFirst();
    }

    private static String repeated(int count, String separator, String pattern) {
        return IntStream.range(0, count)
                .mapToObj(i -> pattern.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(separator));
    }

    private void fill(int size) {
        String object = "{" + repeated(size, ",", "\"f#\":#") + "}";
        Stream.of(
                        "HSET hash " + repeated(size, " ", "f# #"),
                        "HSET short " + repeated(120, " ", "f# " + "x".repeat(40)),
                        "SADD set " + repeated(size, " ", "f#"),
                        "ZADD zset " + repeated(size, " ", "# f#"),
                        "RPUSH list " + repeated(size, " ", "f# " + "x".repeat(100)),
                        "SETRANGE string " + 20 * size + " x",
                        "JSON.SET json $ '{\"object\":" + object + ",\"array\":[" + repeated(size, ",", "#")
                                + "],\"nested\":[" + object + "," + object + "]}'",
                        "EVAL \"for i = 1, " + size + " do redis.call('XADD', 'stream', i .. '-1', 'f', i) end\" 0",
                        "XGROUP CREATE stream g 0",
                        "XREADGROUP GROUP g c1 COUNT " + size / 2 + " STREAMS stream >")
                .forEach(text -> assertThat(run(text)).isNotInstanceOf(Reply.Failure.class));
    }

    static Digest finish(SnapshotCursor cursor) {
        Digest.Sum sum = new Digest.Sum();
        for (boolean more = true; more; cursor.digest(sum)) {
            more = cursor.take(SnapshotCursor.BLOCK_BYTES);
        }
        cursor.close();
        return sum.digest();
    }

    /**
     * Alternates transactions that are rolled back with ones that commit. A second replica restarts from a snapshot
     * after each rollback, so that the next replies would show a damaged index.
     */
    private void check(Draw draw, int rounds, Supplier<Args> undone, Supplier<Args> kept) throws IOException {
        run(ENDLESS.replace("EVAL", "SCRIPT LOAD").replace(" 0", ""));
        for (int round = 0; round < rounds; round++) {
            List<Args> lines = new ArrayList<>(Stream.generate(undone)
                    .limit(1 + draw.below(draw.oneOf(4, 60)))
                    .toList());
            // This saves the script cache, which keeps the scripts of EVAL otherwise.
            lines.addFirst(line("SCRIPT LOAD 'return 1'"));
            lines.add(line(ENDLESS));
            Digest before = finish(state.beginDigest(0));
            long bytes = state.memoryBytes();
            GroupState restarted = SnapshotTest.load(SnapshotTest.save(state));
            SnapshotCursor running = draw.withProbability(0.3) ? state.beginDigest(0) : null;

            Bytes aborted = entryOf(lines);
            assertThat(Entries.apply(state, aborted)).asString().contains("EXECABORT");
            var _ = Entries.apply(restarted, aborted);
            assertThat(finish(running == null ? state.beginDigest(0) : running))
                    .as("round %d", round)
                    .isEqualTo(before);
            assertThat(state.memoryBytes()).as("round %d", round).isEqualTo(bytes);
            assertThat(restarted.digest()).isEqualTo(state.digest());

            restarted = SnapshotTest.load(SnapshotTest.save(state));
            Bytes next = entryOf(Stream.generate(kept).limit(12).toList());
            assertThat(Entries.apply(state, next)).isEqualTo(Entries.apply(restarted, next));
            assertThat(restarted.digest()).as("round %d", round).isEqualTo(state.digest());
        }
    }

    static LongStream seeds() {
        return Suite.seeds(1, 3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("scaled")
    void theWritesOfEveryFamilyAreUndone(long seed) throws IOException {
        Draw draw = new Draw(seed);
        Supplier<Args> writes = () -> Stream.generate(
                        () -> Args.of(draw.oneOf(draw.withProbability(0.2) ? Families.NEWER : Families.ALL)
                                .next(draw)))
                .filter(args -> ConvergenceTest.isWrite(args)
                        && !AllCommands.TABLE.require(args).spec().has(Flag.NO_MULTI))
                .findFirst()
                .orElseThrow();

        check(draw, Suite.scaled(80, 400), writes, writes);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("scaled")
    void changesOfLargeValuesAreUndone(long seed) throws IOException {
        Draw draw = new Draw(seed);
        fill(3_000);

        check(
                draw,
                Suite.scaled(20, 100),
                () -> randomLine(draw, draw.withProbability(0.05) ? DESTRUCTIVE_WRITES : LARGE_WRITES),
                () -> randomLine(draw, LARGE_WRITES));
    }

    private static Args randomLine(Draw draw, List<String> patterns) {
        StringBuilder text = new StringBuilder();
        for (char c : draw.oneOf(patterns).toCharArray()) {
            text.append(
                    switch (c) {
                        case '#' -> Integer.toString(draw.below(draw.oneOf(5, 500)));
                        case '~' -> "y".repeat(1 + draw.below(draw.oneOf(20, 6_000)));
                        default -> String.valueOf(c);
                    });
        }
        return Args.of(text.toString().split(" "));
    }

    @Test
    void aTableThatSplitsOrJoinsIsRestored() {
        run("SADD set " + repeated(131_000, " ", "f#"));
        for (String write : List.of("SADD set " + repeated(200, " ", "n#"), "SREM set f1 f2", "SPOP set 60000")) {
            run("SCRIPT LOAD 'while true do end'");
            Digest before = finish(state.beginDigest(0));

            var _ = Entries.apply(state, entryOf(List.of(line(write), line(ENDLESS))));

            assertThat(finish(state.beginDigest(0))).isEqualTo(before);
            assertThat(run(write)).isNotIn(Reply.ZERO);
        }
    }

    @Test
    @Tag("long")
    void aSmallChangeCopiesNoLargeValue() {
        fill(50_000);
        List<Args> lines = Stream.of(
                        "HINCRBY hash f1 1",
                        "SMOVE set set2 f1",
                        "SMOVE set2 set f1",
                        "ZINCRBY zset 1 f1",
                        "LMOVE list list LEFT RIGHT",
                        "SETBIT string 5 1",
                        "JSON.NUMINCRBY json $.nested[0].f1 1",
                        "XADD stream * f v",
                        "XREADGROUP GROUP g c1 COUNT 1 STREAMS stream >")
                .map(RollbackTest::line)
                .toList();
        Runnable twenty = () -> IntStream.range(0, 20).forEach(_ -> Entries.apply(state, entryOf(lines)));
        twenty.run();

        assertThat(Allocated.during(twenty) / 20).isLessThan(40_000);
    }

    @Test
    void subscribersHearNothingOfIt() {
        state.effects().interest(new Effects.Interest() {
            @Override
            public boolean wantsAny(int database) {
                return true;
            }

            @Override
            public boolean wantsAll(int database) {
                return true;
            }

            @Override
            public boolean wantsKey(Effects.Name key) {
                return true;
            }
        });
        run("SET kept 1");

        var _ = Entries.apply(
                state, entryOf(List.of(line("SET undone 1"), line("PUBLISH news x"), line("FLUSHDB"), line(ENDLESS))));

        assertThat(state.effects().take().enqueue()).singleElement().asString().contains("kept");
    }

    @Test
    void messagesRecordsFeedEventsAndUsersAreUndone() {
        TopicReplicas group = new TopicReplicas(1, FeatureLevels.LEVEL_4);
        String script = "redis.call('TOPIC.ADD', 'orders', 'placed')"
                + " redis.call('QUEUE.PUBLISH', 'https://example.com', 'job')"
                + " local function f() return 1 + f() end f()";
        group.run("TOPIC.FEED ADD changes *").is(Reply.OK);
        var _ = group.run("SCRIPT LOAD \"" + script + "\"");
        Digest before = finish(group.state.beginDigest(0));

        Reply reply = group.exec("SET order 1", "ACL SETUSER guest on nopass", "EVAL \"" + script + "\" 0")
                .reply();

        assertThat(reply).asString().contains("EXECABORT", "stack overflow");
        assertThat(group.appends()).isEmpty();
        assertThat(finish(group.state.beginDigest(0))).isEqualTo(before);
        group.run("TOPIC.ADD orders placed").isArray(0, 0);
    }
}
