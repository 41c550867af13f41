// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.edge.cache.ReadResult.Served;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.edge.link.Credential;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import io.meridian.router.edge.protocol.Progress;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The cache's rules and bounds, in a {@link Simulation}. */
class EdgeCacheTest {
    private static final String TOKEN = "1-owner";
    private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.1");

    private final Simulation world = new Simulation();
    private final SimulatedOrigin origin = world.first;

    private static ReadRequest request(String token, String key, Consistency level, Position session, long maxAge) {
        return new ReadRequest(
                Credential.ofToken(token), 0, Args.of("GET", key), level, false, session, maxAge, CLIENT, List.of());
    }

    private static ReadRequest request(String token, String key) {
        return request(token, key, Consistency.EVENTUAL, Position.NONE, ReadRequest.DEFAULT_MAX_AGE_MILLIS);
    }

    private static ReadRequest request(Consistency level, Position session) {
        return request(TOKEN, "k", level, session, ReadRequest.DEFAULT_MAX_AGE_MILLIS);
    }

    private static String describe(CompletableFuture<ReadResult> result) {
        return switch (result.getNow(null)) {
            case null -> "waiting";
            case Served served ->
                served.source().text() + " "
                        + ((Reply.Bulk) served.reply()).bytes().toString().strip();
            case ReadResult.Bypass _ -> "bypass";
            case ReadResult.Unavailable unavailable -> unavailable.error().code();
        };
    }

    private String read(ReadRequest request) {
        CompletableFuture<ReadResult> result = world.cache.read(request);
        if (!result.isDone()) {
            world.settle();
        }
        return deliver(request, result);
    }

    /** Counts a reply as usage, as a frontend does. */
    private static String deliver(ReadRequest request, CompletableFuture<ReadResult> result) {
        HitBatch usage = new HitBatch();
        if (result.getNow(null) instanceof Served served) {
            usage.add(request.line(), served, 1);
        }
        return usage.tryCount() ? describe(result) : "bypass";
    }

    private String get(String token, String key) {
        return read(request(token, key));
    }

    private int write(String key) {
        return world.log.append(key, world.nowMillis(), WriteLog.NEVER);
    }

    private SimulatedOrigin.Connection link() {
        return origin.connections().getFirst();
    }

    @Test
    void aHitIsCompleteOnReturnUntilAWriteInvalidatesIt() {
        assertThat(get(TOKEN, "k")).isEqualTo("miss 0");
        assertThat(describe(world.cache.read(request(TOKEN, "k")))).isEqualTo("hit 0");
        assertThat(get("1-other", "k")).isEqualTo("miss 0");

        write("k");
        world.settle();
        assertThat(world.counters.value(EdgeGauge.CACHE_ENTRIES)).isZero();
        assertThat(get(TOKEN, "k")).isEqualTo("miss 1");
    }

    @Test
    void equalMissesShareOneRequestAndEachCountsAsUsage() {
        List<CompletableFuture<ReadResult>> results = IntStream.range(0, 10)
                .mapToObj(_ -> world.cache.read(request(TOKEN, "k")))
                .toList();
        world.settle();
        assertThat(results).map(result -> deliver(request(TOKEN, "k"), result)).containsOnly("miss 0");
        world.run(1_500);

        assertThat(origin.reads).isEqualTo(1);
        assertThat(origin.reportedHits).isEqualTo(9);
        assertThat(world.counters.total(EdgeEvent.SHARED_MISS)).isEqualTo(9);
    }

    @Test
    void aSharedFillDoesNotServeASessionThatIsAheadOfIt() {
        get(TOKEN, "other");
        CompletableFuture<ReadResult> early = world.cache.read(request(TOKEN, "k"));
        world.runEdge();
        link().receive();
        CompletableFuture<ReadResult> late =
                world.cache.read(request(Consistency.SESSION, WriteLog.position(write("k"))));
        world.runEdge();
        world.run(500);

        assertThat(describe(early)).isEqualTo("miss 0");
        assertThat(describe(late)).isEqualTo("miss 1");
    }

    @Test
    void aFillThatAWriteOvertakesIsNeitherSharedNorStored() {
        get(TOKEN, "other");
        get("1-writer", "other");
        CompletableFuture<ReadResult> early = world.cache.read(request(TOKEN, "k"));
        world.runEdge();
        link().receive();
        origin.applyUpTo(write("k"));
        world.cache.wroteToUnknownDatabase(Credential.ofToken("1-writer"), WrittenKeys.of(Args.of("SET", "k", "v")));
        CompletableFuture<ReadResult> late = world.cache.read(request(TOKEN, "k"));
        world.runEdge();
        link().deliver();

        assertThat(describe(early)).isEqualTo("miss 0");
        assertThat(world.cache.isCached(request(TOKEN, "k"))).isFalse();
        world.settle();
        assertThat(describe(late)).isEqualTo("miss 1");
    }

