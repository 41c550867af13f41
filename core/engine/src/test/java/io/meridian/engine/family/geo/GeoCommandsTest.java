// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected values are the replies of Redis 8.0.2. */
final class GeoCommandsTest {
    private final RedisCli redis = new RedisCli();

    @BeforeEach
    void fill() {
        redis.run("GEOADD s 13.361389 38.115556 Palermo 15.087269 37.502669 Catania")
                .is(2);
        redis.run("GEOADD s 12.758489 38.788135 edge1 17.241510 38.788135 edge2")
                .is(2);
    }

    @Test
    void positionIsStoredAsAScore() {
        redis.run("ZSCORE s Palermo").is(new Reply.Real(3479099956230698.0));
        redis.run("GEOPOS s Palermo none")
                .isArray(
                        List.of(new Reply.Real(13.361389338970184), new Reply.Real(38.1155563954963)), Reply.NIL_ARRAY);
        redis.run("GEOHASH s Palermo Catania none").isArray("sqc8b49rny0", "sqdtr74hyu0", Reply.NIL);
    }

    @ParameterizedTest
    @CsvSource({"M, 166274.1516", "km, 166.2742", "mi, 103.3182", "ft, 545518.8700"})
    void distancesHaveFourDecimals(String unit, String distance) {
        redis.run("GEODIST s Palermo Catania " + unit).is(distance);
    }

    @Test
    void searchReturnsTheRequestedDetails() {
        redis.run("GEOSEARCH s FROMLONLAT 15 37 BYBOX 400 400 km ASC").isArray("Catania", "Palermo", "edge2", "edge1");
        redis.run("GEOSEARCH s FROMLONLAT 15 37 BYRADIUS 200 km DESC").isArray("Palermo", "Catania");
        redis.run("GEOSEARCH s FROMMEMBER Catania BYRADIUS 200 km COUNT 1").isArray("Catania");
        redis.run("GEORADIUS s 15 37 200 km WITHDIST WITHHASH WITHCOORD COUNT 1")
                .isArray(List.of(
                        "Catania",
                        "56.4413",
                        3479447370796909L,
                        List.of(new Reply.Real(15.087267458438873), new Reply.Real(37.50266842333162))));
    }

    @Test
    void aSearchIsStored() {
        redis.run("GEOSEARCHSTORE t s FROMLONLAT 15 37 BYBOX 400 400 km STOREDIST")
                .is(4);
        redis.run("ZSCORE t Catania").is(new Reply.Real(56.4412578701582));
        redis.run("ZSCORE t edge1").is(new Reply.Real(279.7404521356343));
        redis.run("GEORADIUSBYMEMBER s Catania 1 km STORE t").is(1);
        redis.run("GEOPOS t Catania").is(redis.run("GEOPOS s Catania").reply());
        redis.run("GEORADIUS s 0 0 1 km STORE t").is(0);
        redis.run("EXISTS t").is(0);
    }

    /** Redis' order: the key, then the arguments, with members checked where they are named. */
    @ParameterizedTest
    @CsvSource({
        "GEORADIUS text x 0 0 cm, WRONGTYPE Operation against a key holding the wrong kind of value",
        "GEORADIUSBYMEMBER s none x cm, ERR could not decode requested zset member",
        "GEORADIUSBYMEMBER s Palermo x cm, ERR need numeric radius",
        "GEOSEARCH s BYRADIUS 1 cm FROMMEMBER none, 'ERR unsupported unit provided. please use M, KM, FT, MI'",
        "GEOSEARCH s FROMMEMBER none BYRADIUS 1 cm, ERR could not decode requested zset member",
        "GEOSEARCHSTORE t s FROMMEMBER Palermo BYRADIUS 1 km NONSENSE, ERR syntax error",
        "GEOADD s 181 -90.5 x, 'ERR invalid longitude,latitude pair 181.000000,-90.500000'"
    })
    void errorsMatchRedisInTextAndOrder(String line, String error) {
        redis.run("SET text x");
        redis.run(line).fails(error);
        redis.run("ZCARD s").is(4);
    }

    /** Finds the same members as a full scan, and a search in a sparse area costs only its few members. */
    @Test
    @Tag("long")
    void searchFindsAllNearbyMembersAndVisitsFewOthers() {
        int members = 100_000;
        Random random = new Random(7);
        SortedSetValue set = new SortedSetValue(1);
        for (int i = 0; i < members; i++) {
            set.put(Bytes.of("m" + i), (double) anyPoint(random, 85).score());
        }
        GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 1);
        state.keyspace(0, 0, new EntryContext(1, 1, 1)).put(Bytes.of("all"), set, KeyspaceView.NEVER);
        KeyspaceView keys = state.view(0, 0, 1, 1);

        int found = 0;
        for (int i = 0; i < 60; i++) {
            // Up to 70 degrees and 1,000 km. Beyond that Redis misses some members, and so does Meridian.
            GeoPoint center = anyPoint(random, 70);
            double radius = Math.pow(10, random.nextDouble(3, 6));
            TreeSet<String> near = new TreeSet<>();
            set.visit(0, true, (member, score) -> {
                if (center.distance(GeoPoint.ofScore(score)) <= radius) {
                    near.add(member.toString());
                }
                return true;
            });

            TreeSet<String> answered = new TreeSet<>();
            search(keys, center, radius)
                    .forEach(item -> answered.add(((Reply.Bulk) item).bytes().toString()));

            assertThat(answered).as("%s m around %s", radius, center).isEqualTo(near);
            found += near.size();
        }
        assertThat(found).isGreaterThan(1_000);
        assertThat(Allocated.during(() -> search(keys, new GeoPoint(8, 50), 100)))
                .isLessThan(200_000);
    }

    /** Half of the searches are in the dense area. */
    private static GeoPoint anyPoint(Random random, double latitudeMax) {
        return random.nextBoolean()
                ? new GeoPoint(random.nextDouble(-170, 170), random.nextDouble(-latitudeMax, latitudeMax))
                : new GeoPoint(random.nextGaussian(8, 2), random.nextGaussian(50, 2));
    }

    private static List<Reply> search(KeyspaceView keys, GeoPoint center, double radius) {
        Args line = Args.of(
                "GEOSEARCH",
                "all",
                "FROMLONLAT",
                Double.toString(center.longitude()),
                Double.toString(center.latitude()),
                "BYRADIUS",
                Double.toString(radius),
                "m");
        return ((Reply.Array) GeoSearch.search(line).on(keys)).items();
    }
}
