// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.schema;

import static io.meridian.graphql.schema.OutputType.Scalar.BOOLEAN;
import static io.meridian.graphql.schema.OutputType.Scalar.BYTES;
import static io.meridian.graphql.schema.OutputType.Scalar.INT;
import static io.meridian.graphql.schema.OutputType.Scalar.INT64;
import static io.meridian.graphql.schema.OutputType.Scalar.REPLY;
import static io.meridian.graphql.schema.OutputType.Scalar.SCORE;
import static io.meridian.graphql.schema.OutputType.Scalar.TEXT;

import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import io.meridian.graphql.schema.OutputType.ListOf;
import io.meridian.graphql.schema.OutputType.Property;
import io.meridian.graphql.schema.OutputType.Struct;
import io.meridian.graphql.schema.Part.Argument;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table of all root fields, from which both the schema and the commands are built.
 *
 * <p>The names follow Upstash's GraphQL API: "redis" and the command, with a field of its own for each option that
 * changes the command's meaning. Whether a field is a query or a mutation follows from its command.
 */
public final class Fields {
    private static final Argument KEY = string("key");
    private static final Argument VALUE = string("value");
    private static final Argument FIELD = string("field");
    private static final Argument MEMBER = string("member");
    private static final Argument ELEMENT = string("element");
    private static final Argument PIVOT = string("pivot");
    private static final Argument SOURCE = string("source");
    private static final Argument DESTINATION = string("destination");
    private static final Argument MESSAGE = string("message");
    private static final Argument NEW_KEY = string("newKey");
    private static final Argument MIN_LEX = string("min");
    private static final Argument MAX_LEX = string("max");
    private static final Argument KEYS = strings("keys");
    private static final Argument FIELDS = strings("fields");
    private static final Argument MEMBERS = strings("members");
    private static final Argument ELEMENTS = strings("elements");
    private static final Argument KEY_VALUE_PAIRS = strings("keyValuePairs");
    private static final Argument INDEX = integer("index");
    private static final Argument START = integer("start");
    private static final Argument STOP = integer("stop");
    private static final Argument END = integer("end");
    private static final Argument OFFSET = integer("offset");
    private static final Argument COUNT = integer("count");
    private static final Argument SECONDS = integer("seconds");
    private static final Argument MIN_RANK = integer("min");
    private static final Argument MAX_RANK = integer("max");
    private static final Argument INCREMENT = int64("increment");
    private static final Argument MILLISECONDS = int64("milliseconds");
    private static final Argument BIT_OFFSET = int64("offset");
    private static final Argument CURSOR = text("cursor");
    private static final Argument SCRIPT = text("script");
    private static final Argument SHA1 = text("sha1");
    private static final Argument FUNCTION = text("function");
    private static final Argument NEW_SCORE = Argument.of("score", InputType.SCORE);
    private static final Argument FLOAT_INCREMENT = Argument.of("increment", InputType.SCORE);
    private static final Argument MIN_SCORE = Argument.of("min", InputType.SCORE_BOUND);
    private static final Argument MAX_SCORE = Argument.of("max", InputType.SCORE_BOUND);
    private static final Argument MATCH = string("match").optionalAfter("MATCH");
    private static final Argument SCAN_COUNT = COUNT.optionalAfter("COUNT");
    private static final Argument SCRIPT_KEYS = KEYS.optional().counted();
    private static final Argument SCRIPT_ARGS = strings("args").optional();
    private static final Part WITH_SCORES = word("WITHSCORES");

    private static final OutputType STRINGS = new ListOf(BYTES, false);
    private static final OutputType NULLABLE_STRINGS = new ListOf(BYTES, true);
    private static final OutputType BOOLEANS = new ListOf(BOOLEAN, false);
    private static final OutputType NULLABLE_SCORES = new ListOf(SCORE, true);
    private static final OutputType FIELD_VALUES = new ListOf(
            new Struct("FieldValue", "A field of a hash.", new Property("field", BYTES), new Property("value", BYTES)),
            false);
    private static final OutputType SCORED_MEMBERS = new ListOf(
            new Struct(
                    "ScoredMember",
                    "A member of a sorted set.",
                    new Property("member", BYTES),
                    new Property("score", SCORE)),
            false);
    private static final OutputType KEY_PAGE = page("KeyPage", "keys", STRINGS);
    private static final OutputType HASH_PAGE = page("HashPage", "fields", FIELD_VALUES);
    private static final OutputType SET_PAGE = page("SetPage", "members", STRINGS);
    private static final OutputType SORTED_SET_PAGE = page("SortedSetPage", "members", SCORED_MEMBERS);
    private static final OutputType CHANNEL_MESSAGE = new Struct(
            "Message", "A published message.", new Property("channel", BYTES), new Property("message", BYTES));
    private static final OutputType PATTERN_MESSAGE = new Struct(
            "PatternMessage",
            "A published message, and the pattern that its channel matched.",
            new Property("pattern", BYTES),
            new Property("channel", BYTES),
            new Property("message", BYTES));

