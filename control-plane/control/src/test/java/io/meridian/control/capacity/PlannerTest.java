// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import static io.meridian.control.capacity.ModelCluster.FIRST;
import static io.meridian.control.capacity.ModelCluster.REGION;
import static io.meridian.control.capacity.ModelCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.pin.Pins;
import io.meridian.testkit.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlannerTest {
    private final ModelCluster cluster = new ModelCluster(3);

    @Test
    void sixMoreNodesRelieveThreeFullOnesAsThePlanSays() throws Exception {
        cluster.add(FIRST, 60, 0.015, 0);
        assertThat(cluster.settle()).isEmpty();
        cluster.growTo(9);
        List<String> planned =
                cluster.plan(100).steps().stream().map(Step::description).toList();
        List<Step> steps = cluster.settle();
        assertThat(steps).hasSameSizeAs(planned).hasSizeLessThanOrEqualTo(40);
        assertThat(planned.getFirst())
                .isEqualTo("add group us/1 on [us-4, us-5, us-6], and move database db-1 from us/0 to us/1");
        assertThat(steps.getFirst().reason()).isEqualTo("memory is at 90 % on us-1, and at 30 % in us");
        assertThat(cluster.use(Resource.MEMORY).getMax()).isLessThan(0.34);
    }

    @Test
    void everySingleNodeAddsCapacity() throws Exception {
        cluster.add(FIRST, 60, 0.015, 0);
        for (int nodes = 4; nodes <= 9; nodes++) {
            cluster.growTo(nodes);
            var _ = cluster.settle();
            assertThat(cluster.use(Resource.MEMORY).getMax())
                    .as("%d nodes", nodes)
                    .isLessThan(1.2 * 2.7 / nodes);
        }
    }

    @Test
    void aSmallLoadMovesNothingUntilAGroupHasManyDatabases() throws Exception {
        cluster.add(FIRST, 15, 0.01, 0.01);
        cluster.growTo(9);
        assertThat(cluster.settle()).isEmpty();
        cluster.add(FIRST, 2, 0, 0);
        assertThat(cluster.settle()).extracting(Step::subjects).containsExactly(List.of("db-16"), List.of("db-17"));
    }

    @Test
    void replicasAndLeadersOfSmallGroupsAreSpreadByCount() throws Exception {
        TopologyEdit edit = new TopologyEdit(cluster.topology);
        for (int i = 0; i < 5; i++) {
            var _ = edit.addGroup(REGION, List.of(), _ -> true);
        }
        cluster.complete(edit);
        cluster.growTo(6);
        var _ = cluster.settle();
        assertThat(cluster.topology.nodes())
                .allMatch(node -> cluster.topology.groupsOn(node.id()).size() == 3);
        assertThat(cluster.topology.groups())
                .map(group -> cluster.topology.leaderOf(group.id()))
                .doesNotHaveDuplicates();
    }

    @Test
    void oneLargeDatabaseNeitherWandersNorDrivesTinyOnesAway() throws Exception {
        cluster.add(FIRST, 1, 0.9, 0);
        cluster.add(FIRST, 10, 0.0001, 0);
        cluster.growTo(9);
        assertThat(cluster.settle()).isEmpty();
    }

    @Test
    void aVeryBusyDatabaseGetsItsOwnGroupAndASaturatedGroupIsSplit() throws Exception {
        cluster.add(FIRST, 1, 0.01, 0.6);
        cluster.add(FIRST, 10, 0.01, 0.12);
        var _ = cluster.settle();
        assertThat(cluster.in(new GroupId(REGION, 1))).extracting(Tenant::name).containsExactly("db-1");
        assertThat(cluster.in(FIRST)).hasSize(8);
    }

    @Test
    void itWaitsForANodeThatIsDownAndThenReplacesIt() throws Exception {
        cluster.add(FIRST, 60, 0.015, 0);
        cluster.down.put(node(2), Duration.ofMinutes(10));
        assertThat(cluster.plan(1).waitsFor().orElseThrow()).contains("no other node of us can take");
        cluster.growTo(7);
        cluster.down.put(node(2), Duration.ofMinutes(9));
        assertThat(cluster.settle()).isEmpty();
        cluster.down.put(node(2), Duration.ofMinutes(10));
        assertThat(cluster.settle().getFirst().description())
                .isEqualTo("move the replica of group us/0 from us-2 to us-4");
        assertThat(cluster.use(Resource.MEMORY).getMax()).isLessThan(0.5);
    }

    @Test
    void aLostRegionDelaysNoReplacementElsewhere() throws Exception {
        cluster.growTo(4);
        NodeAddress far = new NodeAddress(new NodeId("eu-1"), new RegionId("eu"), new HostPort("far", 7400));
        TopologyEdit edit = new TopologyEdit(cluster.topology);
        edit.addNode(far);
        cluster.leaderless.add(edit.addGroup(far.region(), List.of(), _ -> true));
        edit.setRegions(cluster.leaderless.getFirst(), Set.of());
        cluster.complete(edit);
        cluster.down.put(far.id(), Duration.ofHours(1));
        cluster.down.put(node(2), Duration.ofHours(1));

        assertThat(cluster.settle())
                .map(Step::description)
                .containsExactly("move the replica of group us/0 from us-2 to us-4");
    }

    @Test
    void aLearnerLeavesANodeOnWhichItCannotCatchUp() throws Exception {
        TopologyEdit edit = new TopologyEdit(cluster.topology);
        cluster.add(edit.addGroup(REGION, List.of(node(1)), _ -> true), 1, 0.6, 0);
        cluster.complete(edit);
        cluster.add(FIRST, 1, 0.6, 0);
        cluster.growTo(4);
        cluster.behind.add(node(3));

        assertThat(cluster.settle())
                .map(Step::description)
                .containsExactly("move the replica of group us/1 from us-3 to us-4");
    }

    @Test
    void whatIsPinnedStays() throws Exception {
        TopologyEdit edit = new TopologyEdit(cluster.topology);
        GroupId second = edit.addGroup(REGION, List.of(node(1), node(2), node(3)), _ -> true);
        cluster.complete(edit);
        cluster.add(FIRST, 4, 0.1, 0);
        cluster.add(second, 4, 0.1, 0);
        cluster.replaceAll(tenant -> new Tenant(tenant.id(), tenant.name(), tenant.demand(), false, Set.of()));
        cluster.growTo(7);
        Pins pins = new Pins(cluster.topology);
        pins.pin(node(4), true);
        cluster.topology = pins.topology();
        assertThat(cluster.settle()).hasSize(3);
        assertThat(cluster.topology.group(FIRST).nodes()).containsExactlyInAnyOrder(node(5), node(6), node(7));
    }

    @Test
    void aNewRegionOfFiveNodesKeepsThreeReplicasButAnUpgradedOneItsVoters() throws Exception {
        ModelCluster five = new ModelCluster(5);
        Pins upgraded = new Pins(new Topology(
                five.topology.record().toBuilder().clearRebalancing().build()));
        assertThat(five.settle()).containsExactly(new Step.FitReplicas());
        assertThat(five.topology.group(FIRST).nodes()).hasSize(3);
        upgraded.turn(true);
        five.topology = upgraded.topology();
        var _ = five.settle();
        assertThat(five.topology.group(FIRST).voters()).hasSize(5);
    }

    /**
     * Sizes and rates are independent, and follow Zipf's law up to a third of a node. New databases go to random
     * groups.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("scaled")
    void skewedDatabasesAreBalancedAndThenStay(boolean growsGradually) throws Exception {
        long seed = Suite.firstSeed();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        int nodes = Suite.scaled(10, 100);
        Iterator<Double> sizes = zipf(100 * nodes, 0.6 * nodes / 3, random);
        Iterator<Double> rates = zipf(100 * nodes, 0.4 * nodes / 3, random);
        int stages = growsGradually ? Suite.scaled(2, 20) : 1;
        int steps = 0;
        for (int stage = 1; stage <= stages; stage++) {
            cluster.growTo(nodes * stage / stages);
            List<Group> groups = cluster.topology.groups();
            for (int i = 0; i < 100 * nodes / stages; i++) {
                cluster.add(groups.get(random.nextInt(groups.size())).id(), 1, sizes.next(), rates.next());
            }
            steps += cluster.settle(100).size();
        }
        for (Resource resource : List.of(Resource.MEMORY, Resource.LOAD)) {
            DoubleSummaryStatistics use = cluster.use(resource);
            System.out.printf(
                    "%s: the busiest of %d nodes has %.2f of the mean, after %d steps, with %d groups%n",
                    resource,
                    nodes,
                    use.getMax() / use.getAverage(),
                    steps,
                    cluster.topology.groups().size());
            assertThat(use.getMax()).isLessThan(1.3 * use.getAverage());
        }
        assertThat(cluster.settle()).isEmpty();
    }

    @Test
    void noiseInTheRatesSoonMovesNothing() throws Exception {
        Random random = new Random(1);
        cluster.add(FIRST, 60, 0.015, 0.02);
        cluster.growTo(9);
        for (int round = 0; round < 100; round++) {
            cluster.replaceAll(tenant -> new Tenant(
                    tenant.id(),
                    tenant.name(),
                    new Resources(0.015, 0.015, 0, random.nextDouble(0.016, 0.024)),
                    true,
                    tenant.formerGroups()));
            assertThat(cluster.settle().isEmpty() || round < 50).isTrue();
        }
    }

    private static Iterator<Double> zipf(int count, double total, Random random) {
        double harmonic =
                IntStream.rangeClosed(1, count).mapToDouble(rank -> 1.0 / rank).sum();
        List<Double> values = IntStream.rangeClosed(1, count)
                .mapToObj(rank -> Math.min(1.0 / 3, total / harmonic / rank))
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(values, random);
        return values.iterator();
    }
}
