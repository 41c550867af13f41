// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import io.meridian.simulation.runtime.SimulatedProcess;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/** One end of a TCP connection. Nothing here blocks. */
public final class Endpoint implements SimulatedProcess.Resource {
    /** How many bytes may be in flight or unread before a write is refused. */
    static final int WINDOW_BYTES = 256 << 10;

    private final Network network;
    private final int connection;
    private final Host host;
    private final InetSocketAddress address;
    private Endpoint peer = this;

    private final Deque<Packet> inFlight = new ArrayDeque<>();
    private final Deque<ByteBuffer> received = new ArrayDeque<>();
    private Runnable onChange = () -> {};
    private int unreadByPeer;

    private boolean isConnected;
    private boolean isRefused;
    private boolean isReset;
    private boolean hasEnded;
    private boolean isOutputShutDown;
    private boolean isOpen = true;

    /** @param arrival what happens at the peer */
    private record Packet(long dueNanos, Runnable arrival) {}

    Endpoint(Network network, int connection, Host host, InetSocketAddress address) {
        this.network = network;
        this.connection = connection;
        this.host = host;
        this.address = address;
    }

    void handshake(Endpoint server, Supplier<Optional<Listener>> port) {
        peer = server;
        server.peer = this;
        send(() -> {
            boolean isAccepted =
                    isOpen && port.get().map(listener -> listener.offer(server)).orElse(false);
            server.isConnected = isAccepted;
            server.send(() -> {
                isConnected = isAccepted;
                isRefused = !isAccepted;
            });
        });
    }

    private void send(Runnable arrival) {
        long nanos = network.latencyNanos(host, peer.host, connection);
        inFlight.add(new Packet(network.scheduler.nowNanos() + nanos, arrival));
        if (inFlight.size() == 1) {
            var _ = network.scheduler.after(nanos, this::deliver);
        }
    }

    /** Exactly one call is pending while packets are in flight. */
    private void deliver() {
        if (network.holdsBack(host, peer.host, connection, this::deliver)) {
            return;
        }
        long now = network.scheduler.nowNanos();
        while (!inFlight.isEmpty() && inFlight.getFirst().dueNanos() <= now) {
            inFlight.getFirst().arrival().run();
            inFlight.removeFirst();
        }
        if (!inFlight.isEmpty()) {
            var _ = network.scheduler.after(inFlight.getFirst().dueNanos() - now, this::deliver);
        }
        peer.onChange.run();
    }

    /** Sets what runs, on the carrier, when this end may have become ready. */
    void onChange(Runnable action) {
        onChange = action;
    }

    InetSocketAddress localAddress() {
        return address;
    }

    InetSocketAddress remoteAddress() {
        return peer.address;
    }

    boolean isConnected() {
        return isConnected;
    }

    boolean isRefused() {
        return isRefused;
    }

    boolean isOutputShutDown() {
        return isOutputShutDown;
    }

    boolean isReadable() {
        return !received.isEmpty() || hasEnded || isReset;
    }

    boolean isWritable() {
        return isConnected && (unreadByPeer < WINDOW_BYTES || isReset);
    }

    /** Returns the number of bytes, or -1 at the end of the stream. */
    int read(ByteBuffer into) throws SocketException {
        if (received.isEmpty()) {
            if (isReset && !hasEnded) {
                throw new SocketException("Connection reset");
            }
            return hasEnded ? -1 : 0;
        }
        int count = 0;
        while (!received.isEmpty() && into.hasRemaining()) {
            ByteBuffer first = received.getFirst();
            int length = Math.min(first.remaining(), into.remaining());
            into.put(first.slice(first.position(), length));
            count += length;
            if (!first.position(first.position() + length).hasRemaining()) {
                received.removeFirst();
            }
        }
        if (!peer.isWritable()) {
            send(() -> {});
        }
        peer.unreadByPeer -= count;
        return count;
    }

    /** Sends as much as the window allows, in one packet. */
    int write(ByteBuffer[] buffers, int offset, int length) throws SocketException {
        if (isReset || isOutputShutDown) {
            throw new SocketException("Broken pipe");
        }
        long wanted = 0;
        for (int i = offset; i < offset + length; i++) {
            wanted += buffers[i].remaining();
        }
        byte[] bytes = new byte[(int) Math.min(wanted, WINDOW_BYTES - unreadByPeer)];
        for (int i = offset, at = 0; at < bytes.length; i++) {
            int count = Math.min(buffers[i].remaining(), bytes.length - at);
            buffers[i].get(bytes, at, count);
            at += count;
        }
        if (bytes.length > 0) {
            CRC32C sum = new CRC32C();
            sum.update(bytes);
            network.scheduler.record(sum.getValue(), address);
            unreadByPeer += bytes.length;
            Runnable news = network.carryNews(host, peer.host);
            send(() -> {
                news.run();
                peer.receive(bytes);
            });
        }
        return bytes.length;
    }

    private void receive(byte[] bytes) {
        if (isOpen) {
            received.add(ByteBuffer.wrap(bytes));
        } else {
            send(() -> peer.isReset = true);
        }
    }

    void shutDownOutput() {
        if (!isOutputShutDown) {
            isOutputShutDown = true;
            send(() -> peer.hasEnded = true);
        }
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    /** Closes this end. As in Linux, unread bytes turn that into a reset. */
    @Override
    public void release() {
        isOpen = false;
        onChange = () -> {};
        if (received.isEmpty()) {
            shutDownOutput();
        } else {
            received.clear();
            send(() -> peer.isReset = true);
        }
    }
}
