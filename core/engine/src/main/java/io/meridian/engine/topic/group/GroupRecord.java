// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.Bytes;

/**
 * A record of Kafka's group coordinator, which the engine does not decode. The last one of each key is stored.
 *
 * @param key starts with the record's type as two bytes
 * @param value empty for a tombstone
 * @param members how many of the group's members this record declares
 */
public record GroupRecord(Bytes key, Bytes value, int members) {
    public long bytes() {
        return (long) key.length() + value.length();
    }
}
