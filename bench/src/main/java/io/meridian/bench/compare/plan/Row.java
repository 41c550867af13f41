// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.plan;

import static io.meridian.bench.compare.workload.Peer.ETCD;
import static io.meridian.bench.compare.workload.Peer.MERIDIAN;

import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows of the table, each with its performance claims. */
public enum Row {
    GET_NODES("get-nodes", "`GET`", Claim.readAtEachNode(Load.GET_DEFAULT, Load.GET_DEFAULT, 0.4, 0.7)),
    GET_P16_NODES(
            "get-p16-nodes",
            "`GET`, pipeline 16",
            Claim.readAtEachNode(Load.GET_DEFAULT_PIPELINED, Load.GET_DEFAULT_PIPELINED, 0.4, 0.7)),
    GET_LINEARIZABLE_NODES(
            "get-linearizable-nodes",
            "`GET` at `linearizable`",
            Claim.readAtEachNode(Load.GET_LINEARIZABLE_OWN, Load.GET_DEFAULT, 0.4, 0.7)),
    GET_EVENTUAL_NODES(
            "get-eventual-nodes",
            "`GET` at `eventual`",
            Claim.readAtEachNode(Load.GET_EVENTUAL_OWN, Load.GET_DEFAULT, 0.8, 1.1)),
    GET_EVENTUAL_P16_NODES(
            "get-eventual-p16-nodes",
            "`GET` at `eventual`, pipeline 16",
            Claim.readAtEachNode(Load.GET_EVENTUAL_PIPELINED_OWN, Load.GET_DEFAULT_PIPELINED, 0.6, 1.3)),
    SET_NODES(
            "set-nodes",
            "`SET`",
            Claim.forwarded(Load.SET_OWN, Load.SET_OWN.of(Peer.VALKEY_REPLICATED), 0.4, 0.8),
            Claim.againstWaitAof(Load.SET_OWN, Load.SET_OWN),
            Claim.againstReplicas(Load.SET_OWN, 0.4, 1.1)),
    LIMITER(
            "limiter",
            "a rate limiter script",
            Claim.forwarded(Load.LIMITER, Load.LIMITER.of(Peer.VALKEY_REPLICATED), 0.4, 0.65),
            Claim.againstWaitAof(Load.LIMITER, Load.LIMITER),
            Claim.againstReplicas(Load.LIMITER, 0.4, 1.0)),
    RATELIMIT(
            "ratelimit",
            "`@upstash/ratelimit` over RESP",
            Claim.againstWaitAof(Load.SLIDING_WINDOW, Load.SLIDING_WINDOW),
            Claim.againstReplicas(Load.SLIDING_WINDOW, 0.4, 1.0)),
    RATELIMIT_REST(
            "ratelimit-rest",
            "`@upstash/ratelimit` over REST (Valkey: RESP)",
            Claim.againstWaitAof(Load.SLIDING_WINDOW_REST, Load.SLIDING_WINDOW),
            Claim.atLeast(
                    Load.SLIDING_WINDOW_REST.of(MERIDIAN), Load.SLIDING_WINDOW.of(Peer.VALKEY_REPLICATED), 0.3, 0.8)),
    SESSIONS(
            "sessions",
            "a session store, page views",
            Claim.againstWaitAof(Load.SESSIONS, Load.SESSIONS),
            Claim.againstReplicas(Load.SESSIONS, 0.4, 1.0)),
    LEADERBOARD(
            "leaderboard",
            "a leaderboard, `ZINCRBY`",
            Claim.againstWaitAof(Load.LEADERBOARD, Load.LEADERBOARD),
            Claim.againstReplicas(Load.LEADERBOARD, 0.4, 1.0)),
    BULLMQ(
            "bullmq",
            "BullMQ, jobs",
            Claim.againstWaitAof(Load.BULLMQ, Load.BULLMQ),
            Claim.againstReplicas(Load.BULLMQ, 0.4, 1.0)),
    CACHE(
            "cache",
            "a cache under eviction, lookups",
            Claim.againstWaitAof(Load.CACHE, Load.CACHE),
            Claim.againstReplicas(Load.CACHE, 0.4, 1.0)),
    GET("get", "GET (`eventual`), 50 connections", Claim.againstRedis(Load.GET, 0.8, 1.1)),
    GET_P16(
            "get-p16",
            "GET (`eventual`), 50 connections, pipeline 16",
            Claim.againstRedis(Load.GET_PIPELINED, 0.6, 1.3)),
    SET(
            "set",
            "SET, 50 connections",
            Claim.againstRedis(Load.SET, 0.4, 1.0),
            Claim.againstReplicas(Load.SET, 0.4, 1.1),
            Claim.atLeast(Load.SET.of(MERIDIAN), Load.SET.of(ETCD), 5, 15)),
    SET_500("set-500", "SET, 500 connections", Claim.againstRedis(Load.SET_MANY, 0.4, 1.0)),
    SET_P16(
            "set-p16",
            "SET, 50 connections, pipeline 16",
            Claim.againstRedis(Load.SET_PIPELINED, 0.35, 1.0),
            Claim.againstReplicas(Load.SET_PIPELINED, 0.35, 1.6)),
    SET_1("set-1", "SET, one connection", Claim.againstReplicas(Load.SET_SINGLE, 0.4, 0.85)),
    SET_SLOW_FSYNC(
            "set-slow-fsync",
            "SET, 50 connections, 1 ms added to each fsync",
            Claim.againstReplicas(Load.SET_SLOW_FSYNC, 0.4, 1.25)),
    SET_P16_SLOW_FSYNC(
            "set-p16-slow-fsync",
            "SET, 50 connections, pipeline 16, 1 ms added to each fsync",
            Claim.againstReplicas(Load.SET_PIPELINED_SLOW_FSYNC, 0.35, 1.6)),
    SET_1_SLOW_FSYNC(
            "set-1-slow-fsync",
            "SET, one connection, 1 ms added to each fsync",
            Claim.againstReplicas(Load.SET_SINGLE_SLOW_FSYNC, 0.4, 1.0)),
    MIXED_P16(
            "mixed-p16",
            "alternating SET and GET, 50 connections, pipeline 16",
            Claim.atLeast(Load.MIXED_PIPELINED.of(MERIDIAN), Load.SET_PIPELINED_OWN.of(MERIDIAN), 0.8, 1.0)),
    SET_ALONE(
            "set-alone",
            "SET latency, one client, p50",
            Claim.atMost(Load.SET_ALONE.of(MERIDIAN), Load.SET_ALONE.of(ETCD), 1.0, 0.5)),
    SET_FAR(
            "set-far",
            "SET latency, 50 connections, 76 ms round trip from the home region, p50",
            Claim.within(Load.SET_FAR.of(MERIDIAN), 92, 82)),
    GET_LINEARIZABLE(
            "get-linearizable",
            "GET (`linearizable`), 50 connections",
            Claim.atLeast(Load.GET_LINEARIZABLE.of(MERIDIAN), Load.GET_LINEARIZABLE.of(ETCD), 5, 10)),
    LEARNER(
            "learner",
            "delay from a single write's acknowledgement until a learner shows it (no WAN delay), p99",
            Claim.within(Load.VISIBLE.of(MERIDIAN), 20, 3)),
    REST(
            "rest",
            "REST GET, 50 keep-alive connections",
            Claim.atLeast(Load.REST_GET.of(MERIDIAN), Load.GET.of(MERIDIAN), 0.85, 0.9)),
    REST_P16(
            "rest-p16",
            "GET in a REST pipeline of 16, 50 keep-alive connections",
            Claim.atLeast(Load.REST_GET_PIPELINED.of(MERIDIAN), Load.GET_PIPELINED.of(MERIDIAN), 0.6, 0.8)),
    GRAPHQL(
            "graphql",
            "ten fields in one GraphQL query, keys as variables, 50 keep-alive connections",
            Claim.atLeast(Load.GRAPHQL.of(MERIDIAN), Load.REST_GET_TEN.of(MERIDIAN), 0.5, 0.8)),
    GRAPHQL_LITERALS(
            "graphql-literals",
            "ten fields in one GraphQL query, keys as literals, 50 keep-alive connections",
            Claim.atLeast(Load.GRAPHQL_LITERALS.of(MERIDIAN), Load.REST_GET_TEN.of(MERIDIAN), 0.5, 0.8)),
    GET_TLS(
            "get-tls",
            "GET over TLS, 50 connections",
            Claim.againstRedis(Load.GET_TLS, 0.7, 1.0),
            Claim.atLeast(Load.GET_TLS.of(MERIDIAN), Load.GET.of(MERIDIAN), 0.7, 0.8)),
    REST_TLS(
            "rest-tls",
            "REST GET over TLS, 50 keep-alive connections",
            Claim.atLeast(Load.REST_GET_TLS.of(MERIDIAN), Load.REST_GET.of(MERIDIAN), 0.7, 0.8)),
    MEMORY("memory", "memory for 1,000,000 keys with 16-byte values", Claim.againstRedis(Load.MEMORY, 2.0, 1.2)),
    RESTART("restart", "restart of a node with 1,000,000 keys", Claim.within(Load.RESTART.of(MERIDIAN), 5, 2)),
    IDLE(
            "idle",
            "nine idle demo nodes in one process",
            Claim.within(Load.IDLE_CPU.of(MERIDIAN), 25, 10),
            Claim.within(Load.IDLE_MEMORY.of(MERIDIAN), 1536, 819)),

