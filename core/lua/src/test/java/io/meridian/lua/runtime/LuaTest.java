// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.library.BasicLibrary;
import io.meridian.lua.library.CoroutineLibrary;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class LuaTest {
    private final Lua lua = new Lua();

    LuaTest() {
        BasicLibrary.install(lua);
        CoroutineLibrary.install(lua);
    }

    @Test
    void functionsLoopsAndTablesWork() {
        assertThat(run("local s = 0 for i = 1, 10 do s = s + i end return s")).isEqualTo("55");
    }

    @Test
    void tostringNumbersValuesInOrderOfFirstUse() {
        assertThat(run("local t = {} return tostring(t), tostring(type), tostring(t)"))
                .isEqualTo("table: 0x000000000001 function: 0x000000000002 table: 0x000000000001");
    }

    private String run(String source) {
        @Nullable Object[] results = lua.call(lua.load(LuaCompiler.compile(LuaString.of(source), "@user_script")));
        StringBuilder text = new StringBuilder();
        for (@Nullable Object result : results) {
            text.append(text.isEmpty() ? "" : " ");
            text.append(result instanceof Double number ? NumberText.of(number) : result);
        }
        return text.toString();
    }
}
