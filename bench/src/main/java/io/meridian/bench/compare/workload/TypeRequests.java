// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

import static io.meridian.bench.compare.workload.Request.ANY;

import io.meridian.bench.compare.workload.Fixture.Elements;
import io.meridian.bench.load.Payloads;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The requests for the data type rows: redis-benchmark's built-in tests, with their keys and three-byte values, plus
 * some that it lacks.
 *
 * <p>Pops and reads always find elements, whereas redis-benchmark's own tests keep popping from an empty list.
 */
final class TypeRequests {
    private static final String VALUE = "xxx";
    private static final String ELEMENT = "element:";
    private static final int LONGEST_RANGE = 600;
    private static final int HASH_FIELDS = 100;
    private static final int USERS = 64;
    private static final String CITY = "Reykjavik";

    private static final Elements LIST = new Elements("mylist", "LLEN", "RPUSH", _ -> List.of(VALUE));
    // Separate from the keys of SADD and ZADD, which would otherwise hit millions of members when loads are
    // interleaved.
    private static final Elements SET = new Elements("poppedset", "SCARD", "SADD", i -> List.of(ELEMENT + i));
    private static final Elements SORTED_SET =
            new Elements("poppedzset", "ZCARD", "ZADD", i -> List.of(Long.toString(i), ELEMENT + i));
    private static final Elements HASH = new Elements("hundred", "HLEN", "HSET", i -> List.of("field:" + i, VALUE));
    // Members with consecutive scores from 0, for range queries from a random score.
    private static final Elements RANKED = new Elements(
            "ranked", "ZCARD", "ZADD", i -> List.of(Long.toString(i % Workload.KEYS), ELEMENT + i % Workload.KEYS));

    private TypeRequests() {}

    static Request incr() {
        return write("INCR", "counter:" + ANY);
    }

    static Request push(String verb) {
        return write(verb, LIST.key(), VALUE).withFixture(Fixture.deleting(LIST.key()));
    }

    static Request popOfList(String verb) {
        return write(verb, LIST.key()).withFixture(LIST.onePerRequest());
    }

    static Request sadd() {
        return write("SADD", "myset", ELEMENT + ANY);
    }

    /**
     * Adds members that are almost all new, so that Redis also writes to disk; it skips that for an existing member.
     */
    static Request saddNew() {
        return write("SADD", "newcomers", ELEMENT + ANY + ANY).withFixture(Fixture.deleting("newcomers"));
    }

    static Request spop() {
        return write("SPOP", SET.key()).withFixture(SET.onePerRequest());
    }

    static Request hset() {
        return write("HSET", "myhash", ELEMENT + ANY, VALUE);
    }

    static Request zadd() {
        return write("ZADD", "myzset", ANY, ELEMENT + ANY);
    }

    /** Adds a point for a random player, without a pipeline. */
    static Request leaderboard() {
        Elements players = new Elements(
                "leaderboard",
                "ZCARD",
                "ZADD",
                i -> List.of(Long.toString(i % 1_000), Payloads.key(i % Workload.KEYS)));
        return Request.write("ZINCRBY", players.key(), "1", "key:" + ANY).withFixture(players.atLeast(Workload.KEYS));
    }

    static Request zpopmin() {
        return write("ZPOPMIN", SORTED_SET.key()).withFixture(SORTED_SET.onePerRequest());
    }

    static Request mset() {
        String key = "key:" + ANY;
        return write(
                "MSET", key, VALUE, key, VALUE, key, VALUE, key, VALUE, key, VALUE, key, VALUE, key, VALUE, key, VALUE,
                key, VALUE, key, VALUE);
    }

    static Request xadd() {
        return write("XADD", "mystream", "*", "field", VALUE).withFixture(Fixture.deleting("mystream"));
    }

    static Request lrange(int length) {
        return read("LRANGE", LIST.key(), "0", Integer.toString(length - 1)).withFixture(LIST.atLeast(LONGEST_RANGE));
    }

    /** Reads 100 members from the middle of the sorted set. */
    static Request zrangeByRank() {
        return read("ZRANGE", RANKED.key(), "50000", "50099").withFixture(RANKED.atLeast(Workload.KEYS));
    }

    /** Reads 100 members, starting at a random score. */
    static Request zrangeByScore() {
        return read("ZRANGE", RANKED.key(), ANY, "+inf", "BYSCORE", "LIMIT", "0", "100")
                .withFixture(RANKED.atLeast(Workload.KEYS));
    }

    static Request hgetall() {
        return read("HGETALL", HASH.key()).withFixture(HASH.atLeast(HASH_FIELDS));
    }

    /** Reads one string from a document of about 4 KiB. */
    static Request jsonGet() {
        String user = "{\"name\":\"user %d\",\"address\":{\"city\":\"" + CITY + "\",\"zip\":12345}}";
        String document = IntStream.range(0, USERS)
                .mapToObj(i -> "\"" + i + "\":" + user.formatted(i))
                .collect(Collectors.joining(",", "{\"users\":{", "}}"));
        return read("JSON.GET", "document", "$.users.42.address.city")
                .withFixture((client, _) -> client.call("JSON.SET", "document", "$", document));
    }

    static Request getLikeJson() {
        return read("GET", "reply").withFixture((client, _) -> client.call("SET", "reply", "[\"" + CITY + "\"]"));
    }

    private static Request write(String... args) {
        return Request.write(args).pipelined();
    }

    private static Request read(String... args) {
        return Request.read(args).pipelined();
    }
}
