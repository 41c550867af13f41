// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

import io.meridian.bench.application.Application;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.load.Result;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The loads and properties that can be measured. */
public enum Load {
    GET("GET, 50 connections", Requests.GET),
    GET_PIPELINED("GET, pipeline 16", Requests.GET.pipelined()),
    SET("SET or put, 50 clients", Requests.SET),
    SET_MANY("SET, 500 connections", Requests.SET.withConnections(500)),
    SET_PIPELINED("SET, pipeline 16", Requests.SET.pipelined()),
    SET_SINGLE("SET, 1 connection", Requests.SET.withConnections(1)),
    SET_SLOW_FSYNC("SET, 50 connections, slow fsync", Requests.SET),
    SET_PIPELINED_SLOW_FSYNC("SET, pipeline 16, slow fsync", Requests.SET.pipelined()),
    SET_SINGLE_SLOW_FSYNC("SET, 1 connection, slow fsync", Requests.SET.withConnections(1)),
    GET_DEFAULT("GET at the default level, own generator", Requests.GET.atDefaultLevel()),
    GET_LINEARIZABLE_OWN("linearizable GET, own generator", Requests.GET.linearizable()),
    GET_EVENTUAL_OWN("eventual GET, own generator", Requests.GET),
    GET_DEFAULT_PIPELINED(
            "GET at the default level, pipeline 16, own generator",
            Requests.GET.atDefaultLevel().pipelined()),
    GET_EVENTUAL_PIPELINED_OWN("eventual GET, pipeline 16, own generator", Requests.GET.pipelined()),
    SET_OWN("SET, own generator", Requests.SET),
    LIMITER("rate limiter script, 50 connections", ScriptRequests.fixedWindow()),
    SLIDING_WINDOW("sliding window over RESP, 50 connections", Application.SLIDING_WINDOW),
    SLIDING_WINDOW_REST("sliding window over REST, 50 connections", Application.SLIDING_WINDOW_REST),
    SESSIONS("page views with a session, 50 connections", Application.SESSIONS),
    LEADERBOARD("ZINCRBY, 50 connections", TypeRequests.leaderboard()),
    BULLMQ("BullMQ jobs, 50 connections", Application.BULLMQ),
    CACHE("cache lookups under eviction, 50 connections", Application.CACHE),
    SET_PIPELINED_OWN("SET, pipeline 16, own generator", Unit.PER_SECOND),
    MIXED_PIPELINED("alternating SET and GET, pipeline 16, own generator", Unit.PER_SECOND),
    SET_ALONE("SET or put, one at a time, p50", Unit.MILLIS),
    SET_FAR("SET from a remote region, 50 connections, p50", Unit.MILLIS),
    GET_LINEARIZABLE("linearizable GET or range, 50 clients", Requests.GET.linearizable()),
    REST_GET("REST GET, 50 connections", Unit.PER_SECOND),
    REST_GET_PIPELINED("GET in a REST pipeline of 16, 50 connections", Unit.PER_SECOND),
    REST_GET_TEN("GET in a REST pipeline of 10, 50 connections", Unit.PER_SECOND),
    GRAPHQL("field in a GraphQL query of 10, keys as variables, 50 connections", Unit.PER_SECOND),
    GRAPHQL_LITERALS("field in a GraphQL query of 10, keys as literals, 50 connections", Unit.PER_SECOND),
    GET_TLS("GET over TLS, 50 connections", Requests.GET),
    REST_GET_TLS("REST GET over TLS, 50 connections", Unit.PER_SECOND),
    VISIBLE("delay until a learner shows a single write, p99", Unit.MILLIS),
    MEMORY("memory of 1,000,000 keys", Unit.MEBIBYTES),
    RESTART("restart with 1,000,000 keys", Unit.SECONDS),
    IDLE_CPU("nine idle nodes, CPU", Unit.CORE_PERCENT),
    IDLE_MEMORY("nine idle nodes, memory", Unit.MEBIBYTES),

