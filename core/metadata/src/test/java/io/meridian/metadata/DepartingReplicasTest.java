// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each change that takes a replica from a node names it as departing, and keeps it while the group is not settled. */
final class DepartingReplicasTest {
    private static final RegionId FAR = new RegionId("far");
    private static final GroupId GROUP = GroupId.parse("us/0");

    private final Topology before =
            new Topology("test", List.of(region("ap", 1), region("us", 1), region(FAR.name(), 2)));
    private final TopologyEdit edit = new TopologyEdit(before);

    private static Region region(String name, int nodes) {
        RegionId id = new RegionId(name);
        return new Region(
                id,
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(i -> new NodeAddress(new NodeId(name + "-" + i), id, new HostPort(name, i)))
                        .toList());
    }

    private void assertDeparting(String... nodes) {
        List<NodeId> expected = List.of(nodes).stream().map(NodeId::new).toList();
        Topology changing = edit.build("change", "", _ -> true);

        assertThat(changing.departingFrom(changing.group(GROUP))).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(ChangeCompletion.completed(changing, _ -> false).group(GROUP).nodes())
                .containsAll(expected);
        assertThat(ChangeCompletion.completed(changing).group(GROUP).nodes()).doesNotContainAnyElementsOf(expected);
    }

    @Test
    void aLimitOfReplicas() throws Exception {
        edit.limitReplicas(FAR, OptionalInt.of(1));
        assertDeparting("far-1");
    }

    @Test
    void aChangeOfAGroupsRegions() throws Exception {
        edit.setRegions(GROUP, Set.of(FAR));
        assertDeparting("ap-1");
    }

    @Test
    void theRemovalOfARegion() throws Exception {
        edit.removeRegion(FAR, _ -> Optional.empty());
        assertDeparting("far-1", "far-2");
    }
}
