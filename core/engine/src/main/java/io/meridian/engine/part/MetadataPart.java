// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.database.MetadataDocument;

/** The cluster metadata, which only the metadata group has. */
public final class MetadataPart implements DatabasePart {
    private static final int TAG = 5;
    private static final PartSpec SPEC = PartSpec.of("cluster metadata", PartSpec.Scope.CLUSTER, TAG);

    private MetadataDocument document = MetadataDocument.NONE;

    public MetadataDocument document() {
        return document;
    }

    /** Replaces the metadata without comparing versions. */
    public void replace(MetadataDocument other) {
        document = other;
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
        MetadataDocument kept = document;
        if (kept.version() > 0) {
            out.add(TAG, 0, item -> {
                item.varint(kept.version());
                item.bytes(kept.bytes());
            });
        }
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        document = new MetadataDocument(in.varint(), in.bytes().copy());
    }
}