    TAIL_1M_P99(
            "tail-1m-p99",
            "GET p99 at 1,000,000 keys, beside 10,000 writes a second and a snapshot",
            Claim.withinBesideRedis(Load.TAIL_1M_P99, 25, 10)),
    TAIL_1M_P999(
            "tail-1m-p999",
            "GET p99.9 at 1,000,000 keys, beside 10,000 writes a second and a snapshot",
            Claim.withinBesideRedis(Load.TAIL_1M_P999, 100, 10)),
    TAIL_10M_P99(
            "tail-10m-p99",
            "GET p99 at 10,000,000 keys, beside 10,000 writes a second and a snapshot",
            Claim.withinBesideRedis(Load.TAIL_10M_P99, 25, 10)),
    TAIL_10M_P999(
            "tail-10m-p999",
            "GET p99.9 at 10,000,000 keys, beside 10,000 writes a second and a snapshot",
            Claim.withinBesideRedis(Load.TAIL_10M_P999, 100, 10)),
    RESIDENT_1M(
            "resident-1m",
            "resident memory of a node after the load on 1,000,000 keys",
            Claim.againstRedis(Load.RESIDENT_1M, 4.0, 1.6)),
    RESIDENT_10M(
            "resident-10m",
            "resident memory of a node after the load on 10,000,000 keys",
            Claim.againstRedis(Load.RESIDENT_10M, 2.0, 1.2)),
    COLD_FIRST(
            "cold-first",
            "the first 80,000 SETs after a start, against the warm rate",
            Claim.atLeast(Load.SET_FIRST.of(MERIDIAN), Load.SET_WARM.of(MERIDIAN), 0.3, 0.6)),
    COLD_TENTH(
            "cold-tenth",
            "SET in the tenth second after a start, against the warm rate",
            Claim.atLeast(Load.SET_TENTH_SECOND.of(MERIDIAN), Load.SET_WARM.of(MERIDIAN), 0.3, 0.8)),
    HUGE_KEYS(
            "huge-keys",
            "GET p99 beside `KEYS` on 10,000,000 keys",
            Claim.within(Load.HUGE_KEYS.of(MERIDIAN), 100, 20)),
    HUGE_SUNIONSTORE(
            "huge-sunionstore",
            "GET p99 beside `SUNIONSTORE` of 10,000,000 members",
            Claim.within(Load.HUGE_SUNIONSTORE.of(MERIDIAN), 100, 20)),
    HUGE_SPOP(
            "huge-spop",
            "GET p99 beside `SPOP` of 250,000 from 10,000,000 members",
            Claim.within(Load.HUGE_SPOP.of(MERIDIAN), 100, 20)),
    INCR(Load.INCR),
    LPUSH(Load.LPUSH),
    RPUSH(Load.RPUSH),
    LPOP(Load.LPOP),
    RPOP(Load.RPOP),
    SADD(Load.SADD),
    SADD_NEW(Load.SADD_NEW),
    HSET(Load.HSET),
    SPOP(Load.SPOP),
    ZADD(Load.ZADD),
    ZPOPMIN(Load.ZPOPMIN),
    MSET(Load.MSET),
    XADD(Load.XADD),
    LRANGE_100(Load.LRANGE_100),
    LRANGE_300(Load.LRANGE_300),
    LRANGE_600(Load.LRANGE_600),
    ZRANGE(Load.ZRANGE),
    ZRANGE_BYSCORE(Load.ZRANGE_BYSCORE),
    HGETALL(Load.HGETALL),
    JSON_GET(Load.JSON_GET),

