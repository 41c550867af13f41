// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.binary;

import static io.meridian.lua.library.common.Library.add;

import io.meridian.lua.library.common.ByteOutput;
import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.Results;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code cmsgpack} library, lua-cmsgpack 0.4.0: encodes and decodes sequences of MessagePack values. */
public final class MessagePackLibrary {
    private MessagePackLibrary() {}

    public static void install(Lua lua) {
        LuaTable cmsgpack = new LuaTable(lua.budget());
        add(cmsgpack, "pack", MessagePackLibrary::pack);
        add(cmsgpack, "unpack", call -> unpack(call, 0, 0));
        add(cmsgpack, "unpack_one", call -> unpack(call, 1, Library.integer(call, 2, 0)));
        add(cmsgpack, "unpack_limit", call -> {
            int limit = Library.integer(call, 2);
            return unpack(call, limit, Library.integer(call, 3, 0));
        });
        cmsgpack.set("_NAME", LuaString.of("cmsgpack"));
        cmsgpack.set("_VERSION", LuaString.of("lua-cmsgpack 0.4.0"));
        cmsgpack.set("_COPYRIGHT", LuaString.of("Copyright (C) 2012, Salvatore Sanfilippo"));
        cmsgpack.set("_DESCRIPTION", LuaString.of("MessagePack C implementation for Lua"));
        Library.publish(lua, "cmsgpack", cmsgpack);
    }

    private static LuaString pack(Call call) {
        if (call.count() == 0) {
            throw call.badArgument(0, "MessagePack pack needs input.");
        }
        ByteOutput output = new ByteOutput(call);
        MessagePackWriter writer = new MessagePackWriter(call, output);
        for (int i = 1; i <= call.count(); i++) {
            writer.write(call.value(i), 0);
        }
        return output.toLua();
    }

    /**
     * Decodes values. They are preceded in the results by the offset of the next value, or -1 at the end of the input.
     *
     * @param limit the maximum number of values; if both this and {@code from} are 0, all values are decoded and no
     *     offset is returned
     * @param from the 0-based start offset
     */
    private static Results unpack(Call call, int limit, int from) {
        LuaString input = call.string(1);
        if (from < 0 || limit < 0) {
            throw call.error(
                    "Invalid request to unpack with offset of " + from + " and limit of " + input.length() + ".");
        }
        if (from > input.length()) {
            throw call.error("Start offset " + from + " greater than input length " + input.length() + ".");
        }
        boolean all = limit == 0 && from == 0;
        MessagePackReader reader = new MessagePackReader(call, input.bytes(), from);
        List<@Nullable Object> values = new ArrayList<>();
        if (!all) {
            values.add(null);
        }
        for (int count = 0; !reader.isAtEnd() && (all || count < limit); count++) {
            values.add(reader.read(1 + count));
        }
        if (!all) {
            values.set(0, reader.isAtEnd() ? -1.0 : (double) reader.position());
        }
        return Results.of(values.toArray());
    }
}
