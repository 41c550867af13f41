// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import org.jspecify.annotations.Nullable;

/** The iterators of {@code pairs} and {@code ipairs}, which loops run inline, without a call. */
public abstract class TableIterator extends HostFunction {
    /** The function {@code next}. */
    public static final TableIterator KEYS = new TableIterator() {
        @Override
        @Nullable
        Object keyAfter(LuaTable table, @Nullable Object key) {
            return table.nextKey(key);
        }

        @Override
        protected @Nullable Object call(Call call) {
            LuaTable table = call.table(1);
            Object key = table.nextKey(call.value(2));
            return key == null ? null : Results.of(key, table.get(key));
        }
    };

    /** The iterator function that {@code ipairs} returns. */
    public static final TableIterator LIST = new TableIterator() {
        @Override
        @Nullable
        Object keyAfter(LuaTable table, @Nullable Object key) {
            double next = (key instanceof Double number ? number : 0) + 1;
            return table.get((Object) next) == null ? null : (Double) next;
        }

        @Override
        protected @Nullable Object call(Call call) {
            LuaTable table = call.table(1);
            double next = call.integer(2) + 1;
            Object value = table.get((Object) next);
            return value == null ? Results.NONE : Results.of(next, value);
        }
    };

    private TableIterator() {}

    abstract @Nullable Object keyAfter(LuaTable table, @Nullable Object key);

    /**
     * Sets the loop variables for the next iteration.
     *
     * @param loop the {@link Op#NEXT} instruction
     * @return whether there is another iteration
     */
    final boolean step(LuaTable table, @Nullable Object[] registers, Instruction loop) {
        int at = loop.a + 2;
        Object key = keyAfter(table, registers[at]);
        if (key == null) {
            return false;
        }
        registers[at] = key;
        registers[at + 1] = key;
        if (loop.b > 1) {
            registers[at + 2] = table.get(key);
            for (int more = 2; more < loop.b; more++) {
                registers[at + 1 + more] = null;
            }
        }
        return true;
    }
}
