// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import io.meridian.simulation.runtime.Scheduler;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The hosts, their listening ports, and the state of the links between them. */
public final class Network {
    private static final long LOCAL_NANOS = 150_000;
    private static final long RETRANSMIT_NANOS_MAX = 200_000_000;

    final Scheduler scheduler;
    private final long regionNanos;
    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private final Map<InetSocketAddress, Listener> listeners = new HashMap<>();
    private final List<LinkFault> faults = new ArrayList<>();
    private final List<Runnable> heldBack = new ArrayList<>();
    private final Map<LinkFault, Healing> healing = new HashMap<>();
    // By node, and then by any other: the latest time from which a chain of packets has led from that one to this.
    private final Map<Host, Map<Host, Long>> heardNanos = new HashMap<>();
    private Consumer<InetSocketAddress> onConnect = _ -> {};
    private int connections;
    private int packetsPerLoss;

    /** When each link or connection of a fault that has ended comes back. */
    private record Healing(long sinceNanos, long nanos, boolean isByConnection, long salt) {
        long endNanos(Host from, Host to, int connection) {
            long part = isByConnection
                    ? connection
                    : from.name().hashCode() * (long) to.name().hashCode();
            return sinceNanos + new SplittableRandom(salt + part).nextLong(nanos);
        }
    }

    /** @param roundTrip between two regions */
    public Network(Scheduler scheduler, Duration roundTrip) {
        this.scheduler = scheduler;
        this.regionNanos = roundTrip.toNanos() / 2;
    }

    /** Adds the host of all processes with this name. */
    public Host addHost(String name, String region) {
        Host host = new Host(name, region, InetAddress.ofLiteral("10.0.0." + (hosts.size() + 1)));
        hosts.put(name, host);
        return host;
    }

    /** Loses one in this many packets between nodes, which holds up its connection alone; none for 0. */
    public void losePackets(int packets) {
        packetsPerLoss = packets;
    }

    public void add(LinkFault fault) {
        faults.add(fault);
    }

    /** Ends a fault for one link or connection after another, within this time. */
    public void heal(LinkFault fault, Duration time, boolean isByConnection) {
        healing.put(
                fault,
                new Healing(
                        scheduler.nowNanos(),
                        time.toNanos(),
                        isByConnection,
                        scheduler.random().nextLong()));
        retransmit();
        var _ = scheduler.after(time.toNanos(), () -> remove(fault));
    }

    public void remove(LinkFault fault) {
        faults.remove(fault);
        healing.remove(fault);
        retransmit();
    }

    private void retransmit() {
        List<Runnable> retransmitted = List.copyOf(heldBack);
        heldBack.clear();
        retransmitted.forEach(packet -> {
            var _ = scheduler.after(scheduler.random().nextLong(RETRANSMIT_NANOS_MAX), packet);
        });
    }

    /** Sets what each thread runs before it connects. */
    public void onConnect(Consumer<InetSocketAddress> action) {
        onConnect = action;
    }

    /** Starts to connect from the calling process. */
    public Endpoint connect(InetSocketAddress address) {
        onConnect.accept(address);
        Host from = currentHost();
        Host to = hosts.values().stream()
                .filter(host -> host.address().equals(address.getAddress()))
                .findFirst()
                .orElse(from);
        int number = ++connections;
        InetSocketAddress local = new InetSocketAddress(from.address(), 20_000 + number % 40_000);
        Endpoint client = new Endpoint(this, number, from, local);
        Endpoint server = new Endpoint(this, number, to, address);
        scheduler.currentProcess().own(client);
        client.handshake(server, () -> Optional.ofNullable(listeners.get(address)));
        return client;
    }

    /** Listens on a port of the calling process's host. */
    public Listener listen(int port) throws BindException {
        InetSocketAddress address = new InetSocketAddress(currentHost().address(), port);
        if (listeners.containsKey(address)) {
            throw new BindException("Address already in use");
        }
        Listener listener = new Listener(address, scheduler.currentProcess(), () -> listeners.remove(address));
        scheduler.currentProcess().own(listener);
        listeners.put(address, listener);
        return listener;
    }

    /**
     * Whether anything that one node has known since this time can have reached another, directly or through others.
     */
    public boolean hasHeard(Host node, Host from, long sinceNanos) {
        return node.equals(from) || heardNanos.getOrDefault(node, Map.of()).getOrDefault(from, -1L) >= sinceNanos;
    }

    /** Returns what records the arrival of a packet that is sent now. What clients pass on does not count. */
    Runnable carryNews(Host from, Host to) {
        if (from.region().isEmpty() || to.region().isEmpty()) {
            return () -> {};
        }
        Map<Host, Long> news = heardNanos.getOrDefault(from, Map.of());
        long sentNanos = scheduler.nowNanos();
        return () -> {
            // Packets in flight share the old map.
            Map<Host, Long> known = new HashMap<>(heardNanos.getOrDefault(to, Map.of()));
            news.forEach((host, nanos) -> known.merge(host, nanos, Math::max));
            known.merge(from, sentNanos, Math::max);
            heardNanos.put(to, known);
        };
    }

    private Host currentHost() {
        return Objects.requireNonNull(hosts.get(scheduler.currentProcess().name()));
    }

    long latencyNanos(Host from, Host to, int connection) {
        boolean isBetweenNodes = !from.region().isEmpty() && !to.region().isEmpty();
        boolean isFar = isBetweenNodes && !from.region().equals(to.region());
        long nanos = isFar ? regionNanos : LOCAL_NANOS;
        nanos += scheduler.random().nextLong(nanos / 4 + 1);
        if (isBetweenNodes && packetsPerLoss > 0 && scheduler.random().nextInt(packetsPerLoss) == 0) {
            nanos += scheduler.random().nextLong(RETRANSMIT_NANOS_MAX);
        }
        for (LinkFault fault : faults) {
            if (!fault.delay().equals(LinkFault.CUT) && affects(fault, from, to, connection)) {
                nanos += fault.delay().toNanos();
            }
        }
        return nanos;
    }

    /** Returns whether the direction is cut; if so, it runs the retry after some fault has ended. */
    boolean holdsBack(Host from, Host to, int connection, Runnable retry) {
        for (LinkFault fault : faults) {
            if (fault.delay().equals(LinkFault.CUT) && affects(fault, from, to, connection)) {
                Healing ending = healing.get(fault);
                if (ending == null) {
                    heldBack.add(retry);
                    return true;
                }
                long leftNanos = ending.endNanos(from, to, connection) - scheduler.nowNanos();
                if (leftNanos > 0) {
                    var _ = scheduler.after(leftNanos, retry);
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean affects(LinkFault fault, Host from, Host to, int connection) {
        return (!fault.isPartial() || Integer.bitCount(connection) % 2 == 0)
                && fault.applies().test(from, to);
    }
}
