// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.SortedIndex;
import io.meridian.engine.ordered.Table;
import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The hidden keys of one database that is in memory, read without a command. */
public final class ResidentRows {
    private final SortedIndex index;
    private final Function<Object, HiddenKeyspace.Entry> entryOf;
    // By position among the table parts.
    private final long[] bytes;

    /**
     * Counts the rows of all parts but the first; see {@link StoredRows#bytesOf}.
     *
     * @param entryOf decodes an item of the index
     * @param bytesOf gives the heap bytes of an item
     */
    public ResidentRows(
            SortedIndex index,
            List<TablePart> parts,
            Function<Object, HiddenKeyspace.Entry> entryOf,
            ToLongFunction<Object> bytesOf) {
        this.index = index;
        this.entryOf = entryOf;
        this.bytes = new long[parts.size()];
        for (int position = 1; position < bytes.length; position++) {
            for (Object item :
                    between(parts.get(position).firstTag(), parts.get(position).lastTag())) {
                bytes[position] += bytesOf.applyAsLong(item);
            }
        }
    }

    /** Accounts for a change of the rows of the table part at a position. */
    public void count(int position, long moreBytes) {
        bytes[position] += moreBytes;
    }

    /** The heap bytes of the rows of the table part at a position other than 0. */
    public long bytes(int position) {
        return bytes[position];
    }

    /** The time of the earliest alarm. */
    public long firstAlarm() {
        Object first = index.first();
        return first == null ? Alarms.NEVER : Alarms.timeOf(entryOf.apply(first).key());
    }

    /** A table's rows in order. Only references are copied, to rows that never change, so reading needs no lock. */
    public List<HiddenKeyspace.Entry> entries(Table<?> table) {
        return mapped(between(table.tag(), table.tag()), entryOf);
    }

    /** Like {@link #entries}. The list decodes each value when it is read. */
    public <V> List<V> values(Table<V> table) {
        return mapped(entries(table), entry -> table.codec().decode(entry.value()));
    }

    /** The value of a table that has at most one row. */
    public <V> V onlyValue(Table<V> table, V absent) {
        List<V> all = values(table);
        return all.isEmpty() ? absent : all.getFirst();
    }

    private List<Object> between(int firstTag, int lastTag) {
        return index.between(Bytes.of(new byte[] {(byte) firstTag}), Bytes.of(new byte[] {(byte) (lastTag + 1)}));
    }

    private static <A, B> List<B> mapped(List<A> items, Function<A, B> mapping) {
        return new AbstractList<>() {
            @Override
            public B get(int position) {
                return mapping.apply(items.get(position));
            }

            @Override
            public int size() {
                return items.size();
            }
        };
    }
}
