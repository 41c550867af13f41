// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.script.FunctionLibraries;
import io.meridian.engine.script.FunctionLibraries.Function;
import io.meridian.engine.script.FunctionLibraries.Library;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.engine.testing.differential.RespConnection;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Function library behaviour that RespDifferentialTest cannot compare command by command. */
class FunctionCommandsTest {
    private static final String COUNTER = """
        #!lua name=counter
        local function next(keys, args)
          return redis.call('INCRBY', keys[1], args[1] or 1)
        end
        redis.register_function('next', next)
        redis.register_function{
          function_name = 'value',
          callback = function(keys) return redis.call('GET', keys[1]) end,
          flags = {'no-writes'},
          description = 'Reads it',
        }
        """;

    private final RedisCli redis = new RedisCli();

    private Reply run(String... arguments) {
        return redis.reply(Arrays.stream(arguments).map(Bytes::of).toList());
    }

    private static List<Bytes> words(Bytes... arguments) {
        return List.of(arguments);
    }

    @Test
    void functionsReadAndWrite() {
        assertThat(run("FUNCTION", "LOAD", COUNTER)).isEqualTo(Reply.Bulk.of("counter"));

        assertThat(run("FCALL", "next", "1", "n", "5")).isEqualTo(Reply.Int.of(5));
        assertThat(run("FCALL", "NEXT", "1", "n")).isEqualTo(Reply.Int.of(6));
        assertThat(run("FCALL_RO", "value", "1", "n")).isEqualTo(Reply.Bulk.of("6"));
    }

    @Test
    void functionWithKeyLockingCannotAccessOtherKeys() {
        var _ = run("FUNCTION", "LOAD", """
            #!lua name=locking
            redis.register_function{
              function_name = 'read',
              callback = function(_, words) return redis.call('GET', words[1]) end,
              flags = {'allow-key-locking', 'no-writes'},
            }
            """);

        assertThat(run("FCALL", "read", "1", "k", "k")).isEqualTo(Reply.NIL);
        assertThat(run("FCALL_RO", "read", "1", "k", "other").toString()).contains("Key was: other");
    }

    @Test
    void restoreIsAllOrNothing() {
        var _ = run("FUNCTION", "LOAD", COUNTER);
        Bytes payload = ((Reply.Bulk) run("FUNCTION", "DUMP")).bytes();
        var _ = run(
                "FUNCTION", "LOAD", "REPLACE", "#!lua name=counter\nredis.register_function('other', function() end)");
        var _ = run(
                "FUNCTION", "LOAD", "#!lua name=another\nredis.register_function('value', function() return 7 end)");

        assertThat(redis.reply(words(Bytes.of("FUNCTION"), Bytes.of("RESTORE"), payload, Bytes.of("REPLACE"))))
                .isEqualTo(new Reply.Failure("ERR Function value already exists"));
        assertThat(run("FCALL", "other", "0")).isEqualTo(Reply.NIL);

        assertThat(redis.reply(words(Bytes.of("FUNCTION"), Bytes.of("RESTORE"), payload, Bytes.of("FLUSH"))))
                .isEqualTo(Reply.OK);
        assertThat(run("FCALL", "other", "0")).isEqualTo(new Reply.Failure("ERR Function not found"));
        assertThat(run("FCALL", "value", "1", "none")).isEqualTo(Reply.NIL);
    }

    @Test
    void payloadsRoundTripThroughARealRedis() {
        var _ = run("FUNCTION", "LOAD", COUNTER);
        Bytes payload = ((Reply.Bulk) run("FUNCTION", "DUMP")).bytes();
        try (RedisServer server = RedisServer.start();
                RespConnection real = server.connect(2)) {
            assertThat(real.send(Bytes.of("FUNCTION"), Bytes.of("RESTORE"), payload))
                    .hasToString("+OK");

            Bytes theirs = real.send(Bytes.of("FUNCTION"), Bytes.of("DUMP")).content();

            assertThat(redis.reply(words(Bytes.of("FUNCTION"), Bytes.of("RESTORE"), theirs, Bytes.of("REPLACE"))))
                    .isEqualTo(Reply.OK);
            assertThat(run("FCALL", "next", "1", "n")).isEqualTo(Reply.ONE);
        }
    }

    /** Otherwise the next script would see it, and only on this replica. */
    @Test
    @Tag("long")
    void endlessLibraryLeavesNothingBehind() {
        assertThat(run("FUNCTION", "LOAD", "#!lua name=x\nwhile true do end"))
                .asString()
                .contains("too many instructions");

        assertThat(run("EVAL", "return redis.register_function", "0")).isEqualTo(Reply.NIL);
        assertThat(run("EVAL", "redis.call = function() return 1 end", "0"))
                .asString()
                .contains("readonly table");
    }

    @Test
    void librariesSurviveASnapshot() {
        GroupKeys keys = new GroupKeys(1);
        keys.core()
                .scripts()
                .toChange(3)
                .libraries()
                .add(
                        new Library(
                                Bytes.of("l"),
                                Bytes.of("code"),
                                Bytes.of("digest"),
                                List.of(new Function(
                                        Bytes.of("f"), Optional.of(Bytes.of("told")), List.of(Bytes.of("no-writes")))),
                                1000),
                        false);
        ByteWriter out = new ByteWriter(64);
        keys.parts().frozen().accept(out);

        GroupKeys copy = new GroupKeys(1);
        copy.parts().readFrom(new ByteReader(out.toBytes()));

        assertThat(List.copyOf(copy.core().scripts().toChange(3).libraries().all()))
                .isEqualTo(List.copyOf(
                        keys.core().scripts().toChange(3).libraries().all()));
        assertThat(copy.core().scripts().toChange(3).libraries().owner(Bytes.of("F")))
                .isPresent();
        assertThat(copy.memoryBytes()).isEqualTo(keys.memoryBytes()).isPositive();
    }

    private static Bytes payload(String... codes) {
        ByteWriter out = new ByteWriter(64);
        RdbWriter strings = new RdbWriter(out);
        for (String code : codes) {
            out.u8(0xF5);
            strings.string(Bytes.of(code));
        }
        Payload.seal(out, 12);
        return out.toBytes();
    }

    private Reply restore(Bytes payload) {
        return redis.reply(words(Bytes.of("FUNCTION"), Bytes.of("RESTORE"), payload, Bytes.of("FLUSH")));
    }

    @Test
    void fullSetOfLibrariesCanBeRestored() {
        String comment = "\n--" + "x".repeat(450_000);
        String code = "\nlocal function f() " + "f() ".repeat(10_000) + "end";
        int libraries = 0;
        Reply last;
        do {
            last = run(
                    "FUNCTION",
                    "LOAD",
                    "#!lua name=l" + libraries + "\nredis.register_function('f" + libraries++ + "', function() end)"
                            + code + comment);
        } while (!(last instanceof Reply.Failure));
        assertThat(last).isEqualTo(FunctionLibraries.FULL);
        assertThat(libraries).isGreaterThan(5);

        assertThat(restore(((Reply.Bulk) run("FUNCTION", "DUMP")).bytes())).isEqualTo(Reply.OK);
    }

    /** A payload may contain millions of libraries. */
    @Test
    void restoreStopsAtTheFirstRejectedLibrary() {
        assertThat(restore(payload("#!lua name=a\n", "no header")))
                .isEqualTo(new Reply.Failure("ERR No functions registered"));
        assertThat(restore(payload("#!lua name=a\n--" + "x".repeat(17 << 20)))).isEqualTo(FunctionLibraries.FULL);
    }
}
