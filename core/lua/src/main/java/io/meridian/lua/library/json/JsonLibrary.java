// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.json;

import static io.meridian.lua.library.common.Library.add;

import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.LuaUserdata;
import io.meridian.lua.runtime.Results;

/** The {@code cjson} library as in Redis 8: lua-cjson 2.1.0. */
public final class JsonLibrary {
    private static final int DEPTH_MAX = Integer.MAX_VALUE;
    private static final int PRECISION_MAX = 14;

    private final JsonSettings settings;

    private JsonLibrary(JsonSettings settings) {
        this.settings = settings;
    }

    public static JsonLibrary install(Lua lua) {
        LuaTable arrayMetatable = new LuaTable(lua.budget());
        arrayMetatable.set(JsonWriter.LIST_MARK, true);
        arrayMetatable.makeReadOnly();
        JsonSettings settings = new JsonSettings(arrayMetatable);
        Library.publish(lua, "cjson", table(new LuaTable(lua.budget()), settings));
        return new JsonLibrary(settings);
    }

    /** Restores the default settings, so that one script cannot affect the next. */
    public void reset() {
        settings.reset();
    }

    private static LuaTable table(LuaTable cjson, JsonSettings settings) {
        add(cjson, "encode", call -> {
            requireOne(call);
            return JsonWriter.write(call, settings);
        });
        add(cjson, "decode", call -> {
            requireOne(call);
            return JsonReader.read(call, settings);
        });
        add(cjson, "encode_sparse_array", call -> sparseArrays(call, settings));
        add(cjson, "encode_max_depth", call -> {
            requireAtMost(call, 1);
            settings.encodeDepthMax = JsonSettings.integer(call, 1, settings.encodeDepthMax, 1, DEPTH_MAX);
            return (double) settings.encodeDepthMax;
        });
        add(cjson, "decode_max_depth", call -> {
            requireAtMost(call, 1);
            settings.decodeDepthMax = JsonSettings.integer(call, 1, settings.decodeDepthMax, 1, DEPTH_MAX);
            return (double) settings.decodeDepthMax;
        });
        add(cjson, "encode_number_precision", call -> {
            requireAtMost(call, 1);
            settings.precision = JsonSettings.integer(call, 1, settings.precision, 1, PRECISION_MAX);
            return (double) settings.precision;
        });
        // This setting has no effect here, but scripts can read back what they set.
        add(cjson, "encode_keep_buffer", call -> {
            requireAtMost(call, 1);
            settings.isBufferKept = JsonSettings.toggle(call, 1, settings.isBufferKept);
            return settings.isBufferKept;
        });
        add(cjson, "encode_invalid_numbers", call -> {
            requireAtMost(call, 1);
            settings.encodedInvalidNumbers = JsonSettings.invalidNumbers(call, settings.encodedInvalidNumbers);
            return switch (settings.encodedInvalidNumbers) {
                case REFUSED -> false;
                case WRITTEN -> true;
                case WRITTEN_AS_NULL -> LuaString.of("null");
            };
        });
        add(cjson, "decode_invalid_numbers", call -> {
            requireAtMost(call, 1);
            settings.isInvalidNumberDecoded = JsonSettings.toggle(call, 1, settings.isInvalidNumberDecoded);
            return settings.isInvalidNumberDecoded;
        });
        add(cjson, "decode_array_with_array_mt", call -> {
            requireAtMost(call, 1);
            settings.marksArrays = JsonSettings.toggle(call, 1, settings.marksArrays);
            return settings.marksArrays;
        });
        add(cjson, "new", call -> table(call.newTable(), new JsonSettings(settings.arrayMetatable)));
        cjson.set("null", LuaUserdata.NULL);
        cjson.set("_NAME", LuaString.of("cjson"));
        cjson.set("_VERSION", LuaString.of("2.1.0"));
        return cjson;
    }

    private static Results sparseArrays(Call call, JsonSettings settings) {
        requireAtMost(call, 3);
        settings.isSparseConverted = JsonSettings.toggle(call, 1, settings.isSparseConverted);
        settings.sparseRatio = JsonSettings.integer(call, 2, settings.sparseRatio, 0, Integer.MAX_VALUE);
        settings.sparseSafe = JsonSettings.integer(call, 3, settings.sparseSafe, 0, Integer.MAX_VALUE);
        return Results.of(settings.isSparseConverted, (double) settings.sparseRatio, (double) settings.sparseSafe);
    }

    private static void requireOne(Call call) {
        if (call.count() != 1) {
            throw call.badArgument(1, "expected 1 argument");
        }
    }

    private static void requireAtMost(Call call, int arguments) {
        if (call.count() > arguments) {
            throw call.badArgument(arguments + 1, "found too many arguments");
        }
    }
}
