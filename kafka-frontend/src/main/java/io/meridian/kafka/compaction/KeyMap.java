// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.engine.Bytes;
import io.meridian.engine.budget.Reservation;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * The latest offset of each of a bounded number of keys. Not thread-safe.
 *
 * <p>A key is represented by 128 bits of its SHA-256 with a secret salt. So nobody can construct two keys that collide,
 * and the probability of a collision in a full map is below 10<sup>-25</sup>.
 */
final class KeyMap {
    /** An entry is two words of the hash and the offset plus one. A free one is all zeros. */
    private static final int WORDS = 3;

    private static final int FIRST_SLOTS = 256;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final int keysMax;
    private final Reservation memory;
    private final byte[] salt = new byte[16];
    private final MessageDigest digest = newDigest();
    private long[] entries = new long[FIRST_SLOTS * WORDS];
    private int keys;

    /** @param memory is charged as the map grows; the map is full once that is refused */
    KeyMap(int keysMax, Reservation memory) {
        this.memory = memory;
        this.keysMax = keysMax;
        RANDOM.nextBytes(salt);
    }

    /** How many keys fit in a table of at most this size. While it grows, it briefly takes half as much again. */
    static int keysIn(long bytes) {
        return keysMaxOf(Integer.highestOneBit(Math.toIntExact(bytes / (WORDS * Long.BYTES))));
    }

    private static int keysMaxOf(int slots) {
        return slots / 4 * 3;
    }

    /** Returns false, and changes nothing, if the key is new and the map is full. */
    boolean put(Bytes key, long offset) {
        ByteBuffer hash = hashOf(key);
        long high = hash.getLong();
        long low = hash.getLong();
        if (entries[find(high, low) + 2] == 0) {
            if (keys == keysMax || (keys == keysMaxOf(entries.length / WORDS) && !tryGrow())) {
                return false;
            }
            keys++;
        }
        store(high, low, offset + 1);
        return true;
    }

    /** The offset of a key; -1 if it has none. */
    long offsetOf(Bytes key) {
        ByteBuffer hash = hashOf(key);
        return entries[find(hash.getLong(), hash.getLong()) + 2] - 1;
    }

    private ByteBuffer hashOf(Bytes key) {
        digest.update(salt);
        digest.update(key.array(), key.offset(), key.length());
        return ByteBuffer.wrap(digest.digest());
    }

    /** The index of a hash's entry, or of the free one where it belongs. */
    private int find(long high, long low) {
        int mask = entries.length / WORDS - 1;
        for (int slot = (int) high & mask; ; slot = (slot + 1) & mask) {
            int at = slot * WORDS;
            if (entries[at + 2] == 0 || (entries[at] == high && entries[at + 1] == low)) {
                return at;
            }
        }
    }

    private void store(long high, long low, long value) {
        int at = find(high, low);
        entries[at] = high;
        entries[at + 1] = low;
        entries[at + 2] = value;
    }

    private boolean tryGrow() {
        long[] old = entries;
        if (!memory.tryCharge(2L * old.length * Long.BYTES)) {
            return false;
        }
        entries = new long[2 * old.length];
        for (int at = 0; at < old.length; at += WORDS) {
            if (old[at + 2] != 0) {
                store(old[at], old[at + 1], old[at + 2]);
            }
        }
        memory.release(memory.bytes() - (long) entries.length * Long.BYTES);
        return true;
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java runtime has SHA-256", missing);
        }
    }
}
