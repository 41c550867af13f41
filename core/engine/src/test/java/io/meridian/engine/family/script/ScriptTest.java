// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.command.Spec;
import io.meridian.engine.testing.RedisCli;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Script limits, isolation and sandboxing. The differential tests compare script replies with Redis. */
class ScriptTest {
    private final RedisCli cli = new RedisCli();

    private Reply run(String script, String key) {
        return cli.reply(Stream.of("EVAL", script, "1", key).map(Bytes::of).toList());
    }

    private String eval(String script) {
        Reply reply = cli.reply(List.of(Bytes.of("EVAL"), Bytes.of(script), Bytes.of("0")));
        return reply instanceof Reply.Failure failure ? failure.line() : reply.toString();
    }

    /** The reply size limit does not apply to status and error replies. */
    @ParameterizedTest
    @ValueSource(strings = {"return {ok=long}", "return {err=long}", "error(long)", "error({err=long})"})
    void longStatusOrErrorIsTruncated(String end) {
        assertThat(eval("local long = ('x'):rep(1e6) " + end)).hasSizeBetween(4_000, 4_300);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ok", "err"})
    @Tag("long")
    void nestedStatusRepliesCountTowardsTheSize(String kind) {
        String many =
                "local t, line = {}, {" + kind + "=('x'):rep(4000)} for i = 1, KEYS[1] do t[i] = line end return t";

        assertThat(ReplySize.onWire(run(many, "100"), Long.MAX_VALUE)).isGreaterThanOrEqualTo(400_000);
        assertThat(ReplySize.onWire(run(many.replace("4000", "200"), "100"), Long.MAX_VALUE))
                .isGreaterThanOrEqualTo(20_000);
        assertThat(run(many, "20000")).isInstanceOf(Reply.Failure.class);
    }

    /** Each would run forever, or exhaust every replica's memory. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "while true do pcall(function() while true do end end) end",
                "repeat local x = pcall(error) until false",
                "while true do redis.call('PING') end",
                "while true do redis.call('SET', 'k', 'v') end",
                "local s = 'x' while true do s = s .. s end",
                "local t = {} while true do t[#t + 1] = {} end",
                "return string.rep('x', 1e9)",
                "local t = {} t[1] = t t[2] = t return t",
                "local s = ('x'):rep(2e6) for i = 1, 1e9 do redis.call('SET', i, s) end",
                "string.find(('a'):rep(1e5), ('a*'):rep(200) .. 'b')",
                "return cjson.encode(setmetatable({}, {__index = function(t, k) return k end}))",
            })
    @Tag("long")
    void noScriptRunsForever(String script) {
        assertThat(eval(script)).doesNotStartWith("UNKNOWN").containsAnyOf("ERR", "OOM", "Bulk", "Array");

        assertThat(eval("return 1")).isEqualTo(Reply.ONE.toString());
    }

    @Test
    void selfReferencingTableIsCutOff() {
        assertThat(eval("local t = {} t[1] = t return t")).contains("reached lua stack limit");
        assertThat(eval("local t = {} t.map = t return t")).contains("reached lua stack limit");
        assertThat(eval("local t = {} t.set = {[t] = 1} return t")).contains("reached lua stack limit");
    }

    /** Each command takes a second or two on a large value, so a short script must not be able to run thousands. */
    @Test
    @Tag("long")
    void scriptIsChargedForTheWorkOfItsCommands() {
        eval("for i = 1, 100000 do redis.call('SADD', 's', i) end");

        assertThat(eval("for i = 1, 1e6 do redis.call('SUNIONSTORE', 't', 's') end"))
                .containsAnyOf("too many instructions", "OOM");
        assertThat(eval("for i = 1, 1e6 do redis.call('SINTERCARD', 1, 's') end"))
                .contains("too many instructions");
    }

    /** A client could neither name such a key nor receive a reply that contains it. */
    @Test
    void scriptCannotCreateAnOversizedKey() {
        String name = "('k'):rep(" + Spec.NAME_BYTES_MAX + ")";

        assertThat(eval("return redis.call('SET', " + name + ", 'v')")).isEqualTo(Reply.OK.toString());
        assertThat(eval("return redis.call('SET', " + name + " .. 'k', 'v')")).contains("max key size exceeded");
        assertThat(eval("return redis.call('SORT', 'l', 'STORE', " + name + " .. 'k')"))
                .contains("max key size exceeded");
        assertThat(eval("return redis.call('PUBLISH', " + name + " .. 'k', 'm')"))
                .contains("max channel size exceeded");
    }

    /** Upstash's flag, which there lets scripts with different keys run concurrently. */
    @Test
    void scriptWithKeyLockingCannotAccessOtherKeys() {
        String locking = "#!lua flags=allow-key-locking\n";
        String rejected = " in Lua scripts when 'allow-key-locking' flag is set";

        assertThat(eval(locking + "return redis.call('SET', 'k', 'v')"))
                .contains("ERR Dynamic keys are not allowed" + rejected + ". Key was: k");
        assertThat(eval(locking + "return redis.call('BITOP', 'NOT', 'other', 'k')"))
                .contains("Key was: other");
        assertThat(run(locking + "return redis.call('SORT', KEYS[1], 'GET', 'other_*')", "l")
                        .toString())
                .contains("ERR SORT GET is not allowed" + rejected);
        assertThat(eval(locking + "return redis.call('FLUSHALL')")).contains("ERR FLUSHALL is not allowed" + rejected);
        assertThat(run(locking + "return redis.call('INCR', KEYS[1])", "n")).isEqualTo(Reply.ONE);
        assertThat(run(locking + "return redis.call('XACK', KEYS[1], 'g', '1-1')", "s"))
                .isEqualTo(Reply.ZERO);
        // The next script is unrestricted again.
        assertThat(eval("return redis.call('SET', 'k', 'v')")).isEqualTo(Reply.OK.toString());
    }

    @Test
    void writesBeforeAScriptIsStoppedAreUndone() {
        assertThat(eval("redis.call('SET', 'k', 'v') while true do end")).contains("too many instructions");

        assertThat(cli.run("GET k").toString()).contains("Nil");
    }

    @Test
    void scriptsAreIsolatedFromEachOther() {
        eval("cjson.encode_sparse_array(true) math.randomseed(1) coroutine.wrap(function() coroutine.yield() end)()");

        assertThat(eval("return KEYS[1] or ARGV[1] or 'none'")).contains("none");
        assertThat(eval("getmetatable('').__index = nil return ('x'):rep(2)")).contains("ERR");
        assertThat(eval("return ('x'):rep(2)")).contains("xx");
    }

    /** The next script would see a modified table, except on a replica that has restarted since. */
    @Test
    void noWritableTableOutlivesAScript() {
        assertThat(eval("""
            local seen, open = {}, {}
            local function look(name, t)
              if seen[t] or t == KEYS or t == ARGV then return end
              seen[t] = true
              if pcall(rawset, t, 'x', 1) then open[#open + 1] = name end
              if getmetatable(t) then look(name .. ' meta', getmetatable(t)) end
              for k, v in pairs(t) do if type(v) == 'table' then look(name .. '.' .. tostring(k), v) end end
            end
            look('_G', _G) look('string meta', getmetatable(''))
            return table.concat(open, ' ')\
            """)).isEqualTo(Reply.Bulk.of("").toString());
    }

    /** One replica has restarted, and the other has not. */
    @Test
    @Tag("long")
    void freshAndUsedHostsStopAScriptAtTheSamePoint() throws Exception {
        for (int length = 200; length < 212; length++) {
            String script = "local s = 'x' while true do redis.call('INCR', 'n') local t = s:rep(" + length + ") end";
            cli.run("DEL n");
            eval("return 1");
            String used = eval(script) + cli.run("GET n");
            cli.run("DEL n");
            hosts().clear();

            assertThat(eval(script) + cli.run("GET n")).isEqualTo(used);
        }
    }

    private static Queue<?> hosts() throws ReflectiveOperationException {
        Field hosts = ScriptCommands.class.getDeclaredField("HOSTS");
        hosts.setAccessible(true);
        return (Queue<?>) hosts.get(null);
    }

    /** Known sandbox escapes in Redis and Lua 5.1. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "return loadstring(string.dump(function() end))",
                "return setfenv(1, {})",
                "return getfenv(0)",
                "return newproxy(true)",
                "return package.loadlib",
                "return io.popen('id')",
                "return os.execute('id')",
                "return debug.getregistry()",
                "return require('os')",
                "return dofile('/etc/passwd')",
                "return getmetatable(redis).__index",
                "redis.call = function() end",
                "setmetatable(_G, nil)",
                "rawset(redis, 'call', nil)",
                "table.insert(_G, 1)",
            })
    void sandboxCannotBeEscaped(String script) {
        assertThat(eval(script)).contains("ERR");
    }

    @Test
    void sameEntryContextGivesTheSameTimeAndRandomNumbers() {
        String script = "return {redis.call('TIME')[1], tostring(math.random()), tostring({}), tostring(os.clock())}";
        RedisCli other = new RedisCli();
        List<Bytes> line = List.of(Bytes.of("EVAL"), Bytes.of(script), Bytes.of("0"));

        assertThat(cli.reply(line)).isEqualTo(other.reply(line));
    }

    @Test
    void aScriptThatIsTooLongIsRejected() {
        assertThat(eval("return 1 --" + "x".repeat(Script.BYTES_MAX))).contains("longer than 512 KiB");
    }

    /** Dense source code compiles to a hundred times its size. */
    @Test
    void scriptWithTooManyTokensIsRejected() {
        assertThat(eval("a=a+a ".repeat(27_000))).contains("more than 131072 words");
    }

    /** Some hosts are rarely used, and there are as many as the peak number of concurrent scripts. */
    @Test
    void idleHostDoesNotRetainTheLastCommand() {
        long before = usedBytes();

        assertThat(eval("return redis.call('SISMEMBER', 's', ('x'):rep(3e7))")).contains("value=0");

        assertThat(usedBytes() - before).isLessThan(15_000_000);
    }

    private static long usedBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Every replica logs the line, and again whenever it replays its log. */
    @Test
    void scriptLogOutputIsOneShortLine() {
        List<String> logged = new ArrayList<>();
        Handler log = new Handler() {
            @Override
            public void publish(LogRecord line) {
                logged.add(String.valueOf(line.getParameters()[0]));
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger logger = Logger.getLogger(RedisLibrary.class.getName());
        logger.addHandler(log);
        try {
            eval("redis.log(redis.LOG_WARNING, 'one\\r\\n2026-01-01 ERROR two', 3, ('x'):rep(5e6), 'more')");
            eval("for i = 1, 100 do redis.log(redis.LOG_WARNING, i) end");
        } finally {
            logger.removeHandler(log);
        }

        String begun = "one  2026-01-01 ERROR two 3 ";
        assertThat(logged).hasSize(11).startsWith(begun + "x".repeat(1_024 - begun.length()), "1", "2");
    }
}
