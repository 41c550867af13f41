// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.string;

import static io.meridian.lua.library.common.Library.add;

import io.meridian.lua.library.common.ByteOutput;
import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.HostFunction;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.Results;
import io.meridian.lua.text.Ascii;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The {@code string} library, without {@code dump}, because scripts get no access to bytecode. */
public final class StringLibrary {
    private StringLibrary() {}

    /** Installs the library and the string metatable, which makes {@code ("x"):rep(3)} work. */
    public static void install(Lua lua) {
        LuaTable string = new LuaTable(lua.budget());
        add(string, "byte", StringLibrary::bytes);
        add(string, "char", StringLibrary::characters);
        add(string, "find", call -> Search.find(call, true));
        add(string, "format", Format::format);
        HostFunction gmatch = HostFunction.of(Search::all);
        string.set("gmatch", gmatch);
        string.set("gfind", gmatch);
        add(string, "gsub", Substitution::replace);
        add(string, "len", call -> (double) call.string(1).length());
        add(string, "lower", StringLibrary::lower);
        add(string, "match", call -> Search.find(call, false));
        add(string, "rep", StringLibrary::repeat);
        add(string, "reverse", StringLibrary::reverse);
        add(string, "sub", StringLibrary::substring);
        add(string, "upper", StringLibrary::upper);
        Library.publish(lua, "string", string);
        LuaTable metatable = new LuaTable(lua.budget());
        metatable.set("__index", string);
        metatable.makeReadOnly();
        lua.stringMetatable(metatable);
    }

    /** Resolves a 1-based position, where negative values count from the end; 0 if it is before the string. */
    static long position(long given, int length) {
        return Math.max(given < 0 ? given + length + 1 : given, 0);
    }

    private static @Nullable Object bytes(Call call) {
        LuaString string = call.string(1);
        long first = position(call.integer(2, 1), string.length());
        long last = Math.min(position(call.integer(3, first), string.length()), string.length());
        first = Math.max(first, 1);
        if (first > last) {
            return Results.NONE;
        }
        int count = (int) (last - first + 1);
        Library.checkStack(call, call.count() + count, "string slice too long");
        if (count == 1) {
            return (double) string.byteAt((int) first - 1);
        }
        call.allocate((long) count * Double.BYTES);
        @Nullable Object[] values = new Object[count];
        for (int i = 0; i < count; i++) {
            values[i] = (double) string.byteAt((int) first - 1 + i);
        }
        return Results.of(values);
    }

    private static LuaString characters(Call call) {
        byte[] bytes = call.newBytes(call.count());
        for (int i = 0; i < bytes.length; i++) {
            int value = Library.integer(call, i + 1);
            if (value < 0 || value > 0xFF) {
                throw call.badArgument(i + 1, "invalid value");
            }
            bytes[i] = (byte) value;
        }
        return LuaString.wrap(bytes);
    }

    private static LuaString lower(Call call) {
        byte[] source = call.string(1).bytes();
        byte[] bytes = call.newBytes(source.length);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) Ascii.lower(source[i]);
        }
        return LuaString.wrap(bytes);
    }

    private static LuaString upper(Call call) {
        byte[] source = call.string(1).bytes();
        byte[] bytes = call.newBytes(source.length);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) Ascii.upper(source[i]);
        }
        return LuaString.wrap(bytes);
    }

    private static LuaString reverse(Call call) {
        byte[] source = call.string(1).bytes();
        byte[] bytes = call.newBytes(source.length);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = source[source.length - 1 - i];
        }
        return LuaString.wrap(bytes);
    }

    private static LuaString repeat(Call call) {
        LuaString string = call.string(1);
        int times = Library.integer(call, 2);
        int length = string.length();
        if (times <= 0 || length == 0) {
            return LuaString.EMPTY;
        }
        byte[] bytes = ByteOutput.allocate(call, (long) length * times);
        if (length == 1) {
            Arrays.fill(bytes, string.bytes()[0]);
            return LuaString.wrap(bytes);
        }
        System.arraycopy(string.bytes(), 0, bytes, 0, length);
        for (int done = length; done < bytes.length; done *= 2) {
            System.arraycopy(bytes, 0, bytes, done, Math.min(done, bytes.length - done));
            if (done > bytes.length / 2) {
                break;
            }
        }
        return LuaString.wrap(bytes);
    }

    private static LuaString substring(Call call) {
        LuaString string = call.string(1);
        long first = Math.max(position(call.integer(2), string.length()), 1);
        long last = Math.min(position(call.integer(3, -1), string.length()), string.length());
        if (first > last) {
            return LuaString.EMPTY;
        }
        return call.newString(string.bytes(), (int) first - 1, (int) (last - first + 1));
    }
}
