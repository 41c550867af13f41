// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.protocol;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import io.meridian.router.session.PartitionReads;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the requests that an edge sends on a cache link or a pass-through connection; see docs/guides/edge.md. */
public final class EdgeRequests {
    private EdgeRequests() {}

    /** Whether a line is MERIDIAN EDGE with a subcommand. */
    public static boolean isEdgeCommand(Args line) {
        return line.count() > 2 && line.isWord(0, "MERIDIAN") && line.isWord(1, "EDGE");
    }

    /** Whether {@link #read} accepts a command. A partition's records are not in the keyspace. */
    public static boolean isCacheable(Command command, Args line) {
        return command.spec().has(Flag.CACHEABLE) && !PartitionReads.mayNamePartition(command, line);
    }

    /** Opens a link with the arguments of AUTH. The reply is a {@link LinkGrant}. */
    public static Args linkWithPassword(Bytes user, Bytes password) {
        return request("LINK", List.of(Bytes.of("PASSWORD"), user, password));
    }

    /** Opens a link with a REST token. */
    public static Args linkWithToken(Bytes token) {
        return request("LINK", List.of(Bytes.of("TOKEN"), token));
    }

    /** Opens a link for RESP clients that have not authenticated. */
    public static Args linkAnonymously() {
        return request("LINK", List.of(Bytes.of("ANONYMOUS")));
    }

    /** Runs a cacheable command on a numbered database. The reply is a {@link Fill}, or an error. */
    public static Args read(int number, Args command) {
        List<Bytes> arguments = new ArrayList<>(List.of(Numbers.format(number)));
        arguments.addAll(command.bytesFrom(0));
        return request("READ", arguments);
    }

    /** Sets the id that the following {@link Progress} pushes echo. */
    public static Args ping(long id) {
        return request("PING", List.of(Numbers.format(id)));
    }

    /** Reports the hits since the last report. The reply is {@link Progress#hitsAllowed}. */
    public static Args hits(long count, long receivedBytes, long sentBytes) {
        return request(
                "HITS", List.of(Numbers.format(count), Numbers.format(receivedBytes), Numbers.format(sentBytes)));
    }

    /** Names the client of a pass-through connection, and the server name of its TLS handshake. */
    public static Args client(InetSocketAddress address, Optional<String> serverName) {
        List<Bytes> arguments = new ArrayList<>();
        String host = NetUtil.toAddressString(address.getAddress());
        arguments.add(Bytes.of(NetUtil.toSocketAddressString(host, address.getPort())));
        serverName.map(Bytes::of).ifPresent(arguments::add);
        return request("CLIENT", arguments);
    }

    /** Asks for the {@link SessionState} of a pass-through connection. */
    public static Args session() {
        return request("SESSION", List.of());
    }

    /** Makes the later reads of a pass-through connection cover a session token. */
    public static Args raise(String token) {
        return request("RAISE", List.of(Bytes.of(token)));
    }

    private static Args request(String subcommand, List<Bytes> arguments) {
        List<Bytes> line = new ArrayList<>(List.of(Bytes.of("MERIDIAN"), Bytes.of("EDGE"), Bytes.of(subcommand)));
        line.addAll(arguments);
        return Args.of(line);
    }
}
