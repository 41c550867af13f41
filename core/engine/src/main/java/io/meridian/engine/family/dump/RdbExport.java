// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.document.RdbJson;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.family.set.SetValue;
import io.meridian.engine.family.stream.RdbStream;
import io.meridian.engine.family.stream.StreamValue;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ExpiryOption;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.script.FunctionLibraries.Library;
import io.meridian.engine.value.Value;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Writes a database as an RDB file, except for the header and the checksum. The header names the lowest RDB version
 * that can hold the content, so that as many servers as possible accept the file, and that version is known only at the
 * end.
 */
public final class RdbExport {
    /** The RDB version of Redis 5.0. */
    private static final int VERSION_MIN = 9;

    /** The first RDB version with functions: Redis 7.0. */
    private static final int VERSION_WITH_LIBRARIES = 10;

    /** The RDB version of a backup, which only Meridian reads, and does so regardless of the types in it. */
    private static final int BACKUP_VERSION = 12;

    /**
     * The name of the auxiliary field that holds one hidden key, as {@code featureLevel:varint key:bytes value:bytes}.
     */
    static final String HIDDEN_FIELD = "meridian-hidden";

    /** The name of the auxiliary field that precedes a hash which must not be split into its entries. */
    static final String UNSPLIT_FIELD = "meridian-unsplit";

    /**
     * The name of the auxiliary field that precedes a collection with an element above {@link #LONG_ELEMENT_BYTES}.
     * From feature level 5 it is loaded as {@link ValueParts}. Redis and earlier levels ignore the field.
     */
    static final String LONG_ELEMENT_FIELD = "meridian-long-element";

    /** A longer element is not loaded by a command of its own, because that is copied several times on its way. */
    static final int LONG_ELEMENT_BYTES = 4 << 20;

    /**
     * The limit of the commands that load a backup: a string of the maximum size with the longest key. It decides how
     * many commands a backup has, which must not change while a restore is under way.
     */
    public static final int BACKUP_COMMAND_BYTES_MAX = 66 << 20;

    private final Layout layout;
    private final ByteWriter out;
    private final RdbWriter rdb;

    private Consumer<Bytes> sink = _ -> {};
    private int version = VERSION_MIN;
    private boolean isBackup;
    private int selected = -1;
    private long keys;

    /**
     * @param layout the database's layout; each of its groups must be written, in order
     * @param chunkBytes the maximum size of an output chunk
     */
    public RdbExport(Layout layout, int chunkBytes) {
        this.layout = layout;
        this.out = ByteWriter.chunked(chunkBytes, this::flush);
        this.rdb = new RdbWriter(out);
    }

    /**
     * Writes the keys that the layout assigns to one group. Throws IllegalStateException if the group does not serve
     * them.
     *
     * @param advance advances the cursor to the next keys, under the required lock
     * @param to receives the output, in a buffer that is reused
     */
    public void write(String group, DatabaseCursor cursor, BooleanSupplier advance, Consumer<Bytes> to) {
        writeKeys(group, cursor, advance, to, (_, _) -> {});
        if (group.equals(layout.groups().getLast())) {
            out.u8(RdbFile.EOF);
            flush(out);
        }
    }

    /**
     * Like {@link #write}, but as a complete file of its own, with a fixed version and without a checksum. The main
     * group's file also has the hidden keys, except the secrets. Streams keep their idempotent producers.
     */
    public void writeFile(String group, DatabaseCursor cursor, BooleanSupplier advance, Consumer<Bytes> to) {
        sink = to;
        isBackup = true;
        Bytes head = RdbFile.head(BACKUP_VERSION);
        out.raw(head.array(), head.offset(), head.length());
        writeKeys(group, cursor, advance, to, (key, value) -> {
            if (group.equals(layout.main()) && !key.equals(HiddenKeyspace.SECRETS)) {
                writeHidden(cursor.featureLevel(), key, value);
            }
        });
        out.u8(RdbFile.EOF);
        out.i64(0);
        flush(out);
    }