    @Test
    void aWriteInvalidatesOnlyTheKeysThatItChangesInItsDatabase() {
        List.of("from", "to").forEach(key -> get(TOKEN, key));
        get("2-stranger", "to");
        world.cache.wroteToUnknownDatabase(Credential.ofToken(TOKEN), WrittenKeys.of(Args.of("COPY", "from", "to")));
        assertThat(get(TOKEN, "from")).isEqualTo("hit 0");
        assertThat(get(TOKEN, "to")).isEqualTo("miss 0");

        world.cache.wrote(1, WrittenKeys.of(Args.of("flushall")));
        assertThat(get(TOKEN, "from")).isEqualTo("miss 0");
        assertThat(get("2-stranger", "to")).isEqualTo("hit 0");
    }

    @Test
    void aSessionThatIsAheadWaitsForProgressInsteadOfReadingAgain() {
        get(TOKEN, "k");
        assertThat(read(request(Consistency.SESSION, WriteLog.position(write("other")))))
                .isEqualTo("hit 0");
        assertThat(origin.reads).isEqualTo(1);
    }

    @Test
    void readsThatTheOriginsReplicaCannotServeBypassAtOnce() {
        write("k");
        get(TOKEN, "k");
        assertThat(read(request(Consistency.LINEARIZABLE, Position.NONE))).isEqualTo("bypass");
        assertThat(read(request(Consistency.SESSION, WriteLog.position("eu/0", 1, 1))))
                .isEqualTo("bypass");
        assertThat(read(request(Consistency.SESSION, WriteLog.position("us/0", 2, 1))))
                .isEqualTo("bypass");
        origin.isCutOff = true;
        world.run(500);
        assertThat(read(request(Consistency.bounded(300), Position.NONE))).isEqualTo("bypass");
        assertThat(origin.reads).isEqualTo(1);
    }

    @Test
    void aTtlCountsFromWhenTheFillWasSent() {
        world.log.append("k", 0, 1_000);
        get(TOKEN, "other");
        CompletableFuture<ReadResult> slow = world.cache.read(request(TOKEN, "k"));
        world.runEdge();
        link().receive();
        world.advance(600);
        world.run(399);
        assertThat(describe(slow)).isEqualTo("miss 1");
        assertThat(get(TOKEN, "k")).isEqualTo("hit 1");
        world.advance(1);
        assertThat(world.cache.isCached(request(TOKEN, "k"))).isFalse();
    }

    @Test
    void aClientOutsideTheAllowListGetsNoHit() {
        get(TOKEN, "k");
        InetAddress stranger = InetAddress.ofLiteral("192.0.2.1");
        Credential credential = Credential.ofToken(TOKEN);
        Args line = Args.of("GET", "k");
        assertThat(read(new ReadRequest(credential, 0, line, null, false, Position.NONE, 0, stranger, List.of())))
                .isEqualTo("bypass");
        assertThat(world.cache.knows(credential, stranger, List.of())).isFalse();
        assertThat(world.cache.knows(credential, CLIENT, List.of())).isTrue();
    }

    @Test
    void duringAnOutageEntriesAreStaleWithinMaxAgeAndMaxStale() {
        get(TOKEN, "k");
        world.run(60_000);
        world.origins.forEach(world::kill);
        world.run(29_000);
        assertThat(get(TOKEN, "k")).isEqualTo("stale 0");
        assertThat(get(TOKEN, "other")).isEqualTo("CLUSTERDOWN");
        assertThat(get("1-other", "k")).isEqualTo("CLUSTERDOWN");
        assertThat(read(request(Consistency.SESSION, WriteLog.position(write("k")))))
                .isEqualTo("CLUSTERDOWN");
        assertThat(read(request(Consistency.bounded(10_000), Position.NONE))).isEqualTo("CLUSTERDOWN");

        world.run(2_000);
        assertThat(get(TOKEN, "k")).isEqualTo("CLUSTERDOWN");
        ReadRequest patient = request(TOKEN, "k", Consistency.EVENTUAL, Position.NONE, Long.MAX_VALUE);
        world.run(Simulation.MAX_STALE_MILLIS - 32_000);
        assertThat(read(patient)).isEqualTo("stale 0");
        world.run(1_000);
        assertThat(read(patient)).isEqualTo("CLUSTERDOWN");
    }

    @Test
    void aNewLinkDropsTheEntriesAndReportsTheStaleHits() {
        get(TOKEN, "k");
        world.origins.forEach(world::kill);
        write("k");
        assertThat(get(TOKEN, "k")).isEqualTo("stale 0");

        world.second.isReachable = true;
        world.run(1_500);
        assertThat(get(TOKEN, "k")).isEqualTo("miss 1");
        world.run(1_500);
        assertThat(world.second.reportedHits).isEqualTo(1);
    }

