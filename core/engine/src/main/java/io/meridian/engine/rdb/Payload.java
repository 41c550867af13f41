// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.util.Optional;

/**
 * The DUMP payload format: an RDB-encoded value, followed by a version and a checksum.
 *
 * <pre>
 * payload = type:u8 value version:u16 checksum:i64        little-endian; the checksum covers all earlier bytes
 * </pre>
 */
public final class Payload {
    /** The RDB version of Redis 8.8. Existing types never change their encoding, and unknown types are rejected. */
    private static final int VERSION_MAX = 14;

    private static final int TRAILER_BYTES = Short.BYTES + Long.BYTES;

    private Payload() {}

    /**
     * Appends the version and checksum after a type and value.
     *
     * @param version the lowest RDB version that has the type, because servers reject versions newer than their own
     */
    public static void seal(ByteWriter out, int version) {
        out.u8(version);
        out.u8(version >> 8);
        out.i64(Long.reverseBytes(Crc64.of(out.toBytes())));
    }

    /** The type and value, as a slice; empty if the version is too high or the checksum is wrong. */
    public static Optional<Bytes> open(Bytes payload) {
        int end = payload.length() - TRAILER_BYTES;
        if (end < 0) {
            return Optional.empty();
        }
        ByteReader tail = new ByteReader(payload.slice(end, payload.length()));
        long version = LittleEndian.read(tail, Short.BYTES) & 0xFFFF;
        long sum = LittleEndian.read(tail, Long.BYTES);
        boolean isGood = version <= VERSION_MAX && sum == Crc64.of(payload.slice(0, end + Short.BYTES));
        return isGood ? Optional.of(payload.slice(0, end)) : Optional.empty();
    }
}
