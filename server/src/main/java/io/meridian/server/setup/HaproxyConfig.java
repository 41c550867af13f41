// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.setup;

import io.meridian.engine.Casing;
import io.meridian.server.setup.ClusterSpec.Member;
import java.util.List;

/** The HAProxy configuration that {@code meridian init} writes for a region. TLS passes through to the nodes. */
final class HaproxyConfig {
    private HaproxyConfig() {}

    static String of(ClusterSpec spec, String region) {
        List<Member> nodes = spec.members().stream()
                .filter(node -> node.region().equals(region))
                .toList();
        Member shown = spec.shownFor(region);
        return """
            # Written by 'meridian init', for HAProxy 2.6 or newer: haproxy -f haproxy-%s.cfg
            # It needs certs/authority.pem beside this file. Add a line to each backend for a node that joins.
            global
                default-path config

            defaults
                mode tcp
                balance leastconn
                retries 2
                option redispatch 1
                timeout connect 1s
                timeout check 1s
                # Subscribers and blocked clients may be silent for long. Keepalive finds the dead ones.
                timeout client 24d
                timeout server 24d
                option tcpka
                srvtcpka-idle 3s
                srvtcpka-intvl 1s
                srvtcpka-cnt 3
                default-server init-addr last,libc,none tcp-ut 10s

            # A node gets connections while it can serve what the rest of its region can.
            %s
            # If no node can, those that are ready still serve reads that need no leader.
            %s
            %s
            %s
            %s
            %s""".formatted(
                        region,
                        checks("serving", "/readyz?balancer", nodes),
                        checks("ready", "/readyz", nodes),
                        listener("resp", Member.RESP, shown, nodes),
                        listener("rest", Member.REST, shown, nodes),
                        listener("kafka", Member.KAFKA, shown, nodes),
                        listener("console", Member.CONSOLE, shown, nodes));
    }

    /** The interval also limits a check's TLS handshake, for which a busy node may need more than half a second. */
    private static String checks(String name, String path, List<Member> nodes) {
        StringBuilder text = new StringBuilder("backend %s\n    option httpchk GET %s\n".formatted(name, path));
        text.append(
                "    default-server check check-ssl verify required ca-file certs/authority.pem inter 1s fastinter 250ms fall 2 rise 2\n");
        nodes.forEach(node -> text.append("    server %s %s\n".formatted(node.name(), node.at(Member.REST))));
        return text.toString();
    }

    /** An environment variable replaces the address, because a node on the same machine has that port. */
    private static String listener(String name, int port, Member shown, List<Member> nodes) {
        String bound = shown.listen().get(name);
        StringBuilder text =
                new StringBuilder("listen %s\n    bind \"${MERIDIAN_%s_ADDRESS-%s}\"\n    option allbackups\n"
                        .formatted(name, Casing.upper(name), bound));
        if (port == Member.KAFKA) {
            text.append(
                    "    # Kafka clients would wait long for a frozen node. Unlike a pop, their requests can be repeated.\n");
            text.append("    default-server on-marked-down shutdown-sessions\n");
        }
        nodes.forEach(
                node -> text.append("    server %1$s %2$s track serving/%1$s\n".formatted(node.name(), node.at(port))));
        nodes.forEach(node -> text.append(
                "    server %1$s-ready %2$s track ready/%1$s backup\n".formatted(node.name(), node.at(port))));
        return text.toString();
    }
}
