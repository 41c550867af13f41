// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;

/** A key whose value is a separate object. The applier changes it in place under the group's exclusive lock. */
sealed class KeyEntry {
    // The version of a tombstone; real keys have versions above 0.
    private static final long ABSENT = -1;

    final byte[] key;
    Value value;
    long expiry;
    long version;

    KeyEntry(byte[] key, Value value, long expiry, long version) {
        this.key = key;
        this.value = value;
        this.expiry = expiry;
        this.version = version;
    }

    /** Creates an entry, of the subclass with field expiries if the value has any. */
    static KeyEntry of(byte[] key, Value value, long expiry, long version) {
        KeyEntry entry = new KeyEntry(key, value, expiry, version);
        return value.nextFieldExpiry() == KeyspaceView.NEVER ? entry : new FieldExpiryEntry(entry);
    }

    /** A tombstone, which records that the key did not exist. */
    static KeyEntry absent(Bytes key) {
        return new KeyEntry(key.toArray(), new StringValue(Bytes.EMPTY), KeyspaceView.NEVER, ABSENT);
    }

    boolean isAbsent() {
        return version == ABSENT;
    }

    /** A copy that later changes to this entry or its value do not affect. */
    KeyEntry frozen() {
        return new KeyEntry(key, value.frozen(), expiry, version);
    }

    /**
     * An entry whose value has, or once had, fields with an expiry; it caches their times for the field expiry index.
     */
    static final class FieldExpiryEntry extends KeyEntry {
        /** When the next field expires; must not change while this entry is in the index. */
        long nextFieldExpiry;

        /** When the last field expires, which leaves the value empty. */
        long lastFieldExpiry;

        FieldExpiryEntry(KeyEntry entry) {
            super(entry.key, entry.value, entry.expiry, entry.version);
            this.nextFieldExpiry = entry.value.nextFieldExpiry();
            this.lastFieldExpiry = entry.value.lastFieldExpiry();
        }
    }
}