    private void writeKeys(
            String group,
            DatabaseCursor cursor,
            BooleanSupplier advance,
            Consumer<Bytes> to,
            BiConsumer<Bytes, Bytes> ofHiddenKeys) {
        if (!cursor.hasAllOf(layout, group)) {
            throw new IllegalStateException(
                    "keys are moving to or from group " + group + "; export again after the move");
        }
        sink = to;
        if (group.equals(layout.main())) {
            writePreamble(cursor);
        }
        while (advance.getAsBoolean()) {
            cursor.visitTaken(
                    (number, key, value, expiryMillis) -> {
                        if (layout.groupOf(key).equals(group)) {
                            write(number, key, value, expiryMillis, cursor.times());
                        }
                    },
                    ofHiddenKeys);
        }
    }

    private void writeHidden(int featureLevel, Bytes key, Bytes value) {
        ByteWriter field = new ByteWriter(key.length() + value.length() + 2 * Long.BYTES);
        field.varint(featureLevel);
        field.bytes(key);
        field.bytes(value);
        out.u8(RdbFile.AUX);
        rdb.string(Bytes.of(HIDDEN_FIELD));
        rdb.string(field.toBytes());
    }

    private void writePreamble(DatabaseCursor cursor) {
        out.u8(RdbFile.AUX);
        rdb.string(Bytes.of("ctime"));
        rdb.string(Numbers.format((cursor.times().nowMillis() - cursor.times().aheadMillis()) / 1_000));
        for (Library library : cursor.libraries()) {
            version = VERSION_WITH_LIBRARIES;
            out.u8(RdbFile.LIBRARY);
            rdb.string(library.code());
        }
    }

    private void write(int number, Bytes key, Value value, long expiryMillis, KeyspaceView times) {
        if (number != selected) {
            selected = number;
            out.u8(RdbFile.SELECT);
            rdb.number(number);
        }
        long elementBytes = value.memoryBytes() > LONG_ELEMENT_BYTES ? longestElementOf(value, times) : 0;
        if (elementBytes > LONG_ELEMENT_BYTES) {
            boolean exceedsCommand = elementBytes > BACKUP_COMMAND_BYTES_MAX - RdbImport.LINE_BYTES - key.length();
            out.u8(RdbFile.AUX);
            rdb.string(Bytes.of(isBackup && exceedsCommand ? UNSPLIT_FIELD : LONG_ELEMENT_FIELD));
            rdb.string(Bytes.EMPTY);
        }
        if (expiryMillis != KeyspaceView.NEVER) {
            out.u8(RdbFile.EXPIRE_MILLIS);
            rdb.millis(ExpiryOption.unixMillis(expiryMillis, times));
        }
        rdb.nextKey(key);
        if (value instanceof JsonValue document) {
            RdbJson.writeUnbounded(rdb, document, isBackup ? BACKUP_COMMAND_BYTES_MAX : Long.MAX_VALUE);
        } else if (isBackup && value instanceof StreamValue stream) {
            RdbStream.writeWithProducers(rdb, stream, times.aheadMillis());
        } else {
            version = Math.max(version, RdbValues.write(rdb, value, times));
        }
        keys++;
    }

    /** The length of a collection's longest element, or of a field with its value; 0 for other types. */
    private static long longestElementOf(Value value, KeyspaceView times) {
        long[] longest = {0};
        LongConsumer visit = bytes -> longest[0] = Math.max(longest[0], bytes);
        switch (value) {
            case ListValue list ->
                list.forEach(0, list.size(), element -> {
                    visit.accept(element.length());
                    return true;
                });
            case SetValue set -> set.forEach(member -> visit.accept(member.length()));
            case SortedSetValue set ->
                set.visit(0, true, (member, _) -> {
                    visit.accept(member.length());
                    return true;
                });
            case HashValue hash ->
                hash.visibleIn(times)
                        .forEach((field, content) -> visit.accept((long) field.length() + content.length()));
            default -> {}
        }
        return longest[0];
    }

    private void flush(ByteWriter full) {
        sink.accept(full.toBytes());
        full.clear();
    }

    /** The version for {@link RdbFile#head}; valid once everything is written. */
    public int version() {
        return version;
    }

    /** The number of keys written so far. */
    public long keys() {
        return keys;
    }
}
