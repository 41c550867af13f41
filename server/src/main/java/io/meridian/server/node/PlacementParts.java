// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.control.capacity.Capacities;
import io.meridian.control.capacity.Rebalancer;
import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.controller.Distances;
import io.meridian.control.controller.ForgottenGroups;
import io.meridian.control.controller.GroupRemovals;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.control.placement.Allocator;
import io.meridian.control.placement.CatalogCensus;
import io.meridian.control.placement.GroupLoads;
import io.meridian.control.placement.Locations;
import io.meridian.control.placement.PlacementController;
import io.meridian.router.Router;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.Store;

/** Wires the components that choose, add and remove the groups of managed databases, and the rebalancer. */
public final class PlacementParts implements AutoCloseable {
    private final GroupRemovals removals;
    private final Locations locations;
    private final OnDemandGroups groups;
    private final Distances distances;
    private final PlacementController controller;
    private final Capacities capacities;
    private final Rebalancer rebalancer;

    /** Makes the catalog use the allocator. */
    PlacementParts(NodeConfig config, MetadataLoader metadata, Store store, Router router, CatalogParts catalog) {
        ManagedDatabases databases = catalog.databases();
        this.distances = new Distances(metadata);
        this.groups = new OnDemandGroups(metadata, router, config.placement().groupsMax());
        this.capacities =
                new Capacities(metadata::topology, store, config.placement().capacity());
        this.rebalancer = new Rebalancer(
                metadata, store, router, groups, capacities, config.placement().capacity());
        GroupLoads loads =
                new GroupLoads(router.catalog(), databases.records(), metadata::topology, capacities::pressureOf);
        this.removals = new GroupRemovals(
                metadata, router, new CatalogCensus(router, catalog.records(), databases.records(), catalog.groups()));
        this.locations = new Locations(metadata::topology, router, groups);
        this.controller = new PlacementController(
                metadata,
                store,
                router,
                databases,
                catalog.records(),
                new PlacementController.Parts(groups, loads, removals, locations),
                config.placement().emptyGroupTimeout());
        catalog.reconciler().awaitReturns(new ForgottenGroups(metadata)::haveAllReturned);
        databases.allocator(new Allocator(groups, loads, catalog.records()));
    }

    /** Where databases are now. */
    public Locations locations() {
        return locations;
    }

    public Capacities capacities() {
        return capacities;
    }

    public Rebalancer rebalancer() {
        return rebalancer;
    }

    Distances distances() {
        return distances;
    }

    OnDemandGroups groups() {
        return groups;
    }

    GroupRemovals removals() {
        return removals;
    }

    PlacementController controller() {
        return controller;
    }

    @Override
    public void close() {
        rebalancer.close();
        controller.close();
    }
}
