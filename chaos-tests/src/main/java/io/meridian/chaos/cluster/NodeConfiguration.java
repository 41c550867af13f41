// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import io.meridian.chaos.network.Address;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The configuration file of one node.
 *
 * @param data the data directory as the node sees it
 * @param listen the node's listen addresses
 * @param peers the address at which this node reaches each node of the cluster
 */
public record NodeConfiguration(
        ClusterLayout layout, String node, String data, Listen listen, Map<String, Address> peers) {

    /** The four addresses a node listens on. */
    public record Listen(Address resp, Address rest, Address peer, Address admin) {}

    /** Half a dozen nodes share one machine, have little data, and do not run long enough for C2 to pay off. */
    static final String JAVA_OPTS = "-Xms64m -Xmx512m -XX:TieredStopAtLevel=1";

    /** Settings for short runs: a request times out before its client does, and snapshots are frequent. */
    private static final String SHORT_RUN_SETTINGS = """
        timeouts: {request: 2500ms}
        raft: {snapshot-interval: 15s, snapshot-log-bytes: 4MiB}
        """;

    /** The YAML text that {@code meridian server --config} reads. */
    public String yaml() {
        String regions = layout.regions().entrySet().stream()
                .map(region -> "  %s: {nodes: {%s}%s}"
                        .formatted(region.getKey(), addresses(region.getValue(), peers), groupsOf(region.getKey())))
                .collect(Collectors.joining("\n"));
        return """
            cluster: chaos
            node: %s
            data: %s
            listen: {resp: "%s", rest: "%s", peer: "%s", admin: "%s"}
            regions:
            %s
            databases:
              default:
                home: %s
                users:
                  default: {token: "%s"}
            """.formatted(
                                node,
                                data,
                                listen.resp(),
                                listen.rest(),
                                listen.peer(),
                                listen.admin(),
                                regions,
                                layout.home(),
                                layout.token())
                // The checks expect a replica on every node.
                + (layout.regions().values().stream().anyMatch(nodes -> nodes.size() > 3)
                        ? "placement.rebalance: false\n"
                        : "")
                + SHORT_RUN_SETTINGS;
    }

    /** Adds a listener for the management API to such a text, followed by further settings. */
    static String withConsole(String yaml, Address console, String settings) {
        return yaml.replace("listen: {", "listen: {console: \"" + console + "\", ") + settings;
    }

    /** Adds a Kafka listener to such a text. Each node advertises those of its region. */
    String withKafka(String text, Map<String, Address> kafka) {
        String yaml = text.replace("listen: {", "listen: {kafka: \"" + kafka.get(node) + "\", ");
        for (String region : layout.regions().keySet()) {
            yaml = yaml.replace(
                    region + ": {nodes: ",
                    "%s: {kafka: {%s}, nodes: ".formatted(region, addresses(layout.nodesOf(region), kafka)));
        }
        return yaml;
    }

    private static String addresses(List<String> nodes, Map<String, Address> addresses) {
        return nodes.stream()
                .map(name -> name + ": \"" + addresses.get(name) + '"')
                .collect(Collectors.joining(", "));
    }

    /** Omits the setting for a single group, because older builds do not know it. */
    private String groupsOf(String region) {
        return layout.groupsOf(region) == 1 ? "" : ", groups: " + layout.groupsOf(region);
    }
}
