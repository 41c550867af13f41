// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.runtime.LimitException;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The budget stops a short script from making a library function run long or use much memory. */
final class LibraryLimitsTest {
    private static final long STEPS = 10_000_000;
    private static final long MEMORY = 50_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Lua lua = new Lua();
    private final Libraries libraries = Libraries.install(lua, () -> 0);

    LibraryLimitsTest() {
        BasicLibrary.install(lua);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return ('a'):rep(2^31-1)",
                "return ('abc'):rep(2^31-1)",
                "return ('a'):rep(1e6):find(('a*'):rep(30)..'b')",
                "return ('a'):rep(1e6):find('.-b')",
                "return ('a'):rep(1e6):find(('a'):rep(5e5)..'b', 1, true)",
                "return ('('):rep(1e6):find('%b()')",
                "return ('a'):rep(1e5):find('['..('b'):rep(1e5)..']')",
                "return ('a'):rep(1e6):gsub('a', ('b'):rep(1e5))",
                "return ('a'):rep(1e5):gsub('', '%0'..('x'):rep(1e4))",
                "return table.concat({1}, ('x'):rep(1e6), 1, 1) .. ('x'):rep(1e9)",
                "return table.insert({}, -2^31, 1)",
                "local t = {} for i = 1, 3000 do t[i] = i % 2 end while true do table.sort(t, function() return false"
                        + " end) end",
                "local t = {'x'} for i = 1, 40 do t = {t, t} end return cjson.encode(t)",
                "local t = {'x'} for i = 1, 14 do t = {t,t,t,t,t,t} end return cmsgpack.pack(t)",
                "cjson.encode_sparse_array(false, 0) return cjson.encode({[2^31-1] = 1})",
                "while true do cjson.decode('[[[[[[[[]]]]]]]]') end",
                "while true do ('x'):upper() end"
            })
    @Tag("long")
    void budgetStopsTheScript(String script) {
        Assertions.assertTimeoutPreemptively(
                TIMEOUT, () -> assertThatThrownBy(() -> run(script)).isInstanceOf(LimitException.class));
    }

    /** The cost depends on the digits of the exact value, however few of them are parsed or printed. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "return ('0.' .. ('3'):rep(780)) + 0",
                "return -('0.' .. ('3'):rep(780))",
                "return tonumber('0.' .. ('3'):rep(780))",
                "return math.abs('0.' .. ('3'):rep(780))",
                "return cjson.decode('0.' .. ('3'):rep(780))",
                "return 5e-324 .. ''",
                "return tostring(5e-324)",
                "return table.concat({5e-324})",
                "return ('%g'):format(5e-324)",
                "return ('%.f'):format(1e300)",
                "return cjson.encode(5e-324)"
            })
    void numberConversionsAreChargedByTheirDigits(String script) {
        run(script);

        assertThat(STEPS - lua.budget().stepsLeft()).isBetween(780L, 1300L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return 1700000000123 .. ''",
                "return tostring(0)",
                "return tostring(12.5)",
                "return tonumber('1700000000.123')",
                "return cjson.encode(1 / 3)"
            })
    void ordinaryNumbersAreCheap(String script) {
        run(script);

        assertThat(STEPS - lua.budget().stepsLeft()).isLessThan(50);
    }

    @Test
    void lengthOfAListWithHolesIsChargedPerLookup() {
        StringBuilder powers = new StringBuilder();
        for (int bit = 0; bit < 30; bit++) {
            powers.append('[').append(1 << bit).append("]=1,");
        }

        run("local t = {" + powers + "} for i = 1, 100 do local x = #t end");

        assertThat(STEPS - lua.budget().stepsLeft()).isGreaterThan(100 * 50);
    }

    @Test
    void deepValuesNeedNoStack() {
        assertThat(run("cjson.decode_max_depth(7000) cjson.encode_max_depth(7000) local s = ('['):rep(6999)"
                        + " .. '1' .. (']'):rep(6999) return cjson.encode(cjson.decode(s)) == s"))
                .isEqualTo(true);
    }

    @Test
    void randomNumbersComeFromTheSeed() {
        libraries.reset(7);
        Object first = run("return math.random()");
        Object second = run("return math.random()");
        libraries.reset(7);
        assertThat(run("return math.random()")).isEqualTo(first).isNotEqualTo(second);
        libraries.reset(8);
        assertThat(run("return math.random()")).isNotEqualTo(first);
    }

    @Test
    void cjsonSettingsAreResetBetweenScripts() {
        run("cjson.encode_number_precision(3)");
        libraries.reset(0);
        assertThat(run("return cjson.encode(math.pi)")).hasToString("3.1415926535898");
    }

    @Test
    void markedEmptyArraysStayArrays() {
        assertThat(run("cjson.decode_array_with_array_mt(true) return cjson.encode(cjson.decode('{\"a\":[]}'))"))
                .hasToString("{\"a\":[]}");
    }

    private @Nullable Object run(String script) {
        lua.begin(STEPS, MEMORY);
        @Nullable Object[] results = lua.call(lua.load(LuaCompiler.compile(LuaString.of(script), "@user_script")));
        return results.length == 0 ? null : results[0];
    }
}
