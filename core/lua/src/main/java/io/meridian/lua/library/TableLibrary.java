// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import static io.meridian.lua.library.common.Library.add;

import io.meridian.lua.library.common.ByteOutput;
import io.meridian.lua.library.common.Library;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaFunction;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.Results;
import org.jspecify.annotations.Nullable;

/** The {@code table} library. */
final class TableLibrary {
    private TableLibrary() {}

    static void install(Lua lua) {
        LuaTable table = new LuaTable(lua.budget());
        add(table, "concat", TableLibrary::concat);
        add(table, "foreach", TableLibrary::forEach);
        add(table, "foreachi", TableLibrary::forEachIndex);
        add(table, "getn", call -> (double) call.table(1).length());
        add(table, "insert", TableLibrary::insert);
        add(table, "maxn", TableLibrary::maxKey);
        add(table, "remove", TableLibrary::remove);
        add(table, "setn", call -> {
            call.table(1);
            throw call.error("'setn' is obsolete");
        });
        add(table, "sort", TableSort::sort);
        Library.publish(lua, "table", table);
    }

    private static LuaString concat(Call call) {
        LuaString separator = call.string(2, LuaString.EMPTY);
        LuaTable table = call.table(1);
        int first = Library.integer(call, 3, 1);
        int last = call.isNil(4) ? table.length() : Library.integer(call, 4);
        if (first > last) {
            return LuaString.EMPTY;
        }
        ByteOutput output = new ByteOutput(call);
        for (int index = first; ; index++) {
            call.spend(1);
            switch (table.getAt(index)) {
                case LuaString string -> output.add(string);
                case Double number -> output.add(call.lua().text(number));
                case null, default ->
                    throw call.error("invalid value (" + Lua.typeName(table.getAt(index)) + ") at index " + index
                            + " in table for 'concat'");
            }
            if (index == last) {
                return output.toLua();
            }
            output.add(separator);
        }
    }

    private static @Nullable Object forEach(Call call) {
        LuaTable table = call.table(1);
        LuaFunction function = call.function(2);
        for (Object key = table.nextKey(null); key != null; key = table.nextKey(key)) {
            Object result = call.callForOne(function, key, table.get(key));
            if (result != null) {
                return result;
            }
        }
        return Results.NONE;
    }

    private static @Nullable Object forEachIndex(Call call) {
        LuaTable table = call.table(1);
        int length = table.length();
        LuaFunction function = call.function(2);
        for (int index = 1; index <= length; index++) {
            Object result = call.callForOne(function, (double) index, table.getAt(index));
            if (result != null) {
                return result;
            }
        }
        return Results.NONE;
    }

    private static Results insert(Call call) {
        LuaTable table = call.table(1);
        int end = table.length() + 1;
        switch (call.count()) {
            case 2 -> table.setAt(end, call.value(2));
            case 3 -> {
                int position = Library.integer(call, 2);
                call.spend(Math.max((long) end - position, 0));
                for (int index = end; index > position; index--) {
                    table.setAt(index, table.getAt(index - 1));
                }
                table.setAt(position, call.value(3));
            }
            default -> throw call.error("wrong number of arguments to 'insert'");
        }
        return Results.NONE;
    }

    private static @Nullable Object remove(Call call) {
        LuaTable table = call.table(1);
        int end = table.length();
        int position = Library.integer(call, 2, end);
        if (position < 1 || position > end) {
            return Results.NONE;
        }
        call.spend(end - position);
        Object removed = table.getAt(position);
        for (int index = position; index < end; index++) {
            table.setAt(index, table.getAt(index + 1));
        }
        table.setAt(end, null);
        return removed;
    }

    private static Double maxKey(Call call) {
        LuaTable table = call.table(1);
        double max = 0;
        for (Object key = table.nextKey(null); key != null; key = table.nextKey(key)) {
            call.spend(1);
            if (key instanceof Double number && number > max) {
                max = number;
            }
        }
        return max;
    }
}
