// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.edge.cache.ReadResult.Served;
import io.meridian.edge.cache.ReadResult.Source;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.edge.link.Credential;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks every reply against the log, while reads, writes, messages, lost connections and time interleave at random.
 * Takes {@code -Dseed} and {@code -Druns}.
 */
class LevelModelTest {
    private static final int STEPS = 6_000;
    private static final List<String> KEYS = List.of("a", "b", "c");
    private static final List<Credential> CREDENTIALS = List.of(Credential.ofToken("1-a"), Credential.ofToken("1-b"));
    private static final List<Consistency> LEVELS =
            List.of(Consistency.EVENTUAL, Consistency.SESSION, Consistency.bounded(60), Consistency.bounded(600));

    @Test
    void noReadBreaksItsLevel() {
        long firstSeed = Long.getLong("seed", new Random().nextLong());
        Set<Source> sources = EnumSet.noneOf(Source.class);
        for (int i = 0; i < Integer.getInteger("runs", 4); i++) {
            System.out.println("LevelModelTest -Dseed=" + (firstSeed + i));
            sources.addAll(new Run(new Random(firstSeed + i)).run());
        }
        assertThat(sources).containsExactlyInAnyOrder(Source.values());
    }

    /** @param poolIndex the last write of the key through the edge, before the read began */
    private record Read(
            ReadRequest request,
            int sessionIndex,
            int poolIndex,
            long atMillis,
            CompletableFuture<ReadResult> result) {}

    private static final class Run {
        private final Random random;
        private final Simulation world = new Simulation();
        private final List<Read> reads = new ArrayList<>();
        private final Map<String, Integer> writtenThroughEdge = new HashMap<>();

        Run(Random random) {
            this.random = random;
        }

        List<Source> run() {
            CREDENTIALS.forEach(credential -> read(credential, KEYS.getFirst()));
            world.settle();
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            // An outage of a warm cache, so that every run has stale reads.
            world.origins.forEach(origin -> origin.isReachable = true);
            world.run(20_000);
            read(CREDENTIALS.getFirst(), "unchanged");
            world.run(1_000);
            world.origins.forEach(world::kill);
            for (int i = 0; i < 50; i++) {
                read(CREDENTIALS.getFirst(), "unchanged");
            }
            world.run(Simulation.MAX_STALE_MILLIS + 2_000);

            assertThat(world.counters.value(EdgeGauge.LINKS)).isZero();
            assertThat(world.counters.value(EdgeGauge.CACHE_BYTES)).isZero();
            List<Source> sources = new ArrayList<>();
            for (Read read : reads) {
                assertThat(read.result()).isCompleted();
                if (read.result().join() instanceof Served served) {
                    check(read, served);
                    sources.add(served.source());
                }
            }
            return sources;
        }

        private void step() {
            int choice = random.nextInt(1_000);
            if (choice < 220) {
                read(pick(CREDENTIALS), pick(KEYS));
            } else if (choice < 250) {
                write();
            } else if (choice < 300) {
                SimulatedOrigin origin = pick(world.origins);
                origin.applyUpTo(origin.applied() + random.nextInt(4));
            } else if (choice < 400) {
                world.advance(random.nextInt(random.nextInt(60) == 0 ? 2_000 : 30));
            } else if (choice < 402) {
                world.kill(pick(world.origins));
            } else if (choice < 410) {
                pick(world.origins).isReachable = random.nextInt(5) > 0;
            } else if (choice < 500 || world.reachableConnections().isEmpty()) {
                world.runEdge();
            } else {
                stepConnection(pick(world.reachableConnections()));
            }
        }

        private void stepConnection(SimulatedOrigin.Connection connection) {
            int choice = random.nextInt(500);
            if (choice == 0) {
                connection.disconnect();
            } else if (choice == 1) {
                connection.invalidateAll();
            } else if (choice < 70) {
                connection.pushProgress();
            } else if (choice < 250) {
                var _ = connection.receive();
            } else {
                var _ = connection.deliver();
            }
        }

        private void write() {
            String key = pick(KEYS);
            long now = world.nowMillis();
            int index = world.log.append(key, now, random.nextInt(5) == 0 ? now + random.nextInt(300) : WriteLog.NEVER);
            Credential writer = pick(CREDENTIALS);
            if (random.nextInt(3) == 0 && world.cache.knows(writer, InetAddress.getLoopbackAddress(), List.of())) {
                // An origin replies to a write once it has applied it.
                world.origins.forEach(origin -> origin.applyUpTo(index));
                world.cache.wroteToUnknownDatabase(writer, WrittenKeys.of(Args.of("SET", key, "value")));
                writtenThroughEdge.put(key, index);
            }
        }

        private void read(Credential credential, String key) {
            // The session may have been at any other node.
            int sessionIndex = Math.max(0, world.log.lastIndex() - random.nextInt(6));
            ReadRequest request = new ReadRequest(
                    credential,
                    0,
                    Args.of("GET", key),
                    pick(LEVELS),
                    true,
                    WriteLog.position(sessionIndex),
                    pick(List.of(0L, 1_500L, 30_000L)),
                    InetAddress.getLoopbackAddress(),
                    List.of());
            int poolIndex = writtenThroughEdge.getOrDefault(key, 0);
            reads.add(new Read(request, sessionIndex, poolIndex, world.nowMillis(), world.cache.read(request)));
        }

        private void check(Read read, Served served) {
            ReadRequest request = read.request();
            int value = Integer.parseInt(((Reply.Bulk) served.reply()).bytes().toString());
            Optional<WriteLog.Write> overwrite = world.log.nextOf(request.line().textAt(1), value);
            Position seen = WriteLog.position(Math.max(value, read.sessionIndex()));

            assertThat(served.level()).isEqualTo(request.level());
            assertThat(served.position().covers(seen)).as("token of %s", read).isTrue();
            assertThat(value).as("the pool's write in %s", read).isGreaterThanOrEqualTo(read.poolIndex());
            assertThat(read.atMillis())
                    .as("expiry in %s", read)
                    .isLessThan(world.log.get(value).expiresAtMillis());
            assertThat(served.level().allows(served.stalenessMillis())).isTrue();
            if (served.source() == Source.STALE) {
                assertThat(served.stalenessMillis()).isLessThanOrEqualTo(request.maxAgeMillis());
            }
            if (overwrite.isPresent()) {
                assertThat(read.atMillis() - overwrite.get().atMillis())
                        .as("staleness of %s", read)
                        .isLessThanOrEqualTo(served.stalenessMillis());
                if (!served.level().isEventual()) {
                    assertThat(overwrite.get().index())
                            .as("session of %s", read)
                            .isGreaterThan(read.sessionIndex());
                }
            }
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
