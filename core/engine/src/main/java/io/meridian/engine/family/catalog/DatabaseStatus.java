// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.catalog;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.placement.KeyOwnership;
import org.jspecify.annotations.Nullable;

/**
 * What one group knows of a managed database.
 *
 * @param copy null unless the database is open there
 * @param ownership null unless the database has moved; in the reply to a drop, as it was before
 */
public record DatabaseStatus(
        boolean isDropped,
        @Nullable DatabaseCopy copy,
        @Nullable KeyOwnership ownership) {
    static DatabaseStatus of(KeyspaceView keys, int id) {
        return new DatabaseStatus(
                keys.databases().isDropped(id), keys.databases().find(id), keys.ownershipOf(id));
    }

    Reply toReply() {
        ByteWriter out = new ByteWriter(512);
        out.u8(isDropped ? 1 : 0);
        out.bytes(ownership == null ? Bytes.EMPTY : ownership.encoded());
        if (copy != null) {
            copy.writeTo(out);
        }
        return new Reply.Bulk(out.toBytes());
    }

    /** Decodes the bytes of a reply; throws CorruptBytesException for other bytes. */
    public static DatabaseStatus decoded(Bytes reply) {
        ByteReader in = new ByteReader(reply);
        boolean isDropped = in.u8() == 1;
        Bytes ownership = in.bytes();
        return new DatabaseStatus(
                isDropped,
                in.isAtEnd() ? null : DatabaseCopy.readFrom(in),
                ownership.isEmpty() ? null : KeyOwnership.decoded(ownership));
    }
}
