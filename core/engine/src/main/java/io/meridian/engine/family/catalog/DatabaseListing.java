// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.catalog;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/** The managed databases of one group, collected from one or more replies. Not thread-safe. */
public final class DatabaseListing {
    /** This many ids make a reply of at most 36 KiB. */
    private static final int PAGE_IDS = 4_096;

    private final Map<Integer, Integer> recordHashes = new TreeMap<>();
    private final BitSet dropped = new BitSet();
    private int nextId;

    /** Encodes the first ids from a given one as {@code (id:varint (0 | 1 recordHash:i32))*}. */
    static Reply page(OpenDatabases databases, int from) {
        ByteWriter out = new ByteWriter(256);
        int id = databases.nextKnown(from);
        for (int count = 0; id >= 0 && count < PAGE_IDS; count++) {
            DatabaseCopy copy = databases.find(id);
            out.varint(id);
            out.u8(copy == null ? 0 : 1);
            if (copy != null) {
                out.i32(copy.record().hashCode());
            }
            id = databases.nextKnown(id + 1);
        }
        return new Reply.Bulk(out.toBytes());
    }

    /** The query for the next page. */
    public Args nextLine() {
        return Args.of("MERIDIAN", "DATABASE-LIST", Integer.toString(nextId));
    }

    /** Adds the reply to {@link #nextLine}; returns whether more pages may follow. */
    public boolean add(Bytes page) {
        ByteReader in = new ByteReader(page);
        int count = 0;
        for (; !in.isAtEnd(); count++) {
            int id = (int) in.varint();
            if (in.u8() == 0) {
                dropped.set(id);
            } else {
                recordHashes.put(id, in.i32());
            }
            nextId = id + 1;
        }
        return count == PAGE_IDS;
    }

    /** For each open database, the {@link Bytes#hashCode} of the group's copy of its record. */
    public Map<Integer, Integer> recordHashes() {
        return recordHashes;
    }

    public BitSet dropped() {
        return dropped;
    }

    /** The highest open or dropped id; -1 if there is none. */
    public int highestId() {
        return nextId - 1;
    }
}
