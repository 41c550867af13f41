// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static io.meridian.control.controller.FailoverCompletionTest.region;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaReportsTest {
    private final Topology topology = new Topology("test", List.of(region("ap", "a", "b"), region("eu", "c")));

    private ReplicaReports answering(String... nodes) {
        return new ReplicaReports(topology, Stream.of(nodes).collect(Collectors.toMap(NodeId::new, _ -> List.of())));
    }

    @Test
    void aGroupIsRemovedOnlyWhileAllRemainingNodesRespond() throws RefusedException {
        TopologyEdit edit = new TopologyEdit(topology);
        edit.removeRegion(new RegionId("eu"), _ -> Optional.empty());

        assertThatThrownBy(() -> answering("a", "c").requireAllRespondIfGroupsRemoved(edit.now()))
                .hasMessageStartingWith("node b does not respond");
        assertThatCode(() -> answering("a", "b").requireAllRespondIfGroupsRemoved(edit.now()))
                .doesNotThrowAnyException();
        assertThatCode(() -> answering("a").requireAllRespondIfGroupsRemoved(topology))
                .doesNotThrowAnyException();
    }
}