    SET_FIRST("the first 80,000 SETs after a start", Unit.PER_SECOND),
    SET_TENTH_SECOND("SET in the tenth second after a start", Unit.PER_SECOND),
    SET_WARM("SET after warm-up", Unit.PER_SECOND),
    TAIL_1M_P99("GET beside writes, 1,000,000 keys, p99", Unit.MILLIS),
    TAIL_1M_P999("GET beside writes, 1,000,000 keys, p99.9", Unit.MILLIS),
    RESIDENT_1M("resident memory, 1,000,000 keys", Unit.MEBIBYTES),
    TAIL_10M_P99("GET beside writes, 10,000,000 keys, p99", Unit.MILLIS),
    TAIL_10M_P999("GET beside writes, 10,000,000 keys, p99.9", Unit.MILLIS),
    RESIDENT_10M("resident memory, 10,000,000 keys", Unit.MEBIBYTES),
    HUGE_KEYS("GET beside KEYS, p99", Unit.MILLIS),
    HUGE_SUNIONSTORE("GET beside SUNIONSTORE, p99", Unit.MILLIS),
    HUGE_SPOP("GET beside SPOP, p99", Unit.MILLIS),
    INCR(TypeRequests.incr()),
    LPUSH(TypeRequests.push("LPUSH")),
    RPUSH(TypeRequests.push("RPUSH")),
    LPOP(TypeRequests.popOfList("LPOP")),
    RPOP(TypeRequests.popOfList("RPOP")),
    SADD(TypeRequests.sadd()),
    SADD_NEW("SADD of new members", TypeRequests.saddNew()),
    HSET(TypeRequests.hset()),
    SPOP(TypeRequests.spop()),
    ZADD(TypeRequests.zadd()),
    ZPOPMIN(TypeRequests.zpopmin()),
    MSET("MSET of 10 keys", TypeRequests.mset()),
    XADD(TypeRequests.xadd()),
    LRANGE_100("LRANGE of 100", TypeRequests.lrange(100)),
    LRANGE_300("LRANGE of 300", TypeRequests.lrange(300)),
    LRANGE_600("LRANGE of 600", TypeRequests.lrange(600)),
    ZRANGE("ZRANGE of 100 by rank", TypeRequests.zrangeByRank()),
    ZRANGE_BYSCORE("ZRANGE of 100 by score", TypeRequests.zrangeByScore()),
    HGETALL("HGETALL of 100 fields", TypeRequests.hgetall()),
    JSON_GET("JSON.GET of a path (Redis: GET of an equal string)", TypeRequests.jsonGet(), TypeRequests.getLikeJson()),

    EVALSHA("EVALSHA of a rate limiter", ScriptRequests.rateLimit()),
    PUBLISH(
            "PUBLISH to 100 subscribers",
            Request.write("PUBLISH", "news", "xxx").pipelined().withSubscribers(100)),
    BLPOP("LPUSH until a blocked BLPOP returns, p50", Unit.MILLIS),

    MEMORY_HASHES("100,000 hashes of 10 fields", Unit.MEBIBYTES),
    MEMORY_ZSETS("100,000 sorted sets of 10 members", Unit.MEBIBYTES),
    MEMORY_ZSET("a sorted set of 1,000,000 members", Unit.MEBIBYTES),
    MEMORY_SET("a set of 1,000,000 members", Unit.MEBIBYTES),
    MEMORY_STREAM("a stream of 1,000,000 entries", Unit.MEBIBYTES);

    /** Constants for the enum's constructor calls, which cannot use the enum's own static fields. */
    private static final class Requests {
        private static final String KEY = "key:" + Request.ANY;
        private static final Request GET = Request.read("GET", KEY);
        private static final Request SET = Request.write("SET", KEY, Payloads.value(Workload.VALUE_BYTES));
    }

