// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import java.util.List;

/**
 * A cluster and its settings.
 *
 * @param nodes how many each region has. The first region has the metadata group
 * @param groups how many the first region starts with
 * @param roundTripMillis between two regions
 * @param snapshotSeconds short, so that snapshots meet everything else
 * @param retainsLog whether replicas keep their log for a region that lags
 * @param spread what survives a region, if there are three
 */
public record Shape(
        List<Integer> nodes, int groups, int roundTripMillis, int snapshotSeconds, boolean retainsLog, Spread spread) {
    private static final List<String> REGIONS = List.of("ap", "eu", "us");

    /** Which groups have voters in three regions. */
    public enum Spread {
        NONE,
        /** The metadata group, and those of most managed databases. */
        MANAGED,
        /** Also that of the configured database. */
        ALL
    }

    public Shape {
        spread = nodes.size() < REGIONS.size() ? Spread.NONE : spread;
        nodes = List.copyOf(nodes);
        if (nodes.isEmpty()
                || nodes.size() > REGIONS.size()
                || nodes.stream().anyMatch(count -> count < 1 || count > 5)) {
            throw new IllegalArgumentException("a cluster has one to three regions, each with one to five nodes");
        }
        if (groups < 1 || roundTripMillis < 1 || snapshotSeconds < 1) {
            throw new IllegalArgumentException("groups, roundTripMillis and snapshotSeconds must be positive");
        }
    }

    public List<String> regions() {
        return REGIONS.subList(0, nodes.size());
    }

    Shape withNodes(List<Integer> other) {
        return new Shape(other, groups, roundTripMillis, snapshotSeconds, retainsLog, spread);
    }
}
