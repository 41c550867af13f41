// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every script is limited to a few seconds and some tens of megabytes, because every replica runs it while all writes
 * wait. Each of these scripts would run for hours within its budget if some operation were not charged for.
 */
class ScriptCostTest {
    private static final String LONG = "local p = ('y'):rep(1e7) ";

    @ParameterizedTest
    @ValueSource(
            strings = {
                LONG + "| string.find('x', p)",
                LONG + "| string.match('x', p)",
                LONG + "local it = string.gmatch('', p) | it()",
                LONG + "| pcall(assert, false, p)",
                LONG + "| pcall(collectgarbage, p)",
                LONG + "| loadstring('', p)",
                LONG + "| pcall(struct.unpack, 's', p)",
                "local t = {} | i = i + 1 local h = 0x40000000 + i"
                        + " t[struct.unpack('>d', struct.pack('>I4I4', h, bit.bxor(h, 0x12345678)))] = i",
                "local t = {} for i = 1, 99 do t = setmetatable({}, {__index = t}) end | local x = t.a",
                "| redis.log(redis.LOG_DEBUG, 'x')",
                "redis.call('SET', 'a', ('ab'):rep(2000)) redis.call('SET', 'b', ('ba'):rep(2000))"
                        + " | redis.call('LCS', 'a', 'b', 'LEN')",
                "for i = 1, 50000 do redis.call('RPUSH', 'l', i) end | redis.call('LREM', 'l', 0, 'none')",
                "for i = 1, 50000 do redis.call('RPUSH', 'l', i) end | redis.call('LINSERT', 'l', 'BEFORE', 'none',"
                        + " 'n')",
                "for i = 1, 5000 do redis.call('PFADD', 'p', i) end | redis.call('PFCOUNT', 'p', 'p', 'p', 'p')",
                "redis.call('SET', 'b', ('x'):rep(1e7)) | i = i + 1 redis.call('SETRANGE', 'b', i, 'y')",
                "redis.call('SET', 'b', ('\\255'):rep(1e7)) | redis.call('BITPOS', 'b', 0)",
                "for i = 1, 20000 do redis.call('SET', i, i) end | redis.call('KEYS', 'none')",
            })
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("long")
    void endlessLoopIsStopped(String script) {
        String[] parts = script.split("\\|", 2);
        Reply reply = new RedisCli()
                .reply(List.of(
                        Bytes.of("EVAL"),
                        Bytes.of("local i = 0 " + parts[0] + " while true do " + parts[1] + " end"),
                        Bytes.of("0")));

        assertThat(reply.toString()).containsAnyOf("too many instructions", "too much memory", "OOM");
    }

    /** An OutOfMemoryError would crash every replica, and again whenever it replays the log entry. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "local p, t = ('x'):rep(1e6), {} for i = 1, 3000 do t[i] = select(2, pcall(assert, false, p)) end"
                        + " return 1",
                "local y, t = type, {} for i = 1, 2.7e5 do t[i] = {y(1), y(1), y(1), y(1), y(1), y(1), y(1), y(1)} end"
                        + " return 1",
            })
    @Tag("long")
    void scriptIsChargedForTheMemoryThatItHolds(String script) {
        Reply reply = new RedisCli().reply(List.of(Bytes.of("EVAL"), Bytes.of(script), Bytes.of("0")));

        assertThat(reply.toString()).contains("too much memory");
    }

    @Test
    void sourceThatIsSlowToCompileIsRejected() {
        StringBuilder text = new StringBuilder();
        for (int level = 0; level < 190; level++) {
            text.append("local function f() local a").append(",a".repeat(197)).append(" ");
        }
        text.append("x=x ".repeat(5_000)).append("end ".repeat(190));

        assertThatThrownBy(() -> LuaCompiler.compile(LuaString.of(text.toString()), "=x"))
                .isInstanceOf(LuaError.class)
                .hasMessageContaining("too many names");
    }
}
