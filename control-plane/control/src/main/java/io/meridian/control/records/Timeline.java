// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import com.google.protobuf.ByteString;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.placement.Layout;
import io.meridian.router.route.GroupRoute;

/**
 * One timeline of a group's log. A failover or a restore starts another, which may lack the end of this one and reuses
 * its indexes and revisions.
 */
public record Timeline(long incarnation, long epoch) {
    /** The timeline of a node that has fetched nothing yet. */
    public static final Timeline NONE = new Timeline(0, 0);

    public static Timeline of(Layout.Fence entry) {
        return new Timeline(entry.incarnation(), entry.epoch());
    }

    public static Timeline of(GroupRoute route) {
        return new Timeline(route.view().incarnation(), route.epoch());
    }

    public void writeTo(ByteWriter out) {
        out.i64(incarnation);
        out.varint(epoch);
    }

    public static Timeline readFrom(ByteReader in) {
        return new Timeline(in.i64(), in.varint());
    }

    public ByteString encoded() {
        ByteWriter out = new ByteWriter(32);
        writeTo(out);
        return ByteString.copyFrom(out.toArray());
    }
}
