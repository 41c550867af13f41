// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static redis.clients.jedis.params.ZRangeParams.zrangeByScoreParams;
import static redis.clients.jedis.params.ZRangeParams.zrangeParams;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.GeoCoordinate;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.args.GeoUnit;
import redis.clients.jedis.params.GeoSearchParam;
import redis.clients.jedis.resps.GeoRadiusResponse;
import redis.clients.jedis.resps.StreamGroupInfo;
import redis.clients.jedis.resps.Tuple;

/** Runs realistic workloads on sorted sets, streams and geo indexes at production size. Each takes a few seconds. */
final class WorkloadsIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1));

    private static final int BATCH_SIZE = 1_000;

    private final Random random = new Random(7);

    @Test
    @Tag("long")
    void aLeaderboardOfAMillionPlayers() {
        Leaderboard board = new Leaderboard(1_000_000);
        try (Jedis jedis = connect()) {
            Pipeline pipeline = jedis.pipelined();
            for (int from = 0; from < board.players(); from += BATCH_SIZE) {
                Map<String, Double> batch = new HashMap<>();
                for (int player = from; player < from + BATCH_SIZE; player++) {
                    batch.put(Leaderboard.name(player), board.add(player, random.nextInt(100_000)));
                }
                var _ = pipeline.zadd("board", batch);
            }
            pipeline.sync();
            for (int round = 0; round < 100; round++) {
                List<Response<Double>> scores = new ArrayList<>();
                List<Double> expected = new ArrayList<>();
                for (int i = 0; i < BATCH_SIZE; i++) {
                    int player = random.nextInt(board.players());
                    int won = random.nextInt(2_001) - 1_000;
                    scores.add(pipeline.zincrby("board", won, Leaderboard.name(player)));
                    expected.add(board.add(player, won));
                }
                pipeline.sync();
                assertThat(scores.stream().map(Response::get).toList()).isEqualTo(expected);
            }
            board.rank();

            assertThat(jedis.zcard("board")).isEqualTo(board.players());
            assertThat(jedis.zrangeWithScores("board", zrangeParams(0, 99).rev()))
                    .isEqualTo(board.best(0, 100));
            for (int i = 0; i < 1_000; i++) {
                int player = random.nextInt(board.players());
                long rank = jedis.zrevrank("board", Leaderboard.name(player));
                assertThat(rank).isEqualTo(board.rankOf(player));
                long above = Math.max(0, rank - 5);
                assertThat(jedis.zrangeWithScores(
                                "board", zrangeParams(above, rank + 5).rev()))
                        .isEqualTo(board.best((int) above, (int) rank + 6));
            }
            for (int i = 0; i < 100; i++) {
                int min = random.nextInt(100_000);
                int max = min + random.nextInt(20);
                List<Tuple> between = board.between(min, max);
                assertThat(jedis.zcount("board", min, max)).isEqualTo(between.size());
                assertThat(jedis.zrangeWithScores("board", zrangeByScoreParams(min, max)))
                        .isEqualTo(between);
                // Players with equal scores are ordered by name.
                assertThat(jedis.zrangeWithScores("board", zrangeByScoreParams(min, min)))
                        .isEqualTo(board.between(min, min));
            }
            jedis.del("board");
        }
    }

    @Test
    void jobsOfDeadConsumersAreClaimedByOthers() throws Exception {
        int consumers = 10;
        int dying = 4;
        Jobs jobs = new Jobs(20_000);
        CyclicBarrier allHoldJobs = new CyclicBarrier(consumers);
        try (Jedis jedis = connect();
                ExecutorService threads = Executors.newFixedThreadPool(consumers)) {
            jedis.xgroupCreate(Jobs.STREAM, Jobs.GROUP, new StreamEntryID(0, 0), true);
            jobs.send(jedis, 0, jobs.count() / 2);
            List<Future<?>> tasks = new ArrayList<>();
            for (int number = 0; number < consumers; number++) {
                boolean dies = number < dying;
                Jobs.Consumer consumer = jobs.consumer("consumer:" + number, number % 2 == 0);
                tasks.add(threads.submit(() -> {
                    try (Jedis own = connect()) {
                        List<Jobs.Job> first = consumer.takeNew(own);
                        assertThat(first).isNotEmpty();
                        allHoldJobs.await(1, TimeUnit.MINUTES);
                        if (!dies) {
                            consumer.finish(own, first);
                            Await.until("all jobs are done", () -> consumer.drain(own));
                        }
                        return null;
                    }
                }));
            }
            jobs.send(jedis, jobs.count() / 2, jobs.count());
            for (Future<?> task : tasks) {
                task.get();
            }

            assertThat(IntStream.range(0, jobs.count()).filter(job -> jobs.timesDone(job) < 1))
                    .isEmpty();
            assertThat(IntStream.range(0, jobs.count()).filter(job -> jobs.timesAcknowledged(job) != 1))
                    .isEmpty();
            StreamGroupInfo group = jedis.xinfoGroups(Jobs.STREAM).getFirst();
            assertThat(group.getPending()).isZero();
            assertThat(group.getGroupInfo()).containsEntry("lag", 0L);
            assertThat(group.getConsumers()).isEqualTo(consumers);
            jedis.del(Jobs.STREAM);
        }
    }

    @Test
    @Tag("scaled")
    void geoSearchesMatchTheModel() {
        try (Jedis jedis = connect()) {
            GeoModel places = new GeoModel(addPlaces(jedis, Suite.scaled(30_000, 100_000)));

            for (int i = 0; i < Suite.scaled(10, 50); i++) {
                GeoCoordinate center = randomLocation();
                double radius = 1_000 + random.nextInt(100_000);
                List<GeoModel.Match> near = places.within(center, radius);
                GeoSearchParam around = new GeoSearchParam()
                        .fromLonLat(center)
                        .byRadius(radius, GeoUnit.M)
                        .withDist();
                assertMatches(jedis.geosearch("places", around.asc()), near);
                assertMatches(jedis.geosearch("places", around.count(10)), near.subList(0, Math.min(10, near.size())));
                assertMatches(jedis.geosearch("places", around.desc().count(near.size() + 1)), near.reversed());

                double width = 1_000 + random.nextInt(200_000);
                double height = 1_000 + random.nextInt(200_000);
                GeoSearchParam box = new GeoSearchParam()
                        .fromLonLat(center)
                        .byBox(width, height, GeoUnit.M)
                        .withDist()
                        .asc();
                assertMatches(jedis.geosearch("places", box), places.within(center, width, height));
            }

            GeoCoordinate home = places.at(0);
            List<GeoModel.Match> nearHome = places.within(home, 100_000);
            GeoSearchParam aroundHome = new GeoSearchParam()
                    .fromMember(GeoModel.name(0))
                    .byRadius(100, GeoUnit.KM)
                    .asc();
            assertThat(jedis.geosearchStoreStoreDist("distances", "places", aroundHome))
                    .isEqualTo(nearHome.size());
            assertThat(jedis.zrange("distances", 0, -1))
                    .isEqualTo(nearHome.stream().map(GeoModel.Match::name).toList());
            assertThat(jedis.geosearchStore("nearest", "places", aroundHome.count(20)))
                    .isEqualTo(20);
            assertMatches(jedis.geosearch("nearest", aroundHome.withDist()), 1_000, nearHome.subList(0, 20));
            jedis.del("places", "distances", "nearest");
        }
    }

    /** Adds locations and returns their stored coordinates, which are within a metre of the given ones. */
    private List<GeoCoordinate> addPlaces(Jedis jedis, int count) {
        List<GeoCoordinate> stored = new ArrayList<>();
        for (int from = 0; from < count; from += BATCH_SIZE) {
            String[] names = new String[BATCH_SIZE];
            List<GeoCoordinate> given = new ArrayList<>();
            Map<String, GeoCoordinate> batch = new HashMap<>();
            for (int i = 0; i < BATCH_SIZE; i++) {
                names[i] = GeoModel.name(from + i);
                given.add(randomLocation());
                batch.put(names[i], given.get(i));
            }
            Pipeline pipeline = jedis.pipelined();
            var _ = pipeline.geoadd("places", batch);
            Response<List<GeoCoordinate>> positions = pipeline.geopos("places", names);
            pipeline.sync();
            for (int i = 0; i < BATCH_SIZE; i++) {
                GeoCoordinate position = positions.get().get(i);
                assertThat(GeoModel.meters(position, given.get(i))).isLessThan(1);
                stored.add(position);
            }
        }
        return stored;
    }

    /** Returns a random location in central Europe. */
    private GeoCoordinate randomLocation() {
        return new GeoCoordinate(random.nextDouble() * 20, 40 + random.nextDouble() * 15);
    }

    private static void assertMatches(List<GeoRadiusResponse> answer, List<GeoModel.Match> near) {
        assertMatches(answer, 1, near);
    }

    /** Compares names, their order, and distances, which have four decimal places in their unit. */
    private static void assertMatches(List<GeoRadiusResponse> answer, double unitMeters, List<GeoModel.Match> near) {
        assertThat(answer.stream().map(GeoRadiusResponse::getMemberByString).toList())
                .isEqualTo(near.stream().map(GeoModel.Match::name).toList());
        for (int i = 0; i < near.size(); i++) {
            double off = answer.get(i).getDistance() * unitMeters - near.get(i).meters();
            assertThat(Math.abs(off)).isLessThan(0.0002 * unitMeters);
        }
    }

    private static Jedis connect() {
        HostAndPort node =
                new HostAndPort("127.0.0.1", CLUSTER.get().resp("us-1").getPort());
        return new Jedis(
                node,
                DefaultJedisClientConfig.builder()
                        .protocol(RedisProtocol.RESP3)
                        .user("default")
                        .password(LocalCluster.token("us"))
                        // On a busy machine a node may stall for longer than the default two seconds.
                        .socketTimeoutMillis(30_000)
                        .build());
    }
}
