// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplicaOperationsTest {
    private static final RegionId US = new RegionId("us");

    @Test
    void anUnknownNodeIsDistinguishedFromALearner() throws Exception {
        TopologyEdit edit = new TopologyEdit(new Topology("test", List.of(new Region(US, List.of(node("us-1"))))));
        edit.addNode(node("us-2"));

        assertThat(ReplicaOperations.whyNoVoter("us2", edit.now()))
                .isEqualTo("the cluster has no node us2; it has: us-1, us-2");
        assertThat(ReplicaOperations.whyNoVoter("us-2", edit.now())).contains("a learner needs no replacing");
    }

    private static NodeAddress node(String name) {
        return new NodeAddress(new NodeId(name), US, new HostPort(name, 7400));
    }
}
