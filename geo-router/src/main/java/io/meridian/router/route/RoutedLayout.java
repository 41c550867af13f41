// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.List;
import java.util.Map;

/** A snapshot of a database's layout, with the routes to its groups. Safe for any thread. */
public final class RoutedLayout {
    private final int database;
    private final Layout layout;
    private final List<GroupRoute> routes;
    private final boolean isHeld;
    // Only ever set to true, so a thread that misses the write just checks again.
    private boolean areKnownLocally;
    // Likewise.
    private boolean areFencesVisible;

    /**
     * @param routes one per group of the layout, in the same order
     * @param isHeld whether commands wait for the next layout
     */
    RoutedLayout(int database, Layout layout, List<GroupRoute> routes, boolean isHeld) {
        this.database = database;
        this.layout = layout;
        this.routes = List.copyOf(routes);
        this.isHeld = isHeld;
        this.areKnownLocally = layout.generation() == 0;
        this.areFencesVisible = layout.generation() == 0;
    }

    RoutedLayout held(boolean isOn) {
        return new RoutedLayout(database, layout, routes, isOn);
    }

    int database() {
        return database;
    }

    public Layout layout() {
        return layout;
    }

    /** The main group's route comes first. */
    public List<GroupRoute> routes() {
        return routes;
    }

    public GroupRoute main() {
        return routes.getFirst();
    }

    boolean isSplit() {
        return routes.size() > 1;
    }

    boolean isHeld() {
        return isHeld;
    }

    public GroupRoute of(Bytes key) {
        String group = layout.groupOf(key);
        for (int i = 1; i < routes.size(); i++) {
            if (routes.get(i).name().equals(group)) {
                return routes.get(i);
            }
        }
        return main();
    }

    /**
     * Whether the local replica of a group knows that the database has moved. A replica that is further behind sees the
     * database as empty, and must not be read.
     */
    public boolean isKnownLocally(GroupRoute route) {
        if (areKnownLocally) {
            return true;
        }
        areKnownLocally = routes.stream().allMatch(this::hasOwnership);
        return hasOwnership(route);
    }

    /**
     * Whether every read at the level {@code region} in this region is known to see the layout's fences. Until then, a
     * node with an older layout could read the keys in their former group, and miss a write to their new one.
     */
    public boolean areFencesVisible() {
        return areFencesVisible;
    }

    void fencesBecameVisible() {
        areFencesVisible = true;
    }

    /** Whether another node's replica, with this key ownership, knows that the database has moved. */
    public boolean isKnownBy(Map<Integer, KeyOwnership> ownerships) {
        return layout.generation() == 0 || ownerships.containsKey(database);
    }

    private boolean hasOwnership(GroupRoute route) {
        return route.view().ownerships().containsKey(database);
    }
}
