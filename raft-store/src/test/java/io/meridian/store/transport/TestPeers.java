// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import io.meridian.store.peer.LinkDelay;
import io.meridian.store.peer.NodeFeatureLevels;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.PeerSecret;
import io.meridian.store.peer.PeerServer;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.peer.TransportThreads;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** A node's transport with its server, without Raft. */
public record TestPeers(PeerTransport transport, PeerServer server) implements AutoCloseable {
    public static final NodeFeatureLevels LEVELS = new NodeFeatureLevels(1, 1);

    public static TestPeers start(String cluster, String node, PeerAddresses addresses, TransportThreads threads)
            throws IOException {
        return start(cluster, node, addresses, threads, TransportOptions.defaults(), LinkDelay.NONE);
    }

    static TestPeers start(
            String cluster,
            String node,
            PeerAddresses addresses,
            TransportThreads threads,
            TransportOptions options,
            LinkDelay delay)
            throws IOException {
        PeerIdentity self = PeerIdentity.starting(cluster, node, 0, PeerSecret.NONE, TestPeers.LEVELS);
        PeerChannels channels = new PeerChannels(self, addresses, threads, options, delay, Optional.empty());
        PeerTransport transport = PeerTransport.open(self, addresses, channels, threads, options, NodeClock.ofSystem());
        PeerServer server = PeerServer.start(new PeerServer.Settings(
                self,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of(transport.service()),
                Runnable::run,
                0,
                threads,
                options,
                Optional.empty()));
        return new TestPeers(transport, server);
    }

    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        transport.close();
        server.close();
    }
}