    private final String title;
    private final Unit unit;
    // The request is a record with an immutable list.
    @SuppressWarnings("ImmutableEnumChecker")
    private final @Nullable Request request;

    @SuppressWarnings("ImmutableEnumChecker")
    private final @Nullable Request redisRequest;

    private final @Nullable Application application;

    Load(String title, Unit unit) {
        this(title, unit, null);
    }

    Load(String title, Application application) {
        this(title, Unit.PER_SECOND, application);
    }

    Load(String title, Unit unit, @Nullable Application application) {
        this.title = title;
        this.unit = unit;
        this.request = null;
        this.redisRequest = null;
        this.application = application;
    }

    Load(String title, Request request) {
        this(title, request, request);
    }

    /** A load whose command needs a module in Redis, which gets the closest built-in command instead. */
    Load(String title, Request request, Request redisRequest) {
        this.title = title;
        this.unit = Unit.PER_SECOND;
        this.request = request;
        this.redisRequest = redisRequest;
        this.application = null;
    }

    /** A load of one data type command, titled with the command's name. */
    Load(Request request) {
        this(request.args().getFirst(), request);
    }

    /** Whether the clients use TLS. */
    public boolean isOverTls() {
        return this == GET_TLS || this == REST_GET_TLS;
    }

    /** Whether this is one of the data type loads, which differ only in their command. */
    public boolean isDataTypeCommand() {
        return compareTo(INCR) >= 0 && compareTo(JSON_GET) <= 0;
    }

    /**
     * Whether the benchmark's own generator replays this load. Unlike redis-benchmark, it can divide its connections
     * among nodes, and follow a write with {@code WAITAOF}.
     */
    public boolean isReplayed() {
        return compareTo(GET_DEFAULT) >= 0 && compareTo(CACHE) <= 0;
    }

    /** Whether this load needs millions of keys or elements, and therefore has its own number of rounds. */
    public boolean isLarge() {
        return compareTo(TAIL_1M_P99) >= 0 && compareTo(HUGE_SPOP) <= 0;
    }

    /** Whether this is one of the rates that compare a new cluster with a warm one. */
    public boolean isOfColdStart() {
        return this == SET_FIRST || this == SET_TENTH_SECOND || this == SET_WARM;
    }

    public ServerSetup setup() {
        return switch (this) {
            case SET_SLOW_FSYNC, SET_PIPELINED_SLOW_FSYNC, SET_SINGLE_SLOW_FSYNC -> ServerSetup.SLOW_FSYNC;
            case CACHE -> ServerSetup.EVICTING;
            default -> ServerSetup.DEFAULT;
        };
    }

    /** The application whose requests this load replays, if any. */
    public Optional<Application> application() {
        return Optional.ofNullable(application);
    }

    /** Whether wrk generates this load, over HTTP. */
    public boolean isOverRest() {
        return switch (this) {
            case REST_GET, REST_GET_PIPELINED, REST_GET_TEN, GRAPHQL, GRAPHQL_LITERALS, REST_GET_TLS -> true;
            default -> false;
        };
    }

    public String title() {
        return title;
    }

    public Unit unit() {
        return unit;
    }

    /** The request that is sent to Meridian; empty unless the load repeats one command. */
    public Optional<Request> request() {
        return Optional.ofNullable(request);
    }

    /** The request that is sent to Redis. */
    public Optional<Request> redisRequest() {
        return Optional.ofNullable(redisRequest);
    }

    /** Extracts this load's figure from the result of a run. */
    public double figure(Result result) {
        return switch (unit) {
            case MILLIS -> this == VISIBLE ? result.p99Millis() : result.p50Millis();
            case PER_SECOND -> result.perSecond();
            case SECONDS, MEBIBYTES, CORE_PERCENT ->
                throw new IllegalStateException(title + " is not measured by a load generator");
        };
    }

    public FigureKey of(Peer peer) {
        return new FigureKey(peer, this, Clients.LEADER);
    }
}
