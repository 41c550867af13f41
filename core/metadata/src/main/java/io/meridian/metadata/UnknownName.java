// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Error messages for a name that is not in the topology. They list the known names, because the usual cause is a typo.
 */
public final class UnknownName {
    /** A cluster may have tens of thousands of databases. */
    private static final int LISTED_MAX = 10;

    private UnknownName() {}

    public static String database(String name, Catalog catalog) {
        return "the cluster has no database " + name + "; it has: " + firstNames(catalog.databases());
    }

    /** The names of the first few databases, and the number of the others. */
    public static String firstNames(List<Database> databases) {
        return databases.stream().limit(LISTED_MAX).map(Database::name).collect(Collectors.joining(", "))
                + (databases.size() > LISTED_MAX ? " and " + (databases.size() - LISTED_MAX) + " more" : "");
    }

    public static String node(String name, Topology topology) {
        return message("node " + name, topology.nodes().stream().map(NodeAddress::id));
    }

    public static String region(RegionId region, Topology topology) {
        return message("region " + region, topology.regions().stream().map(Region::id));
    }

    public static String group(GroupId group, Topology topology) {
        return message("group " + group, topology.groups().stream().map(Group::id));
    }

    private static String message(String missing, Stream<?> known) {
        return "the cluster has no " + missing + "; it has: "
                + known.map(Object::toString).sorted().collect(Collectors.joining(", "));
    }
}
