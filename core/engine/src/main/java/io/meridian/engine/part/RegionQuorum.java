// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.util.List;
import java.util.stream.Stream;

/**
 * The replicas of a group through which one region's reads see that region's writes. A write is acknowledged once
 * {@link #writeCount} members have applied it, and a read asks {@link #readCount} members, so the two sets overlap.
 *
 * <p>Quorums of different members need not overlap. A quorum is therefore closed before it is replaced or removed:
 * once {@link #writeCount} members have applied its closing entry, no read can use it again.
 *
 * @param version the index of the entry that opened it, or that began to close it
 * @param members node names in ascending order; at least one
 */
public record RegionQuorum(long version, List<String> members, boolean isClosing) {
    public RegionQuorum {
        members = List.copyOf(members);
    }

    /** Half of the members, rounded up. With two members, a write therefore survives the loss of either. */
    public int writeCount() {
        return (members.size() + 1) / 2;
    }

    /** A majority of the members. */
    public int readCount() {
        return members.size() / 2 + 1;
    }

    /** Writes a list of members as it is stored in entries and snapshots. */
    public static void writeMembers(List<String> members, ByteWriter out) {
        out.varint(members.size());
        members.forEach(member -> out.bytes(Bytes.of(member)));
    }

    public static List<String> readMembers(ByteReader in) {
        return Stream.generate(() -> in.bytes().toString()).limit(in.count()).toList();
    }
}
