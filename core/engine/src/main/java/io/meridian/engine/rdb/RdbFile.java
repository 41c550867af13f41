// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.Bytes;
import java.util.Locale;

/**
 * The framing and opcodes of an RDB file (rdb.h).
 *
 * <pre>
 * file   = ("REDIS" digit{4} | "VALKEY" digit{3}) record* 255 checksum:i64      little-endian; 0 for none
 * record = type:u8 key:string value                                          see {@link RdbType}
 *        | opcode:u8 ...                                                     see the constants
 * </pre>
 */
public final class RdbFile {
    /** The length of the magic string and version together. */
    public static final int HEAD_BYTES = 9;

    /** Three numbers that describe a Redis Cluster slot. */
    public static final int SLOT_INFO = 244;

    /** The source of a function library, as a string. */
    public static final int LIBRARY = 245;

    /** A module's auxiliary data. */
    public static final int MODULE_AUX = 247;

    /** The next key's LRU idle time, as a number. */
    public static final int IDLE = 248;

    /** The next key's LFU counter, in one byte. */
    public static final int FREQUENCY = 249;

    /** An auxiliary field: a name and a value, as strings. */
    public static final int AUX = 250;

    /** The number of keys that follow, and how many of them have an expiry. */
    public static final int RESIZE_DB = 251;

    /** The next key's expiry in milliseconds, in eight bytes. */
    public static final int EXPIRE_MILLIS = 252;

    /** The next key's expiry in seconds, in four bytes. */
    public static final int EXPIRE_SECONDS = 253;

    /** The numbered database of the following keys. */
    public static final int SELECT = 254;

    public static final int EOF = 255;

    private RdbFile() {}

    /** The header of a file with this version. */
    public static Bytes head(int version) {
        return Bytes.of(String.format(Locale.ROOT, "REDIS%04d", version));
    }
}
