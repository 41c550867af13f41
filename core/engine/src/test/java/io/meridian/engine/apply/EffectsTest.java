// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.Effects.Change;
import io.meridian.engine.notify.Effects.Effect;
import io.meridian.engine.notify.Effects.Message;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.engine.notify.Effects.Scope;
import io.meridian.engine.notify.Effects.Writer;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.testing.Batches;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key's watchers are notified of every kind of change. */
class EffectsTest {
    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private final Set<Name> watched = new HashSet<>();

    @BeforeEach
    void watch() {
        state.effects().watch(watched);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET s other",
                "DEL s",
                "APPEND s more",
                "APPEND long more",
                "SETRANGE long 90 more",
                "SETRANGE long 2 more",
                "PEXPIRE s 5000",
                "PEXPIRE s -1",
                "SET s v PXAT 1",
                "HSET h f other",
                "HDEL h f",
                "RPUSH l more",
                "LPOP l",
                "PEXPIRE l 5000",
                "RPUSH new element",
                "RENAME s h"
            })
    void aChangeOfAWatchedKeyIsReported(String command) {
        fill();
        String key = Args.of(command.split(" ")).textAt(1);
        watched.add(name(key));
        watched.add(name("untouched"));

        apply(state, entries.entry(20, entries.batch(command)));

        assertThat(state.effects().take().keys()).containsExactly(name(key));
        assertThat(state.effects().take().keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHDB", "FLUSHALL", "SWAPDB 0 1", "SWAPDB 1 0"})
    void flushingADatabaseReportsAllItsWatchedKeys(String command) {
        fill();
        watched.add(name("s"));
        watched.add(new Name(0, 2, Bytes.of("s")));

        apply(state, entries.entry(20, entries.batch(command)));

        assertThat(state.effects().take().keys()).containsExactly(name("s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SETNX s other", "HDEL h none", "DEL none", "LPUSHX none e", "HSET s f v", "PERSIST s"})
    void aWriteWithoutEffectReportsNothing(String command) {
        fill();
        watched.add(name(Args.of(command.split(" ")).textAt(1)));

        apply(state, entries.entry(20, entries.batch(command)));

        assertThat(state.effects().take().keys()).isEmpty();
    }

    @Test
    void anExpiredKeyIsReportedWhenItIsRemoved() {
        apply(state, entries.entry(10, entries.batch("SET k v PX 5")));
        watched.add(name("k"));

        apply(state, entries.expire(16, 10));

        assertThat(state.effects().take().keys()).containsExactly(name("k"));
    }

    @Test
    void keysAreReportedOnceInLogOrder() {
        List.of("a", "b", "c").forEach(key -> watched.add(name(key)));

        apply(state, entries.entry(10, entries.batch("SET c 1", "SET x 1", "SET a 1", "INCR c")));

        assertThat(state.effects().take().keys()).containsExactly(name("c"), name("a"));
    }

    @Test
    void aSnapshotInstallKeepsWatchersAndReportsAllKeys() {
        watched.add(name("k"));
        GroupState loaded = GroupState.initialized(AllCommands.TABLE, 1, 2);

        loaded.replace(state);

        assertThat(loaded.effects().take().keys()).containsExactly(name("k"));
        apply(loaded, entries.entry(10, entries.batch("SET k 1", "SET x 1")));
        assertThat(loaded.effects().take().keys()).containsExactly(name("k"));
    }

    /** A listener must not exhaust its replica's heap while replicas without listeners carry on. */
    @Test
    void tooManyEventsAreReportedAsMissed() {
        state.effects().interest(in(0));
        String script = "local k = string.rep('k', 100000) for i = 1, 400 do redis.call('SET', k, i) end";
        CommandBatch batch = new CommandBatch(1, 99);
        Batches.write(batch, 0, 0, Args.of("EVAL", script, "0"));

        apply(state, entries.entry(5000, batch));

        List<Effect> reported = state.effects().take().enqueue();
        assertThat(reported).hasSizeBetween(300, 399);
        assertThat(reported.getLast())
                .isEqualTo(new Change(0, 0, Scope.UNTOLD, Bytes.EMPTY, KeyEvent.NONE, Writer.NONE));
        assertThat(reported).filteredOn(reported.getLast()::equals).hasSize(1);
    }

    /** Wants all changes in one database, and only the given keys in any other. */
    private static Effects.Interest in(int database, Name... keys) {
        return new Effects.Interest() {
            @Override
            public boolean wantsAny(int any) {
                return true;
            }

            @Override
            public boolean wantsAll(int other) {
                return other == database;
            }

            @Override
            public boolean wantsKey(Name key) {
                return List.of(keys).contains(key);
            }
        };
    }

    @Test
    void changesAreReportedToInterestedListenersWithTheirWriter() {
        CommandBatch batch = new CommandBatch(7, 5);
        Batches.write(batch, 1, 0, Args.of("SET", "a", "1", "EX", "10"));
        Batches.write(batch, 2, 3, Args.of("SET", "b", "1"));
        Batches.write(batch, 2, 3, Args.of("SET", "c", "1"));
        Batches.write(batch, 1, 0, Args.of("SETBIT", "a", "3", "0"));
        Batches.write(batch, 2, 0, Args.of("FLUSHALL"));
        state.effects().interest(in(1, new Name(2, 3, Bytes.of("c"))));

        apply(state, entries.entry(10, batch));

        assertThat(state.effects().take().enqueue())
                .containsExactly(
                        new Change(1, 0, Scope.KEY, Bytes.of("a"), KeyEvent.SET, new Writer(7, 5, 1)),
                        new Change(1, 0, Scope.KEY, Bytes.of("a"), KeyEvent.EXPIRE, new Writer(7, 5, 1)),
                        new Change(2, 3, Scope.KEY, Bytes.of("c"), KeyEvent.SET, new Writer(7, 5, 3)),
                        new Change(1, 0, Scope.KEY, Bytes.of("a"), KeyEvent.SETBIT, new Writer(7, 5, 4)),
                        new Change(2, 3, Scope.NUMBERED, Bytes.EMPTY, KeyEvent.NONE, new Writer(7, 5, 5)));
        apply(state, entries.expire(20_000, 10));
        assertThat(state.effects().take().enqueue())
                .containsExactly(new Change(1, 0, Scope.KEY, Bytes.of("a"), KeyEvent.EXPIRED, Writer.NONE));
    }

    @Test
    void changesAreStillReportedAfterASnapshotInstall() {
        state.effects().interest(in(0));
        GroupState loaded = GroupState.initialized(AllCommands.TABLE, 1, 2);
        loaded.replace(state);

        apply(loaded, entries.entry(10, entries.batch("SET k 1")));

        assertThat(loaded.effects().take().enqueue()).hasSize(1);
    }

    @Test
    void publishedMessagesAreDeliveredOnceInOrder() {
        apply(state, entries.entry(10, entries.batch("PUBLISH c one", "SET k 1", "SPUBLISH s two")));

        assertThat(state.effects().take().enqueue())
                .containsExactly(
                        new Message(0, Effects.Kind.CHANNEL, Bytes.of("c"), Bytes.of("one")),
                        new Message(0, Effects.Kind.SHARD, Bytes.of("s"), Bytes.of("two")));
        assertThat(state.effects().take().isEmpty()).isTrue();
    }

    /** An entry may have a thousand short scripts, each publishing a large generated message. */
    @Test
    @Tag("long")
    void theMessagesOfOneEntryAreBounded() {
        String script =
                "local s = string.rep('x', 1000000) for i = 1, 60 do redis.pcall('PUBLISH', 'c', s) end return 1";
        CommandBatch batch = new CommandBatch(5, 1);
        for (int i = 0; i < 20; i++) {
            Batches.write(batch, 0, 0, Args.of("EVAL", script, "0"));
        }

        apply(state, entries.entry(10, batch));

        assertThat(state.effects().take().enqueue().stream()
                        .mapToLong(effect -> ((Message) effect).content().length())
                        .sum())
                .isBetween(10L << 20, 130L << 20);
    }

    private void fill() {
        apply(
                state,
                entries.entry(
                        10, entries.batch("SET s v", "SET long " + "x".repeat(100), "HSET h f v", "RPUSH l a b")));
    }

    private static Name name(String key) {
        return new Name(0, 0, Bytes.of(key));
    }
}
