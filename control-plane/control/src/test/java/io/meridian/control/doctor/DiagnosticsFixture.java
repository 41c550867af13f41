// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.metadata.Database;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.proto.Diagnostics;
import io.meridian.proto.ReplicaDiagnostics;
import io.meridian.proto.TopologyRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Builds the diagnostics of us-1 to us-3 and eu-1. By default all are healthy, and each region's first node leads. */
final class DiagnosticsFixture {
    private static final Topology TOPOLOGY = new Topology("test", List.of(region("us", 3), region("eu", 1)));

    private final Map<String, Diagnostics.Builder> reports = new TreeMap<>();
    private final Map<String, String> unresponsive = new TreeMap<>();
    private Topology topology = TOPOLOGY;

    DiagnosticsFixture() {
        for (NodeAddress address : TOPOLOGY.nodes()) {
            String node = address.id().name();
            Diagnostics.Builder builder =
                    Diagnostics.newBuilder().setVersion("1.0").setLevelKnown(1).setLevelAllowed(1);
            for (String home : List.of("us", "eu")) {
                builder.addReplicas(ReplicaDiagnostics.newBuilder()
                        .setGroup(home + "/0")
                        .setLeader(home + "-1")
                        .setLeads(node.equals(home + "-1"))
                        .setServes(true)
                        .setLevel(1)
                        .setLevelVersion("1.0"));
            }
            reports.put(node, builder);
        }
    }

    private static Region region(String name, int nodes) {
        RegionId id = new RegionId(name);
        return new Region(
                id,
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(i -> new NodeAddress(new NodeId(name + "-" + i), id, new HostPort(name, i)))
                        .toList());
    }

    DiagnosticsFixture node(String node, Consumer<Diagnostics.Builder> change) {
        change.accept(Objects.requireNonNull(reports.get(node)));
        return this;
    }

    DiagnosticsFixture all(Consumer<Diagnostics.Builder> change) {
        reports.values().forEach(change);
        return this;
    }

    /** Changes a node's replica of us/0. */
    DiagnosticsFixture replica(String node, Consumer<ReplicaDiagnostics.Builder> change) {
        return node(node, builder -> change.accept(builder.getReplicasBuilder(0)));
    }

    DiagnosticsFixture unresponsive(String node) {
        reports.remove(node);
        unresponsive.put(node, "it does not respond");
        return this;
    }

    /** Starts a membership change. */
    DiagnosticsFixture changing() {
        TopologyRecord.Builder record = topology.record().toBuilder();
        record.getChangeBuilder().setIsUnderWay(true).setDescription("switch us over to eu");
        topology = new Topology(record.build());
        return this;
    }

    /** Starts moving a database from us/0 to eu/0. */
    DiagnosticsFixture moving() {
        TopologyRecord.Builder record = topology.record().toBuilder();
        record.getChangeBuilder().setIsUnderWay(true).setDescription("move");
        record.getMoveBuilder().setSource("us/0").setTarget("eu/0").setDescription("move");
        topology = new Topology(record.build());
        return this;
    }

    ClusterDiagnostics diagnostics() {
        return diagnostics(List.of());
    }

    ClusterDiagnostics diagnostics(List<Database> databases) {
        Map<String, Diagnostics> built = new TreeMap<>();
        reports.forEach((node, builder) -> built.put(node, builder.build()));
        return new ClusterDiagnostics(topology, built, unresponsive, databases);
    }
}
