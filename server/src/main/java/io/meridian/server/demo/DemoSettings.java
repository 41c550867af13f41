// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.metadata.Names;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The size, ports and simulated latency of a demo cluster.
 *
 * @param regions their names; the first is home to the default database
 * @param nodesPerRegion at least 1
 * @param groups per region, at least 1; each has a database
 * @param respPort the port of region 0, node 0; node j of region i adds 10 * i + j; 0 for any free ports
 * @param restPort the same for REST
 * @param kafkaPort the same for Kafka
 * @param consolePort the first node's port for the console and the management API; 0 for any free port. The other
 *     nodes use free ports
 */
public record DemoSettings(
        List<String> regions,
        int nodesPerRegion,
        int groups,
        int respPort,
        int restPort,
        int kafkaPort,
        int consolePort,
        WideArea wideArea) {
    private static final int PORT_MAX = 65_535;

    /** The maximum number of nodes per region, so that port ranges do not overlap. */
    public static final int NODES_MAX = 10;

    /** The maximum number of groups per region: all replicas on all nodes share one heap. */
    public static final int GROUPS_MAX = 8;

    /** With one group in each region, and Kafka and the management API on any free ports. */
    public DemoSettings(List<String> regions, int nodesPerRegion, int respPort, int restPort, WideArea wideArea) {
        this(regions, nodesPerRegion, 1, respPort, restPort, 0, 0, wideArea);
    }

    public DemoSettings {
        regions = List.copyOf(regions);
        if (regions.isEmpty() || regions.size() != regions.stream().distinct().count()) {
            throw new IllegalArgumentException("a demo needs at least one region, and no duplicates");
        }
        if (nodesPerRegion < 1 || nodesPerRegion > NODES_MAX) {
            throw new IllegalArgumentException("a demo region must have from 1 to " + NODES_MAX + " nodes");
        }
        if (groups < 1 || groups > GROUPS_MAX) {
            throw new IllegalArgumentException("a demo region must have from 1 to " + GROUPS_MAX + " groups");
        }
        for (String region : regions) {
            if (!Names.isName(region) || !Names.isName(node(region, nodesPerRegion - 1))) {
                throw new IllegalArgumentException(
                        "'" + region + "' is not " + Names.EXPECTED + ", short enough to append a node number");
            }
        }
        requirePorts("RESP", respPort, regions.size(), nodesPerRegion);
        requirePorts("REST", restPort, regions.size(), nodesPerRegion);
        requirePorts("Kafka", kafkaPort, regions.size(), nodesPerRegion);
        if (consolePort < 0 || consolePort > PORT_MAX) {
            throw new IllegalArgumentException("there is no console port " + consolePort);
        }
        for (int i = 0; i < regions.size() && consolePort != 0; i++) {
            for (int first : List.of(respPort, restPort)) {
                int offset = consolePort - first - portOffset(i, 0);
                if (first != 0 && offset >= 0 && offset < nodesPerRegion) {
                    throw new IllegalArgumentException(
                            "the console port " + consolePort + " is the RESP or REST port of a node");
                }
            }
        }
        int[] offsets = portOffsets(regions.size(), nodesPerRegion);
        for (int port : ports(kafkaPort, offsets)) {
            if (port == consolePort
                    || ports(respPort, offsets).contains(port)
                    || ports(restPort, offsets).contains(port)) {
                throw new IllegalArgumentException("the Kafka port " + port + " is a RESP, REST or console port");
            }
        }
    }

    private static List<Integer> ports(int first, int[] offsets) {
        return first == 0
                ? List.of()
                : IntStream.of(offsets).mapToObj(offset -> first + offset).toList();
    }

    /** The offsets of all nodes' ports from the first node's. */
    static int[] portOffsets(int regions, int nodesPerRegion) {
        return IntStream.range(0, regions * nodesPerRegion)
                .map(node -> portOffset(node / nodesPerRegion, node % nodesPerRegion))
                .toArray();
    }

    public DemoSettings withKafkaPort(int port) {
        return new DemoSettings(regions, nodesPerRegion, groups, respPort, restPort, port, consolePort, wideArea);
    }

    public DemoSettings withConsolePort(int port) {
        return new DemoSettings(regions, nodesPerRegion, groups, respPort, restPort, kafkaPort, port, wideArea);
    }

    /** Describes the cluster's size: {@code 3 regions of 3 nodes}. */
    public String size() {
        return counted(regions.size(), "region") + " of " + counted(nodesPerRegion, "node")
                + (groups == 1 ? "" : " and " + groups + " groups");
    }

    /** A count with its noun, pluralized with an s. */
    static String counted(int count, String what) {
        return count + " " + what + (count == 1 ? "" : "s");
    }

    /** The name of a region's node; indexes start at 0, names at 1. */
    static String node(String region, int index) {
        return region + "-" + (index + 1);
    }

    private static void requirePorts(String what, int first, int regions, int nodes) {
        int last = first == 0 ? 0 : first + portOffset(regions - 1, nodes - 1);
        if (first < 0 || last > PORT_MAX) {
            throw new IllegalArgumentException(
                    "there are no " + what + " ports from " + first + " to " + last + " for the nodes");
        }
    }

    /** The offset of a node's port from the first node's. */
    static int portOffset(int region, int index) {
        return NODES_MAX * region + index;
    }
}
