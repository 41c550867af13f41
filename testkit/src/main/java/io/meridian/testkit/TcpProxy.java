// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy that forwards the bytes of its connections over two {@link Link}s, one for each direction. */
public final class TcpProxy implements AutoCloseable {
    /** An edge opens a connection for each of its clients, hundreds at once. */
    private static final int BACKLOG = 1024;

    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final Link outbound;
    private final Link inbound;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    private TcpProxy(ServerSocket listener, InetSocketAddress target, Link outbound, Link inbound) {
        this.listener = listener;
        this.target = target;
        this.outbound = outbound;
        this.inbound = inbound;
    }

    /** Opens a proxy on a free loopback port. */
    public static TcpProxy open(InetSocketAddress target, Link outbound, Link inbound) {
        try {
            return open(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.next()), target, outbound, inbound);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static TcpProxy open(InetSocketAddress at, InetSocketAddress target, Link outbound, Link inbound)
            throws IOException {
        TcpProxy proxy =
                new TcpProxy(new ServerSocket(at.getPort(), BACKLOG, at.getAddress()), target, outbound, inbound);
        Thread.ofVirtual().name("proxy to " + target).start(proxy::accept);
        return proxy;
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** The link from the callers to the target. */
    public Link outbound() {
        return outbound;
    }

    /** The TCP payload bytes that both links have carried so far, excluding TCP and IP headers. */
    public long bytes() {
        return outbound.totalBytes() + inbound.totalBytes();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket caller = listener.accept();
                open.add(caller);
                Thread.ofVirtual().name("connection to " + target).start(() -> connect(caller));
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    throw new UncheckedIOException("the proxy to " + target + " cannot accept connections", e);
                }
            }
        }
        closeConnections(); // one may have been accepted during the close
    }

    /** Connects to the target. The caller is already connected, but gets nothing while either direction is cut. */
    private void connect(Socket caller) {
        Socket callee = new Socket();
        open.add(callee);
        try {
            outbound.await();
            inbound.await();
            callee.connect(target);
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
        } catch (IOException refused) {
            closeBoth(caller, callee);
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        Thread answers =
                Thread.ofVirtual().name("responses from " + target).start(() -> Pipe.run(callee, caller, inbound));
        Pipe.run(caller, callee, outbound);
        try {
            answers.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        closeBoth(caller, callee);
    }

    private void closeBoth(Socket caller, Socket callee) {
        for (Socket socket : new Socket[] {caller, callee}) {
            open.remove(socket);
            closeQuietly(socket);
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        closeConnections();
    }

    /** Closes all open connections. */
    public void closeConnections() {
        open.forEach(TcpProxy::closeQuietly);
    }
}
