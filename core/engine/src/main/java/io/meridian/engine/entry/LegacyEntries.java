// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the log entries of release 8ceb6ca; see ADR 0064.
 *
 * <p>They have today's format number and sections 0 to 2. Their section 3 has no content, and says that the leader's
 * memory was full.
 */
public final class LegacyEntries {
    private static final int FULL = 3;

    private LegacyEntries() {}

    /**
     * Converts an entry, and prepends a {@link Section.Legacy}.
     *
     * <p>The result depends only on the input, so all replicas get the same bytes. Throws CorruptBytesException for
     * bytes that 8ceb6ca did not write.
     */
    public static Bytes convert(Bytes entry) {
        ByteReader in = new ByteReader(entry);
        if (entry.length() < EntryWriter.SECTIONS_AT
                || in.u8() != EntryWriter.FORMAT
                || in.i32() != EntryWriter.checksum(entry.array(), entry.offset(), entry.offset() + entry.length())) {
            throw new CorruptEntryException("a log entry's format or checksum is wrong");
        }
        EntryWriter converted = new EntryWriter();
        converted.begin(in.i64(), in.i64());
        List<Section> sections = new ArrayList<>();
        boolean isFull = false;
        while (in.remaining() > 0) {
            int kind = in.u8();
            switch (kind) {
                case EntryWriter.WRITES, EntryWriter.EXPIRE, EntryWriter.GENESIS ->
                    sections.add(EntryReader.section(kind, in));
                // Always written before the entry's first batch.
                case FULL -> isFull = true;
                default -> throw new CorruptEntryException("unknown section kind " + kind + " in an entry of 8ceb6ca");
            }
        }
        converted.add(new Section.Legacy(isFull));
        sections.forEach(converted::add);
        return converted.finish();
    }
}
