// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FieldExpiryCommandsTest {
    private final RedisCli redis = new RedisCli();

    @Test
    void fieldExpiresAtItsTimeAndNotBefore() {
        redis.run("HSET h a 1 b 2 c 3").is(3);
        redis.run("HPEXPIRE h 10 FIELDS 2 a none").isArray(1, -2);

        redis.pass(9);
        redis.run("HGET h a").is("1");
        redis.run("HPTTL h FIELDS 3 a b none").isArray(1, -1, -2);
        redis.pass(1);
        redis.run("HGET h a").isNil();
        redis.run("HMGET h a b").isArray(Optional.empty(), "2");
        redis.run("HEXISTS h a").is(0);
        redis.run("HSTRLEN h a").is(0);
        redis.run("HLEN h").is(2);
        redis.run("HKEYS h").isArray("b", "c");
        redis.run("HVALS h").isArray("2", "3");
        redis.run("HGETALL h").isPairs("b", "2", "c", "3");
        redis.run("HSCAN h 0").isArray("0", List.of("b", "2", "c", "3"));
        redis.run("HRANDFIELD h 5").isArray("b", "c");
        redis.run("HPTTL h FIELDS 1 a").isArray(-2);
        redis.run("HPERSIST h FIELDS 1 a").isArray(-2);
        redis.run("HEXPIRE h 5 FIELDS 1 a").isArray(-2);
        redis.run("HGETEX h EX 5 FIELDS 1 a").isArray(Optional.empty());
        redis.run("HGETDEL h FIELDS 1 a").isArray(Optional.empty());
        redis.run("HDEL h a").is(0);
    }

    @Test
    void expiredFieldCountsAsNewWhenSetAgain() {
        redis.run("HSETEX h PX 10 FIELDS 5 a 1 b 1 c 1 d 1 e 1").is(1);
        redis.run("HSET h stays 1").is(1);
        redis.pass(10);

        redis.run("HSET h a 2").is(1);
        redis.run("HSETNX h b 2").is(1);
        redis.run("HINCRBY h c 5").is(5);
        redis.run("HINCRBYFLOAT h d 1.5").is("1.5");
        redis.run("HSETEX h FNX KEEPTTL FIELDS 1 e 2").is(1);
        redis.run("HPTTL h FIELDS 5 a b c d e").isArray(-1, -1, -1, -1, -1);
        redis.removeExpired();
        redis.run("HLEN h").is(6);
    }

    @Test
    void hashIsDeletedWithItsLastField() {
        redis.run("HSET h a 1 b 2").is(2);
        redis.run("HPEXPIRE h 10 FIELDS 1 a").isArray(1);
        redis.run("HPEXPIRE h 20 FIELDS 1 b").isArray(1);
        redis.pass(19);
        redis.run("EXISTS h").is(1);
        redis.pass(1);
        redis.run("EXISTS h").is(0);
        redis.run("TYPE h").is(new Reply.Status("none"));
        redis.run("RPUSH h a").is(1);
        redis.removeExpired();
        redis.run("LLEN h").is(1);

        redis.run("HSETEX other PX 10 FIELDS 1 a 1").is(1);
        redis.run("HSET other b 1").is(1);
        redis.pass(10);
        redis.run("HDEL other b").is(1);
        redis.run("EXISTS other").is(0);
        redis.run("DBSIZE").is(2);
        redis.removeExpired();
        redis.run("DBSIZE").is(1);
    }

    @Test
    void eachWriteKeepsOrClearsTheFieldTtl() {
        redis.run("HSETEX h EX 10 FIELDS 4 a 1 b 1 c 1 d 1").is(1);
        redis.run("HSET h a 2").is(0);
        redis.run("HINCRBY h b 1").is(2);
        redis.run("HSETEX h KEEPTTL FIELDS 1 c 2").is(1);
        redis.run("HSETEX h FIELDS 1 d 2").is(1);
        redis.run("HTTL h FIELDS 4 a b c d").isArray(-1, 10, 10, -1);
    }

    @Test
    void fieldExpiryFollowsTheHashToAnotherKey() {
        redis.run("HSETEX h EX 10 FIELDS 1 a 1").is(1);
        redis.run("HSET h b 1").is(1);
        redis.run("COPY h copy").is(1);
        redis.run("RENAME h named").is(Reply.OK);
        redis.run("MOVE named 1").is(1);
        redis.pass(10_000);
        redis.run("HKEYS copy").isArray("b");
        redis.run("SELECT 1");
        redis.run("HKEYS named").isArray("b");
        redis.removeExpired();
        redis.run("HLEN named").is(1);
        redis.run("SELECT 0");
        redis.run("HLEN copy").is(1);
    }

    /** Redis reveals which hashes have had field expiry. */
    @Test
    void listpackWithFieldExpiryReportsListpackex() {
        redis.run("HSET h a 1").is(1);
        redis.run("HPERSIST h FIELDS 1 a").isArray(-1);
        redis.run("OBJECT ENCODING h").is("listpack");
        redis.run("HEXPIRE h 10 FIELDS 1 none").isArray(-2);
        redis.run("OBJECT ENCODING h").is("listpackex");
        redis.run("HEXPIRE h 10 FIELDS 1 a").isArray(1);
        redis.run("HPERSIST h FIELDS 1 a").isArray(1);
        redis.run("OBJECT ENCODING h").is("listpackex");
        redis.run("HSET h long " + "x".repeat(65)).is(1);
        redis.run("OBJECT ENCODING h").is("hashtable");
    }

    /** Redis' order. The extra fields turn the packed array into a table. */
    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void expiringFieldsComeFirstInAListpack(int others) {
        redis.run("HSET h a 1 b 2 c 3 d 4").is(4);
        redis.run("HPEXPIRE h 50 FIELDS 1 c").isArray(1);
        redis.run("HPEXPIRE h 40 FIELDS 2 d a").isArray(1, 1);
        for (int i = 0; i < others; i++) {
            redis.run("HSET h other" + i + " 1").is(1);
        }
        redis.run("HPERSIST h FIELDS 1 d").isArray(1);
        redis.run("HPEXPIRE h 60 FIELDS 1 b").isArray(1);
        redis.run("HPEXPIRE h 70 FIELDS 1 a").isArray(1);

        List<String> fields = texts(redis.run("HKEYS h").items());

        assertThat(fields).startsWith("c", "b", "a").endsWith("d").hasSize(4 + others);
        for (String field : fields) {
            redis.run("HEXISTS h " + field).is(1);
        }
        redis.run("OBJECT ENCODING h").is("listpackex");
    }

    /** A field's TTL is rounded up to seconds, whereas a key's is rounded to the nearest. */
    @ParameterizedTest
    @CsvSource({"1, 1", "499, 1", "1000, 1", "1001, 2"})
    void fieldTtlIsRoundedUp(long millis, long seconds) {
        redis.run("HSETEX h PX " + millis + " FIELDS 1 a 1").is(1);
        redis.run("HTTL h FIELDS 1 a").isArray(seconds);
        redis.run("HEXPIRETIME h FIELDS 1 a").isArray(2_000_000_000L + seconds);
        redis.run("HPEXPIRETIME h FIELDS 1 a").isArray(2_000_000_000_000L + millis);
    }

    /** Compares all reads with a plain map while time passes and expired fields are occasionally removed in batches. */
    @ParameterizedTest
    @ValueSource(ints = {6, 60, 700})
    @Tag("long")
    void readsShowOnlyUnexpiredFields(int names) {
        Random random = new Random(names);
        Map<String, Long> model = new LinkedHashMap<>();
        for (int i = 0; i < 3_000; i++) {
            String name = "f" + random.nextInt(names);
            switch (random.nextInt(8)) {
                case 0 -> {
                    redis.pass(random.nextInt(20));
                    model.values().removeIf(expiry -> expiry <= redis.nowMillis());
                }
                case 1 -> redis.run("HDEL h " + name).is(model.remove(name) == null ? 0 : 1);
                case 2 -> redis.run("HSET h " + name + " v").is(model.put(name, Long.MAX_VALUE) == null ? 1 : 0);
                case 3 -> {
                    if (random.nextInt(10) == 0) {
                        redis.removeExpired();
                    }
                }
                default -> {
                    long expiry = redis.nowMillis() + 1 + random.nextInt(400);
                    redis.run("HSETEX h PXAT " + expiry + " FIELDS 1 " + name + " v")
                            .is(1);
                    model.put(name, expiry);
                }
            }
            redis.run("HLEN h").is(model.size());
            redis.run("HEXISTS h " + name).is(model.containsKey(name) ? 1 : 0);
            redis.run("EXISTS h").is(model.isEmpty() ? 0 : 1);
            if (i % 10 == 0) {
                assertThat(texts(redis.run("HKEYS h").items())).containsExactlyInAnyOrderElementsOf(model.keySet());
                assertThat(texts(redis.run("HRANDFIELD h 1000").items()))
                        .containsExactlyInAnyOrderElementsOf(model.keySet());
                assertThat(model.keySet())
                        .containsAll(texts(redis.run("HRANDFIELD h -20").items()));
                assertThat(scanned()).isEqualTo(model.keySet());
            }
        }
    }

    private Set<String> scanned() {
        Set<String> seen = new HashSet<>();
        String cursor = "0";
        do {
            List<Reply> reply =
                    redis.run("HSCAN h " + cursor + " COUNT 50 NOVALUES").items();
            cursor = ((Reply.Bulk) reply.getFirst()).bytes().toString();
            seen.addAll(texts(((Reply.Array) reply.getLast()).items()));
        } while (!cursor.equals("0"));
        return seen;
    }

    private static List<String> texts(List<Reply> items) {
        List<String> texts = new ArrayList<>();
        items.forEach(item -> texts.add(((Reply.Bulk) item).bytes().toString()));
        return texts;
    }

    @Test
    void fewRandomPicksVisitFewExpiredFields() {
        fill("ends:", "PX 1", 40_000);
        fill("later:", "PX 1000", 10_000);
        fill("stays:", "KEEPTTL", 10_000);
        redis.pass(1);
        redis.run("HLEN h").is(20_000);

        long bytes = Allocated.during(() -> redis.run("HRANDFIELD h"));

        assertThat(bytes).isLessThan(500_000);
        assertThat(texts(redis.run("HRANDFIELD h 4000").items()))
                .doesNotHaveDuplicates()
                .noneMatch(name -> name.startsWith("ends:"))
                .anyMatch(name -> name.startsWith("later:"))
                .anyMatch(name -> name.startsWith("stays:"));
    }

    @Test
    void randomPicksReachEveryUnexpiredField() {
        fill("ends:", "PX 1", 1_000);
        fill("stays:", "KEEPTTL", 300);
        fill("ends:", "PX 1", 1_200);
        redis.pass(1);
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            seen.addAll(texts(redis.run("HRANDFIELD h -70").items()));
        }
        assertThat(seen).hasSize(300).allMatch(name -> name.startsWith("stays:"));
    }

    private void fill(String prefix, String expiry, int fields) {
        List<Bytes> line = new ArrayList<>(CommandLine.split("HSETEX h " + expiry + " FIELDS " + fields));
        for (int i = 0; i < fields; i++) {
            line.add(Bytes.of(prefix + i));
            line.add(Bytes.of("v"));
        }
        redis.runArgs(line).is(1);
    }

    /** A short command does not remove the many expired fields of a hash; expiry log entries do that. */
    @Test
    void commandsDoNotPurgeUnrelatedExpiredFields() {
        List<Bytes> line = new ArrayList<>(List.of(Bytes.of("HSETEX"), Bytes.of("h"), Bytes.of("PX"), Bytes.of("1")));
        line.addAll(List.of(Bytes.of("FIELDS"), Bytes.of("100000")));
        for (int i = 0; i < 100_000; i++) {
            line.add(Bytes.of("field:" + i));
            line.add(Bytes.of("v"));
        }
        redis.runArgs(line).is(1);
        redis.run("HSET h stays v").is(1);
        redis.pass(1);
        redis.run("HSET h field:7 v").is(1);
        long before = redis.run("MEMORY USAGE h").number();
        redis.run("HLEN h").is(2);
        assertThat(before).isGreaterThan(10_000_000);
        redis.removeExpired();
        redis.run("HKEYS h").isAnyOrder("stays", "field:7");
        assertThat(redis.run("MEMORY USAGE h").number()).isLessThan(10_000);
    }
}
