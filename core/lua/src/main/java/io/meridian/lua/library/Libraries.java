// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import io.meridian.lua.library.binary.MessagePackLibrary;
import io.meridian.lua.library.binary.StructLibrary;
import io.meridian.lua.library.common.Library;
import io.meridian.lua.library.json.JsonLibrary;
import io.meridian.lua.library.string.StringLibrary;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaTable;
import java.util.function.DoubleSupplier;

/** The libraries that Redis gives scripts in addition to the basic functions. */
public final class Libraries {
    private final RandomNumbers random;
    private final JsonLibrary json;

    private Libraries(RandomNumbers random, JsonLibrary json) {
        this.random = random;
        this.json = json;
    }

    /**
     * Installs {@code string}, {@code table}, {@code math}, {@code os}, {@code bit}, {@code cjson}, {@code cmsgpack}
     * and {@code struct} as globals.
     *
     * @param clock seconds for {@code os.clock}; must be the same on every replica for scripts to be deterministic
     */
    public static Libraries install(Lua lua, DoubleSupplier clock) {
        RandomNumbers random = new RandomNumbers();
        StringLibrary.install(lua);
        TableLibrary.install(lua);
        MathLibrary.install(lua, random);
        LuaTable os = new LuaTable(lua.budget());
        Library.add(os, "clock", call -> clock.getAsDouble());
        Library.publish(lua, "os", os);
        BitLibrary.install(lua);
        MessagePackLibrary.install(lua);
        StructLibrary.install(lua);
        return new Libraries(random, JsonLibrary.install(lua));
    }

    /**
     * Resets the libraries before a script runs, including any {@code cjson} settings of the previous script.
     *
     * @param seed the random seed, the same on every replica; only the low 48 bits are used
     */
    public void reset(long seed) {
        random.restart(seed);
        json.reset();
    }
}
