// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.CorruptBytesException;
import java.util.List;
import java.util.Optional;

/** The RDB type codes: each is a Redis data type in one of its encodings. */
public enum RdbType {
    STRING(0),
    LIST(1),
    SET(2),
    /** With scores as text. */
    OLD_SORTED_SET(3),
    HASH(4),
    SORTED_SET(5),
    /** A module's value, prefixed with the module's id. */
    MODULE(7),
    HASH_ZIPMAP(9),
    LIST_ZIPLIST(10),
    SET_INTSET(11),
    SORTED_SET_ZIPLIST(12),
    HASH_ZIPLIST(13),
    LIST_OF_ZIPLISTS(14),
    /** Without the counters that Redis 7.0 added. */
    STREAM_1(15),
    HASH_LISTPACK(16),
    SORTED_SET_LISTPACK(17),
    LIST_OF_LISTPACKS(18),
    /** Without the consumers' active times. */
    STREAM_2(19),
    SET_LISTPACK(20),
    STREAM_3(21),
    /** The next two come from Redis 7.4 release candidates, and lack the leading minimum expiry. */
    OLD_HASH_WITH_EXPIRIES(22),
    OLD_HASH_LISTPACK_WITH_EXPIRIES(23),
    HASH_WITH_EXPIRIES(24),
    HASH_LISTPACK_WITH_EXPIRIES(25),
    /** Redis 8.6: with the state of idempotent producers. */
    STREAM_4(26),
    /** Redis 8.8: also with the pending entries that XNACK has released. */
    STREAM_5(27),
    /** Redis 8.8. */
    ARRAY(28);

    private static final List<RdbType> ALL = List.of(values());

    private final int code;

    RdbType(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    /**
     * Whether this type has a higher code than another; a later stream encoding includes all parts of an earlier one.
     */
    public boolean isAfter(RdbType other) {
        return code > other.code;
    }

    /** The type with this code, if any. */
    public static Optional<RdbType> find(int code) {
        for (RdbType type : ALL) {
            if (type.code == code) {
                return Optional.of(type);
            }
        }
        return Optional.empty();
    }

    static RdbType of(int code) {
        return find(code).orElseThrow(() -> new CorruptBytesException("unknown RDB type " + code));
    }
}
