// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.redisson.Redisson;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/**
 * Tests Redisson's objects, which use scripts, pub/sub and blocking commands, from the home region and a remote one.
 */
final class RedissonIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, "").withRoundTripMillis(10));

    private RedissonClient home;
    private RedissonClient remote;

    private static RedissonClient connect(String node) {
        Config config = new Config();
        config.setCodec(StringCodec.INSTANCE);
        config.setUsername("default").setPassword(LocalCluster.token("us"));
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + CLUSTER.get().resp(node).getPort())
                .setTimeout(30_000);
        return Redisson.create(config);
    }

    @BeforeEach
    void connect() {
        home = connect("us-1");
        remote = connect("eu-1");
    }

    @AfterEach
    void close() {
        home.shutdown(0, 10, TimeUnit.SECONDS);
        remote.shutdown(0, 10, TimeUnit.SECONDS);
    }

    @Test
    @Tag("scaled")
    void lockIsExclusiveAndFencingTokensIncrease() throws Exception {
        int rounds = Suite.scaled(5, 25);
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger maxInside = new AtomicInteger();
        List<Long> tokens = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> tasks = new ArrayList<>();
            for (RedissonClient client : List.of(home, remote, home, remote)) {
                tasks.add(threads.submit(() -> {
                    RFencedLock lock = client.getFencedLock("lock");
                    for (int i = 0; i < rounds; i++) {
                        long token = lock.lockAndGetToken();
                        maxInside.accumulateAndGet(inside.incrementAndGet(), Math::max);
                        tokens.add(token);
                        inside.decrementAndGet();
                        lock.unlock();
                    }
                    return null;
                }));
            }
            for (Future<?> task : tasks) {
                task.get(1, TimeUnit.MINUTES);
            }
        }

        assertThat(maxInside).hasValue(1);
        assertThat(tokens).hasSize(4 * rounds).isSorted().doesNotHaveDuplicates();
    }

    @Test
    @Tag("long")
    void abandonedLockExpires() throws Exception {
        RLock held = home.getLock("left");
        assertThat(held.tryLock(0, 1, TimeUnit.HOURS)).isTrue();
        assertThat(remote.getLock("left").tryLock(0, TimeUnit.SECONDS)).isFalse();

        // Reacquiring the lock replaces its lease time.
        assertThat(held.tryLock(0, 1, TimeUnit.SECONDS)).isTrue();
        assertThat(remote.getLock("left").tryLock(30, TimeUnit.SECONDS)).isTrue();
        assertThat(held.isHeldByCurrentThread()).isFalse();
    }

    @Test
    @Tag("long")
    void semaphoreCountsPermitsAndBlocks() throws Exception {
        RSemaphore semaphore = home.getSemaphore("permits");
        assertThat(semaphore.trySetPermits(2)).isTrue();
        assertThat(semaphore.tryAcquire(2)).isTrue();
        assertThat(remote.getSemaphore("permits").tryAcquire()).isFalse();
        CountDownLatch acquired = new CountDownLatch(1);
        Thread.startVirtualThread(() -> {
            try {
                remote.getSemaphore("permits").acquire();
                acquired.countDown();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });

        semaphore.release();

        assertThat(acquired.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Tag("long")
    void queuesAndMessagesReachTheOtherRegion() throws Exception {
        RBlockingQueue<String> queue = remote.getBlockingQueue("jobs");
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        remote.getTopic("news").addListener(String.class, (_, message) -> received.add(message));
        Thread.startVirtualThread(() -> home.getQueue("jobs").add("first"));

        assertThat(queue.poll(30, TimeUnit.SECONDS)).isEqualTo("first");
        home.getTopic("news").publish("hello");
        assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("hello");
    }

    @Test
    @Tag("long")
    void mapEntriesExpire() {
        RMapCache<String, String> map = home.getMapCache("map");
        map.fastPut("short", "v", 1, TimeUnit.HOURS);
        map.fastPut("long", "v");
        assertThat(map.readAllKeySet()).containsExactlyInAnyOrder("short", "long");

        map.fastPut("short", "v", 300, TimeUnit.MILLISECONDS);
        Await.until("the short-lived entry has expired", () -> map.get("short") == null);
        assertThat(map.get("long")).isEqualTo("v");
        assertThat(home.getBucket("b").setIfAbsent("v", Duration.ofMinutes(1))).isTrue();
    }
}
