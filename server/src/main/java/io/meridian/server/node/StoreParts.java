// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.grpc.BindableService;
import io.meridian.engine.family.AllCommands;
import io.meridian.metadata.HostPort;
import io.meridian.router.forward.ForwardClient;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.info.LiveLimits;
import io.meridian.server.jvm.JitWarmUp;
import io.meridian.store.Store;
import io.meridian.store.common.SnapshotCadence;
import io.meridian.store.common.StoreEnvironment;
import io.meridian.store.common.StoreOptions;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.files.StoreException;
import io.meridian.store.peer.PeerServer;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.transport.PeerTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The store, and its connections to the other nodes. */
final class StoreParts {
    private final NodeConfig config;
    private final SharedResources shared;
    private final Components components;
    private final PeerSetup peers;
    private final PeerTransport transport;
    private final Store store;
    private @Nullable PeerServer server;

    /** Opens the transport and the store, without any replica, and adds them to the components. */
    StoreParts(NodeConfig config, SharedResources shared, LiveLimits limits, PeerSetup peers, Components components)
            throws IOException, StoreException {
        this.config = config;
        this.shared = shared;
        this.components = components;
        this.peers = peers;
        this.transport = components.add(
                "peer transport",
                PeerTransport.open(
                        peers.self(),
                        shared.addresses(),
                        peers.channels(),
                        shared.peerThreads(),
                        TransportOptions.defaults(),
                        shared.clock()));
        StoreOptions options = new StoreOptions(
                config.cluster(),
                config.node().name(),
                config.data().resolve(NodeDirectory.STORE),
                tuning(config, shared, limits),
                config.backup().isPresent());
        StoreEnvironment environment = StoreEnvironment.ofSystem(shared.clock(), JitWarmUp::isOver);
        this.store = components.add(
                "store", Store.open(options, transport, peers.channels(), AllCommands.TABLE, environment));
        store.memoryRules(limits.memory());
        limits.onMemory(store::memoryRules);
        store.walkMemory().heapBytes(shared.heapBytes());
    }

    private static StoreTuning tuning(NodeConfig config, SharedResources shared, LiveLimits limits) {
        long waitingBytes = config.limits().waitingBytes(Runtime.getRuntime().maxMemory(), shared.nodes());
        return StoreTuning.of(
                        Math.toIntExact(config.raft().election().toMillis()),
                        new SnapshotCadence(
                                config.raft().snapshotLogBytes(),
                                Math.max(
                                        config.raft().snapshotLogBytes(),
                                        config.raft().snapshotLogBytesMax()),
                                config.raft().snapshotLogPercent(),
                                config.raft().snapshotInterval().toMillis(),
                                config.raft().retainedLogBytes()))
                .withWaitingBytes(waitingBytes)
                .withMemoryBytesMax(limits.memoryBytes());
    }

    /** Opens the peer port, with the store's services and these. */
    void listen(Executor handlers, List<BindableService> others) throws IOException {
        List<BindableService> services = new ArrayList<>(List.of(transport.service(), store.service()));
        services.addAll(others);
        HostPort peer = config.listen().peer();
        PeerServer started = components.listening(
                "listen.peer",
                peer,
                address -> PeerServer.start(new PeerServer.Settings(
                        peers.self(),
                        address,
                        services,
                        handlers,
                        ForwardClient.MESSAGE_BYTES_MAX,
                        shared.peerThreads(),
                        TransportOptions.defaults(),
                        peers.tls())));
        server = started;
        components.add("port registration", shared.ports().add(started.port()));
        if (peer.port() == 0) {
            shared.addresses().put(config.node().name(), peer.host(), started.port());
        }
        // Runs before the port closes: peers must still reach this node while it transfers leadership.
        components.add("transfer of leadership", (AutoCloseable) store::prepareShutdown);
    }

    Store store() {
        return store;
    }

    PeerTransport transport() {
        return transport;
    }

    /** Drops all of the store's connections immediately. */
    void crash() {
        Components.closeQuietly("peer port", Objects.requireNonNull(server));
        Components.closeQuietly("peer transport", transport);
    }
}
