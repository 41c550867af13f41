// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.setup;

import io.meridian.metadata.HostPort;
import io.meridian.metadata.Names;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/**
 * What an operator asks of {@code meridian init}. Every part is validated, so it can be written into YAML as it is. The
 * constructors throw {@link IllegalArgumentException} with a message for the operator.
 *
 * @param hosts by region; a region has none if Kubernetes names its pods
 * @param publicHosts by region, the name at which clients reach it, if not that of its first node
 * @param portOffset added to every default port
 */
public record ClusterSpec(
        String cluster,
        SequencedMap<String, List<String>> hosts,
        Map<String, String> publicHosts,
        String account,
        int portOffset,
        Optional<SignInSpec> signIn) {
    private static final Pattern DNS_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]*(\\.[A-Za-z0-9][A-Za-z0-9-]*)*");

    /** A node and its ports. Nodes that share a host have consecutive offsets. */
    public record Member(String name, String region, String host, int offset) {
        static final int RESP = 6379;
        static final int PEER = 7400;
        static final int CONSOLE = 8000;
        static final int REST = 8080;
        static final int KAFKA = 9092;
        static final int ADMIN = 9400;

        private static final int OFFSET_MAX = 65_535 - ADMIN;

        public Member {
            requireName("a node", name);
            requireHost(host);
            if (offset < 0 || offset > OFFSET_MAX) {
                throw new IllegalArgumentException("the port offset must be from 0 to " + OFFSET_MAX);
            }
        }

        HostPort at(int defaultPort) {
            return new HostPort(host, defaultPort + offset);
        }

        public boolean isLocal() {
            return host.startsWith("127.") || host.equals("localhost") || host.equals("::1");
        }

        /** The addresses under {@code listen}, in order. */
        Map<String, String> listen() {
            String bound = isLocal() ? host : "0.0.0.0";
            Map<String, String> listen = new LinkedHashMap<>();
            listen.put("resp", new HostPort(bound, RESP + offset).toString());
            listen.put("rest", new HostPort(bound, REST + offset).toString());
            listen.put("kafka", new HostPort(bound, KAFKA + offset).toString());
            listen.put("console", new HostPort(bound, CONSOLE + offset).toString());
            listen.put("admin", "127.0.0.1:" + (ADMIN + offset));
            return listen;
        }
    }

    public ClusterSpec {
        requireName("the cluster", cluster);
        requireName("the account", account);
        hosts.keySet().forEach(region -> requireName("a region", region));
        hosts.values().forEach(all -> all.forEach(ClusterSpec::requireHost));
        publicHosts.values().forEach(ClusterSpec::requireHost);
        if (!hosts.keySet().containsAll(publicHosts.keySet())) {
            throw new IllegalArgumentException("--public-host must name one of the regions " + hosts.keySet());
        }
    }

    /** A region's first node, under the name that clients are given. */
    public Member shownFor(String region) {
        Member first = members().stream()
                .filter(node -> node.region().equals(region))
                .findFirst()
                .orElseThrow();
        return new Member(first.name(), region, publicHosts.getOrDefault(region, first.host()), first.offset());
    }

    /** The nodes, named {@code REGION-1} and so on. */
    public List<Member> members() {
        List<Member> members = new ArrayList<>();
        hosts.forEach((region, all) -> {
            if (all.isEmpty()) {
                throw new IllegalArgumentException(
                        "region " + region + " has no hosts: write " + region + "=HOST,HOST,HOST");
            }
            for (int i = 0; i < all.size(); i++) {
                members.add(placed(new Member(region + "-" + (i + 1), region, all.get(i), 0), members, portOffset));
            }
        });
        if (members.stream().map(Member::isLocal).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "other machines cannot reach a loopback address: give each node's own address");
        }
        return members;
    }

    /**
     * The same node with ports that no other has. All loopback addresses count as one host, because of the admin port.
     */
    static Member placed(Member node, List<Member> others, int firstOffset) {
        int offset = others.stream()
                .filter(other -> other.host().equals(node.host()) || (other.isLocal() && node.isLocal()))
                .mapToInt(other -> other.offset() + 1)
                .max()
                .orElse(firstOffset);
        return new Member(node.name(), node.region(), node.host(), offset);
    }

    public static void requireName(String what, String name) {
        if (!Names.isName(name)) {
            throw new IllegalArgumentException("'" + name + "' cannot name " + what + ": expected " + Names.EXPECTED);
        }
    }

    public static void requireHost(String host) {
        try {
            if (!InetAddress.ofLiteral(host).isAnyLocalAddress() && host.matches("[0-9a-fA-F:.]+")) {
                return;
            }
        } catch (IllegalArgumentException _) {
            if (host.length() <= 253 && DNS_NAME.matcher(host).matches() && !host.matches("[0-9.]+")) {
                return;
            }
        }
        throw new IllegalArgumentException("'" + host + "' is not a machine's host name or IP address, without a port");
    }
}
