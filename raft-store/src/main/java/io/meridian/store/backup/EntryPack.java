// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.entry.EntryReader;
import io.meridian.store.log.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects entries for one file. Raft's internal entries are omitted, since they change no state. Not thread-safe.
 *
 * <pre>
 * pack = (index:varint entry:bytes)*
 * </pre>
 */
final class EntryPack {
    private final ByteWriter out = new ByteWriter(4096);
    private int lastEntryAt = -1;

    /** An entry that was read from a pack. */
    record Entry(long index, Bytes bytes) {}

    void add(LogRecord record) {
        if (!record.isRaftInternal()) {
            ByteBuffer content = record.content();
            out.varint(record.index());
            out.bytes(content.array(), content.arrayOffset() + content.position(), content.remaining());
            lastEntryAt = out.length() - content.remaining();
        }
    }

    boolean isFull() {
        return out.length() >= GroupFiles.FILE_BYTES.get();
    }

    Bytes bytes() {
        return out.toBytes();
    }

    /** The agreed wall clock time of the last entry; 0 if there is none. */
    long lastMillis(long aheadMillis) {
        return lastEntryAt < 0
                ? 0
                : EntryReader.open(bytes().slice(lastEntryAt, out.length())).epochMillis() - aheadMillis;
    }

    static List<Entry> read(Bytes pack) {
        List<Entry> entries = new ArrayList<>();
        ByteReader in = new ByteReader(pack);
        while (in.remaining() > 0) {
            entries.add(new Entry(in.varint(), in.bytes()));
        }
        return entries;
    }
}
