// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.proto.Epoch;
import io.meridian.store.peer.LinkDelay;
import io.meridian.store.transport.PeerRegions;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader in the home region, and three learners in another region. */
final class RelayTest {
    private static final List<String> FAR = List.of("x", "y", "z");
    private static final Map<String, String> REGIONS = Map.of("a", "home", "x", "far", "y", "far", "z", "far");
    private static final int VALUE_BYTES = 20_000;

    private final TestClient client = new TestClient();
    private final Random random = new Random(1);
    private StoreCluster cluster;
    private PeerRegions.RemoteRegion far;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new StoreCluster(directory, List.of("a"), FAR);
        cluster.tuning(cluster.tuning().withElectionTimeoutMillis(1_500));
        cluster.prefer("a");
        cluster.startAll();
        // Only now, as when a region is added.
        cluster.regions(REGIONS, true);
        List<PeerRegions.RemoteRegion> others = new ArrayList<>();
        cluster.running("a").transport().regions().listen(others::add);
        far = others.getFirst();
        writeUntil("two learners are fed by the third", () -> far.relayedNodes() == 2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void entriesCrossRegionsOnceOrThreeTimesWithRelayingOff() {
        // Base64 shrinks to three quarters.
        Await.until("one copy crosses", () -> copiesSent() < 0.9);

        cluster.regions(REGIONS, false);

        writeUntil("no learner is fed by another", () -> far.relayedNodes() == 0);
        assertThat(copiesSent()).isGreaterThan(2);
    }

    @Test
    @Tag("long")
    void theOthersContinueWhenTheRelayDiesAndItGetsACompressedSnapshot() throws Exception {
        String relay = relay();

        cluster.crash(relay);

        writeUntilShownBeside(relay);
        writeUntil("another learner relays", () -> far.relayedNodes() == 1);
        long index = client.run(cluster, "SETRANGE zeros 2000000 x").index();
        // The leader retains its log until it knows that the other region has it.
        Await.until("only a snapshot has the value", () -> {
            cluster.compactLog();
            return cluster.leader().source().entry(index).isEmpty();
        });
        long sent = far.sentBytes();
        long uncompressed = far.uncompressedBytes();
        cluster.start(relay);
        cluster.awaitEqualDigests();
        Await.until("the snapshot is counted", () -> far.uncompressedBytes() - uncompressed > 2_000_000);
        assertThat(far.sentBytes() - sent).isLessThan(500_000);
        writeUntil("it is fed by the new relay", () -> far.relayedNodes() == 2);
        cluster.awaitEqualDigests();
    }

    @Test
    @Tag("long")
    void theOthersContinueWhileTheRelayIsPaused() {
        String relay = relay();

        hold((from, to) -> from.equals(relay) || to.equals(relay));

        writeUntilShownBeside(relay);
        writeUntil("another learner relays", () -> far.relayedNodes() == 1);
        writeUntilShownBeside(relay);
    }

    @Test
    @Tag("long")
    void allContinueWhileTheLearnersArePartitionedFromEachOther() {
        hold((from, to) -> FAR.contains(from) && FAR.contains(to));

        client.run(cluster, "INCR writes");

        cluster.awaitEqualDigests();
        assertThat(far.relayedNodes()).isZero();
    }

    @Test
    @Tag("long")
    void aRelayThatBecomesAVoterNeitherRelaysNorWaitsForOne() {
        String voter = relay();

        cluster.want(List.of("a", voter), Epoch.getDefaultInstance());

        // The new relay has one learner left to feed.
        writeUntil("only a learner is fed through a relay", () -> far.relayedNodes() == 1);
        Await.until("the voter passes nothing on", () -> !relay().equals(voter));
        hold((from, to) -> FAR.contains(to) && !to.equals(voter));
        writeUntil("the relay is given up", () -> far.relayedNodes() == 0);
        client.run(cluster, "INCR writes");
        long written = cluster.replica("a").status().appliedIndex();
        Await.until("the voter has all", () -> cluster.replica(voter).status().appliedIndex() >= written);
    }

    /** Delays these links for longer than the test waits; they stay open. */
    private void hold(BiPredicate<String, String> links) {
        LinkDelay delay = (from, to) -> links.test(from, to) ? TimeUnit.HOURS.toNanos(1) : 0;
        cluster.delay(delay);
    }

    private void writeUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            client.run(cluster, "INCR writes");
            return condition.getAsBoolean();
        });
    }

    /** Writes only once, so that no later write can carry it along. */
    private void writeUntilShownBeside(String absent) {
        client.run(cluster, "INCR writes");
        List<String> others = new ArrayList<>(FAR);
        others.remove(absent);
        for (String learner : others) {
            Await.until(
                    learner + " has all",
                    () -> cluster.replica(learner)
                            .digest()
                            .equals(cluster.replica("a").digest()));
        }
    }

    /** The bytes sent to the other region per byte of value written. */
    private double copiesSent() {
        long before = far.sentBytes();
        int values = 10;
        for (int i = 0; i < values; i++) {
            // Short enough to be compressed in any case.
            client.run(cluster, "SET key " + value(3_000));
        }
        cluster.awaitEqualDigests();
        return (far.sentBytes() - before) / (values * 3_000.0);
    }

    /** The learner that sends the most while a value is written. */
    private String relay() {
        Map<String, Long> before = new HashMap<>();
        FAR.forEach(node -> before.put(node, bytesSentBy(node)));
        client.run(cluster, "SET key " + value(VALUE_BYTES));
        cluster.awaitEqualDigests();
        return FAR.stream()
                .max(Comparator.comparingLong(node -> bytesSentBy(node) - before.getOrDefault(node, 0L)))
                .orElseThrow();
    }

    private long bytesSentBy(String node) {
        return cluster.running(node).transport().counters().bytesSent();
    }

    private String value(int length) {
        byte[] bytes = new byte[length / 4 * 3];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
