// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.library.BasicLibrary;
import io.meridian.lua.library.CoroutineLibrary;
import io.meridian.lua.runtime.HostFunction;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Runs the scripts in {@code lua-snippets.txt} here and in Redis. The file has one per line, with a pilcrow for
 * {@code \n}.
 */
final class SameAsRealLuaTest {
    private static final long STEPS = 100_000_000;
    private static final int SCRIPTS = 2_000;
    private static final long MEMORY = 1_000_000_000;

    private final Lua lua = new Lua();

    SameAsRealLuaTest() {
        BasicLibrary.install(lua);
        CoroutineLibrary.install(lua);
        LuaTable ofStrings = new LuaTable(lua.budget());
        ofStrings.set("__index", new LuaTable(lua.budget()));
        lua.stringMetatable(ofStrings);
        LuaTable metatable = new LuaTable(lua.budget());
        metatable.set("__index", HostFunction.of(call -> {
            throw call.error("Script attempted to access nonexistent global variable '" + call.string(2) + "'");
        }));
        lua.globals().metatable(metatable);
    }

    @Test
    void scriptsGiveTheSameResultsAndErrors() throws IOException {
        String show = RealLua.resource("show.lua");
        List<String> differences = new ArrayList<>();
        try (RealLua real = new RealLua()) {
            for (String line : RealLua.resource("lua-snippets.txt").lines().toList()) {
                String snippet = line.replace("¶", "\n");
                String expected = real.run(show, snippet);
                String actual = run(show, snippet);
                if (!actual.equals(expected)) {
                    differences.add(line + "\n  real: " + expected + "\n  here: " + actual);
                }
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    /** Set their number with {@code -Dlua.scripts=}, and the seed with {@code -Dlua.seed=}. */
    @Test
    void randomScriptsDoTheSame() throws IOException {
        String show = RealLua.resource("show.lua");
        long seed = Long.getLong("lua.seed", 1);
        List<String> differences = new ArrayList<>();
        try (RealLua real = new RealLua()) {
            for (long at = seed;
                    at < seed + Integer.getInteger("lua.scripts", SCRIPTS) && differences.size() < 8;
                    at++) {
                String script = RandomScript.of(at);
                String expected = withoutSigns(real.run(show, script));
                String actual = withoutSigns(run(show, script));
                if (!actual.equals(expected)) {
                    differences.add("seed " + at + "\n  real: " + expected + "\n  here: " + actual + "\n" + script);
                }
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    /** Removes the signs of NaNs and the addresses of tables, which differ between runs. */
    private static String withoutSigns(String text) {
        return text.replace("-nan", "nan").replaceAll("(table|function): 0x[0-9a-f]+", "$1");
    }

    private String run(String show, String snippet) {
        lua.begin(STEPS, MEMORY);
        LuaTable arguments = new LuaTable(lua.budget());
        arguments.setAt(1, RealLua.latin(snippet));
        LuaTable globals = lua.globals();
        globals.makeWritable();
        globals.set("ARGV", arguments);
        globals.makeReadOnly();
        try {
            Object shown = lua.call(lua.load(LuaCompiler.compile(LuaString.of(show), "@user_script")))[0];
            return new String(((LuaString) Objects.requireNonNull(shown)).bytes(), StandardCharsets.ISO_8859_1);
        } catch (RuntimeException e) {
            return e.getClass().getSimpleName() + ": " + e.getMessage();
        }
    }
}
