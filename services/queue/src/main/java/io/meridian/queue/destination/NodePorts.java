// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import io.meridian.metadata.AddressList;
import io.meridian.metadata.NodeAddress;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's ports as one node knows them: its process's listeners and all peer ports, at the addresses of this
 * machine and of every node. The topology has no other ports of other nodes, so they are assumed to be this node's.
 *
 * <p>Host names are resolved only when a delivery is about to connect to one of those ports.
 */
public final class NodePorts implements ClusterPorts {
    private static final Logger LOG = LoggerFactory.getLogger(NodePorts.class);

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOOKUP_MILLIS = 2_000;
    /** Stands for this machine's network interfaces among the hosts. */
    private static final String THIS_MACHINE = "";

    private final ProcessPorts own;
    private final Supplier<List<NodeAddress>> nodes;
    private final Lookups lookups;
    private final LongSupplier nanos;
    /** A host keeps its last addresses while it cannot be resolved. */
    private final Map<String, List<InetAddress>> addressesByHost = new ConcurrentHashMap<>();

    // Guarded by the monitor.
    private List<NodeAddress> refreshedNodes = List.of();
    private long refreshedNanos;
    private CompletableFuture<?> refresh = CURRENT;

    public NodePorts(ProcessPorts own, Supplier<List<NodeAddress>> nodes, Resolver resolver, LongSupplier nanos) {
        this.own = own;
        this.nodes = nodes;
        this.lookups = new Lookups(
                host -> host.equals(THIS_MACHINE) ? interfaceAddresses() : resolver.resolve(host), LOOKUP_MILLIS);
        this.nanos = nanos;
        this.refreshedNanos = nanos.getAsLong() - REFRESH_NANOS;
    }

    @Override
    public boolean contains(InetAddress address, int port) {
        if (!isNodePort(port)) {
            return false;
        }
        return address.isLoopbackAddress()
                || addressesByHost.values().stream().anyMatch(addresses -> addresses.contains(address))
                || nodes.get().stream()
                        .flatMap(node -> AddressList.literal(node.peer().host()).stream())
                        .anyMatch(literal -> AddressRanges.canonical(literal).equals(address));
    }

    @Override
    public CompletableFuture<?> whenCurrent(int port) {
        return isNodePort(port) ? refreshIfOld() : CURRENT;
    }

    private boolean isNodePort(int port) {
        for (NodeAddress node : nodes.get()) {
            if (node.peer().port() == port) {
                return true;
            }
        }
        return own.contains(port);
    }

    private synchronized CompletableFuture<?> refreshIfOld() {
        List<NodeAddress> current = nodes.get();
        if (!current.equals(refreshedNodes) || nanos.getAsLong() - refreshedNanos >= REFRESH_NANOS) {
            refreshedNodes = current;
            refreshedNanos = nanos.getAsLong();
            Set<String> hosts = current.stream()
                    .map(node -> node.peer().host())
                    .filter(host -> AddressList.literal(host).isEmpty())
                    .collect(Collectors.toCollection(HashSet::new));
            hosts.add(THIS_MACHINE);
            addressesByHost.keySet().retainAll(hosts);
            refresh = CompletableFuture.allOf(hosts.stream().map(this::lookUp).toArray(CompletableFuture<?>[]::new));
        }
        return refresh;
    }

    private CompletableFuture<?> lookUp(String host) {
        // Each host counts as a database of its own, so that names that hang delay no other.
        return lookups.resolve(host, host).handle((addresses, failure) -> {
            if (failure == null) {
                addressesByHost.put(
                        host, addresses.stream().map(AddressRanges::canonical).toList());
            } else {
                LOG.debug("cannot resolve the node host '{}'; its last addresses stay in use", host, failure);
            }
            return host;
        });
    }

    private static List<InetAddress> interfaceAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList();
        } catch (SocketException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
