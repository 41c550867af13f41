// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.hash.Fields;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.rdb.Listpack;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.RdbWriter;

/** The RDB encoding of a hash with field expiry, as written by Redis 7.4 and later. */
final class RdbExpiringHash {
    private static final long NEVER = 0;

    private final KeyspaceView keys;
    private final HashValue hash;

    RdbExpiringHash(KeyspaceView keys, long seed) {
        this.keys = keys;
        this.hash = new HashValue(seed);
    }

    /** Reads a hash and drops its expired fields. The result is empty if all have expired. */
    HashValue read(RdbReader in, RdbType type) {
        boolean isOld = type == RdbType.OLD_HASH_WITH_EXPIRIES || type == RdbType.OLD_HASH_LISTPACK_WITH_EXPIRIES;
        long earliest = isOld ? 1 : in.millis();
        if (type == RdbType.HASH_WITH_EXPIRIES || type == RdbType.OLD_HASH_WITH_EXPIRIES) {
            int count = in.count();
            RdbValues.check(count > 0);
            for (int left = count; left > 0; left--) {
                in.grows(hash::memoryBytes);
                long fromEarliest = in.number();
                add(in.string(), in.string(), fromEarliest == NEVER ? NEVER : earliest + fromEarliest - 1);
            }
            return hash;
        }
        Listpack all = new Listpack(in.string());
        RdbValues.check(all.hasNext());
        while (all.hasNext()) {
            in.grows(hash::memoryBytes);
            add(all.next(), all.next(), all.nextNumber());
        }
        return hash;
    }

    private void add(Bytes field, Bytes value, long unixMillis) {
        boolean isPersistent = unixMillis == NEVER;
        RdbValues.check(isPersistent || (unixMillis > 0 && unixMillis <= HashValue.EXPIRY_MILLIS_MAX));
        long expiryMillis = unixMillis + keys.aheadMillis();
        if (isPersistent || expiryMillis > keys.expiryCutoffMillis()) {
            RdbValues.check(hash.set(field, value));
        }
        if (!isPersistent && expiryMillis > keys.expiryCutoffMillis()) {
            hash.setExpiry(field, expiryMillis);
        }
    }

    /** Writes the type and the fields, at least one of which has an expiry. */
    static void write(RdbWriter out, Fields fields, long earliestMillis, KeyspaceView keys) {
        out.type(RdbType.HASH_WITH_EXPIRIES);
        out.millis(earliestMillis - keys.aheadMillis());
        out.number(fields.size());
        fields.forEach((field, value) -> {
            long expiry = fields.expiryOf(field);
            out.number(expiry == KeyspaceView.NEVER ? NEVER : expiry - earliestMillis + 1);
            out.string(field);
            out.string(value);
        });
    }
}