    @Test
    void aResetOrARefusedLoginEndsAllHits() {
        get(TOKEN, "k");
        get("1-other", "k");
        origin.revoked.addAll(List.of(TOKEN, "1-other"));
        world.run(1_500);
        link().push(Progress.RESET);
        origin.connections().getLast().disconnect();
        world.exchange();
        world.origins.forEach(world::kill);

        assertThat(get(TOKEN, "k")).isEqualTo("CLUSTERDOWN");
        assertThat(get("1-other", "k")).isEqualTo("CLUSTERDOWN");
    }

    @Test
    void aCredentialThatAReachableOriginDoesNotRenewStopsWithinTenSeconds() {
        get(TOKEN, "k");
        for (int i = 0; i < 10; i++) {
            world.advance(1_000);
        }
        assertThat(world.cache.isCached(request(TOKEN, "k"))).isFalse();
        assertThat(world.cache.knows(Credential.ofToken(TOKEN), CLIENT, List.of()))
                .isFalse();
    }

    @Test
    void aLinkMovesFromAStaleOriginToACurrentOneAndBack() {
        get(TOKEN, "k");
        origin.isCutOff = true;
        write("k");
        world.run(7_000);
        assertThat(get(TOKEN, "k")).isEqualTo("miss 1");
        world.run(12_000);
        assertThat(get(TOKEN, "k")).isEqualTo("hit 1");

        origin.isCutOff = false;
        world.run(7_000);
        assertThat(origin.connections()).hasSize(1);
        assertThat(world.second.connections()).isEmpty();
    }

    @Test
    void aLinkKeepsItsEntriesIfAllOriginsAreStale() {
        get(TOKEN, "k");
        world.origins.forEach(each -> each.isCutOff = true);
        world.run(20_000);
        assertThat(get(TOKEN, "k")).isEqualTo("stale 0");
        assertThat(world.second.logins).isPositive();
    }

    /** Caches a key, and loses the link to the first origin together with the second one's leader. */
    private void loseTheHomeRegion() {
        get(TOKEN, "k");
        world.run(1_500);
        world.origins.forEach(each -> each.isCutOff = true);
        world.advance(10);
        world.kill(origin);
    }

    @Test
    void entriesOutliveTheHomeRegionUntilAnotherOriginIsCurrent() {
        loseTheHomeRegion();
        world.run(25_000);
        assertThat(get(TOKEN, "k")).isEqualTo("stale 0");
        assertThat(get(TOKEN, "other")).isEqualTo("bypass");
        assertThat(world.second.logins).isOne();

        write("k");
        world.second.isCutOff = false;
        world.run(250);
        assertThat(get(TOKEN, "k")).isEqualTo("miss 1");
    }

    @Test
    void aStaleOriginThatKnowsOfOtherRightsEndsTheKeptEntries() {
        world.second.rightsHash = 7;
        loseTheHomeRegion();
        world.run(1_000);
        assertThat(world.cache.isCached(request(TOKEN, "k"))).isFalse();
    }

    @Test
    void entriesStayWhileNoOriginCanCheckTheCredentialAndGoOnceOneRefusesIt() {
        world.origins.forEach(each -> each.isCutOff = true);
        get(TOKEN, "k");
        world.origins.forEach(each -> each.lacksUsers = true);
        link().disconnect();
        world.run(20_000);
        assertThat(get(TOKEN, "k")).isEqualTo("stale 0");

        world.second.lacksUsers = false;
        world.second.revoked.add(TOKEN);
        world.run(2_000);
        assertThat(world.cache.isCached(request(TOKEN, "k"))).isFalse();
    }

    @Test
    void aResetByAStaleOriginEndsTheKeptEntries() {
        loseTheHomeRegion();
        world.run(5_000);
        world.second.connections().getFirst().push(Progress.RESET);
        world.exchange();
        assertThat(world.cache.isCached(request(TOKEN, "k"))).isFalse();
    }

    @Test
    void aStaleOriginDoesNotKeepATokenAliveThatAnotherRefuses() {
        get(TOKEN, "k");
        origin.isCutOff = true;
        world.second.revoked.add(TOKEN);
        world.run(10_000);
        assertThat(world.cache.isCached(request(TOKEN, "k"))).isFalse();
        world.run(2 * CredentialCache.IDLE_MILLIS);
        assertThat(get(TOKEN, "k")).isEqualTo("bypass");
    }

