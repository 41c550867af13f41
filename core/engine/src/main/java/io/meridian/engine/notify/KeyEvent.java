// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.notify;

import io.meridian.engine.Casing;
import java.util.Locale;

/**
 * Redis' keyspace notification events, each with the class letter that enables it in {@code notify-keyspace-events}.
 */
public enum KeyEvent {
    /** A change for which Redis sends no notification of its own. */
    NONE("", ' '),

    DEL('g'),
    EXPIRE('g'),
    PERSIST('g'),
    RENAME_FROM('g'),
    RENAME_TO('g'),
    MOVE_FROM('g'),
    MOVE_TO('g'),
    COPY_TO('g'),
    RESTORE('g'),
    EXPIRED('x'),
    EVICTED('e'),
    NEW('n'),
    KEYMISS('m'),

    SET('$'),
    SETRANGE('$'),
    APPEND('$'),
    INCRBY('$'),
    INCRBYFLOAT('$'),
    SETBIT('$'),
    PFADD('$'),

    LPUSH('l'),
    RPUSH('l'),
    LPOP('l'),
    RPOP('l'),
    LINSERT('l'),
    LSET('l'),
    LREM('l'),
    LTRIM('l'),
    SORTSTORE('l'),

    SADD('s'),
    SREM('s'),
    SPOP('s'),
    SINTERSTORE('s'),
    SUNIONSTORE('s'),
    SDIFFSTORE('s'),

    HSET('h'),
    HINCRBY('h'),
    HINCRBYFLOAT('h'),
    HDEL('h'),
    HEXPIRE('h'),
    HPERSIST('h'),
    HEXPIRED('h'),

    ZADD('z'),
    ZINCR('z'),
    ZREM('z'),
    ZREMRANGEBYSCORE('z'),
    ZREMRANGEBYRANK('z'),
    ZREMRANGEBYLEX('z'),
    ZPOPMIN('z'),
    ZPOPMAX('z'),
    ZDIFFSTORE('z'),
    ZINTERSTORE('z'),
    ZUNIONSTORE('z'),
    ZRANGESTORE('z'),
    GEOSEARCHSTORE('z'),
    GEORADIUSSTORE('z'),

    XADD('t'),
    XTRIM('t'),
    XDEL('t'),
    XSETID('t'),
    XGROUP_CREATE("xgroup-create", 't'),
    XGROUP_CREATECONSUMER("xgroup-createconsumer", 't'),
    XGROUP_SETID("xgroup-setid", 't'),
    XGROUP_DESTROY("xgroup-destroy", 't'),
    XGROUP_DELCONSUMER("xgroup-delconsumer", 't'),

    ARSET('a'),
    ARMSET('a'),
    ARINSERT('a'),
    ARRING('a'),
    ARSEEK('a'),
    ARDEL('a'),
    ARDELRANGE('a'),

    // Redis documents no events for sketches. These belong to the module class, like those of JSON.
    BF_ADD("bf.add", 'd'),
    BF_INSERT("bf.insert", 'd'),
    BF_LOADCHUNK("bf.loadchunk", 'd'),
    BF_MADD("bf.madd", 'd'),
    BF_RESERVE("bf.reserve", 'd'),
    CF_ADD("cf.add", 'd'),
    CF_ADDNX("cf.addnx", 'd'),
    CF_DEL("cf.del", 'd'),
    CF_INSERT("cf.insert", 'd'),
    CF_INSERTNX("cf.insertnx", 'd'),
    CF_LOADCHUNK("cf.loadchunk", 'd'),
    CF_RESERVE("cf.reserve", 'd'),
    CMS_INCRBY("cms.incrby", 'd'),
    CMS_INITBYDIM("cms.initbydim", 'd'),
    CMS_INITBYPROB("cms.initbyprob", 'd'),
    CMS_MERGE("cms.merge", 'd'),
    TOPK_ADD("topk.add", 'd'),
    TOPK_INCRBY("topk.incrby", 'd'),
    TOPK_RESERVE("topk.reserve", 'd'),
    TDIGEST_ADD("tdigest.add", 'd'),
    TDIGEST_CREATE("tdigest.create", 'd'),
    TDIGEST_MERGE("tdigest.merge", 'd'),
    TDIGEST_RESET("tdigest.reset", 'd'),

    // Redis has no events for vectors. These belong to the module class, like those of JSON.
    VADD('d'),
    VREM('d'),
    VSETATTR('d'),
    VECTOR_CREATE("vector.create", 'd'),
    VECTOR_ADD("vector.add", 'd'),
    VECTOR_DEL("vector.del", 'd'),
    VECTOR_CURSOR("vector.cursor", 'd'),
    SEARCH_CREATE("search.create", 'd'),

    TS_CREATE("ts.create", 'd'),
    TS_ALTER("ts.alter", 'd'),
    TS_ADD("ts.add", 'd'),
    TS_ADD_DEST("ts.add:dest", 'd'),
    TS_INCRBY("ts.incrby", 'd'),
    TS_DECRBY("ts.decrby", 'd'),
    TS_DEL("ts.del", 'd'),
    TS_CREATERULE_SRC("ts.createrule:src", 'd'),
    TS_CREATERULE_DEST("ts.createrule:dest", 'd'),
    TS_DELETERULE_SRC("ts.deleterule:src", 'd'),
    TS_DELETERULE_DEST("ts.deleterule:dest", 'd'),

    // In Redis the JSON events belong to the module class.
    JSON_SET("json.set", 'd'),
    JSON_MSET("json.mset", 'd'),
    JSON_MERGE("json.merge", 'd'),
    JSON_DEL("json.del", 'd'),
    JSON_CLEAR("json.clear", 'd'),
    JSON_TOGGLE("json.toggle", 'd'),
    JSON_NUMINCRBY("json.numincrby", 'd'),
    JSON_NUMMULTBY("json.nummultby", 'd'),
    JSON_STRAPPEND("json.strappend", 'd'),
    JSON_ARRAPPEND("json.arrappend", 'd'),
    JSON_ARRINSERT("json.arrinsert", 'd'),
    JSON_ARRPOP("json.arrpop", 'd'),
    JSON_ARRTRIM("json.arrtrim", 'd');

    private final String text;
    private final char kind;

    KeyEvent(char kind) {
        this.text = name().toLowerCase(Locale.ROOT);
        this.kind = kind;
    }

    KeyEvent(String text, char kind) {
        this.text = text;
        this.kind = kind;
    }

    /** The event named after a command, as most are; {@link #NONE} if there is none. */
    public static KeyEvent forCommand(String command) {
        String text = Casing.lower(command).replace('|', '-');
        for (KeyEvent event : values()) {
            if (event.text.equals(text)) {
                return event;
            }
        }
        return NONE;
    }

    /** Whether the event is sent only when its own letter is set: {@code A} does not include it. */
    public boolean isOptIn() {
        return this == NEW || this == KEYMISS;
    }

    public char kind() {
        return kind;
    }

    /** The event's name in Redis. */
    @Override
    public String toString() {
        return text;
    }
}
