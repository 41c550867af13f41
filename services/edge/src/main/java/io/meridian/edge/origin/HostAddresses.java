// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The IP addresses of a host. The system's resolver blocks, so it runs on a thread of its own, one lookup at a time.
 * While it fails or hangs, the last known addresses are used. Confined to one event loop.
 */
final class HostAddresses {
    private final String host;
    private final EventLoop loop;
    private volatile List<InetAddress> known = List.of();
    private @Nullable Future<List<InetAddress>> lookup;

    HostAddresses(String host, EventLoop loop) {
        this.host = host;
        this.loop = loop;
    }

    /** Completes on the loop, with at least one address. */
    Future<List<InetAddress>> resolve() {
        if (lookup != null && !lookup.isDone()) {
            return known.isEmpty()
                    ? loop.newFailedFuture(new UnknownHostException("the name server has not answered"))
                    : loop.newSucceededFuture(known);
        }
        Promise<List<InetAddress>> started = loop.newPromise();
        lookup = started;
        Thread.ofPlatform().daemon().name("resolver").start(() -> lookUp(started));
        return started;
    }

    private void lookUp(Promise<List<InetAddress>> result) {
        try {
            known = List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            if (known.isEmpty()) {
                result.setFailure(unknown);
                return;
            }
        }
        result.setSuccess(known);
    }
}
