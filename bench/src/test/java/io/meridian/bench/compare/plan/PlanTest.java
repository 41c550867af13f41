// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.compare.workload.Clients;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.machine.QuietRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class PlanTest {
    private static final Build EARLIER = new Build(Peer.EARLIER, Path.of("earlier/bin/meridian"));

    /** A plan that compares this build with all other systems. */
    public static Plan plan(List<Row> rows) {
        return plan(rows, Path.of("bin/meridian"), Optional.empty());
    }

    /** A plan that compares this build with an earlier one. */
    public static Plan besidePlan(List<Row> rows) {
        return plan(rows, Path.of("bin/meridian"), Optional.of(EARLIER));
    }

    /** A plan that compares this build with one product only. */
    public static Plan plan(List<Row> rows, String product) {
        return plan(rows, Peer.meridianAnd(List.of(product)), Path.of("bin/meridian"), Optional.empty());
    }

    private static Plan plan(List<Row> rows, Path launcher, Optional<Build> earlier) {
        return plan(rows, Set.of(Peer.values()), launcher, earlier);
    }

    private static Plan plan(List<Row> rows, Set<Peer> peers, Path launcher, Optional<Build> earlier) {
        return new Plan(
                rows,
                peers,
                1,
                7,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                new LargeLoads(LargeLoads.KEYS_MIN, 1, Duration.ofSeconds(1)),
                List.of(1, 2),
                new Build(Peer.MERIDIAN, launcher),
                earlier,
                false,
                Path.of("data"),
                false,
                "",
                new QuietRule(0.1, Duration.ZERO, false));
    }

    @Test
    void anEmptyCacheFileCountsAsNoCache(@TempDir Path folder) throws IOException {
        Path launcher = Files.createDirectory(folder.resolve("bin")).resolve("meridian");
        Plan plan = plan(List.of(Row.GET), launcher, Optional.empty());
        assertThat(plan.nodesHaveCache()).isFalse();
        Path cache = Files.createFile(folder.resolve("meridian.aot"));
        assertThat(plan.nodesHaveCache()).isFalse();

        Files.writeString(cache, "cache contents");

        assertThat(plan.nodesHaveCache()).isTrue();
        assertThat(plan(List.of(Row.GET), launcher, Optional.of(EARLIER)).nodesHaveCache())
                .isFalse();
    }

    @Test
    void withAnEarlierBuildNoOtherSystemIsMeasured() {
        assertThat(besidePlan(List.of(Row.SET)).wanted())
                .containsExactly(Load.SET.of(Peer.MERIDIAN), Load.SET.of(Peer.EARLIER));
    }

    @Test
    void bothBuildsAreMeasuredWhereverTheClientsAre() {
        assertThat(besidePlan(List.of(Row.SET_NODES)).wanted())
                .hasSize(2 * Clients.values().length)
                .contains(Load.SET_OWN.of(Peer.EARLIER).with(Clients.FOLLOWERS));
    }

    @Test
    void theHeadlineKeepsTheRowsThatEarlierReleasesSelected() {
        assertThat(Row.named("headline")).contains(Row.GET_LINEARIZABLE, Row.SET_ALONE);
    }

    @Test
    void theHeadlineComparesWritesWithReplicatedValkeyOnly() {
        Set<FigureKey> wanted = plan(Row.named("headline"), "valkey").wanted();

        assertThat(wanted)
                .filteredOn(key -> key.peer() == Peer.VALKEY_REPLICATED)
                .extracting(FigureKey::load)
                .containsExactly(Load.SET_OWN, Load.SET, Load.SET_PIPELINED, Load.SET_SINGLE);
        assertThat(Row.peersOf("headline")).doesNotContain(Peer.VALKEY_ALWAYS, Peer.REDIS_ALWAYS);
        assertThat(Row.peersOf("set")).contains(Peer.VALKEY_ALWAYS, Peer.REDIS_ALWAYS);
        assertThat(wanted)
                .extracting(FigureKey::peer)
                .doesNotContain(Peer.ETCD, Peer.REDIS_ALWAYS, Peer.REDIS_EVERYSEC);
    }
}
