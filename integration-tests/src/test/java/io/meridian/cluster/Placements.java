// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.placement.Locations.Location;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.PlacementRecord;
import io.meridian.server.node.Serving;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.function.Consumer;

/** Places managed databases in a {@link LocalCluster} and observes where they are, through one node. */
public record Placements(LocalCluster cluster, String node) {
    /** Returns a draft with a home and read regions. */
    public static DatabaseRecord.Builder draft(String label, String home, String... readRegions) {
        DatabaseRecord.Builder draft = Tenants.draft(label, home);
        draft.getPlacementBuilder().addAllReadRegions(List.of(readRegions));
        return draft;
    }

    public Tenant create(String label, String home, String... readRegions) {
        return new Tenants(cluster).create(node, draft(label, home, readRegions));
    }

    public Tenant createDedicated(String label, String home, String... readRegions) {
        DatabaseRecord.Builder draft = draft(label, home, readRegions);
        draft.getPlacementBuilder().setDedicated(true);
        return new Tenants(cluster).create(node, draft);
    }

    /** Requests another placement, without waiting for it. */
    public void change(Tenant tenant, Consumer<PlacementRecord.Builder> change) {
        var _ = serving().catalog().databases().update(tenant.uuid(), record -> {
            DatabaseRecord.Builder next = record.toBuilder();
            change.accept(next.getPlacementBuilder());
            return next.build();
        });
    }

    /** Requests other read regions as the management API does, without waiting for them. */
    public void setReadRegions(Tenant tenant, String... regions) {
        var _ = serving()
                .catalog()
                .databases()
                .update(
                        tenant.uuid(),
                        record -> serving().placement().locations().withReadRegions(record, List.of(regions)));
    }

    public Location locationOf(Tenant tenant) {
        return serving()
                .placement()
                .locations()
                .of(serving().catalog().databases().records().find(tenant.id()).orElseThrow());
    }

    /** Waits until no change of a database's placement is pending, and returns where it is. */
    public Location awaitPlaced(Tenant tenant) {
        Await.until(
                () -> tenant.name() + " is placed; it is at " + locationOf(tenant) + " during "
                        + serving().topology().record().getChange(),
                () -> locationOf(tenant).modifyingState().isEmpty());
        return locationOf(tenant);
    }

    public String groupOf(Tenant tenant) {
        return serving().topology().layoutOf(Database.of(tenant.record())).main();
    }

    /** The running nodes that have a replica of a group. */
    public List<String> holdersOf(String group) {
        return cluster.plan().nodes().stream()
                .filter(name -> cluster.isServing(name)
                        && cluster.node(name).store().replica(group).isPresent())
                .toList();
    }

    public void awaitHolders(String group, String... nodes) {
        Await.until(
                () -> group + " is on " + List.of(nodes) + ", not on " + holdersOf(group),
                () -> holdersOf(group).equals(List.of(nodes)));
    }

    /** Waits until a group has left the topology, and its replicas all running nodes. */
    public void awaitRemoved(String group) {
        Await.until(
                group + " is removed",
                () -> serving().topology().findGroup(GroupId.parse(group)).isEmpty());
        awaitHolders(group);
    }

    /** Waits until neither the topology nor any running replica has anything of a database. */
    public void awaitNoTraceOf(Tenant tenant) {
        Await.until("nothing is left of " + tenant.name(), () -> {
            Topology now = serving().topology();
            return !now.movedDatabases().contains(tenant.id())
                    && now.move()
                            .filter(move -> move.getDatabase() == tenant.id())
                            .isEmpty()
                    && serving()
                            .catalog()
                            .databases()
                            .records()
                            .find(tenant.id())
                            .isEmpty()
                    && cluster.plan().nodes().stream()
                            .filter(cluster::isServing)
                            .flatMap(name -> cluster.node(name).store().replicas().stream())
                            .noneMatch(replica -> replica.ownerships().containsKey(tenant.id())
                                    || replica.moveSource().size(tenant.id()) > 0);
        });
    }

    private Serving serving() {
        return cluster.node(node);
    }
}
