// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The group's {@link RegionQuorum}s. A region without one reads through the leader's read index. */
public final class RegionQuorumsPart implements DatabasePart {
    private static final int TAG = 33;
    private static final PartSpec SPEC = PartSpec.of("regional quorums", PartSpec.Scope.GROUP, TAG);

    private Map<String, RegionQuorum> byRegion = Collections.emptySortedMap();

    /** The quorums by region name, in ascending order. The map is immutable. */
    public Map<String, RegionQuorum> byRegion() {
        return byRegion;
    }

    /**
     * Sets a region's quorum, or removes it if it has no members. Does nothing unless the current one has the expected
     * version, so that a delayed proposal cannot replace a quorum that is still open.
     *
     * @param expectedVersion 0 for a region without a quorum
     */
    public void replace(String region, long expectedVersion, RegionQuorum next) {
        RegionQuorum current = byRegion.get(region);
        if (expectedVersion == (current == null ? 0 : current.version())) {
            SortedMap<String, RegionQuorum> all = new TreeMap<>(byRegion);
            all.compute(region, (_, _) -> next.members().isEmpty() ? null : next);
            byRegion = Collections.unmodifiableSortedMap(all);
        }
    }

    public void clear() {
        byRegion = Collections.emptySortedMap();
    }

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {}

    @Override
    public void drop(int database) {}

    @Override
    public void freeze(SnapshotItems out) {
        byRegion.forEach((region, quorum) -> out.add(TAG, 0, item -> {
            item.bytes(Bytes.of(region));
            item.varint(quorum.version());
            RegionQuorum.writeMembers(quorum.members(), item);
            item.u8(quorum.isClosing() ? 1 : 0);
        }));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        replace(in.bytes().toString(), 0, new RegionQuorum(in.varint(), RegionQuorum.readMembers(in), in.u8() == 1));
    }
}
