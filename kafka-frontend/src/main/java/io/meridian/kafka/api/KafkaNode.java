// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import io.meridian.engine.segment.SegmentReader;
import io.meridian.metadata.Database;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.router.Router;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The parts of a node that request handlers are built from.
 *
 * @param topology the newest one that the node knows
 * @param addresses where Kafka clients reach the nodes that have an address configured
 * @param isConnected whether this node has a connection to another one
 */
public record KafkaNode(
        Router router,
        Supplier<Topology> topology,
        Map<NodeId, HostPort> addresses,
        Predicate<NodeId> isConnected,
        SegmentReader segments,
        TopicPolicies policies) {
    /** A database's policy, as far as the feature level of its main group allows it. */
    public TopicPolicy policyOf(Database database) {
        return policies.of(database).atLevel(() -> featureLevelOf(database));
    }

    /** The feature level of a database's main group; 0 if this node does not know it. */
    public int featureLevelOf(Database database) {
        return router.layouts()
                .find(database.id())
                .map(layout -> layout.main().view().featureLevel())
                .orElse(0);
    }
}