    @Test
    void aTokenThatWasTooNewForAnotherOriginWorksOnceThatAcceptsIt() {
        get(TOKEN, "k");
        world.origins.forEach(each -> each.isCutOff = true);
        world.second.revoked.add(TOKEN);
        world.run(10_000);
        assertThat(get(TOKEN, "k")).isEqualTo("bypass");

        world.second.revoked.remove(TOKEN);
        world.run(6_000);
        assertThat(get(TOKEN, "k")).isEqualTo("miss 0");
    }

    @Test
    void hitsStopAtTheQuota() {
        origin.hitsAllowed = 3;
        assertThat(IntStream.range(0, 5).mapToObj(_ -> get(TOKEN, "k")))
                .containsExactly("miss 0", "hit 0", "hit 0", "hit 0", "bypass");
        world.run(2_000);
        assertThat(get(TOKEN, "k")).isEqualTo("bypass");
        origin.hitsAllowed = 4;
        world.settle();
        assertThat(get(TOKEN, "k")).isEqualTo("hit 0");
    }

    @Test
    void failedLoginsAreLimitedAndLeaveGoodLinksAlone() {
        get(TOKEN, "k");
        for (int i = 0; i < 200; i++) {
            assertThat(get("wrong" + i / 2, "k")).isEqualTo("bypass");
        }
        assertThat(origin.logins).isEqualTo(1 + LoginLimits.FAILURES_PER_ADDRESS_MAX);
        assertThat(get(TOKEN, "k")).isEqualTo("hit 0");

        world.run(LoginLimits.PENALTY.toMillis());
        assertThat(get("1-other", "k")).isEqualTo("miss 0");
    }

    @Test
    void aDatabaseHasALimitedNumberOfLinks() {
        for (int i = 0; i < Databases.LINKS_MAX; i++) {
            assertThat(get("1-" + i, "k")).isEqualTo("miss 0");
        }
        assertThat(get(TOKEN, "k")).isEqualTo("bypass");
        assertThat(get("2-stranger", "k")).isEqualTo("miss 0");
    }

    @Test
    void anIdleLinkClosesAndFreesItsEntries() {
        get(TOKEN, "k");
        world.run(CredentialCache.IDLE_MILLIS - 1_000);
        assertThat(origin.connections()).hasSize(1);
        world.run(3_000);
        assertThat(origin.connections()).isEmpty();
        assertThat(world.counters.value(EdgeGauge.CACHE_BYTES)).isZero();
    }

    @Test
    void aDatabaseHasTheWholeCacheOnlyWhileItIsAlone() {
        origin.paddingBytes = 10_000;
        for (int i = 0; i < 1_000; i++) {
            get(TOKEN, "k" + i % 200);
        }
        assertThat(world.counters.value(EdgeGauge.CACHE_BYTES))
                .isBetween(Simulation.CACHE_BYTES * 9 / 10, Simulation.CACHE_BYTES);

        IntStream.range(0, 20).forEach(i -> get("2-small", "k" + i));
        for (int i = 0; i < 1_000; i++) {
            get(TOKEN, "k" + i % 200);
        }
        assertThat(IntStream.range(0, 20).mapToObj(i -> get("2-small", "k" + i)))
                .containsOnly("hit 0");
    }

    @Test
    void anOversizedReplyIsFetchedOverTheLinkOnlyOnce() {
        origin.paddingBytes = 2 << 20;
        assertThat(get(TOKEN, "k")).isEqualTo("bypass");
        assertThat(get(TOKEN, "k")).isEqualTo("bypass");
        assertThat(origin.reads).isEqualTo(1);
        origin.paddingBytes = 0;
        assertThat(get(TOKEN, "other")).isEqualTo("miss 0");
    }

    @Test
    void readsThatWaitForASilentOriginAreBoundedAndEnd() {
        get(TOKEN, "k");
        List<CompletableFuture<ReadResult>> results = IntStream.range(0, 4_000)
                .mapToObj(i -> world.cache.read(request(TOKEN, "k" + i)))
                .toList();
        assertThat(describe(results.getFirst())).isEqualTo("waiting");
        assertThat(describe(results.getLast())).isEqualTo("bypass");
        for (int i = 0; i < 5; i++) {
            world.advance(1_000);
        }
        assertThat(results).map(EdgeCacheTest::describe).containsOnly("bypass");
    }

    @Test
    void onlyValidReadsOfNamedKeysAreCacheable() {
        assertThat(List.of("get k", "MGET a b", "ZRANGE z 0 -1"))
                .allMatch(line -> EdgeCache.isCacheable(Args.of(line.split(" ", -1))));
        assertThat(List.of("GET", "TTL k", "SET k v", "SCAN 0", "NOSUCH k", "GET " + "k".repeat(70_000)))
                .noneMatch(line -> EdgeCache.isCacheable(Args.of(line.split(" ", -1))));
    }
}