    /** Runs any command. It is both a query and a mutation. */
    static final CommandField GENERIC = new CommandField("redis", REPLY, List.of(strings("command")));

    /** The queries and mutations that have a command of their own. */
    static final List<CommandField> TYPED = Stream.of(
                    strings(), hashes(), lists(), sets(), sortedSets(), keys(), scripts(), server())
            .flatMap(List::stream)
            .toList();

    static final List<CommandField> SUBSCRIPTIONS = List.of(
            field("redisSubscribe", CHANNEL_MESSAGE, "SUBSCRIBE", strings("channels")),
            field("redisSSubscribe", CHANNEL_MESSAGE, "SSUBSCRIBE", strings("channels")),
            field("redisPSubscribe", PATTERN_MESSAGE, "PSUBSCRIBE", strings("patterns")));

    private static final Map<String, CommandField> BY_NAME = Stream.of(List.of(GENERIC), TYPED, SUBSCRIPTIONS)
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableMap(CommandField::name, field -> field));

    private Fields() {}

    /** The field of a name that has passed validation. */
    public static CommandField named(String name) {
        return Objects.requireNonNull(BY_NAME.get(name), name);
    }

    /** Whether a query may run a command. Some administrative commands change the node, although they write no key. */
    public static boolean isQuery(Command command) {
        return switch (command) {
            case Command.Read _ -> true;
            case Command.Write _ -> false;
            case Command.Local local -> !local.spec().has(Flag.ADMIN);
        };
    }

    private static List<CommandField> strings() {
        return List.of(
                field("redisGet", BYTES, "GET", KEY),
                field("redisMGet", NULLABLE_STRINGS, "MGET", KEYS),
                field("redisStrLen", INT, "STRLEN", KEY),
                field("redisGetRange", BYTES, "GETRANGE", KEY, START, END),
                field("redisGetBit", INT, "GETBIT", KEY, BIT_OFFSET),
                field("redisBitCount", INT64, "BITCOUNT", KEY),
                field("redisSet", TEXT, "SET", KEY, VALUE),
                field("redisSetEX", TEXT, "SETEX", KEY, SECONDS, VALUE),
                field("redisPSetEX", TEXT, "PSETEX", KEY, MILLISECONDS, VALUE),
                field("redisSetNX", BOOLEAN, "SETNX", KEY, VALUE),
                field("redisSetXX", BOOLEAN, "SET", KEY, VALUE, word("XX")),
                field("redisSetNXEX", BOOLEAN, "SET", KEY, VALUE, word("NX"), word("EX"), SECONDS),
                field("redisSetKeepTTL", TEXT, "SET", KEY, VALUE, word("KEEPTTL")),
                field("redisMSet", TEXT, "MSET", KEY_VALUE_PAIRS),
                field("redisMSetNX", BOOLEAN, "MSETNX", KEY_VALUE_PAIRS),
                field("redisGetSet", BYTES, "GETSET", KEY, VALUE),
                field("redisGetDel", BYTES, "GETDEL", KEY),
                field("redisGetEX", BYTES, "GETEX", KEY, word("EX"), SECONDS),
                field("redisAppend", INT, "APPEND", KEY, VALUE),
                field("redisSetRange", INT, "SETRANGE", KEY, OFFSET, VALUE),
                field("redisSetBit", INT, "SETBIT", KEY, BIT_OFFSET, integer("value")),
                field("redisIncr", INT64, "INCR", KEY),
                field("redisIncrBy", INT64, "INCRBY", KEY, INCREMENT),
                field("redisIncrByFloat", TEXT, "INCRBYFLOAT", KEY, FLOAT_INCREMENT),
                field("redisDecr", INT64, "DECR", KEY),
                field("redisDecrBy", INT64, "DECRBY", KEY, int64("decrement")));
    }

    private static List<CommandField> hashes() {
        return List.of(
                field("redisHGet", BYTES, "HGET", KEY, FIELD),
                field("redisHMGet", NULLABLE_STRINGS, "HMGET", KEY, FIELDS),
                field("redisHGetAll", FIELD_VALUES, "HGETALL", KEY),
                field("redisHKeys", STRINGS, "HKEYS", KEY),
                field("redisHVals", STRINGS, "HVALS", KEY),
                field("redisHLen", INT, "HLEN", KEY),
                field("redisHStrLen", INT, "HSTRLEN", KEY, FIELD),
                field("redisHExists", BOOLEAN, "HEXISTS", KEY, FIELD),
                field("redisHRandField", BYTES, "HRANDFIELD", KEY),
                field("redisHScan", HASH_PAGE, "HSCAN", KEY, CURSOR, MATCH, SCAN_COUNT),
                field("redisHSet", INT, "HSET", KEY, FIELD, VALUE),
                // Upstash's field returns a count, which only HSET does.
                field("redisHMSet", INT, "HSET", KEY, strings("fieldValuePairs")),
                field("redisHSetNX", BOOLEAN, "HSETNX", KEY, FIELD, VALUE),
                field("redisHDel", INT, "HDEL", KEY, FIELDS),
                field("redisHIncrBy", INT64, "HINCRBY", KEY, FIELD, INCREMENT),
                field("redisHIncrByFloat", TEXT, "HINCRBYFLOAT", KEY, FIELD, FLOAT_INCREMENT));
    }

    private static List<CommandField> lists() {
        return List.of(
                field("redisLIndex", BYTES, "LINDEX", KEY, INDEX),
                field("redisLLen", INT, "LLEN", KEY),
                field("redisLRange", STRINGS, "LRANGE", KEY, START, STOP),
                field("redisLPos", INT, "LPOS", KEY, ELEMENT),
                field("redisLPush", INT, "LPUSH", KEY, ELEMENTS),
                field("redisLPushX", INT, "LPUSHX", KEY, ELEMENTS),
                field("redisRPush", INT, "RPUSH", KEY, ELEMENTS),
                field("redisRPushX", INT, "RPUSHX", KEY, ELEMENTS),
                field("redisLPop", BYTES, "LPOP", KEY),
                field("redisLPopCount", STRINGS, "LPOP", KEY, COUNT),
                field("redisRPop", BYTES, "RPOP", KEY),
                field("redisRPopCount", STRINGS, "RPOP", KEY, COUNT),
                field("redisRPopLPush", BYTES, "RPOPLPUSH", SOURCE, DESTINATION),
                field("redisLInsertBefore", INT, "LINSERT", KEY, word("BEFORE"), PIVOT, ELEMENT),
                field("redisLInsertAfter", INT, "LINSERT", KEY, word("AFTER"), PIVOT, ELEMENT),
                field("redisLSet", TEXT, "LSET", KEY, INDEX, ELEMENT),
                field("redisLRem", INT, "LREM", KEY, COUNT, ELEMENT),
                field("redisLTrim", TEXT, "LTRIM", KEY, START, STOP));
    }

    private static List<CommandField> sets() {
        return List.of(
                field("redisSCard", INT, "SCARD", KEY),
                field("redisSMembers", STRINGS, "SMEMBERS", KEY),
                field("redisSIsMember", BOOLEAN, "SISMEMBER", KEY, MEMBER),
                field("redisSMIsMember", BOOLEANS, "SMISMEMBER", KEY, MEMBERS),
                field("redisSRandMember", BYTES, "SRANDMEMBER", KEY),
                field("redisSRandMemberCount", STRINGS, "SRANDMEMBER", KEY, COUNT),
                field("redisSDiff", STRINGS, "SDIFF", KEYS),
                field("redisSInter", STRINGS, "SINTER", KEYS),
                field("redisSUnion", STRINGS, "SUNION", KEYS),
                field("redisSScan", SET_PAGE, "SSCAN", KEY, CURSOR, MATCH, SCAN_COUNT),
                field("redisSAdd", INT, "SADD", KEY, MEMBERS),
                field("redisSRem", INT, "SREM", KEY, MEMBERS),
                field("redisSPop", BYTES, "SPOP", KEY),
                field("redisSPopCount", STRINGS, "SPOP", KEY, COUNT),
                field("redisSMove", BOOLEAN, "SMOVE", SOURCE, DESTINATION, MEMBER),
                field("redisSDiffStore", INT, "SDIFFSTORE", DESTINATION, KEYS),
                field("redisSInterStore", INT, "SINTERSTORE", DESTINATION, KEYS),
                field("redisSUnionStore", INT, "SUNIONSTORE", DESTINATION, KEYS));
    }

    private static List<CommandField> sortedSets() {
        return List.of(
                field("redisZCard", INT, "ZCARD", KEY),
                field("redisZScore", SCORE, "ZSCORE", KEY, MEMBER),
                field("redisZMScore", NULLABLE_SCORES, "ZMSCORE", KEY, MEMBERS),
                field("redisZRank", INT, "ZRANK", KEY, MEMBER),
                field("redisZRevRank", INT, "ZREVRANK", KEY, MEMBER),
                field("redisZCount", INT, "ZCOUNT", KEY, MIN_SCORE, MAX_SCORE),
                field("redisZLexCount", INT, "ZLEXCOUNT", KEY, MIN_LEX, MAX_LEX),
                field("redisZRange", STRINGS, "ZRANGE", KEY, MIN_RANK, MAX_RANK),
                field("redisZRangeWithScores", SCORED_MEMBERS, "ZRANGE", KEY, MIN_RANK, MAX_RANK, WITH_SCORES),
                field("redisZRevRange", STRINGS, "ZREVRANGE", KEY, MIN_RANK, MAX_RANK),
                field("redisZRevRangeWithScores", SCORED_MEMBERS, "ZREVRANGE", KEY, MIN_RANK, MAX_RANK, WITH_SCORES),
                field("redisZRangeByScore", STRINGS, "ZRANGEBYSCORE", KEY, MIN_SCORE, MAX_SCORE),
                field(
                        "redisZRangeByScoreWithScores",
                        SCORED_MEMBERS,
                        "ZRANGEBYSCORE",
                        KEY,
                        MIN_SCORE,
                        MAX_SCORE,
                        WITH_SCORES),
                field(
                        "redisZRangeByScoreLimit",
                        STRINGS,
                        "ZRANGEBYSCORE",
                        KEY,
                        MIN_SCORE,
                        MAX_SCORE,
                        word("LIMIT"),
                        OFFSET,
                        COUNT),
                field("redisZRevRangeByScore", STRINGS, "ZREVRANGEBYSCORE", KEY, MAX_SCORE, MIN_SCORE),
                field(
                        "redisZRevRangeByScoreWithScores",
                        SCORED_MEMBERS,
                        "ZREVRANGEBYSCORE",
                        KEY,
                        MAX_SCORE,
                        MIN_SCORE,
                        WITH_SCORES),
                field("redisZRangeByLex", STRINGS, "ZRANGEBYLEX", KEY, MIN_LEX, MAX_LEX),
                field("redisZRevRangeByLex", STRINGS, "ZREVRANGEBYLEX", KEY, MAX_LEX, MIN_LEX),
                field("redisZScan", SORTED_SET_PAGE, "ZSCAN", KEY, CURSOR, MATCH, SCAN_COUNT),
                field("redisZAdd", INT, "ZADD", KEY, NEW_SCORE, MEMBER),
                field("redisZAddNX", INT, "ZADD", KEY, word("NX"), NEW_SCORE, MEMBER),
                field("redisZAddXX", INT, "ZADD", KEY, word("XX"), NEW_SCORE, MEMBER),
                field("redisZAddGT", INT, "ZADD", KEY, word("GT"), NEW_SCORE, MEMBER),
                field("redisZAddLT", INT, "ZADD", KEY, word("LT"), NEW_SCORE, MEMBER),
                field("redisZIncrBy", SCORE, "ZINCRBY", KEY, FLOAT_INCREMENT, MEMBER),
                field("redisZRem", INT, "ZREM", KEY, MEMBERS),
                field("redisZRemRangeByRank", INT, "ZREMRANGEBYRANK", KEY, START, STOP),
                field("redisZRemRangeByScore", INT, "ZREMRANGEBYSCORE", KEY, MIN_SCORE, MAX_SCORE),
                field("redisZRemRangeByLex", INT, "ZREMRANGEBYLEX", KEY, MIN_LEX, MAX_LEX),
                field("redisZPopMin", SCORED_MEMBERS, "ZPOPMIN", KEY, COUNT.optional()),
                field("redisZPopMax", SCORED_MEMBERS, "ZPOPMAX", KEY, COUNT.optional()),
                field("redisZInterStore", INT, "ZINTERSTORE", DESTINATION, KEYS.counted()),
                field("redisZUnionStore", INT, "ZUNIONSTORE", DESTINATION, KEYS.counted()));
    }

    private static List<CommandField> keys() {
        return List.of(
                field("redisExists", INT, "EXISTS", KEYS),
                field("redisType", TEXT, "TYPE", KEY),
                field("redisTTL", INT64, "TTL", KEY),
                field("redisPTTL", INT64, "PTTL", KEY),
                field("redisExpireTime", INT64, "EXPIRETIME", KEY),
                field("redisKeys", STRINGS, "KEYS", string("pattern")),
                field(
                        "redisScan",
                        KEY_PAGE,
                        "SCAN",
                        CURSOR,
                        MATCH,
                        SCAN_COUNT,
                        text("type").optionalAfter("TYPE")),
                field("redisRandomKey", BYTES, "RANDOMKEY"),
                field("redisDel", INT, "DEL", KEYS),
                field("redisUnlink", INT, "UNLINK", KEYS),
                field("redisExpire", BOOLEAN, "EXPIRE", KEY, SECONDS),
                field("redisPExpire", BOOLEAN, "PEXPIRE", KEY, MILLISECONDS),
                field("redisExpireAt", BOOLEAN, "EXPIREAT", KEY, int64("timestamp")),
                field("redisPExpireAt", BOOLEAN, "PEXPIREAT", KEY, int64("millisecondsTimestamp")),
                field("redisPersist", BOOLEAN, "PERSIST", KEY),
                field("redisRename", TEXT, "RENAME", KEY, NEW_KEY),
                field("redisRenameNX", BOOLEAN, "RENAMENX", KEY, NEW_KEY),
                field("redisCopy", BOOLEAN, "COPY", SOURCE, DESTINATION));
    }

    private static List<CommandField> scripts() {
        return List.of(
                field("redisEvalRO", REPLY, "EVAL_RO", SCRIPT, SCRIPT_KEYS, SCRIPT_ARGS),
                field("redisEvalShaRO", REPLY, "EVALSHA_RO", SHA1, SCRIPT_KEYS, SCRIPT_ARGS),
                field("redisFCallRO", REPLY, "FCALL_RO", FUNCTION, SCRIPT_KEYS, SCRIPT_ARGS),
                field(
                        "redisScriptExists",
                        BOOLEANS,
                        "SCRIPT",
                        word("EXISTS"),
                        Argument.listOf("sha1s", InputType.TEXT)),
                field("redisEval", REPLY, "EVAL", SCRIPT, SCRIPT_KEYS, SCRIPT_ARGS),
                field("redisEvalSha", REPLY, "EVALSHA", SHA1, SCRIPT_KEYS, SCRIPT_ARGS),
                field("redisFCall", REPLY, "FCALL", FUNCTION, SCRIPT_KEYS, SCRIPT_ARGS),
                field("redisScriptLoad", TEXT, "SCRIPT", word("LOAD"), SCRIPT),
                field("redisScriptFlush", TEXT, "SCRIPT", word("FLUSH")));
    }

    private static List<CommandField> server() {
        return List.of(
                field("redisPing", TEXT, "PING"),
                field("redisEcho", BYTES, "ECHO", MESSAGE),
                field("redisDBSize", INT64, "DBSIZE"),
                field("redisFlushDB", TEXT, "FLUSHDB"),
                field("redisFlushAll", TEXT, "FLUSHALL"),
                field("redisPublish", INT, "PUBLISH", string("channel"), MESSAGE));
    }

    private static CommandField field(String name, OutputType result, String command, Part... rest) {
        return new CommandField(
                name,
                result,
                Stream.concat(Stream.of(word(command)), Stream.of(rest)).toList());
    }

    private static OutputType page(String name, String property, OutputType items) {
        return new Struct(
                name,
                "One step of a scan. Pass the cursor to the next step, until it is \"0\".",
                new Property("cursor", TEXT),
                new Property(property, items));
    }

    private static Part word(String text) {
        return new Part.Word(text);
    }

    private static Argument string(String name) {
        return Argument.of(name, InputType.BYTES);
    }

    private static Argument strings(String name) {
        return Argument.listOf(name, InputType.BYTES);
    }

    private static Argument text(String name) {
        return Argument.of(name, InputType.TEXT);
    }

    private static Argument integer(String name) {
        return Argument.of(name, InputType.INT);
    }

    private static Argument int64(String name) {
        return Argument.of(name, InputType.INT64);
    }
}
