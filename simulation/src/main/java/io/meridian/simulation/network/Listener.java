// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import io.meridian.simulation.runtime.SimulatedProcess;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A listening port, and the connections that its process has yet to accept. */
public final class Listener implements SimulatedProcess.Resource {
    private static final int BACKLOG = 1_024;

    private final InetSocketAddress address;
    private final SimulatedProcess process;
    private final Runnable unbind;
    private final Queue<Endpoint> pending = new ArrayDeque<>();
    private Runnable onChange = () -> {};
    private boolean isOpen = true;

    Listener(InetSocketAddress address, SimulatedProcess process, Runnable unbind) {
        this.address = address;
        this.process = process;
        this.unbind = unbind;
    }

    InetSocketAddress address() {
        return address;
    }

    void onChange(Runnable action) {
        onChange = action;
    }

    boolean offer(Endpoint connection) {
        if (pending.size() == BACKLOG) {
            return false;
        }
        process.own(connection);
        pending.add(connection);
        onChange.run();
        return true;
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    @Nullable
    Endpoint poll() {
        return pending.poll();
    }

    /** Waits for the next connection. */
    public Endpoint accept() {
        Thread waiting = Thread.currentThread();
        onChange = () -> LockSupport.unpark(waiting);
        while (pending.isEmpty()) {
            LockSupport.park();
        }
        return pending.remove();
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public void release() {
        isOpen = false;
        unbind.run();
        pending.forEach(Endpoint::release);
        pending.clear();
    }
}