    EVALSHA(Load.EVALSHA),
    PUBLISH("publish", "PUBLISH to 100 subscribers, pipeline 16", Claim.againstRedis(Load.PUBLISH, 0.5, 1.0)),
    BLPOP(
            "blpop",
            "LPUSH until a blocked BLPOP returns, p50, against a single SET",
            Claim.atMost(Load.BLPOP.of(MERIDIAN), Load.SET_ALONE.of(MERIDIAN), 1.5, 1.0)),

    MEMORY_HASHES(Load.MEMORY_HASHES),
    MEMORY_ZSETS(Load.MEMORY_ZSETS),
    MEMORY_ZSET(Load.MEMORY_ZSET),
    MEMORY_SET(Load.MEMORY_SET),
    MEMORY_STREAM(Load.MEMORY_STREAM);

    private static final String HEADLINE = "headline";

    /** The names that select several rows. */
    private static final Map<String, List<Row>> GROUPS = Map.of(
            HEADLINE,
            List.of(
                    GET_NODES,
                    GET_P16_NODES,
                    SET_NODES,
                    TAIL_1M_P99,
                    TAIL_1M_P999,
                    TAIL_10M_P99,
                    TAIL_10M_P999,
                    RESIDENT_1M,
                    RESIDENT_10M,
                    GET,
                    GET_P16,
                    GET_LINEARIZABLE,
                    SET,
                    SET_P16,
                    SET_1,
                    SET_ALONE,
                    COLD_FIRST,
                    COLD_TENTH,
                    GET_TLS,
                    HUGE_KEYS,
                    HUGE_SUNIONSTORE,
                    HUGE_SPOP),
            "nodes",
            List.copyOf(EnumSet.range(GET_NODES, CACHE)),
            "applications",
            List.copyOf(EnumSet.range(LIMITER, CACHE)),
            "tail",
            List.copyOf(EnumSet.range(TAIL_1M_P99, RESIDENT_10M)),
            "cold-start",
            List.of(COLD_FIRST, COLD_TENTH),
            "huge",
            List.copyOf(EnumSet.range(HUGE_KEYS, HUGE_SPOP)),
            "slow-fsync",
            List.copyOf(EnumSet.range(SET_SLOW_FSYNC, SET_1_SLOW_FSYNC)),
            "types",
            List.copyOf(EnumSet.range(INCR, JSON_GET)),
            "types-memory",
            List.copyOf(EnumSet.range(MEMORY_HASHES, MEMORY_STREAM)));

