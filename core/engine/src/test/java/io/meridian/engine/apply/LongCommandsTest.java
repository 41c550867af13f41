// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.query.LongQueryException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on huge values report their work early enough that other clients are not held up. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LongCommandsTest {
    private static final int ELEMENTS = 12_000;
    private static final int PER_COMMAND = 1000;

    private Entries entries = new Entries();
    private GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private int sequence;
    private int sequenceWhenFilled = -1;
    private int timesAdmitted;

    /** Most tests only read, so the state is built again only after a test has applied an entry. */
    @BeforeEach
    void fill() {
        if (sequence == sequenceWhenFilled) {
            return;
        }
        entries = new Entries();
        state = GroupState.initialized(AllCommands.TABLE, 1, 2);
        sequence = 0;
        timesAdmitted = 0;
        fill("SADD set", i -> "m" + i);
        fill("ZADD zset", i -> i + " m" + i);
        fill("HSET hash", i -> "m" + i + " v");
        fill("RPUSH list", i -> "m" + i);
        fill("MSET", i -> "key:" + i + " v");
        for (int i = 1; i <= ELEMENTS; i += PER_COMMAND) {
            List<String> lines = new ArrayList<>();
            for (int id = i; id < i + PER_COMMAND; id++) {
                lines.add("XADD stream " + id + "-0 f v");
            }
            run(lines.toArray(String[]::new));
        }
        run("XGROUP CREATE stream g 0", "XREADGROUP GROUP g c STREAMS stream >");
        run("JSON.SET doc $ "
                + IntStream.range(0, ELEMENTS).mapToObj(Integer::toString).collect(Collectors.joining(",", "[", "]")));
        run("SADD small m1 m2", "SETRANGE string 1000000 x", "GEOADD places 1 1 m1");
        sequenceWhenFilled = sequence;
    }

    private void fill(String command, IntFunction<String> element) {
        for (int i = 0; i < ELEMENTS; i += PER_COMMAND) {
            StringBuilder line = new StringBuilder(command);
            for (int at = i; at < i + PER_COMMAND; at++) {
                line.append(' ').append(element.apply(at));
            }
            run(line.toString());
        }
    }

    private void run(String... lines) {
        apply(state, entries.entry(++sequence, entries.batch(lines)));
    }

    private NumberedView view() {
        return state.view(0, 0, 1000, 1);
    }

    private static Command.Query parsed(String line) {
        Args args = Args.of(line.split(" "));
        return ((Command.Read) AllCommands.TABLE.require(args)).parser().parse(args);
    }

    private Reply runShort(Command.Query query) {
        NumberedView keys = view();
        keys.requireShort();
        return query.on(keys);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KEYS none:*",
                "SCAN 0 COUNT 12000",
                "SMEMBERS set",
                "SSCAN set 0 COUNT 12000",
                "SRANDMEMBER set 12000",
                "SUNION small set",
                "SINTER set set",
                "SDIFF set small",
                "SINTERCARD 2 set set",
                "SUNIONCARD 2 small set",
                "SDIFFCARD 2 set small",
                "ZRANGE zset 0 -1",
                "ZRANGEBYSCORE zset -inf +inf",
                "ZUNION 2 zset small",
                "ZINTERCARD 2 zset set",
                "HGETALL hash",
                "HVALS hash",
                "LRANGE list 0 -1",
                "LPOS list none",
                "SORT_RO list ALPHA LIMIT 0 1",
                "XRANGE stream - +",
                "XREAD STREAMS stream 0",
                "XPENDING stream g IDLE 100000 - + 1",
                "GEOSEARCH zset FROMLONLAT -179 -85 BYRADIUS 5000 km",
                "JSON.GET doc $[?(@>5)]",
                "JSON.RESP doc",
                "DIGEST string",
                "BITCOUNT string",
                "DUMP zset"
            })
    void aHeavyQueryAbortsOnASharedThread(String line) {
        Command.Query query = parsed(line);

        assertThatThrownBy(() -> runShort(query)).isInstanceOf(LongQueryException.class);
        // It runs again on another thread.
        assertThat(query.on(view())).isEqualTo(parsed(line).on(view()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SCAN 0",
                "SSCAN set 0",
                "SRANDMEMBER set 3",
                "SINTER set small",
                "SINTERCARD 2 set set LIMIT 5",
                "ZRANGE zset 6000 6010",
                "ZRANGEBYSCORE zset 5 10",
                "LRANGE list -10 -1",
                "LPOS list none MAXLEN 10",
                "XRANGE stream 11990 +",
                "XREVRANGE stream + - COUNT 5",
                "XREAD COUNT 5 STREAMS stream 0",
                "JSON.GET doc $[5]",
                "BITCOUNT string 0 100",
                "DUMP small",
                "GEOSEARCH places FROMLONLAT 1 1 BYRADIUS 1 km"
            })
    void aLightQueryOnAHugeValueRunsInline(String line) {
        assertThat(runShort(parsed(line))).isNotInstanceOf(Reply.Failure.class);
    }

    /** A script pays for its work units. */
    @Test
    void eachStreamEntryIsChargedOnce() {
        NumberedView keys = state.view(0, 0, 1000, 1);
        Args args = Args.of("XRANGE", "stream", "-", "+");

        var _ = ((Command.Read) AllCommands.TABLE.require(args))
                .parser()
                .parse(args)
                .on(keys);

        assertThat(keys.workUnits()).isEqualTo(ELEMENTS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SUNIONSTORE made set",
                "SINTERSTORE made set set",
                "SDIFFSTORE made set small",
                "ZUNIONSTORE made 2 zset small",
                "ZRANGESTORE made zset 0 -1",
                "SORT list ALPHA STORE made",
                "SORT list ALPHA",
                "BITOP NOT made string"
            })
    @Tag("long")
    void aHeavyWriteAdmitsReadersMeanwhile(String line) {
        state.readers(letIn());

        run(line);

        assertThat(timesAdmitted).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "SPOP set 11000, SMEMBERS set",
        "SPOP set 12000, SMEMBERS set",
        "ZPOPMIN zset 11000, ZRANGE zset 0 -1",
        "ZMPOP 1 zset MAX COUNT 11000, ZRANGE zset 0 -1",
        "ZREMRANGEBYSCORE zset 5 +inf, ZRANGE zset 0 -1",
        "RPOP list 11000, LRANGE list 0 -1",
        "LREM list 0 m5, LRANGE list 0 -1",
        "LINSERT list BEFORE m5 new, LRANGE list 0 -1"
    })
    @Tag("long")
    void readersSeeTheOldValueDuringAHeavyChange(String line, String read) {
        Reply before = parsed(read).on(view());
        List<Reply> seen = new ArrayList<>();
        afterSharedWork(() -> seen.add(parsed(read).on(view())));

        run(line);

        assertThat(seen).containsExactly(before);
        assertThat(parsed(read).on(view())).isNotEqualTo(before);
    }

    @Test
    void aValueIsChangedInPlaceIfThereIsNoMemoryForADuplicate() {
        state.readers(letIn());

        apply(state, entries.withBudget(1000, ++sequence, entries.batch("SPOP set 11000")));

        assertThat(timesAdmitted).isZero();
        assertThat(parsed("SCARD set").on(view())).isEqualTo(Reply.Int.of(ELEMENTS - 11_000));
    }

    @Test
    void watchDetectsAHeavyChangeThatWasRunning() {
        Bytes set = Bytes.of("set");
        AtomicLong watched = new AtomicLong();
        afterSharedWork(() -> watched.set(view().versionOf(set)));

        run("SPOP set 11000");

        assertThat(watched).doesNotHaveValue(0);
        assertThat(view().isUnchanged(set, watched.get())).isFalse();
    }

    private void afterSharedWork(Runnable reader) {
        state.readers(new ReaderGate() {
            @Override
            public <T> T runShared(Supplier<T> work) {
                T result = work.get();
                reader.run();
                return result;
            }
        });
    }

    @Test
    void noReaderIsAdmittedDuringATransaction() {
        state.readers(letIn());
        CommandBatch batch = new CommandBatch(1, 1);
        batch.transaction(
                0,
                new Transaction(
                        List.of(),
                        List.of(
                                new Transaction.Queued(0, Args.of("SET", "small", "changed")),
                                new Transaction.Queued(0, Args.of("SUNIONSTORE", "made", "set")))),
                false);

        apply(state, entries.entry(++sequence, batch));

        assertThat(timesAdmitted).isZero();
        assertThat(state.view(0, 0, 1000, 1).exists(Bytes.of("made"))).isTrue();
    }

    @Test
    void watchDetectsAKeyThatWasBeingCreated() {
        Bytes made = Bytes.of("made");
        AtomicLong watched = new AtomicLong();
        state.readers(new ReaderGate() {
            @Override
            public <T> T runShared(Supplier<T> work) {
                watched.set(state.view(0, 0, 1000, 1).versionOf(made));
                return work.get();
            }
        });

        run("SUNIONSTORE made set");
        assertThat(state.view(0, 0, 1000, 1).isUnchanged(made, watched.get())).isFalse();

        run("DEL made");
        assertThat(state.view(0, 0, 1000, 1).isUnchanged(made, watched.get())).isFalse();
    }

    private ReaderGate letIn() {
        return new ReaderGate() {
            @Override
            public <T> T runShared(Supplier<T> work) {
                timesAdmitted++;
                // The value under construction must not be visible.
                assertThat(state.view(0, 0, 1000, 1).exists(Bytes.of("made"))).isFalse();
                T made = work.get();
                assertThat(state.view(0, 0, 1000, 1).exists(Bytes.of("made"))).isFalse();
                return made;
            }
        };
    }
}
