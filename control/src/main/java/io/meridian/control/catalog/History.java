// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import com.google.protobuf.ByteString;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.placement.Layout;
import io.meridian.router.route.GroupRoute;

/**
 * One line of a group's log. A failover or a restore starts another, which may lack the end of this one and reuses its
 * indexes and revisions.
 */
record History(long incarnation, long epoch) {
    /** The history of a node that has fetched nothing yet. */
    static final History NONE = new History(0, 0);

    static History of(Layout.Fence entry) {
        return new History(entry.incarnation(), entry.epoch());
    }

    static History of(GroupRoute route) {
        return new History(route.view().incarnation(), route.epoch());
    }

    void writeTo(ByteWriter out) {
        out.i64(incarnation);
        out.varint(epoch);
    }

    static History readFrom(ByteReader in) {
        return new History(in.i64(), in.varint());
    }

    ByteString encoded() {
        ByteWriter out = new ByteWriter(32);
        writeTo(out);
        return ByteString.copyFrom(out.toArray());
    }
}
