// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.library.BasicLibrary;
import io.meridian.lua.library.CoroutineLibrary;
import io.meridian.lua.library.Libraries;
import io.meridian.lua.runtime.LimitException;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Calls Lua library functions here and in Redis, and compares results and errors. */
final class SameLibrariesTest {
    private static final long STEPS = 100_000_000;
    private static final long MEMORY = 1_000_000_000;
    private static final int CALLS = Integer.getInteger("differential.commands", 20_000);
    private static final int CALLS_PER_SCRIPT = 50;

    private static RealLua real;

    private final Lua lua = new Lua();
    private final Libraries libraries;
    private final Program show;
    private final String showText;

    SameLibrariesTest() throws IOException {
        BasicLibrary.install(lua);
        CoroutineLibrary.install(lua);
        libraries = Libraries.install(lua, () -> 0);
        showText = RealLua.resource("show-exactly.lua");
        show = LuaCompiler.compile(RealLua.latin(showText), "@user_script");
    }

    @BeforeAll
    static void startRedis() {
        real = new RealLua();
    }

    @AfterAll
    static void stopRedis() {
        if (real != null) {
            real.close();
        }
    }

    /** The scripts in {@code lua-library-snippets.txt}, one per line. */
    @Test
    void scriptsGiveTheSameResultsAndErrors() throws IOException {
        List<String> differences = new ArrayList<>();
        for (String line : RealLua.resource("lua-library-snippets.txt").lines().toList()) {
            compare(line, UnaryOperator.identity(), differences);
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    /** {@code -Ddifferential.seed} repeats a run, and {@code -Ddifferential.commands} sets the number of calls. */
    @Test
    void randomCallsGiveTheSameResultsAndErrors() {
        long seed = Long.getLong("differential.seed", System.nanoTime());
        RandomCalls calls = new RandomCalls(new Random(seed));
        List<String> differences = new ArrayList<>();
        for (int done = 0; done < CALLS && differences.isEmpty(); done += CALLS_PER_SCRIPT) {
            List<String> some = new ArrayList<>();
            StringBuilder script = new StringBuilder("local r = {}");
            for (int i = 0; i < CALLS_PER_SCRIPT; i++) {
                String call = calls.next();
                some.add(call);
                script.append(" r[#r + 1] = {pcall(").append(call).append(")}");
            }
            String together = script.append(" return r").toString();
            if (!here(together).equals(real.run(showText, together))) {
                for (String call : some) {
                    compare("return pcall(" + call + ")", SameLibrariesTest::withoutSignOfNan, differences);
                }
            }
        }
        assertThat(String.join("\n", differences)).as("seed %d", seed).isEmpty();
    }

    /**
     * Random bytes may decode to a NaN of either sign. Meridian always prints the same sign, so that output does not
     * depend on the CPU.
     */
    private static String withoutSignOfNan(String shown) {
        return shown.replace("-nan", "nan");
    }

    private void compare(String script, UnaryOperator<String> normalize, List<String> differences) {
        String expected = real.run(showText, script);
        String actual = here(script);
        if (!normalize.apply(actual).equals(normalize.apply(expected))) {
            differences.add(script + "\n  real: " + expected + "\n  here: " + actual);
        }
    }

    private String here(String script) {
        lua.begin(STEPS, MEMORY);
        libraries.reset(0);
        LuaTable arguments = new LuaTable(lua.budget());
        arguments.setAt(1, RealLua.latin(script));
        lua.globals().set("ARGV", arguments);
        try {
            Object shown = lua.call(lua.load(show))[0];
            return shown instanceof LuaString text ? new String(text.bytes(), StandardCharsets.ISO_8859_1) : "nothing";
        } catch (LuaError | LimitException e) {
            return e.getClass().getSimpleName() + ": " + e.getMessage();
        }
    }
}
