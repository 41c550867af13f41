// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.Bytes;

/** Maps a record's key to the partition that Kafka's Java producer would choose (Utils.murmur2). */
public final class Partitioner {
    private static final int SEED = 0x9747B28C;
    private static final int MULTIPLIER = 0x5BD1E995;

    private Partitioner() {}

    public static int partitionOf(Bytes key, int partitions) {
        return (murmur2(key) & Integer.MAX_VALUE) % partitions;
    }

    private static int murmur2(Bytes key) {
        int hash = SEED ^ key.length();
        int tail = key.length() - key.length() % Integer.BYTES;
        for (int at = 0; at < tail; at += Integer.BYTES) {
            int word = littleEndian(key, at, at + Integer.BYTES) * MULTIPLIER;
            hash = (hash * MULTIPLIER) ^ ((word ^ (word >>> 24)) * MULTIPLIER);
        }
        if (tail < key.length()) {
            hash = (hash ^ littleEndian(key, tail, key.length())) * MULTIPLIER;
        }
        hash = (hash ^ (hash >>> 13)) * MULTIPLIER;
        return hash ^ (hash >>> 15);
    }

    private static int littleEndian(Bytes bytes, int from, int until) {
        int word = 0;
        for (int at = until - 1; at >= from; at--) {
            word = (word << Byte.SIZE) | (bytes.at(at) & 0xFF);
        }
        return word;
    }
}
