// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.library.BasicLibrary;
import io.meridian.lua.library.CoroutineLibrary;
import io.meridian.lua.library.Libraries;
import io.meridian.testkit.Suite;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LimitsTest {
    private static final long STEPS = 10_000_000;
    private static final long MEMORY = 50_000_000;
    /** Half the stack size that the launcher gives to threads that run scripts. */
    private static final long STACK_BYTES = 2 << 20;
    /** Nested sorts, with a deeply nested chunk compiled in the innermost one. */
    private static final String DEEPEST = """
        local n = 1024
        local list = {}
        for i = 1, n do list[i] = i end
        local text = 'return ' .. ('f{'):rep(190) .. ('}'):rep(190)
        local calls, depth = {[1] = 0}, 1
        local function compare(one, other)
          calls[depth] = calls[depth] + 1
          if calls[depth] == 2 * n - 12 then
            depth = depth + 1
            if depth >= 199 then loadstring(text) error('done') end
            calls[depth] = 0
            table.sort(list, compare)
          end
          return one < other
        end
        return pcall(table.sort, list, compare)
        """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "repeat until false",
                "for i = 1, math_huge do end",
                "local function f() return f() end f()",
                "while true do pcall(error) end",
                "while true do pcall(function() while true do end end) end",
                "local t = {} for i = 1, 1e9 do t[i] = i end",
                "local s = 'x' while true do s = s .. s end",
                "local s = 'x' while true do s = s .. 'y' end",
                "while true do local f = function() end end",
                "while true do local t = {} end",
                "local t = {} while true do t = {t} end",
                "local function f() return 1 + f() end f()",
                "local function f() return 1 + f() end pcall(f) f()",
                "local function f() pcall(f) end f()",
                "local t t = setmetatable({}, {__index = function(_, k) return t[k] end}) return t.x",
                "local t = setmetatable({}, {}) getmetatable(t).__add = function(a, b) return a + b end return t + t",
                "local function f() coroutine.wrap(f)() end f()",
                "local all = {} while true do local c = coroutine.wrap(function() coroutine.yield() end) c() all[#all"
                        + " + 1] = c end",
                "local s = 'x' for i = 1, 20 do s = s .. s end while true do local a = s == s .. '' end",
                "local s = 'x' for i = 1, 20 do s = s .. s end local t = {} while true do local a = t[s] end",
                "while true do loadstring('return 1') end",
                "while true do unpack({}, 1, 7000) end",
                "local function f(...) return f(1, ...) end f()",
                "xpcall(function() while true do end end, function() while true do end end)"
            })
    @Tag("scaled")
    void endlessScriptAlwaysStopsAtTheSameInstruction(String script) {
        String first = runToLimit(script);
        assertThat(first).isNotEmpty();
        assertThat(runToLimit(script)).isEqualTo(first);
    }

    private static String runToLimit(String script) {
        Lua lua = new Lua();
        BasicLibrary.install(lua);
        CoroutineLibrary.install(lua);
        lua.globals().set("math_huge", Double.POSITIVE_INFINITY);
        LuaFunction function = lua.load(LuaCompiler.compile(LuaString.of(script), "@user_script"));
        lua.begin(Suite.scaled(1_000_000, (int) STEPS), MEMORY);
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        onSmallStack(() -> {
            try {
                lua.call(function);
            } catch (Throwable e) {
                thrown.set(e);
            }
        });
        assertThat(thrown.get()).isInstanceOf(LimitException.class);
        return thrown.get().getMessage() + lua.budget().stepsLeft() + " "
                + lua.budget().memoryLeft();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return #(",
                "return #-",
                "return #not ",
                "return #a+(",
                "return #a.b[",
                "return #f{",
                "return #function() return ",
                "#do ",
                "#if a then ",
                "#while a do ",
                "#for a=1,2 do ",
                "#repeat ",
                "return #a^",
                "return #a..",
                "return a#.b",
                "return a#()",
                "return a#:b()",
                "return a#+1",
                "return a#*b+c",
                "return a# and b",
                "return a# or b and c",
                "return a#==b",
                "return a#<b",
                "if a then #elseif a then ",
                "a#,a",
                "local a#,a",
                "return {#{",
                "return {#1,"
            })
    void deeplyNestedSourceDoesNotOverflowTheStack(String pattern) {
        String text = pattern.replace("#", "\u0000");
        int at = text.indexOf('\u0000');
        String before = text.substring(0, at);
        String repeated = text.substring(at + 1);
        onSmallStack(() -> {
            for (int times : new int[] {150, 10_000}) {
                LuaString source = LuaString.of(before + repeated.repeat(times));
                try {
                    LuaCompiler.compile(source, "=deep");
                } catch (LuaError e) {
                    assertThat(e.getMessage()).startsWith("deep:");
                }
            }
        });
    }

    @Test
    void deepestScriptFitsTheStack() {
        onSmallStack(() -> {
            Lua lua = new Lua();
            BasicLibrary.install(lua);
            var _ = Libraries.install(lua, () -> 0);
            lua.begin(10 * STEPS, MEMORY);
            assertThat(lua.call(lua.load(LuaCompiler.compile(LuaString.of(DEEPEST), "@user_script"))))
                    .startsWith(false);
        });
    }

    @Test
    void longSumDoesNotCountAsNesting() {
        Lua lua = new Lua();
        LuaString source = LuaString.of("local a = 1 return a" + "+a".repeat(9_999));
        assertThat(lua.call(lua.load(LuaCompiler.compile(source, "=sum")))).containsExactly(10_000.0);
    }

    @Test
    void budgetCanBeUsedToTheLastStep() {
        Lua lua = new Lua();
        LuaFunction function = lua.load(LuaCompiler.compile(LuaString.of("for i = 1, 100 do end"), "=x"));
        lua.begin(1000, 1000);
        lua.call(function);
        long used = 1000 - lua.budget().stepsLeft();
        lua.begin(used, 1000);
        lua.call(function);
        lua.begin(used - 1, 1000);
        assertThatThrownBy(() -> lua.call(function)).isInstanceOf(LimitException.class);
    }

    private static void onSmallStack(Runnable task) {
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        Thread thread = new Thread(null, task, "small", STACK_BYTES);
        thread.setUncaughtExceptionHandler((_, e) -> thrown.set(e));
        thread.start();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        assertThat(thrown.get()).isNull();
    }
}