    private final String optionName;
    private final String title;
    // The claims are an immutable list of records.
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Claim> claims;

    Row(String optionName, String title, Claim... claims) {
        this(optionName, title, List.of(claims));
    }

    Row(String optionName, String title, List<Claim> first, List<Claim> second, Claim last) {
        this(optionName, title, Stream.concat(first.stream(), second.stream()).toList(), last);
    }

    Row(String optionName, String title, List<Claim> claims, Claim... more) {
        this.optionName = optionName;
        this.title = title;
        this.claims = Stream.concat(claims.stream(), Arrays.stream(more)).toList();
    }

    /** A row for a data type's command or memory; it is named after the load and has the standard bounds. */
    Row(Load load) {
        this(
                load.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                load.request().isPresent() ? load.title() + ", pipeline 16" : "memory for " + load.title(),
                load.request()
                        .map(request -> request.isWrite()
                                ? Claim.againstRedis(load, 0.4, 1.0)
                                : Claim.againstRedis(load, 0.8, 1.2))
                        .orElseGet(() -> Claim.againstRedis(load, 1.5, 1.0)));
    }

    /** The row's name for {@code --only}. */
    public String optionName() {
        return optionName;
    }

    public String title() {
        return title;
    }

    public List<Claim> claims() {
        return claims;
    }

    /** The claims that involve only the given systems. */
    public List<Claim> claims(Set<Peer> peers) {
        return claims.stream()
                .filter(claim -> claim.keys().allMatch(key -> peers.contains(key.peer())))
                .toList();
    }

    /** The figures that the row needs. */
    Stream<FigureKey> keys() {
        return claims.stream().flatMap(Claim::keys);
    }

    /** The row or group of rows with this name; empty if there is none. */
    public static List<Row> named(String optionName) {
        return GROUPS.getOrDefault(
                optionName,
                Arrays.stream(values())
                        .filter(row -> row.optionName.equals(optionName))
                        .toList());
    }

    /**
     * The systems that the rows with this name are measured on. The headline omits the unreplicated servers that sync
     * each write, because it compares three copies with three copies.
     */
    public static Set<Peer> peersOf(String optionName) {
        return named(optionName).stream()
                .flatMap(Row::keys)
                .map(FigureKey::peer)
                .filter(peer ->
                        !optionName.equals(HEADLINE) || (peer != Peer.REDIS_ALWAYS && peer != Peer.VALKEY_ALWAYS))
                .collect(Collectors.toSet());
    }

    /** All names that {@link #named} accepts. This is a class because picocli instantiates it for the help text. */
    public static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.concat(
                            Arrays.stream(values()).map(Row::optionName),
                            GROUPS.keySet().stream().sorted())
                    .iterator();
        }
    }
}
